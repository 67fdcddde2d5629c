/** Writes a student's commands and ticked choices into a handout, leaving all other lines unchanged. */
import { type Fence, readMarkdown } from '../../language/lab-file/lab-file-splitter.ts'
import { parseCheckboxChoice, withoutTick } from '../../util/markdown/checkbox-choice.ts'
import { splitLines } from '../../util/markdown/front-matter.ts'
import { parseExerciseFence } from '../exercise-block-finder.ts'

/** A student's answers to write into a handout. Both maps are keyed by the line number of the block's opening fence. */
export interface HandoutAnswers {
  /** The commands of each todo, in lab block syntax. */
  readonly todos: ReadonlyMap<number, readonly string[]>
  /** For each multiple-choice question, the zero-based index of the choice that the student ticked. */
  readonly ticks: ReadonlyMap<number, number>
}

export function fillHandout(text: string, { todos, ticks }: HandoutAnswers): string {
  return replaceFenceBodies(text, (fence) => {
    const commands = parseExerciseFence(fence)?.kind === 'todo' ? todos.get(fence.line) : undefined
    if (commands !== undefined) return [...fence.body.filter((line) => /^\s*>\s*#/.test(line)), ...commands]
    const tick = ticks.get(fence.line)
    if (tick === undefined) return fence.body
    let choice = -1
    return fence.body.map((line) => {
      if (parseCheckboxChoice(line) === null) return line
      choice += 1
      return choice === tick ? withoutTick(line).replace('[ ]', '[x]') : withoutTick(line)
    })
  })
}

/** Replaces the body of each fenced code block. In a Markdown quote or list, the new lines keep the `>` or indentation. */
export function replaceFenceBodies(text: string, change: (fence: Fence) => readonly string[]): string {
  const lines = splitLines(text)
  const fences = readMarkdown(text).filter((piece): piece is Fence => piece.kind === 'fence')
  for (const fence of [...fences].reverse()) {
    const { body, bodyLine, mark } = fence
    const opening = lines[fence.line - 1] ?? ''
    const margin = opening.slice(0, opening.indexOf(mark)).replace(/[-*+]|\d+[.)]/g, (marker) => ' '.repeat(marker.length))
    const changed = change(fence)
    if (changed !== body) lines.splice(bodyLine - 1, body.length, ...changed.map((line) => `${margin}${line}`))
  }
  return lines.join('\n')
}
