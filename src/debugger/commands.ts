/** The debugger's command language: runs a line, completes one, and lists the commands. */
import { hang } from '../events/step-text.ts'
import { hasCommand } from '../language/commands/command-table.ts'
import { nearestWord } from '../language/spelling-suggestions.ts'
import { UsageError } from '../util/usage-error.ts'
import { BRANCH_COMMANDS } from './branch-commands.ts'
import { CHOICE_COMMANDS, choose } from './choice-commands.ts'
import type { Answer, CommandScope, DebugCommand } from './command-types.ts'
import { MOVE_COMMANDS } from './move-commands.ts'
import { operationChoice, operationNames, operationsText } from './operation-choice.ts'
import type { DebugSession } from './session.ts'
import { VIEW_COMMANDS } from './view-commands.ts'

const USAGE_COLUMNS = 22

type HelpSection = readonly [title: string, entries: DebugCommand['help']]

const EXPRESSIONS: DebugCommand['help'] = [
  ['n1, c1, …', 'the state of that process, as a JavaScript object. Example: n1.disk.term > n2.disk.term'],
  ['nodes', "an array of the states of the running nodes. Example: nodes.some(n => n.role == 'leader')"],
  ['down', "an array of the names of the processes that are down. Example: down.includes('n2')"],
  [
    'step',
    'the current step, as an object with the fields number, ms, kind, process, text, message, sent and notes. Example: step.ms > 500',
  ],
]

const KEYS: DebugCommand['help'] = [
  ['Left, Right', 'one step back or forward, on an empty line. With ctrl or alt, skips routine steps'],
  ['Home, End', 'to the start, or to the last step'],
  ['Enter', 'repeats the last movement command'],
  ['PgUp, PgDn', 'scroll the states or an answer. Esc closes an answer'],
  ['ctrl-c', 'stops a long command; press it twice to quit (or ctrl-d)'],
]

const entriesOf = (commands: readonly DebugCommand[]): DebugCommand['help'] => commands.flatMap(({ help }) => help)

export const HELP_SECTIONS: readonly HelpSection[] = [
  ['Move', entriesOf(MOVE_COMMANDS)],
  ['Look', entriesOf(VIEW_COMMANDS)],
  ['Choose the next step', entriesOf(CHOICE_COMMANDS)],
  ['Branches', entriesOf(BRANCH_COMMANDS)],
  ['Expressions', EXPRESSIONS],
  ['Keys', KEYS],
]

const COMMANDS: readonly DebugCommand[] = [
  ...[MOVE_COMMANDS, VIEW_COMMANDS, CHOICE_COMMANDS, BRANCH_COMMANDS].flat(),
  {
    names: ['help', '?'],
    help: [['help [WORD]', 'lists all commands, or explains one']],
    run: (scope, rest) => ({ lines: helpLines(scope, rest) }),
  },
]

const NAMES = [...COMMANDS.map(({ names }) => names[0]), 'branches', 'quit']

/** Runs one line. Throws UsageError if it is wrong or cannot be carried out, and the session is then at the same step as before. */
export async function runCommand(scope: CommandScope, line: string): Promise<Answer> {
  const [, name = '', rest = ''] = /^(\S*)\s*(.*)$/s.exec(line.trim()) ?? []
  if (name === '' || name.startsWith('#')) return {}
  const command = COMMANDS.find(({ names }) => names.includes(name))
  if (command !== undefined) return command.run(scope, rest)
  const { start, moment } = scope.session
  if (hasCommand(start.mode, name)) return choose(scope, operationChoice(line.trim(), scope.session))
  const near = nearestWord(name, [...NAMES, ...operationNames(start.mode)])
  const isExpression = moment.processes.some(({ id }) => name === id || name.startsWith(`${id}.`))
  const advice = isExpression
    ? `For a value, type print ${line}`
    : near === undefined
      ? `Type help. ${operationsText(start.mode)}`
      : `Did you mean ${near}?`
  throw new UsageError(`unknown command ${name}. ${advice}`)
}

function helpLines({ session: { start }, width }: CommandScope, word: string): string[] {
  const format = (entries: DebugCommand['help']): string[] =>
    entries.flatMap(([usage, effect]) => hang(`  ${usage} `.padEnd(USAGE_COLUMNS + 1), effect, USAGE_COLUMNS + 1, width))
  const operations = hang('', operationsText(start.mode), 2, width)
  if (word === '') return [...HELP_SECTIONS.flatMap(([title, entries]) => [title, ...format(entries), '']), ...operations]
  const entries =
    COMMANDS.find(({ names }) => names.includes(word))?.help ?? HELP_SECTIONS.find(([title]) => title.toLowerCase().startsWith(word))?.[1]
  if (entries === undefined) throw new UsageError(`there is no command ${word}. Type "help" to list the commands`)
  return format(entries)
}

/** Completes a command's name, a process, or a path in a state. */
export function completeCommand({ start, moment }: DebugSession, line: string, cursor: number): { from: number; candidates: string[] } {
  const typed = /[\w.-]*$/.exec(line.slice(Math.max(0, cursor - 200), cursor))?.[0] ?? ''
  const from = cursor - typed.length
  const parents = typed.split('.').slice(0, -1)
  const states = Object.fromEntries(moment.processes.map(({ id, state }) => [id, state]))
  const parent = parents.reduce<unknown>((value, name) => (value as Record<string, unknown> | null | undefined)?.[name], states)
  const paths = Object.keys(typeof parent === 'object' && parent !== null ? parent : {}).map((name) => [...parents, name].join('.'))
  const words = /^\s*(?:(?:help|hold)\s+)?$/.test(line.slice(0, from)) ? [...NAMES, ...operationNames(start.mode)] : paths
  return { from, candidates: [...new Set(words)].filter((word) => word.startsWith(typed)) }
}
