/** Reads the comments with which a card names its subject: the processes, the panels and the moment that the picture shows. */
import type { LabBlock, LabPart, LabStep } from '../../language/lab-file/lab-file-types.ts'

const SUBJECT_COMMENT = /<!--\s*(only|panels|at):((?:(?!<!--).)*?)-->/gis

export function hasSubjectComment(markdown: string): boolean {
  return markdown.search(SUBJECT_COMMENT) >= 0
}

/** Returns the text of the last comment of this kind, or undefined if there is none. */
export function subjectComment(kind: 'only' | 'panels' | 'at', markdown: string): string | undefined {
  return [...markdown.matchAll(SUBJECT_COMMENT)].findLast(([, name]) => name?.toLowerCase() === kind)?.[2]?.trim()
}

export function wordsOf(text: string): readonly string[] {
  return text.match(/[^\s,]+/g) ?? []
}

/** Finds the step that an `at:` comment names: the last one in these parts whose command begins with its text. */
export function stepNamedBy(text: string, parts: readonly LabPart[]): { readonly block: LabBlock; readonly step: LabStep } | undefined {
  const start = withSingleSpaces(text)
  if (start === '') return undefined
  const steps = parts.flatMap((block) => (block.kind === 'lab' ? block.steps.map((step) => ({ block, step })) : []))
  return steps.findLast(({ step }) => withSingleSpaces(step.command.text).startsWith(start))
}

function withSingleSpaces(text: string): string {
  return text.replace(/\s+/g, ' ')
}
