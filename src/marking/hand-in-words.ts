/** Finds hand-ins that are copies of one link. Equal work gives equal runs, so the page adds a random word to the links of each run. */
import { findLinks, lessonOfLink } from './submissions/link-finder.ts'
import type { SubmittedContent } from './submissions/work-fingerprint.ts'

export interface WithWords {
  /** The words of the submission's links to this lab. */
  readonly words?: readonly string[]
}

/** The links of 0.7.0 and earlier have no word. */
export function wordOfLink(fragment: string): string | undefined {
  return new URLSearchParams(fragment).get('word') || undefined
}

/** `names` are those that the lab may have in a link. A link in the key's text is the teacher's own. */
export function wordsOf(content: SubmittedContent, names: readonly string[], keyText: string): readonly string[] {
  const wordsIn = (text: string): string[] =>
    findLinks(text).flatMap((link) => (names.includes(lessonOfLink(link) ?? '') ? (wordOfLink(link) ?? []) : []))
  const ofKey = wordsIn(keyText)
  return content.ok ? wordsIn(content.text).filter((word) => !ofKey.includes(word)) : []
}

export function warningsOfEqualWords(lab: string, submissions: readonly (WithWords & { readonly student: string })[]): string[] {
  const uses = submissions.flatMap(({ student, words = [] }) => words.map((word) => ({ student, word })))
  const groups = [...Map.groupBy(uses, ({ word }) => word).values()].map((group) => [...new Set(group.map(({ student }) => student))])
  const lists = new Set(groups.filter((students) => students.length > 1).map((students) => students.join(', ')))
  return [...lists].map((list) => `these students have handed in the same run of ${lab}, which changes no points: ${list}`)
}
