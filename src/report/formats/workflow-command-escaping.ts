/** Escapes text that GitHub Actions would run as a command: `::name::data` at a line's start, or `##[name]` anywhere (ActionCommand.cs). */
import { unicodeEscape } from '../../util/control-characters.ts'

/** Matches the start of a workflow command. A second `::` must follow, so an IPv6 address such as `::1` is left alone. */
const COMMAND = /^[^\S\r\n]*::(?=[^\r\n]*::)|##\[/gm

/** Disables each GitHub Actions command in the text by escaping one of its characters. The default escape keeps JSON's meaning. */
export function withoutWorkflowCommands(text: string, escapeChar: (char: string) => string = unicodeEscape): string {
  return text.replace(COMMAND, (found) => found.slice(0, -1) + escapeChar(found.slice(-1)))
}
