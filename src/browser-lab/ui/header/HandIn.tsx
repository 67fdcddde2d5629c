/** The button that copies the link of a finished lesson, or of the best run of a challenge. */
import type { JSX } from 'preact'
import { useClient, useLab } from '../use-lab.ts'
import { useLinkCopy } from './use-link-copy.tsx'

export function HandIn({ lesson }: { readonly lesson: string }): JSX.Element | null {
  const client = useClient()
  // A checkpoint may have finished the lesson, and a card may show a win.
  useLab(({ saved, lesson: view }) => ({ fragment: saved?.fragment, outcome: view?.challenge?.outcome }))
  const run = client.finishedRunOf(lesson)
  const { button, result } = useLinkCopy(run ?? undefined)
  if (run === null) return null
  return (
    <>
      {button}
      {result}
    </>
  )
}
