/** The shape of a course's glossary entry, and how a typed word is matched to one. */
import type { GlossaryEntry } from '../../protocol/mode.ts'

export interface CourseTerm extends GlossaryEntry {
  readonly also?: readonly string[]
  readonly example: string
  /** The lesson's name as `play` accepts it, or null if no lesson covers the term. */
  readonly lesson: string | null
}

export const NO_LESSON = 'no lesson shows it, and Splitbrain does not run it'

/** Ignores case, hyphens and a plural s: `stale reads`, `stale-read` and `Stale read` all match. */
export function matchesTerm(query: string, word: string): boolean {
  const normalise = (text: string): string =>
    text
      .trim()
      .toLowerCase()
      .replaceAll(/[\s-]+/g, '-')
  // `fs` is not the plural of `f`.
  return normalise(query) === normalise(word) || (word.length > 1 && normalise(query) === `${normalise(word)}s`)
}

export function findTerm(terms: readonly CourseTerm[], query: string): CourseTerm | undefined {
  return terms.find(({ word, also = [] }) => [word, ...also].some((name) => matchesTerm(query, name)))
}
