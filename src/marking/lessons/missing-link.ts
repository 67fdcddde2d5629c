/** Tells the teacher why a student's file has no run of a lesson, and what to ask for. */
import { shellQuote } from '../../util/io/command-hint.ts'
import { hasInput, lessonOfLink } from '../submissions/link-finder.ts'

export const NO_LINK = 'it has no link to a run of this lesson. A download has only the commands, so ask for the link from "Hand in"'

const NO_WORK = 'the link only opens the lesson, as the one in the address bar does. Ask for the link from "Hand in"'

/** None of `links` is a run of the lesson. `names` are those that the lesson may have in a link. */
export function whyNoLink(links: readonly string[], names: readonly string[]): string {
  if (links.some((link) => names.includes(lessonOfLink(link) ?? ''))) return NO_WORK
  const [name] = links.filter(hasInput).flatMap((link) => lessonOfLink(link) ?? [])
  return name === undefined
    ? NO_LINK
    : `the link is of another lab. If your page has this lesson under that name, add --lesson ${shellQuote(name)}`
}
