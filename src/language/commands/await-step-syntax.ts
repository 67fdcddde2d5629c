/** Syntax and help of `await log` and `await traffic`, which only modes with real servers have. */
import type { Mode } from '../../protocol/mode.ts'
import { MAX_AWAITED_TURNS } from '../../protocol/mode-chaos.ts'
import type { AwaitStepCommand } from '../command-ast.ts'
import type { ArgumentCursor } from '../parser/argument-cursor.ts'
import { reject } from '../parser/parse-errors.ts'
import type { CommandDefinition } from './command-definition.ts'

export const STEP_SOURCES = ['log', 'traffic'] as const
const DEFAULT_WITHIN_MS = 30_000
const MAX_WITHIN_MS = 600_000

/** Adds the two forms to the command `await`, if the mode has real servers. */
export function withStepAwaits(command: CommandDefinition, { faults }: Mode): CommandDefinition {
  if (command.name !== 'await' || faults?.transport !== 'tcp') return command
  return {
    ...command,
    usage: [...command.usage, 'await log S TEXT [within=T]', 'await traffic A | B turns=N [within=T]'],
    help: `${command.help}; or until a server logs a line with this text, or the traffic between two servers has changed its direction N times`,
    examples: [...command.examples, 'await log n2 "give up ownership"', 'await traffic n1 | n2 turns=6 within=10s'],
    args: [
      { kind: 'client', choices: ['all', ...STEP_SOURCES] },
      { kind: 'groups', optional: true },
    ],
    options: [
      { name: 'within', kind: 'duration', min: 1, max: MAX_WITHIN_MS, help: 'the command fails after this time; 30s by default' },
      {
        name: 'turns',
        kind: 'count',
        min: 1,
        max: MAX_AWAITED_TURNS,
        help: 'how many turns to wait for, from the start of the last action',
      },
    ],
    parse(cursor, inner) {
      if (cursor.takeWord('log')) return parseLog(cursor)
      if (cursor.takeWord('traffic')) return parseTraffic(cursor)
      const [option] = Object.keys(cursor.options())
      if (option !== undefined) reject(`${option}= needs "await log" or "await traffic"`, cursor.column)
      return command.parse(cursor, inner)
    },
  }
}

function parseLog(cursor: ArgumentCursor): AwaitStepCommand {
  if (cursor.line.tokens.find(({ start }) => start + 1 === cursor.column)?.kind === 'quoted')
    reject('the node is missing before the text, as in: await log n2 "give up ownership"', cursor.column)
  const servers = cursor.nodesWord()
  const { column } = cursor
  const pattern = cursor.word('the text of the line')
  if (/^[\s*]*$/.test(pattern)) reject('every line has this text. Give some words of the line, in quotes', column)
  if (/[\r\n]/.test(pattern)) reject('the text must be part of one line', column)
  if (cursor.number('turns') !== undefined) reject('turns= needs "await traffic"', column)
  if (!cursor.atEnd) reject('a text with spaces needs quotes, as in: await log n2 "give up ownership"', cursor.column)
  return { name: 'await-log', word: 'await', servers, pattern, withinMs: withinMsOf(cursor) }
}

function parseTraffic(cursor: ArgumentCursor): AwaitStepCommand {
  const { column } = cursor
  const { from, to, oneWay } = cursor.link()
  if (oneWay) reject('turns go both ways. Write | in place of ->', column)
  const turns = cursor.number('turns')
  if (turns === undefined) reject('turns= is missing, as in: await traffic n1 | n2 turns=6', cursor.column)
  return { name: 'await-traffic', word: 'await', between: [from, to], turns, withinMs: withinMsOf(cursor) }
}

function withinMsOf(cursor: ArgumentCursor): number {
  return cursor.number('within') ?? DEFAULT_WITHIN_MS
}
