/** Finds "Did you mean …?" suggestions by edit distance and from a table of synonyms. */
import { nearestWord } from '../util/nearest-word.ts'
import { commandMeantBy } from './command-synonyms.ts'

export { nearestWord }

/** Suggests one of `commands`. */
export function nearestCommand(word: string, commands: readonly string[]): string | undefined {
  const lower = word.toLowerCase()
  if (commands.includes(lower)) return lower
  const synonym = commandMeantBy(lower)
  if (synonym !== undefined) return commands.includes(synonym) ? synonym : undefined
  // A negated command is spelled almost like the command, but means the opposite.
  const isNegated = commands.includes(lower.replace(/^(un|de|dis|no)-?/, ''))
  return isNegated ? undefined : nearestWord(word, commands)
}
