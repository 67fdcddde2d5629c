/** A lab sets long timeouts for slow machines, which say nothing to a student. */
export function withoutTimeout(command: string): string {
  return command.replace(/ timeout=\w+(?=[^"']*$)/, '')
}
