/** Recognises a refused line that joins several commands, as a shell or a sentence does. */
import { commandMeantBy } from '../command-synonyms.ts'
import type { CommandSpec } from '../commands/command-spec.ts'

/** The first alternative skips quoted text and comments. The group has the word after a separator. */
const SEPARATOR = /"(?:\\.|[^"\\])*"|\s#.*|(?:;|&&|\|\||,\s|\s(?:&|and|then)\s)(?:\s*(?:and|then)\s)*\s*(?=([a-z-]*))/g

/** Returns undefined if the line has only one command, and does not end with a semicolon. */
export function firstOfSeveralCommands(text: string, commands: readonly CommandSpec[]): string | undefined {
  for (const { 0: separator, 1: next, index } of text.matchAll(SEPARATOR)) {
    if (next === undefined || index === 0) continue
    const isOfShell = /^(?:;|&&)/.test(separator)
    const isCommand = commands.some(({ name }) => name === next)
    // After a comma or a word, a synonym such as `leader` is more likely an argument.
    if (isCommand || (isOfShell && (commandMeantBy(next) !== undefined || index + separator.length === text.length)))
      return text.slice(0, index).trim()
  }
  return undefined
}
