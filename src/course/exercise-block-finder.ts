/** Finds the `lab todo` blocks (filled in by students) and the `lab check` blocks (which score them) in Markdown. */
import { type Fence, readMarkdown } from '../language/lab-file/lab-file-splitter.ts'

export interface ExerciseFence {
  readonly kind: 'todo' | 'check'
  readonly name: string
  /** The block's name, prefixed with the mode if the block applies to only one mode. */
  readonly id: string
  readonly hidden: boolean
  readonly fence: Fence
}

/** Returns the blocks in document order. An unnamed block has an empty name. */
export function exerciseFences(text: string): ExerciseFence[] {
  return readMarkdown(text).flatMap((piece) => {
    const found = piece.kind === 'fence' ? parseExerciseFence(piece) : null
    return found === null ? [] : [found]
  })
}

export function todoFences(text: string): ExerciseFence[] {
  return exerciseFences(text).filter(({ kind }) => kind === 'todo')
}

export function parseExerciseFence(fence: Fence): ExerciseFence | null {
  const [lab, ...words] = fence.info.split(/\s+/)
  if (lab !== 'lab') return null
  const mode = words[0] === 'todo' || words[0] === 'check' ? null : (words.shift() ?? null)
  const [kind, name = '', ...more] = words
  if (kind !== 'todo' && kind !== 'check') return null
  return { kind, name, id: mode === null ? name : `${mode} ${name}`, hidden: kind === 'check' && more.includes('hidden'), fence }
}
