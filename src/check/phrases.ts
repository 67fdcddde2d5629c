/** The parts of a sentence that tells a violation: who, what, when. Every check tells it with these. */
import { isClosingRead } from '../history/closing-reads.ts'
import { isEarlierWrite } from '../history/earlier-writes.ts'
import type { Operation } from '../history/operations.ts'
import type { HistoryEvent } from '../history/types.ts'
import type { KvOperation, Value } from './kv-steps.ts'
import { showAnswer, showSiblings, showValue, who } from './words.ts'

/** `c1`; `the checker (c90)`, where nobody had asked for the read; `the earlier run`, whose client no longer matters. */
export function actor(invoke: HistoryEvent): string {
  if (isEarlierWrite(invoke)) return 'the earlier run'
  return isClosingRead(invoke) ? `the checker (${who(invoke)})` : who(invoke)
}

/** When an operation was answered; when it was asked if it was not. */
export function momentOf({ invoke, completion }: Operation): number {
  return completion?.time ?? invoke.time
}

const NS_PER_SECOND = 1e9

/**
 * How the times of one sentence are written: `15.0 s`, with as many digits as it takes to see which came first.
 * Nanoseconds since the run began.
 */
export function clockFor(times: readonly number[]): (timeNs: number) => string {
  const sorted = [...new Set([0, ...times])].sort((a, b) => a - b)
  const gap = sorted.slice(1).reduce((least, time, at) => Math.min(least, time - (sorted[at] ?? 0)), Number.POSITIVE_INFINITY)
  const digits = [1, 3, 6].find((some) => gap >= NS_PER_SECOND / 10 ** some) ?? 9
  return (timeNs) => `${(timeNs / NS_PER_SECOND).toFixed(digits)} s`
}

export function clockOf(operations: readonly Operation[]): (operation: Operation) => string {
  const clock = clockFor(operations.map(momentOf))
  return (operation) => clock(momentOf(operation))
}

/** What the answer claims to have found: `c1 read Oslo`, `c1 read no value`, `c2's cas found Oslo`, `c1's add of 5 answered 10`. */
export function found({ operation, step }: KvOperation): string {
  const name = actor(operation.invoke)
  switch (step.kind) {
    case 'see':
      return operation.f === 'cas' ? `${name}'s cas found ${valueWords(step.value)}` : `${name} read ${valueWords(step.value)}`
    case 'see-many':
      return `${name} read ${showSiblings(step.values)}`
    case 'swap':
      return `${name}'s cas found ${valueWords(step.from)}`
    case 'change':
      return `${name}'s ${step.by} of ${showValue(step.operand)} answered ${showAnswer(step.result)}`
    default:
      return `${deed(operation)} was answered`
  }
}

/** Of a read alone: `c3 read eggs | milk`, `c3 read no value`. */
export function reading({ invoke, completion }: Operation): string {
  const value = completion?.value
  return `${actor(invoke)} read ${value === null || value === undefined ? 'no value' : showAnswer(value)}`
}

/** Which read: `(c3 at 0.050 s)`. */
export function placed(operation: Operation): string {
  return `(${actor(operation.invoke)} at ${clockOf([operation])(operation)})`
}

const NO_VALUE: ReadonlySet<string> = new Set(['del', 'acquire', 'release'])

/** What an operation did: `c2's put of Bergen`, `c2's add of 5`. */
export function deed({ invoke, f }: Operation): string {
  const { value } = invoke
  const name = `${actor(invoke)}'s ${f}`
  if (f === 'cas' && Array.isArray(value)) return `${name} from ${showValue(value[0])} to ${showValue(value[1])}`
  return NO_VALUE.has(f) || value === null || value === undefined ? name : `${name} of ${showValue(value)}`
}

/** `c2's put of Bergen was confirmed at 12.7 s, but c1 read Oslo, which is older, at 15.0 s`. `stays`: so did everybody after. */
export function lossWords(lost: Operation, read: KvOperation, stays: boolean): string {
  const at = clockOf([lost, read.operation])
  const older = read.step.kind === 'see' && read.step.value === null ? '' : ', which is older,'
  return `${deed(lost)} was confirmed at ${at(lost)}, but ${found(read)}${older} at ${at(read.operation)}${stays ? ', and so did every later read' : ''}`
}

export function valueWords(value: Value): string {
  return value === null ? 'no value' : showValue(value)
}

const TITLES = {
  stale: 'Stale read of',
  lost: 'Lost write to',
  nobody: 'Wrong value in',
  refused: 'Refused write to',
  twice: 'Double write to',
  won: 'Two cas won on',
  heldTwice: 'Two holders of',
  notHeld: 'Free lock released on',
  several: 'Several values in',
  wrong: 'Wrong answer on',
  back: 'Deleted value back in',
  replaced: 'Replaced value still in',
  own: 'Own write missing in',
  older: 'Older values again in',
  order: 'Writes out of order in',
} as const

/** `Stale read of city: c1 read …`; `Stale read: c1 read …` where histories name no key. */
export function titled(kind: keyof typeof TITLES, key: string, sentence: string): string {
  const title = TITLES[kind]
  return `${key === '' ? title.slice(0, title.lastIndexOf(' ')) : `${title} ${key}`}: ${sentence}`
}
