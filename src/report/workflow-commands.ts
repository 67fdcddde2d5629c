/**
 * GitHub's runner reads everything a step prints. By its source (actions/runner, ActionCommand.cs) it takes two forms for a command:
 * `::name::data` at the start of a line, behind any white space, and `##[name]` anywhere in a line.
 */
import { unicodeEscape } from '../machine/control-characters.ts'

/** A second `::` must follow, so an IPv6 address such as `::1` is left alone. */
const COMMAND = /^[^\S\r\n]*::(?=[^\r\n]*::)|##\[/gm

/** Breaks up each command by escaping one of its characters. The default escape leaves the meaning of JSON text as it is. */
export function withoutWorkflowCommands(text: string, escaped: (char: string) => string = unicodeEscape): string {
  return text.replace(COMMAND, (found) => found.slice(0, -1) + escaped(found.slice(-1)))
}
