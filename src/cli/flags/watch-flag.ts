/** The flag `--watch`. It is read before the other flags, because parsing those loads a protocol that may be broken. */
import type { Command } from 'commander'
import { splitWords } from '../output/command-files.ts'

/** The watcher passes its process id to each run in this environment variable. */
export const WATCHER_PID = 'SPLITBRAIN_WATCHER_PID'

export function addWatchFlag(command: Command): void {
  command.option('-w, --watch', 'run again when an input file, or a file that it imports, changes')
}

/** A quick test that spares other command lines the work of `asksForWatch`. */
export function mayAskForWatch(words: readonly string[]): boolean {
  return words.some((word) => /^--watch$|^-[a-zA-Z]*w/.test(word))
}

/** `words` follow the subcommand. */
export function asksForWatch(command: Command, words: readonly string[]): boolean {
  const { flags } = splitWords(command, words)
  if (!command.options.some(({ long }) => long === '--watch') || flags.has('--help') || flags.has('-h')) return false
  const switches = command.options.flatMap(({ short, required }) => (required ? [] : (short?.slice(1) ?? [])))
  const shortFlags = new RegExp(`^-[${switches.join('')}]*w`)
  if ([...flags.keys()].some((flag) => shortFlags.test(flag))) return true
  // In `sim --watch on`, the flag is a protocol's setting of that name.
  const hasValue = (at: number): boolean => command.registeredArguments.length === 0 && !/^-\D/.test(words[at + 1] ?? '--')
  return flags.has('--watch') && words.some((word, at) => word === '--watch' && !hasValue(at))
}
