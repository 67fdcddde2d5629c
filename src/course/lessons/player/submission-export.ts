/** Exports the lesson file with the student's commands and answers filled in, ready for `splitbrain mark`. */
import { fillHandout } from '../handout-filling.ts'
import type { PlayState } from './state.ts'

export function lessonHasTodo({ lesson: { parts } }: PlayState): boolean {
  return parts.some((part) => part.kind === 'lab' && part.role.kind === 'todo')
}

export function exportSubmission(
  { lesson, predictions }: PlayState,
  text: string,
  linesIn: (at: number) => readonly string[] | null,
): string {
  const todos = new Map<number, readonly string[]>()
  const ticks = new Map<number, number>()
  for (const [at, part] of lesson.parts.entries()) {
    const lines = part.kind === 'lab' ? linesIn(at) : null
    const choice = part.kind === 'predict' ? predictions.get(at) : undefined
    if (lines !== null) todos.set(part.line, lines)
    if (choice !== undefined) ticks.set(part.line, choice)
  }
  return fillHandout(text, { todos, ticks })
}
