/** A lab sets long timeouts for slow machines, which say nothing to a student. */
export function withoutTimeout(command: string): string {
  return command.replace(/ timeout=\w+(?=[^"']*$)/, '')
}

export function clientsNamedBy(commands: readonly { readonly text: string }[]): string[] {
  return commands.flatMap(({ text }) => / as=(c\d+)\b/.exec(text)?.[1] ?? [])
}
