/** Tells whether a user's protocol defines an operation itself, so that it is not mistaken for a built-in one of the same name (`read`). */
import type { Mode } from './mode.ts'

export function isOwnOperation({ dataCommands = [] }: Pick<Mode, 'dataCommands'>, f: string): boolean {
  return dataCommands.some(({ name, value }) => name === f && value?.kind === 'arguments')
}
