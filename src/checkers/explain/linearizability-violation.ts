/** Explains why a key is not linearizable by showing the first impossible result and the operations that contradict it. */

import type { HistoryOperation } from '../../history/operation-pairing.ts'
import { isFromLab } from '../../history/process-label.ts'
import { NONE } from '../int-column.ts'
import { ABSENT } from '../linearizability/compact-value-table.ts'
import { applyUpdate } from '../linearizability/computed-values.ts'
import type { KeyViolation, RegisterStep, RegisterValue } from '../linearizability/register-model.ts'
import { SearchBudget } from '../linearizability/search-budget.ts'
import { shortestInvalidPrefix } from '../linearizability/shortest-invalid-prefix.ts'
import { checkKey, type InvalidKey, type KeyVerdict } from '../linearizability/single-key.ts'
import { type Explanation, NEVER, type Rows, type StepTable, selectRows } from '../linearizability/step-table.ts'
import { ValueMap } from '../linearizability/value-map.ts'
import { valueTextOf } from '../operation-helpers.ts'
import { unsequencedSendsOf } from './duplicate-writes.ts'
import { explainMutexViolation } from './mutex-violation.ts'
import { findOverwrite, mayWrite, type OverwriteEvidence } from './stale-read-evidence.ts'
import { formatHistoryValue } from './value-format.ts'
import type { TitledViolation } from './violation-phrases.ts'
import {
  describeClient,
  describeOperation,
  describeRegisterValue,
  describeResult,
  operationTimeFormatter,
  timeOf,
  titledViolation,
} from './violation-phrases.ts'

/** The budget for finding an explanation. If it runs out, the explanation is less specific but still true. */
const LIMITS = { timeMs: 5_000, configurations: 500_000 } as const
const MAX_CANDIDATES = 20

interface ViolationContext {
  readonly key: string
  readonly table: StepTable
  /** The key's operations in the whole history. */
  readonly all: Rows
  /** The operations invoked before the impossible result. `last` has that result, and `others` are the rest. */
  readonly steps: Rows
  readonly last: number
  readonly others: Rows
  isLinearizable(rows: Rows): boolean
  evidence(): readonly number[]
}

/**
 * Explains why one key is not linearizable; null if no explanation is found within the budget. `all` is the key's whole history, including
 * failed operations.
 */
export function explainNonLinearizable(key: string, table: StepTable, all: Rows, verdict: InvalidKey): KeyViolation | null {
  const budget = new SearchBudget(LIMITS)
  const check = (rows: Rows): KeyVerdict => checkKey(table, rows, budget)
  const isInvalid = (rows: Rows): boolean | null => {
    const { verdict } = check(rows)
    return verdict === 'unknown' ? null : verdict === 'invalid'
  }
  const prefix = shortestInvalidPrefix(table, all, isInvalid, verdict)
  if (prefix === null) return null
  const { rows: steps, last } = prefix
  const others = selectRows(steps, (row) => row !== last)
  const context: ViolationContext = {
    key,
    table,
    all,
    steps,
    last,
    others,
    isLinearizable: (rows) => check(rows).verdict === 'valid',
    evidence: () => evidence(context, check),
  }
  const { witness, ...explanation } = explainLast(context)
  // An `info` event may come after the impossible result, so an operation with unknown outcome is shown without it.
  return { ...explanation, witness: [...new Set(witness)].map((row) => table.describe(table.isOpen(row) ? table.withoutAnswer(row) : row)) }
}

function explainLast(context: ViolationContext): Explanation {
  const { key, table, last, others } = context
  // A failed write must have no effect. If the history is linearizable only while that write may still succeed, some operation saw its
  // value.
  if (table.kind(last) === 'none' || (table.isFailed(last) && !context.isLinearizable(others))) return explainFailedWriteObserved(context)
  const value = table.required(last)
  const plausible = value === NONE || value === table.initial || others.some((row) => mayWrite(table, row, value))
  return (
    explainMutexViolation(key, table, others, last, context.evidence) ??
    explainSiblingRead(context) ??
    explainSpuriousCasFailure(context) ??
    explainDoubleCas(context) ??
    (plausible ? explainStaleRead(context) : null) ??
    explainLostOrDuplicated(context) ??
    (plausible ? null : explainPhantomValue(context)) ??
    explainWrongResult(context)
  )
}

/**
 * Picks a few operations that show the violation: only the writes and `last` if they suffice, otherwise all operations. If that is too many
 * to show, falls back to the checker's own witness.
 */
function evidence({ table, steps, last }: ViolationContext, check: (rows: Rows) => KeyVerdict): readonly number[] {
  const written = selectRows(steps, (row) => table.isMutation(row) || row === last)
  if (written.length <= MAX_CANDIDATES && check(written).verdict === 'invalid') return [...written]
  if (steps.length <= MAX_CANDIDATES) return [...steps]
  const verdict = check(steps)
  return verdict.verdict === 'invalid' ? verdict.witness : table.kind(last) === 'none' ? [] : [last]
}

function writtenValueOf({ f, invoke }: HistoryOperation): unknown {
  return f === 'cas' && Array.isArray(invoke.value) ? invoke.value[1] : invoke.value
}

function explainFailedWriteObserved({ key, table, last, others, evidence }: ViolationContext): Explanation {
  const failed = table.operation(last)
  const value = table.values.intern(valueTextOf(writtenValueOf(failed)))
  const firstWriter = others.find((row) => mayWrite(table, row, value))
  const writtenFrom = firstWriter === undefined ? NEVER : table.begin(firstWriter)
  const readerRow = others.find((row) => table.required(row) === value && table.end(row) < writtenFrom)
  // The initial value needs no writer.
  if (readerRow === undefined || value === table.initial) {
    const why = `${describeOperation(failed)} ${failureOf(failed)} at ${timeOf(failed)}, but earlier answers show that it took effect`
    return { ...titledFailedWrite(failed, key, why), witness: [...evidence(), last] }
  }
  const reader = table.describe(readerRow)
  const at = operationTimeFormatter([reader.operation, failed])
  const why = `${describeResult(reader)} at ${at(reader.operation)}, but ${describeOperation(failed)} ${failureOf(failed)} at ${at(failed)}, and nobody else had written it`
  return { ...titledFailedWrite(failed, key, why), witness: [readerRow, last] }
}

/** A lab's client records `fail` only for a refusal. Another tool may have recorded a timeout so. */
function failureOf({ invoke }: HistoryOperation, auxiliary = 'was'): string {
  return `${auxiliary} ${isFromLab(invoke) ? 'refused' : 'recorded as failed'}`
}

function titledFailedWrite({ invoke }: HistoryOperation, key: string, why: string): TitledViolation {
  return { ...titledViolation(isFromLab(invoke) ? 'refused' : 'failed', key, why), kind: 'refused' }
}

function explainSpuriousCasFailure({ key, table, last, evidence }: ViolationContext): Explanation | null {
  const { operation, step } = table.describe(last)
  const { value } = operation.invoke
  if ((step.kind !== 'absurd' && step.kind !== 'see-not') || !Array.isArray(value)) return null
  const although =
    step.kind === 'absurd'
      ? `although it found ${formatHistoryValue(value[0])}, as expected`
      : `although the key held ${formatHistoryValue(value[0])}`
  const why = `${describeOperation(operation)} was refused at ${timeOf(operation)}, ${although}`
  return { ...titledViolation('wrong', key, why), witness: evidence() }
}

function explainSiblingRead({ key, table, last }: ViolationContext): Explanation | null {
  const read = table.describe(last)
  if (read.step.kind !== 'see-many') return null
  const { length } = read.step.values
  const why = `${describeResult(read)} at ${timeOf(read.operation)}: ${length} values at once, but a linearizable key holds only one value`
  return { ...titledViolation('several', key, why), witness: [last] }
}

/**
 * Explains a violation in which two cas operations both replaced the same value, although it was written only once. A cas with unknown
 * outcome counts as successful if its new value was read.
 */
function explainDoubleCas(context: ViolationContext): Explanation | null {
  const { key, table, last, others } = context
  const second = table.kind(last) === 'swap' ? last : writerOf(context, table.required(last))
  if (second === undefined || table.kind(second) !== 'swap') return null
  const from = table.required(second)
  // A cas that leaves the value as it was lets another one succeed from the same value.
  if (table.after(second) === from) return null
  const first = others.find((row) => row !== second && !table.isOpen(row) && table.kind(row) === 'swap' && table.required(row) === from)
  if (first === undefined) return null
  const writers = selectRows(others, (row) => mayWrite(table, row, from))
  if (writers.length + (from === table.initial ? 1 : 0) !== 1) return null
  const result = table.describe(last)
  const at = operationTimeFormatter([table.operation(first), result.operation])
  const pair = [first, second].sort((a, b) => table.begin(a) - table.begin(b))
  const named = pair.map((row) => {
    const operation = table.operation(row)
    const proof = row === second && second !== last ? `as ${describeResult(result)} at ${at(result.operation)}` : at(operation)
    return `${describeOperation(operation)} (${proof})`
  })
  const once =
    from === ABSENT
      ? ', but both expected an empty key, and only the first can have found it empty'
      : ` from ${formatHistoryValue(table.values.valueAt(from))}, which was written only once`
  const why = `${named.join(' and ')} both succeeded${once}`
  return { ...titledViolation('won', key, why), witness: [...writers, ...pair, last] }
}

/** Returns the row that wrote `value`. If several did, returns one that was acknowledged. */
function writerOf({ table, others }: ViolationContext, value: number): number | undefined {
  if (value === NONE) return undefined
  const writers = selectRows(others, (row) => table.isMutation(row) && table.after(row) === value)
  return writers.length === 1 ? writers[0] : writers.find((row) => !table.isOpen(row))
}

function explainPhantomValue({ key, table, all, last }: ViolationContext): Explanation | null {
  if (table.required(last) === NONE || table.required(last) === ABSENT) return null
  const value = table.values.valueAt(table.required(last))
  const result = table.describe(last)
  const read = result.operation
  const writerRow = all.find((row) => {
    // Match only writes that failed or began after the read. The argument of any other may not be what it wrote: an add of 5 can write 12.
    if (row === last || !(table.isFailed(row) || table.begin(row) > read.end)) return false
    const operation = table.operation(row)
    return operation.f !== 'get' && operation.f !== 'read' && String(writtenValueOf(operation)) === value
  })
  if (writerRow === undefined) {
    const isOwnValue = read.f === 'cas' && String(writtenValueOf(read)) === value
    const why = `${describeResult(result)} at ${timeOf(read)}, but nobody ever wrote it${isOwnValue ? ', unless this failed cas did' : ''}`
    return { ...titledViolation('nobody', key, why), witness: [last] }
  }
  const writer = table.operation(writerRow)
  const late = writer.begin > read.end
  const at = operationTimeFormatter(late ? [read, { ...writer, completion: null }] : [read, writer])
  const what = late
    ? `only began at ${at({ ...writer, completion: null })}`
    : `${failureOf(writer, 'had been')} at ${at(writer)}, and nobody else wrote it`
  const why = `${describeResult(result)} at ${at(read)}, but ${describeOperation(writer)} ${what}`
  return { ...titledViolation('nobody', key, why), witness: late ? [last] : [last, writerRow] }
}

function explainStaleRead(context: ViolationContext): Explanation | null {
  const { key, table, last, others } = context
  const value = table.required(last)
  if (value === NONE) return null
  const read = table.describe(last)
  const replaced = findOverwrite(table, others, value, read.begin)
  if (replaced !== null) {
    const by = table.operation(replaced.by)
    const at = operationTimeFormatter([by, read.operation])
    const why = `${describeResult(read)} at ${at(read.operation)}, but ${describeOverwrite(table, value, replaced)} at ${at(by)}`
    return { ...titledViolation('stale', key, why), witness: [...replaced.writers, replaced.by, last] }
  }
  // The value may come from a cas with unknown outcome. The read then proves that this cas succeeded, although the key no longer held the
  // value that it expected.
  const cas = writerOf(context, value)
  if (cas === undefined || table.kind(cas) !== 'swap' || !table.isOpen(cas)) return null
  const from = table.required(cas)
  const withoutCas = selectRows(others, (row) => row !== cas)
  const before = findOverwrite(table, withoutCas, from, table.begin(cas))
  if (before === null) return null
  const by = table.operation(before.by)
  const at = operationTimeFormatter([by, read.operation])
  const why =
    `${describeResult(read)} at ${at(read.operation)}, so ${describeOperation(table.operation(cas))} succeeded, but ` +
    `${describeOverwrite(table, from, before)} at ${at(by)}, before that cas began`
  return { ...titledViolation('stale', key, why), witness: [...before.writers, before.by, cas, last] }
}

function describeOverwrite(table: StepTable, value: number, { by }: OverwriteEvidence): string {
  const name = describeClient(table.operation(by).invoke)
  const left = table.values.valueAt(table.after(by))
  if (!table.isMutation(by))
    return `${describeResult(table.describe(by)).replace(/ (read|found) /, ' had already $1 ')}${left === null ? '' : ', which is newer,'}`
  if (left === null) return `${name} had already deleted it`
  return value === ABSENT
    ? `${name} had already written the value ${formatHistoryValue(left)}`
    : `${name} had already replaced it with the value ${formatHistoryValue(left)}`
}

/** For add, mul and append: tests whether losing or duplicating one operation would explain the result. */
function explainLostOrDuplicated({ key, table, steps, last, others, isLinearizable, evidence }: ViolationContext): Explanation | null {
  if (!steps.some((row) => table.kind(row) === 'change')) return null
  const tried = [...selectRows(others, (row) => table.isMutation(row) && table.end(row) < table.end(last)).slice(-MAX_CANDIDATES)]
  const violation = (kind: 'lost' | 'twice', candidate: number, what: string): Explanation => {
    const [operation, result] = [table.operation(candidate), table.describe(last)]
    const at = operationTimeFormatter([operation, result.operation])
    const confirmed = candidate === last ? '' : `, confirmed at ${at(operation)},`
    const why = `${describeResult(result)} at ${at(result.operation)}, as if ${describeOperation(operation)}${confirmed} had ${what}`
    const pair = selectRows(steps, (row) => row === candidate || row === last)
    return { ...titledViolation(kind, key, why), witness: isLinearizable(pair) ? evidence() : [candidate, last] }
  }
  const lost = tried.findLast((candidate) => isLinearizable(selectRows(steps, (row) => row !== candidate)))
  if (lost !== undefined) return violation('lost', lost, 'never happened')
  // Try the operations known to have been retransmitted first.
  const sends = (row: number): number => unsequencedSendsOf(table.operation(row))
  const suspects = [last, ...tried.toReversed()].toSorted((a, b) => sends(b) - sends(a))
  const withDuplicate = (row: number): Int32Array =>
    Int32Array.from([...steps].toSpliced(steps.indexOf(row) + 1, 0, table.withoutAnswer(row)))
  const twice = suspects.find((row) => table.kind(row) === 'change' && isLinearizable(withDuplicate(row)))
  return twice === undefined ? null : violation('twice', twice, 'happened twice')
}

/** The fallback explanation. It names the correct result if one can be found. */
function explainWrongResult(context: ViolationContext): Explanation {
  const { key, table, steps, last, isLinearizable, evidence } = context
  const result = table.describe(last)
  const correct = newestValues(context)
    .flatMap((value) => stepWithResultFor(result.step, value))
    .map((step) => table.withStep(last, step))
    .find((row) => isLinearizable(steps.with(steps.indexOf(last), row)))
  const at = timeOf(result.operation)
  const what =
    correct === undefined
      ? 'no order of the earlier operations gives this result'
      : `${describeRegisterValue(table.values.valueAt(table.after(correct)))} would have been a correct result`
  return { ...titledViolation('wrong', key, `${describeResult(result)} at ${at}, but ${what}`), witness: [...evidence(), last] }
}

/** Returns the last MAX_CANDIDATES of the key's distinct values, in the order in which they first occur. */
function newestValues({ table, others }: ViolationContext): RegisterValue[] {
  const firstRowOf = new ValueMap(table, others)
  const newest = [table.initial]
  for (const row of others) {
    const value = table.after(row)
    if (value === NONE || value === ABSENT || value === table.initial || firstRowOf.has(value)) continue
    firstRowOf.set(value, row)
    if (newest.push(value) > MAX_CANDIDATES) newest.shift()
  }
  return newest.map((value) => table.values.valueAt(value))
}

function stepWithResultFor(step: RegisterStep, value: RegisterValue): RegisterStep[] {
  if (step.kind === 'see') return [{ kind: 'see', value }]
  if (step.kind !== 'change') return []
  const result = applyUpdate({ ...step, result: undefined }, value)
  return result === undefined ? [] : [{ ...step, result }]
}
