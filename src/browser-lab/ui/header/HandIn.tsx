/** The button that copies the link of a finished lesson. */
import type { JSX } from 'preact'
import { useClient, useLab } from '../use-lab.ts'
import { useLinkCopy } from './use-link-copy.tsx'

export function HandIn({ lesson }: { readonly lesson: string }): JSX.Element | null {
  const client = useClient()
  // A checkpoint may have finished the lesson.
  useLab(({ saved }) => saved?.fragment)
  const fragment = client.finishedRunOf(lesson)
  const { button, result } = useLinkCopy(fragment ?? '')
  if (fragment === null) return null
  return (
    <>
      {button}
      {result}
    </>
  )
}
