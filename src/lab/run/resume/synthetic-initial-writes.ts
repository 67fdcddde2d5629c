/** Converts the initial reads of a resumed cluster into the synthetic writes that start its history. */

import type { EarlierWrite } from '../../../history/earlier-run-writes.ts'
import type { OperationResult } from '../../../protocol/machine.ts'
import { type HistoryGap, mayHaveWritten } from './history-end.ts'
import { type RecordedWrite, recordedWrites } from './recorded-writes.ts'

export interface InitialReadResults {
  readonly found: ReadonlyMap<string, OperationResult>
  readonly unread: ReadonlySet<string>
  /** Queues of the earlier run, whose jobs may still be delivered. */
  readonly queues: ReadonlySet<string>
  /** Locks of the earlier run, which may still be held. */
  readonly locks: ReadonlySet<string>
  readonly gap: HistoryGap
}

/**
 * Builds the writes that start the history. A key that was read starts with the value read; an unread key may hold any value ever written
 * to it. For siblings, unread keys and queues, the values come from the earlier history in `file`. Rejects if that file cannot be read.
 */
export async function buildInitialWrites(file: string, { found, unread, queues, locks, gap }: InitialReadResults): Promise<EarlierWrite[]> {
  const writes: EarlierWrite[] = [...locks].map((key) => ({ f: 'lock', key, value: null }))
  /**
   * Maps each sibling's version to its key. A read does not say which value has which version, so the values are looked up in the earlier
   * history.
   */
  const siblingVersions = new Map<string, string>()
  for (const [key, result] of found) {
    const seen = result.lineage?.seen ?? []
    if (seen.length > 1) for (const name of seen) siblingVersions.set(name, key)
    else writes.push(...writesForReadValue(key, result))
  }
  if (siblingVersions.size + unread.size + queues.size === 0) return writes
  const withUnknownValue = new Set([...unread].filter((key) => mayHaveWritten(gap, key)))
  for await (const write of recordedWrites(file)) {
    if (write.invoke.f === 'lock') continue
    const made = write.completion?.lineage?.made
    if (made !== undefined && siblingVersions.delete(made)) writes.push(siblingWrite(write))
    else if (unread.has(write.key) && (write.invoke.key === null || write.invoke.txn !== undefined)) withUnknownValue.add(write.key)
    else if (write.invoke.f === 'push' || unread.has(write.key)) writes.push(indeterminateWrite(write))
  }
  // A transaction or an unrecorded write may have left any value. The checkers take a `pay` without an answer for a write of an unknown value.
  for (const key of withUnknownValue) writes.push({ f: 'pay', key: null, value: { from: key, to: key, amount: 0 } })
  // The remaining versions are missing from the history, because the earlier lab was killed before recording them.
  for (const [made, key] of siblingVersions) writes.push({ f: 'resolve', key, value: null, lineage: { made, over: [] } })
  return writes
}

function writesForReadValue(key: string, { value = null, lineage }: OperationResult): EarlierWrite[] {
  const put = { f: 'put', key, value, answer: value }
  if (lineage === undefined) return value === null ? [] : [put]
  // Give even an absent key a version, because the absence may come from a delete whose tombstone has been purged.
  const [made = `earlier-run.${key}`] = lineage.seen ?? []
  return [{ ...put, lineage: { made, over: [] } }]
}

function siblingWrite({ invoke, completion }: RecordedWrite): EarlierWrite {
  const { f, key, value } = invoke
  const lineage = { made: completion?.lineage?.made ?? '', over: [] }
  const wrote = f === 'put' || f === 'del' || value === null ? value : completion?.type === 'ok' ? completion.value : undefined
  return typeof wrote === 'string' || wrote === null
    ? { f: 'put', key, value: wrote, answer: wrote, lineage }
    : { f: 'resolve', key, value: null, lineage }
}

function indeterminateWrite({ invoke, completion }: RecordedWrite): EarlierWrite {
  const { f, key, value } = invoke
  const lineage = completion?.lineage
  return { f, key, value, ...(lineage === undefined ? {} : { lineage }) }
}
