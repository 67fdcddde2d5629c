/** The type of an entry in the course glossary, and the matching of a word that the user entered to an entry. */
import type { GlossaryEntry } from '../protocol/mode.ts'

export interface CourseTerm extends GlossaryEntry {
  readonly also?: readonly string[]
  readonly example: string
  /** The lesson's name as `play` accepts it, or null if no lesson covers the term. */
  readonly lesson: string | null
  /** By mode: another example, lesson and perhaps definition, for a term that means something else in that mode. */
  readonly inMode?: Readonly<Record<string, Pick<CourseTerm, 'example' | 'lesson'> & { readonly means?: string }>>
}

export type TermNames = Pick<CourseTerm, 'word' | 'also'>

export const NO_LESSON = 'no lesson covers this topic, and Splitbrain does not implement it'

/** Whether `query` names the term `word` or its plural, ignoring case and separators: `Stale reads` matches `stale-read`. */
export function matchesTerm(query: string, word: string): boolean {
  const normalise = (text: string): string => text.toLowerCase().replaceAll(/[\s_/\p{Dash}]/gu, '')
  const term = normalise(word)
  // A one-letter term has no plural: `fs` must not match `f`.
  const plurals = term.length > 1 ? [`${term}s`, term.replace(/y$/, 'ies'), term.replace(/(s|x|ch|sh)$/, '$1es')] : []
  return [term, ...plurals].includes(normalise(query))
}

export function findTerm<T extends TermNames>(terms: readonly T[], query: string): T | undefined {
  return terms.find(({ word, also = [] }) => [word, ...also].some((name) => matchesTerm(query, name)))
}
