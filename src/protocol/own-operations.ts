/** Tells the operations of a user's protocol from those that the built-in checkers know, whose names they may share (`read`, `push`). */
import type { Mode } from './mode.ts'

export function isOwnOperation({ dataCommands = [] }: Pick<Mode, 'dataCommands'>, f: string): boolean {
  return dataCommands.some(({ name, value }) => name === f && value?.kind === 'arguments')
}
