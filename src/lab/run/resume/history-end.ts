/** Finds out what may be missing from the end of an earlier run's history, and which reads can still prove a loss. */
import { appendFileSync, existsSync, fstatSync, ftruncateSync, readSync } from 'node:fs'
import { join } from 'node:path'
import type { HistoryEvent } from '../../../history/event-types.ts'
import { HISTORY_TAIL_FILE, type LoadReach, type TailStart, type UnwrittenWrites } from '../../../history/history-tail.ts'
import type { OperationResult } from '../../../protocol/machine.ts'
import { attempt } from '../../../util/attempt.ts'
import { readBounded } from '../../../util/io/bounded-read.ts'
import { openFile } from '../../../util/io/open-file.ts'
import { ownerStateOf } from '../../../util/io/process-identity.ts'
import { isNumberedKey, numberedKeys } from '../../../workload/load/operation-generator.ts'

/** How far back to search for the history's last line. Only a line with a very large value is longer than this. */
const MAX_LAST_LINE_BYTES = 1_000_000
/** The restored requests use Jepsen process numbers from this one up, which is above that of any recorded operation. */
const FIRST_PROCESS = 2 ** 31
/** More keys than this cannot be read in the time that a resumed run has for its first reads. */
const MAX_LOAD_KEYS = 10_000

/** The writes that the history may lack, and that are not known one by one. */
export interface HistoryGap {
  readonly mayBeAnything: boolean
  readonly loads: readonly LoadReach[]
  /** The keys of the steps of transactions. */
  readonly keys: readonly string[]
}

export const ANY_GAP: HistoryGap = { mayBeAnything: true, loads: [], keys: [] }

/**
 * Repairs `copy`, the history of the run in `folder`. It removes half a line, and appends the requests that were sent but not recorded.
 * They get no answer, so a checker accepts a read with or without their effect.
 */
export function restoreHistoryEnd(copy: string, folder: string): HistoryGap {
  const { bytes, lastNs, wasCut } = trimHistory(copy)
  const tail = readTail(folder, bytes, wasCut)
  const requests = tail.flatMap((writes) => (writes.kind === 'request' && writes.invoke.time >= lastNs ? [writes.invoke] : []))
  // What a transaction's write means depends on its other steps, of which the reads are not listed.
  const alone = requests.filter(({ txn }) => txn === undefined)
  appendFileSync(copy, alone.map((invoke, at) => `${JSON.stringify({ ...invoke, process: FIRST_PROCESS + at })}\n`).join(''))
  return {
    mayBeAnything: alone.length < requests.length || tail.some(({ kind }) => kind === 'anything'),
    loads: tail.filter((writes) => writes.kind === 'load'),
    keys: requests.flatMap(({ txn, key }) => (txn === undefined || key === null ? [] : [key])),
  }
}

export function mayHaveWritten({ mayBeAnything, loads }: HistoryGap, key: string): boolean {
  return mayBeAnything || (loads.length > 0 && isNumberedKey(key))
}

/** Whether a write in the gap can have left this result. A load that can remove a key makes the gap `mayBeAnything`. */
export function mayExplain(gap: HistoryGap, key: string, { value = null }: OperationResult): boolean {
  return gap.mayBeAnything || (value !== null && mayHaveWritten(gap, key))
}

/** The keys that may have been written for the first time in the gap, as far as they are known. */
export function keysInGap({ loads, keys }: HistoryGap): readonly string[] {
  return [...keys, ...loads.flatMap((load) => numberedKeys(load.firstKey, Math.min(load.keys, MAX_LOAD_KEYS)))]
}

export function namesAllKeys({ mayBeAnything, loads }: HistoryGap): boolean {
  return !mayBeAnything && loads.every(({ keys, hasOnceKeys }) => keys <= MAX_LOAD_KEYS && hasOnceKeys !== true)
}

function readTail(folder: string, historyBytes: number, wasCut: boolean): readonly UnwrittenWrites[] {
  const anything: readonly UnwrittenWrites[] = [{ kind: 'anything' }]
  const hasResult = existsSync(join(folder, 'result.json'))
  const file = join(folder, HISTORY_TAIL_FILE)
  // Runs of 0.8.0 and earlier have no such file.
  if (!existsSync(file)) return hasResult && !wasCut ? [] : anything
  // The file is not synced, so it may be older than the servers' data if the whole machine went down.
  if (!hasResult && attempt(() => ownerStateOf(readBounded(join(folder, 'pid')).toString())) === 'elsewhere') return anything
  const lines = attempt(() => readBounded(file).toString().trimEnd().split('\n').map(parseTailLine)) ?? []
  const [start, ...rest] = lines
  return start?.kind === 'start' && start.bytes <= historyBytes ? rest.filter((line) => line.kind !== 'start') : anything
}

function parseTailLine(text: string): TailStart | UnwrittenWrites {
  return JSON.parse(text)
}

/** Removes an incomplete last line. Returns the remaining length, and the time of the last line. */
function trimHistory(file: string): { readonly bytes: number; readonly lastNs: number; readonly wasCut: boolean } {
  using history = openFile(file, 'r+')
  const { size } = fstatSync(history.fd)
  const end = Buffer.alloc(Math.min(size, 2 * MAX_LAST_LINE_BYTES))
  readSync(history.fd, end, 0, end.length, size - end.length)
  const complete = end.subarray(0, end.lastIndexOf('\n') + 1)
  const bytes = size - end.length + complete.length
  ftruncateSync(history.fd, bytes)
  const last: HistoryEvent | undefined = attempt(() => JSON.parse(complete.toString().trimEnd().split('\n').at(-1) ?? ''))
  return { bytes, lastNs: last?.time ?? 0, wasCut: bytes < size }
}
