/**
 * Neutralises GitHub Actions workflow commands in printed text. The runner (actions/runner, ActionCommand.cs) recognises `::name::data` at
 * the start of a line, after any whitespace, and `##[name]` anywhere.
 */
import { unicodeEscape } from '../../util/control-characters.ts'

/** A second `::` must follow, so an IPv6 address such as `::1` is left alone. */
const COMMAND = /^[^\S\r\n]*::(?=[^\r\n]*::)|##\[/gm

/** Escapes one character of each command. The default escape preserves the meaning of JSON text. */
export function withoutWorkflowCommands(text: string, escapeChar: (char: string) => string = unicodeEscape): string {
  return text.replace(COMMAND, (found) => found.slice(0, -1) + escapeChar(found.slice(-1)))
}
