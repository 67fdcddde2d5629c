/** Finds the glossary's terms in a lesson's text. */
import { COURSE_TERMS } from '../../course/glossary/course-terms.ts'
import { findTerm } from '../../lab/language/glossary-entry.ts'

export interface RichTerm {
  readonly kind: 'term'
  /** The term as the lesson spells it. */
  readonly text: string
  readonly word: string
  readonly means: string
  readonly example: string | null
}

/** Returns a function that splits the texts of one passage at the first use of each term. */
export function createTermMarker({ mode }: { readonly mode: string }): (text: string) => readonly (string | RichTerm)[] {
  const seen = new Set<string>()
  return (text) =>
    text.split(/([\p{L}-]{6,})/u).map((part, at) => {
      const term = at % 2 === 1 ? findTerm(COURSE_TERMS, part) : undefined
      if (term === undefined || seen.has(term.word)) return part
      seen.add(term.word)
      const { word, means, example } = { ...term, ...term.inMode?.[mode] }
      return { kind: 'term', text: part, word, means, example }
    })
}
