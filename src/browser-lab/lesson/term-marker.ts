/** Finds the glossary's terms in a lesson's text. */
import { COURSE_TERMS } from '../../course/glossary/course-terms.ts'
import { findTerm, matchesTerm } from '../../language/glossary-entry.ts'
import type { GlossaryEntry } from '../../protocol/mode.ts'
import { hasGlossarySense, type TermPlace } from './term-senses.ts'

export interface RichTerm {
  readonly kind: 'term'
  /** The term as the lesson spells it. */
  readonly text: string
  readonly word: string
  readonly means: string
  readonly example: string | null
}

interface TermContext extends TermPlace {
  readonly modeTerms?: readonly GlossaryEntry[] | undefined
}

/** More underlined terms than this make a passage hard to read. */
export const MAX_TERMS = 4
/** The longest term is "single point of failure". */
const MAX_WORDS = 4
/** A compound or a path is one word, so that "long-term" and `log/snapshots` contain no term. */
const WORD = /([\p{L}\p{N}_]+(?:[-‑./=][\p{L}\p{N}_]+)*)/u
const COURSE_NAMES = COURSE_TERMS.flatMap(({ word, also = [] }) => [word, ...also])

/** Returns a function that splits the texts of one passage at the first use of each term. The term with the most words wins. */
export function createTermMarker(context: TermContext): (text: string) => readonly (string | RichTerm)[] {
  const names = [...(context.modeTerms ?? []).map(({ word }) => word), ...COURSE_NAMES]
  const seen = new Set<string>()
  return (text) => {
    // The words are at the odd indices.
    const parts = text.split(WORD)
    const nodes: (string | RichTerm)[] = []
    let taken = 0
    for (let at = 1; at < parts.length && seen.size < MAX_TERMS; at += 2) {
      const start = at
      const match = longestMatch(parts.slice(start, start + 2 * MAX_WORDS - 1), names)
      if (match === null) continue
      at += match.length - 1
      const term = define(match.name, parts.slice(start, at + 1).join(''), context)
      const surroundings = parts.slice(Math.max(0, start - 2), at + 3).join('')
      if (seen.has(term.word) || !hasGlossarySense(match.name, surroundings, context)) continue
      seen.add(term.word)
      nodes.push(parts.slice(taken, start).join(''), term)
      taken = at + 1
    }
    return [...nodes, parts.slice(taken).join('')].filter((node) => node !== '')
  }
}

function longestMatch(parts: readonly string[], names: readonly string[]): { readonly name: string; readonly length: number } | null {
  // Comparing the first letters spares most calls of `matchesTerm`, which is slow.
  const prefix = (parts[0] ?? '').slice(0, 2).toLowerCase()
  const candidates = names.filter((name) => name.startsWith(prefix))
  for (let length = parts.length - 1 + (parts.length % 2); length > 0; length -= 2) {
    const phrase = parts.slice(0, length).join('')
    // `matchesTerm` ignores spaces, but "back up" is not "backup".
    const name = candidates.find(
      (candidate) => matchesTerm(phrase, candidate) && phrase.split(' ').length <= candidate.split(/[- ]/).length,
    )
    if (name !== undefined) return { name, length }
  }
  return null
}

/** As in `help TERM`, the mode's definition takes precedence, and the example comes from the course. */
function define(name: string, text: string, { mode, modeTerms = [] }: TermContext): RichTerm {
  const general = findTerm(COURSE_TERMS, name)
  const course = general && { ...general, ...general.inMode?.[mode] }
  const means = (modeTerms.find(({ word }) => word === name) ?? course)?.means ?? ''
  return { kind: 'term', text, word: course?.word ?? name, means: means.replace(/\.$/, ''), example: course?.example ?? null }
}
