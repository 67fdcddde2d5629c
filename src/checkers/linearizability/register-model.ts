/** The sequential model of the linearizability checker: translates key-value operations into steps on a register. */
import { BadHistory } from '../../history/bad-history-error.ts'
import type { HistoryEvent } from '../../history/event-types.ts'
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import { eventsOfOperations } from '../explain/value-format.ts'
import { completionLine } from '../operation-helpers.ts'

/** The value of a key; null means absent. */
export type RegisterValue = string | null

/** The effect of an operation on its key at its linearization point. */
export type RegisterStep =
  /** A get, or a failed cas that reports the value it found. */
  | { readonly kind: 'see'; readonly value: RegisterValue }
  /** A get that returned siblings, which a single register cannot hold. */
  | { readonly kind: 'see-many'; readonly values: readonly string[] }
  /** A failed cas that does not report the value it found. */
  | { readonly kind: 'see-not'; readonly value: RegisterValue }
  | { readonly kind: 'write'; readonly value: RegisterValue }
  | { readonly kind: 'swap'; readonly from: RegisterValue; readonly to: RegisterValue }
  /** A read-modify-write. `result` is undefined if the new value was not reported. */
  | { readonly kind: 'change'; readonly by: 'add' | 'mul' | 'append'; readonly operand: string; readonly result: RegisterValue | undefined }
  /** An impossible result: a cas that failed although it found the expected value. */
  | { readonly kind: 'absurd' }

export interface KvOperation {
  readonly operation: HistoryOperation
  readonly step: RegisterStep
  /** Whether the outcome is indeterminate: the operation took effect at some time after `begin`, or never. */
  readonly open: boolean
  readonly begin: number
  readonly end: number
}

export interface KeyViolation {
  readonly kind: string
  readonly why: string
  readonly witness: readonly KvOperation[]
}

export interface KvSemantics {
  /** The value of a key initially and after a delete. Null in a history stands for this value. */
  readonly initial: RegisterValue
  /** Whether a successful add, mul or append returns the new value. */
  readonly answers: boolean
  /** What a failed cas reveals: the value that it found (`was`), only that the value differed (`mismatch`), or nothing (`none`). */
  readonly refusedCas: 'was' | 'mismatch' | 'none'
}

/** A mutex is modelled as a register that `acquire` and `release` swap between two values. */
export const MUTEX_FREE = 'free'
const MUTEX_HELD = 'held'

export const BUILT_IN_KV: KvSemantics = { initial: null, answers: true, refusedCas: 'was' }

/** Translates operations into register steps, grouped by key. Drops operations that constrain nothing. Throws BadHistory. */
export function stepsByKey(operations: readonly HistoryOperation[], semantics: KvSemantics): Map<string, KvOperation[]> {
  const keys = new Map<string, KvOperation[]>()
  for (const operation of operations) {
    const step = stepOf(operation, semantics)
    if (step === null) continue
    keys.getOrInsert(operation.key ?? '', []).push(kvOperationOf(operation, step))
  }
  return keys
}

export function kvOperationOf(operation: HistoryOperation, step: RegisterStep): KvOperation {
  return { operation, step, open: operation.outcome === 'info', begin: operation.begin, end: operation.end }
}

/** Returns null for an operation that constrains nothing. Throws BadHistory. */
export function stepOf(operation: HistoryOperation, semantics: KvSemantics): RegisterStep | null {
  const { f, outcome, invoke, completion } = operation
  if (outcome === 'fail') return f === 'cas' ? failedCasStep(operation, semantics) : null
  const returned = completion?.value
  switch (f) {
    case 'get':
    case 'read':
      return outcome === 'ok' ? readStep(returned, operation, semantics) : null
    case 'put':
    case 'write':
      return { kind: 'write', value: toValue(invoke.value, operation) ?? semantics.initial }
    case 'del':
      return { kind: 'write', value: semantics.initial }
    case 'resolve':
      // A `resolve` (merge of concurrent versions) with an explicit value is a write. Without one it acts as a read, since a register has
      // nothing to merge.
      if (invoke.value !== null) return { kind: 'write', value: toValue(invoke.value, operation) ?? semantics.initial }
      return outcome === 'ok' ? readStep(returned, operation, semantics) : null
    case 'join':
    case 'leave':
    case 'remove':
      return null
    case 'cas': {
      const [from, to] = casArguments(invoke.value, operation, semantics)
      return { kind: 'swap', from, to }
    }
    case 'acquire':
      return { kind: 'swap', from: MUTEX_FREE, to: MUTEX_HELD }
    case 'release':
      return { kind: 'swap', from: MUTEX_HELD, to: MUTEX_FREE }
    case 'add':
    case 'mul':
    case 'append': {
      const result = outcome === 'ok' && semantics.answers && returned !== undefined ? toValue(returned, operation) : undefined
      return { kind: 'change', by: f, operand: toValue(invoke.value, operation) ?? '', result }
    }
    default:
      throw new BadHistory(operation.begin + 1, `a key-value store has no operation ${f}`)
  }
}

function readStep(returned: unknown, operation: HistoryOperation, semantics: KvSemantics): RegisterStep {
  if (!Array.isArray(returned)) return { kind: 'see', value: toValue(returned, operation, completionLine(operation)) ?? semantics.initial }
  const values = returned.map((value) => toValue(value, operation, completionLine(operation)) ?? 'none')
  return values.length > 1 ? { kind: 'see-many', values } : { kind: 'see', value: values[0] ?? semantics.initial }
}

function failedCasStep(operation: HistoryOperation, semantics: KvSemantics): RegisterStep | null {
  const [from] = casArguments(operation.invoke.value, operation, semantics)
  switch (semantics.refusedCas) {
    case 'none':
      return null
    case 'mismatch':
      return { kind: 'see-not', value: from }
    case 'was': {
      const { was: reported } = operation.completion ?? {}
      if (reported === undefined) return null
      const was = toValue(reported, operation, completionLine(operation)) ?? semantics.initial
      return was === from ? { kind: 'absurd' } : { kind: 'see', value: was }
    }
  }
}

function casArguments(value: unknown, operation: HistoryOperation, { initial }: KvSemantics): readonly [RegisterValue, RegisterValue] {
  if (!Array.isArray(value) || value.length !== 2) throw new BadHistory(operation.begin + 1, 'the value of a cas must be [old, new]')
  return [toValue(value[0], operation) ?? initial, toValue(value[1], operation) ?? initial]
}

function toValue(value: unknown, operation: HistoryOperation, line = operation.begin + 1): RegisterValue {
  if (value === null || value === undefined) return null
  if (typeof value === 'string') return value
  if (typeof value === 'number' || typeof value === 'boolean') return String(value)
  throw new BadHistory(line, `a value of ${operation.f} must be text, a number or null on a key with add, mul or append`)
}

export function eventsOfSteps(operations: readonly KvOperation[]): HistoryEvent[] {
  return eventsOfOperations(operations.map(({ operation }) => operation))
}

export function isMutation({ step }: KvOperation): boolean {
  return step.kind === 'write' || step.kind === 'swap' || step.kind === 'change'
}
