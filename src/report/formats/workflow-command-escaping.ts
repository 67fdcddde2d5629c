/** Neutralises GitHub Actions commands in printed text: `::name::data` starting a line, and `##[name]` anywhere (ActionCommand.cs). */
import { unicodeEscape } from '../../util/control-characters.ts'

/** Matches the start of a workflow command. A second `::` must follow, so an IPv6 address such as `::1` is left alone. */
const COMMAND = /^[^\S\r\n]*::(?=[^\r\n]*::)|##\[/gm

/** Escapes one character of each command. The default escape preserves the meaning of JSON text. */
export function withoutWorkflowCommands(text: string, escapeChar: (char: string) => string = unicodeEscape): string {
  return text.replace(COMMAND, (found) => found.slice(0, -1) + escapeChar(found.slice(-1)))
}
