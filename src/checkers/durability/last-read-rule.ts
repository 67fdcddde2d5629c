/** Decides whether the writes of one key give its last read, and names the lost write if they do not. */
import { plural } from '../../util/plural.ts'
import type { CheckLimits } from '../checker.ts'
import { explainDuplicateWrite } from '../explain/duplicate-writes.ts'
import {
  describeLostWrite,
  describeOperation,
  describeResult,
  operationTimeFormatter,
  timeOf,
  titledViolation,
} from '../explain/violation-phrases.ts'
import { EXPLAINED, invalid, type Judgement, judgeAll, judgeEach, undecided } from '../judgement.ts'
import { BUILT_IN_KV, isMutation, type KvOperation, type RegisterValue } from '../linearizability/register-model.ts'
import { SearchBudget } from '../linearizability/search-budget.ts'
import { checkKey } from '../linearizability/single-key.ts'
import { StepTable } from '../linearizability/step-table.ts'
import { textsOf, witnessOf } from '../operation-helpers.ts'
import { addedSumOf, fitsSum } from './added-sums.ts'
import {
  areAll,
  asOptional,
  type Copies,
  type Fit,
  fitIf,
  isOverwrite,
  isResent,
  type LastWrites,
  lastWritesOf,
  mayBeInNumber,
  operandOf,
  signOf,
  valueWrittenBy,
} from './last-writes.ts'
import { searchWrites } from './write-model.ts'

/** The search for a linearization is only a shortcut, so it gets this many states, and this many more for each write. */
const [SHORTCUT_STATES, SHORTCUT_STATES_PER_WRITE] = [20_000, 20]
/** If no quick rule names the lost write, each of this many writes is left out in turn. */
const MAX_SUSPECTS = 12

/** One key, with its steps in the order of their invocations. */
export interface KeyHistory {
  readonly key: string
  readonly steps: readonly KvOperation[]
  readonly read: KvOperation
  readonly limits: CheckLimits
}

export function judgeLastRead(history: KeyHistory): Judgement {
  const { steps, read } = history
  const writes = steps.filter(isMutation)
  if (read.step.kind === 'see') return judgeValue(history, writes, read.step.value)
  const siblings = textsOf(read.operation.completion?.value)
  const optional = writes.map(asOptional)
  const judgements = siblings.map((value) => judgeValue(history, writes, value))
  const best = ['valid', 'unknown', 'invalid'].flatMap((wanted) => judgements.filter(({ verdict }) => verdict === wanted))[0] as Judgement
  const worst = judgeAll(
    () => judgeEach(siblings, (value) => judgeValue(history, optional, value)),
    () => best,
  )
  // A proof for one sibling may leave out a write that another one needs.
  if (worst.verdict !== 'invalid') return worst
  return { ...worst, witness: witnessOf([...writes, read].map(({ operation }) => operation)) }
}

function judgeValue(history: KeyHistory, writes: readonly KvOperation[], value: RegisterValue): Judgement {
  const last = lastWritesOf(writes, history.read, value)
  const { changes } = last
  if (changes.length === 0) return fits(last, 'once') === 'yes' ? EXPLAINED : explainOverwrites(history, writes, value)
  const missingAppend = findMissingAppend(last)
  if (missingAppend !== undefined) return violation(history, 'lost', describeMissingAppend(missingAppend, last.read), [missingAppend])
  const isSum = addedSumOf(last) !== null
  if (!isSum && isLinearizable(history, writes)) return EXPLAINED
  const once = fits(last, 'once')
  if (once === 'yes' || (once === 'gave-up' && isSum && isLinearizable(history, writes))) return EXPLAINED

  // Changes that all move the value one way leave a trace of each, however often the others are repeated.
  const isOneWay = areAll(changes, 'append') || signOf(changes) !== 0
  const hasResent = changes.some(isResent)
  const doubt = (why: string): Judgement => ({
    ...undecided(`in key ${history.key}, ${describeResult(last.read)}, ${why}`),
    key: history.key,
  })
  const twice = fits(last, 'twice')
  if (isOneWay && (twice === 'yes' || (hasResent && fits(last, 'resent') === 'yes'))) return EXPLAINED
  const often = isOneWay ? fits(last, 'any') : 'no'
  if (often === 'yes' && twice === 'no') return doubt('which needs a write that took effect more than twice, or after its answer')
  if (twice === 'yes' || (hasResent && !isOneWay)) return doubt('which a lost write explains as well as a repeated one')
  if (twice === 'gave-up' || often === 'gave-up')
    return doubt('and its writes have too many orders to try. Check "linearizable" instead, which for a file is the model kv')
  return explainChanges(history, writes, last)
}

function fits(last: LastWrites, copies: Copies): Fit {
  const { overwrites, changes, value, mayBeInitial } = last
  if (changes.length === 0) return fitIf((mayBeInitial && value === null) || overwrites.some((write) => valueWrittenBy(write) === value))
  const sum = addedSumOf(last)
  if (sum === null) return searchWrites(last, copies)
  const fit = fitsSum(last, sum, copies)
  const hasOrder = changes.filter(({ open }) => !open).length > sum.due.length + 1
  return fit === 'yes' && hasOrder ? searchWrites(last, copies) : fit
}

/** The values that adds and appends answer reveal their order, which spares the search that ignores them. */
function isLinearizable({ read, limits }: KeyHistory, writes: readonly KvOperation[]): boolean {
  if (read.step.kind !== 'see') return false
  const operations = [...writes, read].map(({ operation }) => operation).sort((a, b) => a.begin - b.begin)
  const table = StepTable.of(operations, BUILT_IN_KV)
  const budget = new SearchBudget(limits).limitedTo(SHORTCUT_STATES + SHORTCUT_STATES_PER_WRITE * writes.length)
  return table.rowsByKey().every((rows) => checkKey(table, rows, budget).verdict === 'valid')
}

/** Finds an append that followed every overwrite, and whose text is nowhere in the value. Arithmetic can change only a number. */
function findMissingAppend({ overwrites, changes, read, value }: LastWrites): KvOperation | undefined {
  const areAppends = areAll(changes, 'append')
  const lasting = changes.filter((change) => change.operation.f === 'append' && (areAppends || !mayBeInNumber(operandOf(change))))
  const overwrittenUntil = overwrites.reduce((latest, { end }) => Math.max(latest, end), -1)
  return lasting.find((append) => append.begin > overwrittenUntil && append.end < read.begin && !(value ?? '').includes(operandOf(append)))
}

function describeMissingAppend({ operation }: KvOperation, read: KvOperation): string {
  const at = operationTimeFormatter([operation, read.operation])
  const confirmed = `${describeOperation(operation)} was confirmed at ${at(operation)} and nothing replaced the value since`
  return `${confirmed}, but ${describeResult(read)} at ${at(read.operation)}, without it`
}

function explainOverwrites(history: KeyHistory, writes: readonly KvOperation[], value: RegisterValue): Judgement {
  const { read, steps } = history
  const left = (write: KvOperation): RegisterValue | undefined => (write.step.kind === 'change' ? write.step.result : valueWrittenBy(write))
  const source = writes
    .filter((write) => write.begin < read.end && left(write) === value)
    .sort((a, b) => a.end - b.end)
    .at(-1)
  const due = writes.filter((write) => isOverwrite(write) && write.begin > (source?.end ?? -1) && write.end < read.begin)
  if (due.length === 0 || (source === undefined && value !== null && writes.every(isOverwrite)))
    return violation(history, 'nobody', `${describeResult(read)} at ${timeOf(read.operation)}, but nobody ever wrote it`, [])
  const lost = due.reduce((latest, write) => (write.end > latest.end ? write : latest))
  const reads = steps.filter(({ step, operation, begin }) => step.kind === 'see' && operation.f !== 'cas' && begin > lost.end)
  const first = reads[reads.findLastIndex(({ step }) => step.kind === 'see' && step.value !== value) + 1] ?? read
  const shown = source === undefined ? [lost] : [source, lost]
  return violation({ ...history, read: first }, 'lost', describeLostWrite(lost.operation, first, first !== read), shown)
}

function explainChanges(history: KeyHistory, writes: readonly KvOperation[], last: LastWrites): Judgement {
  const { read, value, overwrites, changes } = last
  const shown = [...overwrites, ...changes]
  const answer = `${describeResult(read)} at ${timeOf(read.operation)}`
  const sum = addedSumOf(last)
  if (sum !== null) {
    const since = sum.base === undefined ? '' : `after ${describeOperation(sum.base.operation)}, `
    const adds = `${since}${plural(sum.due.length, 'confirmed add makes', 'confirmed adds make')} ${sum.sum.toFixed()}`
    return violation(
      history,
      'lost',
      `${adds}, but ${answer}, after all these adds${nameMissingAdd(last, sum.sum.minus(sum.read).toFixed())}`,
      shown,
    )
  }
  const due = shown.filter(({ end }) => end < read.begin).sort((a, b) => b.end - a.end)
  // Without any append, the witness alone would be compared as numbers.
  const proof = [...new Set([...shown, ...writes.filter(({ operation }) => operation.f === 'append').slice(-1)])]
  for (const lost of due.slice(0, MAX_SUSPECTS)) {
    const without = lastWritesOf(
      writes.filter((write) => write !== lost),
      read,
      value,
    )
    if (fits(without, 'once') !== 'yes') continue
    const why = `${describeOperation(lost.operation)} was confirmed at ${timeOf(lost.operation)}, but ${answer}, as if it had never happened`
    return violation(history, 'lost', why, [...proof, ...without.overwrites, ...without.changes])
  }
  return violation(history, due.length === 0 ? 'nobody' : 'lost', `${answer}, but no order of the confirmed writes gives that`, proof)
}

function nameMissingAdd({ changes, read }: LastWrites, missing: string): string {
  const suspects = changes.filter((add) => add.end < read.begin && operandOf(add) === missing)
  const [only] = suspects
  if (only === undefined) return ''
  return suspects.length === 1 ? `. That is without ${describeOperation(only.operation)}` : `. That is without one add of ${missing}`
}

function violation({ key, steps, read }: KeyHistory, kind: 'lost' | 'nobody', sentence: string, writes: readonly KvOperation[]): Judgement {
  const proof = [...writes, read]
  const all = steps.map(({ operation }) => operation)
  const { why } = titledViolation(kind, key, `${sentence}${explainDuplicateWrite(proof, all)}`)
  const operations = proof.map(({ operation }) => operation)
  return { ...invalid(why, operations), kind, key, ...(kind === 'lost' && { missed: true }) }
}
