/** Finds "Did you mean …?" suggestions by edit distance and from a table of synonyms. */
import { nearestWord } from '../../util/nearest-word.ts'

export { nearestWord }

export const COMMAND_SYNONYMS: Readonly<Record<string, string>> = {
  crash: 'kill',
  pause: 'sleep',
  freeze: 'sleep',
  resume: 'wake',
  stop: 'kill',
  start: 'restart',
  reboot: 'restart',
  delete: 'del',
  remove: 'del',
  read: 'get',
  write: 'put',
  increment: 'add',
  block: 'cut A | B',
  reconnect: 'heal',
  slow: 'link A | B delay=50ms, or speed 1/20',
  history: 'ops',
  assert: 'expect',
  repeat: 'every',
  loop: 'every',
  exit: 'quit',
  q: 'quit',
  bye: 'quit',
  next: 'step',
  continue: 'speed 1',
  clear: 'recover (ends all faults), or ctrl-l (redraws the screen)',
  revive: 'restart',
  unkill: 'restart',
  respawn: 'restart',
  resurrect: 'restart',
  leader: 'status',
  leaders: 'status',
  health: 'status',
  info: 'status',
  unpartition: 'heal',
  unisolate: 'heal',
  uncut: 'heal',
  unblock: 'heal',
  connect: 'heal',
  unpause: 'wake',
  unfreeze: 'wake',
  unsleep: 'wake',
  unhold: 'release',
  revert: 'undo',
  ls: 'keys',
  list: 'keys',
  elect: 'transfer',
  split: 'partition',
  latency: 'link A | B delay=200ms',
  delay: 'link A | B delay=200ms',
  lag: 'link A | B delay=200ms',
  loss: 'link A | B loss=10%',
  mode: 'reset mode=NAME',
  unload: 'load stop',
  unjoin: 'leave',
  fix: 'recover',
}

const SHELL_COMMANDS = ['top', 'sim', 'debug', 'explore', 'replay', 'bench', 'labs']

/** Suggests one of `commands`, or a subcommand for the shell. */
export function nearestCommand(word: string, commands: readonly string[]): string | undefined {
  const lower = word.toLowerCase()
  if (commands.includes(lower)) return lower
  if (SHELL_COMMANDS.includes(lower)) return `splitbrain ${lower}, in another terminal`
  const synonym = Object.hasOwn(COMMAND_SYNONYMS, lower) ? COMMAND_SYNONYMS[lower] : undefined
  if (synonym !== undefined) return commands.includes(synonym.split(' ')[0] ?? '') ? synonym : undefined
  // A negated command is spelled almost like the command, but means the opposite.
  const isNegated = commands.includes(lower.replace(/^(un|de|dis|no)-?/, ''))
  return isNegated ? undefined : nearestWord(word, commands)
}
