/** The button that copies the link of a finished lesson, or of the best run of a challenge. */
import type { JSX } from 'preact'
import { withWord } from '../../run/link.ts'
import { useClient, useLab } from '../use-lab.ts'
import { useLinkCopy } from './use-link-copy.tsx'

export function HandIn({ lesson }: { readonly lesson: string }): JSX.Element | null {
  const client = useClient()
  // A checkpoint may have finished the lesson, or won the challenge.
  useLab(({ saved }) => saved?.fragment)
  const { handIn } = client.recordOf(lesson)
  const run = handIn && { ...handIn, fragment: withWord(handIn.fragment, handIn.word) }
  const { button, result } = useLinkCopy(run ?? undefined)
  if (run === null) return null
  return (
    <>
      {button}
      {result}
    </>
  )
}
