/** Distinguishes a user protocol's operations from built-in ones of the same name (`read`, `push`) that the checkers know. */
import type { Mode } from './mode.ts'

export function isOwnOperation({ dataCommands = [] }: Pick<Mode, 'dataCommands'>, f: string): boolean {
  return dataCommands.some(({ name, value }) => name === f && value?.kind === 'arguments')
}
