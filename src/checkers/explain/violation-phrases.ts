/** The phrases from which all checkers build their explanations of a violation. */
import { isEarlierWrite } from '../../history/earlier-run-writes.ts'
import type { HistoryEvent } from '../../history/event-types.ts'
import { isFinalRead } from '../../history/final-reads.ts'
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import type { KvOperation, RegisterValue } from '../linearizability/register-model.ts'
import { clientNameOf, formatHistoryValue, formatReadResult, formatSiblingValues } from './value-format.ts'

/** Names an operation's client: `c1`, `the checker (c90)` for a final read, or `the earlier run`. */
export function describeClient(invoke: HistoryEvent): string {
  if (isEarlierWrite(invoke)) return 'the earlier run'
  return isFinalRead(invoke) ? `the checker (${clientNameOf(invoke)})` : clientNameOf(invoke)
}

export function displayTimeOf({ invoke, completion }: HistoryOperation): number {
  return completion?.time ?? invoke.time
}

const NS_PER_SECOND = 1e9

/** Returns a formatter from nanoseconds to text such as `15.0 s`, with enough digits to distinguish all of `times`. */
export function timeFormatter(times: readonly number[]): (timeNs: number) => string {
  const sorted = [...new Set([0, ...times])].sort((a, b) => a - b)
  const gap = sorted.slice(1).reduce((min, time, at) => Math.min(min, time - (sorted[at] ?? 0)), Number.POSITIVE_INFINITY)
  const digits = [1, 3, 6].find((count) => gap >= NS_PER_SECOND / 10 ** count) ?? 9
  return (timeNs) => `${(timeNs / NS_PER_SECOND).toFixed(digits)} s`
}

export function operationTimeFormatter(operations: readonly HistoryOperation[]): (operation: HistoryOperation) => string {
  const format = timeFormatter(operations.map(displayTimeOf))
  return (operation) => format(displayTimeOf(operation))
}

export function timeOf(operation: HistoryOperation): string {
  return operationTimeFormatter([operation])(operation)
}

export function describeResult({ operation, step }: KvOperation): string {
  const name = describeClient(operation.invoke)
  switch (step.kind) {
    case 'see':
      return operation.f === 'cas'
        ? `${name}'s cas found ${describeRegisterValue(step.value)}`
        : `${name} read ${describeRegisterValue(step.value)}`
    case 'see-many':
      return `${name} read the values ${formatSiblingValues(step.values)}`
    case 'swap':
      return `${name}'s cas found ${describeRegisterValue(step.from)}`
    case 'change':
      return `${name}'s ${step.by} of ${formatHistoryValue(step.operand)} answered ${formatReadResult(step.result)}`
    default:
      return `${describeOperation(operation)} was answered`
  }
}

export function describeRead({ invoke, completion }: HistoryOperation): string {
  const value = completion?.value
  if (value === null || value === undefined) return `${describeClient(invoke)} read no value`
  const noun = Array.isArray(value) && value.length > 1 ? 'values' : 'value'
  return `${describeClient(invoke)} read the ${noun} ${formatReadResult(value)}`
}

export function describeClientAndTime(operation: HistoryOperation): string {
  return `(${describeClient(operation.invoke)} at ${timeOf(operation)})`
}

const NO_VALUE: ReadonlySet<string> = new Set(['del', 'acquire', 'release'])

export function describeOperation({ invoke, f }: HistoryOperation): string {
  const { value } = invoke
  const name = `${describeClient(invoke)}'s ${f}`
  if (f === 'cas' && Array.isArray(value)) return `${name} from ${formatHistoryValue(value[0])} to ${formatHistoryValue(value[1])}`
  return NO_VALUE.has(f) || value === null || value === undefined ? name : `${name} of the value ${formatHistoryValue(value)}`
}

export function describeLostWrite(lost: HistoryOperation, read: KvOperation, isPermanent: boolean): string {
  const at = operationTimeFormatter([lost, read.operation])
  const older = read.step.kind === 'see' && read.step.value === null ? '' : ', which is older,'
  return `${describeOperation(lost)} was confirmed at ${at(lost)}, but ${describeResult(read)}${older} at ${at(read.operation)}${isPermanent ? ', and so did every later read' : ''}`
}

export function describeRegisterValue(value: RegisterValue): string {
  return value === null ? 'no value' : `the value ${formatHistoryValue(value)}`
}

const TITLES = {
  stale: 'Stale read of',
  lost: 'Lost write to',
  nobody: 'Wrong value in',
  refused: 'Refused write to',
  failed: 'Failed write to',
  twice: 'Double write to',
  won: 'Conflicting compare-and-set (cas) operations on',
  heldTwice: 'Two holders of',
  notHeld: 'Release without a holder of',
  several: 'Several values in',
  wrong: 'Wrong answer on',
  back: 'Deleted value back in',
  replaced: 'Replaced value still in',
  own: 'Own write missing in',
  older: 'Older values again in',
  order: 'Writes out of order in',
} as const

export interface TitledViolation {
  readonly kind: keyof typeof TITLES
  readonly why: string
}

export function titledViolation(kind: TitledViolation['kind'], key: string, sentence: string): TitledViolation {
  const title = TITLES[kind]
  const noun = kind === 'heldTwice' || kind === 'notHeld' ? 'lock' : 'key'
  return { kind, why: `${key === '' ? title.slice(0, title.lastIndexOf(' ')) : `${title} ${noun} ${key}`}: ${sentence}` }
}
