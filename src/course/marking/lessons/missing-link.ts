/** Tells the teacher why a student's file has no run of a lesson, and what to ask for. */
import { shellQuote } from '../../../util/io/command-hint.ts'
import { lessonOfLink } from '../submissions/link-finder.ts'

export const NO_LINK = 'it has no link to a run of this lesson. A download has only the commands, so ask for the link from "Hand in"'

export function whyNoLink(otherRuns: readonly string[]): string {
  const [name] = otherRuns.flatMap((link) => lessonOfLink(link) ?? [])
  return name === undefined
    ? NO_LINK
    : `the link is of another lab. If your page has this lesson under that name, add --lesson ${shellQuote(name)}`
}
