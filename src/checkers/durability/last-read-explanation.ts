/** Turns the case of a key's last read into a judgement, and names the lost write of a violation. */
import { plural } from '../../util/plural.ts'
import { explainDuplicateWrite } from '../explain/duplicate-writes.ts'
import {
  describeLostWrite,
  describeOperation,
  describeResult,
  operationTimeFormatter,
  timeOf,
  titledViolation,
} from '../explain/violation-phrases.ts'
import { EXPLAINED, invalid, type Judgement, undecided } from '../judgement.ts'
import type { KvOperation, RegisterValue } from '../linearizability/register-model.ts'
import { addedSumOf } from './added-sums.ts'
import type { LastReadCase } from './last-read-cases.ts'
import { isOverwrite, type KeyHistory, type LastWrites, lastWritesOf, operandOf, valueWrittenBy } from './last-writes.ts'
import { fits } from './write-orders.ts'

/** If no quick rule names the lost write, each of this many writes is left out in turn. */
const MAX_SUSPECTS = 12

export function explainCase(found: LastReadCase, history: KeyHistory, writes: readonly KvOperation[], last: LastWrites): Judgement {
  switch (found.kind) {
    case 'explained':
      return EXPLAINED
    case 'no-such-overwrite':
      return explainOverwrites(history, writes, last.value)
    case 'missing-append':
      return violation(history, 'lost', describeMissingAppend(found.append, last.read), [found.append])
    case 'no-such-order':
      return explainChanges(history, writes, last)
    case 'needs-further-copies':
      return doubt(history, 'which needs a write that took effect more than twice, or after its answer')
    case 'lost-or-repeated':
      return doubt(history, 'which a lost write explains as well as a repeated one')
    case 'too-many-orders':
      return doubt(history, 'and its writes have too many orders to try. Check "linearizable" instead, which for a file is the model kv')
    case 'mismatch':
      return { ...found.judgement, key: history.key }
  }
}

function doubt({ key, read }: KeyHistory, why: string): Judgement {
  return { ...undecided(`in key ${key}, ${describeResult(read)}, ${why}`), key }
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
    const fit = fits(without, 'once', history.limits)
    if (typeof fit !== 'string') return fit.judgement
    if (fit !== 'yes') continue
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
