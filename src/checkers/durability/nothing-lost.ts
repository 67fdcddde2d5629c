import type { HistoryEvent } from '../../history/event-types.ts'
import { plural } from '../../util/plural.ts'
import type { Checker, CheckLimits, Verdict } from '../checker.ts'
import { explainDuplicateWrite } from '../explain/duplicate-writes.ts'
import { describeUnreadKeys } from '../explain/value-format.ts'
import { describeLostWrite, describeResult, timeOf, titledViolation } from '../explain/violation-phrases.ts'
import {
  BUILT_IN_KV,
  eventsOfSteps,
  isMutation,
  type KeyViolation,
  type KvOperation,
  type RegisterValue,
  stepsByKey,
} from '../linearizability/register-model.ts'
import { dataOperations, undecided, valid } from '../operation-helpers.ts'
import { hasLineage } from '../versions/version-graph.ts'
import { checkVersions } from '../versions/versions-checker.ts'
import { findLostAdds, findLostAppend } from './lost-adds-and-appends.ts'

/**
 * Checks durability: the final read of each key must reflect every acknowledged write, or a write that may have replaced it. This is weaker
 * than linearizability, since stale reads and duplicated writes pass. The verdict is `unknown` if a key has no read after its last
 * acknowledged write. If the history records which write superseded which, that record is used instead of real-time order.
 */
export const nothingLostChecker: Checker = {
  name: 'nothing-lost',
  wantsReads: 'every-key',
  help: 'the last read of each key shows every acknowledged write, or another write that may have replaced it',
  check: checkNothingLost,
}

function checkNothingLost(history: readonly HistoryEvent[], _limits: CheckLimits): Verdict {
  if (hasLineage(history)) return checkVersions(history, 'losses')
  const { operations, counts } = dataOperations(history)
  const keys = stepsByKey(operations, BUILT_IN_KV)
  let acknowledged = 0
  const unread: string[] = []
  for (const [key, steps] of keys) {
    const writes = steps.filter((operation) => !operation.open && isMutation(operation))
    acknowledged += writes.length
    const last = lastRead(steps)
    if (last !== null) {
      const loss =
        findLostWrite(key, writes, steps, last) ?? findLostAppend(key, writes, steps, last) ?? findLostAdds(key, writes, steps, last)
      if (loss !== null) {
        const stepOperations = steps.map(({ operation }) => operation)
        const why = `${loss.why}${explainDuplicateWrite(loss.witness, stepOperations)}`
        // The witness of a value that nobody wrote has no write.
        const isMissed = loss.witness.some(isMutation)
        const witness = eventsOfSteps(loss.witness)
        return { verdict: 'invalid', kind: loss.kind, why, witness, key, ...(isMissed && { missed: true }), ...counts }
      }
    }
    if (writes.some(({ end }) => last === null || end > last.begin)) unread.push(key)
  }
  if (acknowledged === 0) return { ...undecided('no write was acknowledged, so none could be lost'), ...counts }
  if (unread.length > 0) return { ...undecided(describeUnreadKeys(unread)), ...counts }
  return {
    ...valid(`${plural(acknowledged, 'acknowledged write')} on ${plural(keys.size, 'key')}, all still present or overwritten`),
    ...counts,
  }
}

function lastRead(steps: readonly KvOperation[]): KvOperation | null {
  let last: KvOperation | null = null
  for (const operation of steps)
    if (operation.step.kind === 'see' && operation.operation.f !== 'cas' && operation.begin > (last?.begin ?? -1)) last = operation
  return last
}

/** Finds a lost write (one invoked after every possible writer of the final value had completed), or a value that nobody wrote. */
function findLostWrite(key: string, writes: readonly KvOperation[], steps: readonly KvOperation[], last: KvOperation): KeyViolation | null {
  if (last.step.kind !== 'see') return null
  const { value } = last.step
  const producers = steps.filter((operation) => operation.begin < last.end && isMutation(operation) && canProduce(operation, value))
  const latestEnd = producers.reduce((latest, { end }) => Math.max(latest, end), -1)
  if (producers.length === 0 && value !== BUILT_IN_KV.initial) {
    // No write is known to have produced the final value. That is no violation if the key has an add or append, which may have been applied
    // twice.
    if (steps.some(({ step }) => step.kind === 'change')) return null
    const why = `${describeResult(last)} at ${timeOf(last.operation)}, but nobody ever wrote it`
    return { ...titledViolation('nobody', key, why), witness: [last] }
  }
  const lost = writes
    .filter(({ begin, end }) => begin > latestEnd && end < last.begin)
    .reduce<KvOperation | null>((latest, write) => (latest === null || write.end > latest.end ? write : latest), null)
  if (lost === null) return null
  const source = producers.find(({ end }) => end === latestEnd)
  const read = firstReadMissing(lost, steps, last)
  return {
    ...titledViolation('lost', key, describeLostWrite(lost.operation, read, read !== last)),
    witness: [...(source === undefined ? [] : [source]), lost, read],
  }
}

function firstReadMissing(lost: KvOperation, steps: readonly KvOperation[], last: KvOperation): KvOperation {
  const reads = steps.filter(({ step, operation, begin }) => step.kind === 'see' && operation.f !== 'cas' && begin > lost.end)
  const other = reads.findLastIndex(({ step }) => step.kind === 'see' && last.step.kind === 'see' && step.value !== last.step.value)
  return reads[other + 1] ?? last
}

/** Whether the operation may have produced `value`. True when in doubt, so that the checker never reports a false violation. */
function canProduce({ step }: KvOperation, value: RegisterValue): boolean {
  switch (step.kind) {
    case 'write':
      return step.value === value
    case 'swap':
      return step.to === value
    case 'change':
      if (value === null) return false
      if (step.by === 'append') return step.result === undefined ? value.endsWith(step.operand) : step.result === value
      return step.result === undefined || step.result === value
    default:
      return false
  }
}
