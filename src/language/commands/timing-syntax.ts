/** Syntax and help of `wait`, `at`, `after`, `every`, `await`, `speed`, `step`, `pending` and `drop`. */

import { formatSpeed, parseSpeed, SLOWEST_SPEED } from '../../util/lab-time.ts'
import { parseCount, parseDuration } from '../../util/units.ts'
import type { CommandBody } from '../command-ast.ts'
import type { ArgumentCursor } from '../parser/argument-cursor.ts'
import { reject, rejectIfDurationTooLong } from '../parser/parse-errors.ts'
import { STEP_SOURCES } from './await-step-syntax.ts'
import { type CommandDefinition, inGroup, type NestedParser } from './command-definition.ts'
import type { ArgSpec } from './command-spec.ts'

const TIME: ArgSpec = { kind: 'duration' }
const COMMAND: ArgSpec = { kind: 'command' }
const MAX_TIMES = 10_000

export const timeCommands: readonly CommandDefinition[] = inGroup('time', [
  {
    name: 'wait',
    effect: 'wait',
    usage: ['wait T'],
    help: 'waits for the duration T',
    examples: ['wait 3s'],
    args: [TIME],
    parse: (cursor) => ({ name: 'wait', ms: cursor.durationWord() }),
  },
  {
    name: 'at',
    effect: 'schedule',
    usage: ['at T CMD'],
    help: 'waits until T after the block began, then runs the command',
    examples: ['at 3s kill follower'],
    args: [TIME, COMMAND],
    reads: 'wraps',
    parse: (_, inner) => ({ name: 'at', ...parseTimedCommand(inner, 'at T CMD') }),
  },
  {
    name: 'after',
    effect: 'schedule',
    usage: ['after T CMD'],
    help: 'returns at once, and runs the command after T',
    examples: ['after 3s heal'],
    args: [TIME, COMMAND],
    reads: 'wraps',
    parse: (_, inner) => ({ name: 'after', ...parseTimedCommand(inner, 'after T CMD') }),
  },
  {
    name: 'every',
    effect: 'schedule',
    usage: ['every T CMD [times=N]', 'every stop'],
    help: 'runs the command repeatedly, until you type "every stop" or the block ends',
    examples: ['every 2s kill follower times=5', 'every stop'],
    args: [{ ...TIME, choices: ['stop'] }, COMMAND],
    options: [{ name: 'times', kind: 'count', min: 1, max: MAX_TIMES, help: 'number of repetitions' }],
    reads: 'wraps',
    parse: parseEvery,
  },
  {
    name: 'await',
    effect: 'wait',
    usage: ['await C', 'await all'],
    help: 'waits until the pending operations of one client, or of all clients, are answered',
    examples: ['await c2', 'await all'],
    args: [{ kind: 'client', choices: ['all'] }],
    parse: parseAwait,
  },
  {
    name: 'speed',
    effect: 'pace',
    usage: ['speed [FRACTION]'],
    help: 'slows all clocks and shows each message in flight; 0 stops time; with no argument, prints the speed',
    examples: ['speed 1/20', 'speed 0', 'speed 1', 'speed'],
    args: [{ kind: 'number', choices: ['1', '1/5', '1/20', '1/100', '0'], optional: true }],
    parse: (cursor) => ({ name: 'speed', speed: cursor.atEnd ? null : speedArgument(cursor) }),
  },
  {
    name: 'step',
    effect: 'pace',
    isHostWork: true,
    usage: ['step [N]'],
    help: 'stops time, then advances by N events (message deliveries or timers); routine ones such as heartbeats do not count',
    examples: ['step', 'step 3'],
    args: [{ kind: 'number', optional: true }],
    parse: (cursor) => ({ name: 'step', count: cursor.atEnd ? 1 : cursor.count(1) }),
  },
  {
    name: 'pending',
    effect: 'look',
    isHostWork: true,
    usage: ['pending [all]', 'pending N'],
    help: 'lists the messages in flight with their numbers, or shows message N; needs a speed below 1',
    terms: { all: 'also lists routine messages, such as heartbeats' },
    examples: ['pending', 'pending all', 'pending 3'],
    args: [{ kind: 'number', choices: ['all'], optional: true }],
    parse: (cursor) => ({ name: 'pending', which: cursor.atEnd ? null : cursor.takeWord('all') ? 'all' : messageNumber(cursor) }),
  },
  {
    name: 'drop',
    effect: 'fault',
    takesTime: true,
    isHostWork: true,
    usage: ['drop N...'],
    help: 'drops message N before it arrives; type "pending" to see the message numbers',
    examples: ['drop 3', 'drop 3 4'],
    args: [{ kind: 'number' }],
    parse: parseDrop,
  },
])

function parseDrop(cursor: ArgumentCursor): CommandBody {
  const numbers = [messageNumber(cursor)]
  while (!cursor.atEnd) numbers.push(messageNumber(cursor))
  return { name: 'drop', numbers }
}

function messageNumber(cursor: ArgumentCursor): number {
  const { column } = cursor
  const text = cursor.word('a message number (without #)')
  const number = parseCount(text.replace(/^#/, ''))
  if (number === null)
    reject(`"${text}" is not a message number. Type "pending" to list the messages, or "link A | B loss=10%" to drop random ones`, column)
  return number
}

function speedArgument(cursor: ArgumentCursor): number {
  const { column } = cursor
  // A fraction may be written with spaces.
  let text = cursor.word('a speed')
  while (!cursor.atEnd) text += ` ${cursor.word('a speed')}`
  text = text.replace(/ ?\/ ?/, '/')
  const speed = parseSpeed(text)
  if (speed === null) reject(`"${text}" is not a speed; write 1/20 or 0.05 for slow motion, and 1 for normal speed`, column)
  if (speed > 1) reject(`the lab cannot run faster than speed 1; speed ${formatSpeed(1 / speed)} makes it slower`, column)
  if (speed > 0 && speed < SLOWEST_SPEED) reject(`the slowest speed is ${formatSpeed(SLOWEST_SPEED)}; speed 0 stops time`, column)
  return speed
}

function parseTimedCommand(inner: NestedParser, usage: string): { ms: number; command: ReturnType<NestedParser['command']> } {
  const [time, ...rest] = inner.tokens
  if (time === undefined) reject(`a duration is missing. Usage: ${usage}`, inner.end + 1)
  if (time.kind === 'word') rejectIfDurationTooLong(time.text, time.start + 1)
  const ms = time.kind === 'word' ? parseDuration(time.text) : null
  if (ms === null) reject('expected a duration: 250ms, 3s or 2m', time.start + 1)
  if (rest.length === 0) reject(`a command is missing. Usage: ${usage}`, inner.end + 1)
  return { ms, command: inner.command(rest) }
}

function parseEvery(_: ArgumentCursor, inner: NestedParser): CommandBody {
  const [first] = inner.tokens
  if (first?.kind === 'word' && first.text === 'stop' && inner.tokens.length === 1) return { name: 'every-stop' }
  const counts = inner.tokens.filter((token) => token.kind === 'option' && token.name === 'times')
  const tokens = inner.tokens.filter((token) => !counts.includes(token))
  const { ms, command } = parseTimedCommand({ ...inner, tokens }, 'every T CMD [times=N]')
  if (ms < 1) reject('the command "every" needs an interval greater than 0', inner.start + 1)
  const [given, duplicate] = counts
  if (duplicate !== undefined) reject('times= is given twice', duplicate.start + 1)
  if (given?.kind !== 'option') return { name: 'every', ms, times: null, command }
  const times = parseCount(given.value)
  if (times === null || times < 1 || times > MAX_TIMES)
    reject(`times= must be a number from 1 to ${MAX_TIMES}, not "${given.value}"`, given.valueStart + 1)
  return { name: 'every', ms, times, command }
}

function parseAwait(cursor: ArgumentCursor): CommandBody {
  const { column } = cursor
  const source = STEP_SOURCES.find((word) => cursor.takeWord(word))
  if (source !== undefined) reject(`"await ${source}" needs real servers, as in etcd mode or with a service file`, column)
  return { name: 'await', client: cursor.takeWord('all') ? null : cursor.client() }
}
