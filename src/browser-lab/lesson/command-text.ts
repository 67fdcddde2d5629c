/** Prepares a lesson's commands and texts for a card. */
import type { Variables } from '../../course/lessons/player/state.ts'

/** A lab sets long timeouts for slow machines, which say nothing to a student. */
export function withoutTimeout(command: string): string {
  return command.replace(/ timeout=\w+(?=[^"']*$)/, '')
}

export function clientsNamedBy(commands: readonly { readonly text: string }[]): string[] {
  return commands.flatMap(({ text }) => / as=(c\d+)\b/.exec(text)?.[1] ?? [])
}

/** A `$` that names no variable stays as it is. */
export function withValues(text: string, variables: Variables): string {
  return text.replace(/\$([A-Za-z_]\w*)/g, (reference, name: string) => variables.get(name) ?? reference)
}
