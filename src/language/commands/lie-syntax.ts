/** Syntax and help of `lie` and `honest`, which only a protocol that declares lies has. */
import type { Mode, ModeFaults } from '../../protocol/mode.ts'
import { type ArgumentCursor, abbreviate } from '../parser/argument-cursor.ts'
import { reject } from '../parser/parse-errors.ts'
import { joinWithOr } from '../setting-parser.ts'
import { nearestWord } from '../spelling-suggestions.ts'
import { type CommandDefinition, type CommandEntry, inGroup, nodeSetCommand } from './command-definition.ts'
import { TIME_LIMIT_OPTION } from './command-spec.ts'
import { withTimeLimitOption } from './time-limit-syntax.ts'

const MAX_ARGUMENT_CHARS = 256

/** The part of the record that is the same in every mode. */
export const LIE = { name: 'lie', effect: 'fault', endedBy: ['honest'] } as const

export function lieCommands({ faults: { lies } = {} }: Mode): CommandDefinition[] {
  if (lies === undefined) return []
  const names = Object.keys(lies.kinds)
  const lie: CommandEntry = {
    ...LIE,
    takesTime: true,
    usage: ['lie S HOW', 'lie S HOW=ARG'],
    help: 'makes nodes break the protocol, even after a restart, until you type "honest" or "recover"',
    terms: lies.kinds,
    examples: [`lie n1 ${names[0]}`],
    args: [{ kind: 'nodes' }, { kind: 'word', choices: names }],
    reads: 'free',
    parse(cursor, { tokens }) {
      // A misspelt lie would otherwise be read as one more node, and the error would be about nodes.
      const words = tokens.filter(({ kind }) => kind !== 'option')
      const last = words.at(-1)
      const isBare = last?.kind === 'word' && words.length > 1 && cursor.settings.length === 0
      return { name: 'lie', nodes: cursor.nodes(isBare ? [last.text, ...names] : names), how: parseHow(cursor, lies) }
    },
  }
  return inGroup('processes', [
    // A protocol's own lie of that name keeps its meaning.
    names.includes(TIME_LIMIT_OPTION) ? lie : withTimeLimitOption(lie),
    nodeSetCommand(
      'honest',
      { effect: 'repair', takesTime: true },
      'makes lying nodes follow the protocol again; their state stays as it is',
      'honest n1',
      'honest all',
    ),
  ])
}

function parseHow(cursor: ArgumentCursor, lies: NonNullable<ModeFaults['lies']>): string {
  const names = Object.keys(lies.kinds)
  const [given, second] = cursor.settings
  if (given === undefined) return cursor.oneOf(names)
  if (second !== undefined || !cursor.atEnd) reject('too many arguments: name only one kind of lie', (second ?? given).start + 1)
  if (!names.includes(given.name))
    reject(`the kind of lie must be ${joinWithOr(names)}, not "${abbreviate(given.name)}"`, given.start + 1, nearestWord(given.name, names))
  if (given.value === '' || given.value.length > MAX_ARGUMENT_CHARS)
    reject(`${given.name}= takes a text of 1 to ${MAX_ARGUMENT_CHARS} characters`, given.valueStart + 1)
  const problem = lies.validateArgument(given.name, given.value)
  if (problem !== null) reject(problem, given.valueStart + 1)
  return `${given.name}=${given.value}`
}
