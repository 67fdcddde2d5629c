/**
 * Starts the history of a resumed run with the store's current contents, so that checks cover only this run. Also reports acknowledged
 * writes of the earlier run that were lost.
 */

import { existsSync, rmSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { modeArgument } from '../../../modes/load-mode.ts'
import type { OperationResult } from '../../../protocol/machine.ts'
import { isOwnOperation } from '../../../protocol/mode-commands.ts'
import { messageOf } from '../../../util/error-message.ts'
import { plural } from '../../../util/plural.ts'
import { readInRounds } from '../checking/final-read-rounds.ts'
import { clusterPortOf } from '../cluster-inspector.ts'
import type { RunPort } from '../run-interface.ts'
import { earlierHistoryPath } from './data-copy.ts'
import { ANY_GAP, type HistoryGap, keysInGap, mayExplain, namesAllKeys, restoreHistoryEnd } from './history-end.ts'
import { checkEarlierWrites } from './lost-write-check.ts'
import type { RecordedRun } from './recorded-run-loader.ts'
import { recordedWrites } from './recorded-writes.ts'
import { buildInitialWrites } from './synthetic-initial-writes.ts'

/**
 * The longest wait for the servers to end what the earlier run's clients left unfinished, such as transactions that hold locks. A group
 * without a majority must not keep the user from the prompt.
 */
const TIMEOUT_MS = 5_000
const POLL_MS = 50

/** Applies the mode's cleanup settings until the servers are done, and then restores the run's own. */
async function cleanUpEarlierRun(run: RunPort): Promise<void> {
  const { data: { resumeCleanup } = {}, settings: specs } = run.mode
  if (resumeCleanup === undefined) return
  const cluster = clusterPortOf(run)
  const endNs = run.clock.nowNs() + TIMEOUT_MS * run.options.patience * 1e6
  for (const [name, value] of Object.entries(resumeCleanup.settings)) run.cluster.set(name, value)
  while (run.clock.nowNs() < endNs && !run.ending.aborted && !(await resumeCleanup.isDone(cluster))) await sleep(POLL_MS)
  for (const { name, defaultValue } of specs)
    if (name in resumeCleanup.settings) run.cluster.set(name, cluster.settings[name] ?? defaultValue)
}

/** One deadline for all reads, so that an unavailable store does not keep the user from the prompt. */
const INITIAL_READS_TIMEOUT_MS = 10_000

/**
 * Reads the store's keys to start the new history. Returns those keys if the store may have others, or else null. Rejects if the earlier
 * history is unreadable or a client gets no socket.
 */
export async function resumeRun(run: RunPort, { name, folder }: RecordedRun): Promise<ReadonlySet<string> | null> {
  const file = earlierHistoryPath(run.folder.path)
  // Without `get` or `push` a mode has no keys or queues, even if an operation of its own is called `append`.
  const hasHistory = existsSync(file) && run.mode.operations.some((f) => f === 'get' || f === 'push')
  const gap = hasHistory ? restoreHistoryEnd(file, folder) : ANY_GAP
  const keys = new Set<string>()
  const queues = new Set<string>()
  const locks = new Set<string>()
  let endNs = 0
  if (hasHistory) {
    for await (const { key, invoke, completion } of recordedWrites(file)) {
      if (isOwnOperation(run.mode, invoke.f)) continue
      if (invoke.f === 'push') queues.add(key)
      else if (invoke.f === 'lock') locks.add(key)
      else keys.add(key)
      endNs = Math.max(endNs, (completion ?? invoke).time)
    }
  }
  const recorded = new Set(keys)
  const hasGap = gap.mayBeAnything || gap.loads.length > 0
  if (hasGap) for (const key of (await run.mode.data?.recentKeys?.(clusterPortOf(run))) ?? []) keys.add(key)
  for (const key of keysInGap(gap)) keys.add(key)
  const [found] = await Promise.all([readInitialValues(run, [...keys]), cleanUpEarlierRun(run)])
  const unread = new Set([...keys].filter((key) => !found.has(key)))
  run.history.recorder.seedEarlierWrites(await buildInitialWrites(file, { found, unread, queues, locks, gap }))
  run.events.emit('note', `resumed from ${name}: ${summary(run, found, unread.size)}`)
  if (!hasHistory) return null
  const reads = new Map([...found].filter(([key]) => recorded.has(key)))
  reportLostWrites(run, file, reads, gap, endNs).catch((error: unknown) => {
    run.events.emit('note', `cannot verify the acknowledged writes of the earlier run: ${messageOf(error)}`)
  })
  return namesAllKeys(gap) ? null : keys
}

function summary({ cluster, mode }: RunPort, found: ReadonlyMap<string, OperationResult>, unread: number): string {
  const keyCount = [...found.values()].filter(({ value }) => value !== null && value !== undefined).length
  const servers = `${cluster.ids.length} ${cluster.ids.length === 1 ? 'server' : 'servers'}`
  const keys = keyCount > 0 || mode.operations.includes('put') ? `, ${keyCount} ${keyCount === 1 ? 'key' : 'keys'}` : ''
  const parts = [`${servers}, ${modeArgument(mode)}${keys}`]
  if (unread > 0) parts.push(`${unread} of the keys could not be read, so checks accept any value that was written to them earlier`)
  for (const id of [...cluster.ids, ...cluster.helperIds]) {
    const exit = cluster.lastExit(id)
    if (exit !== null) parts.push(`${id} did not start: ${exit.why}`)
  }
  return parts.join('; ')
}

/** Reports acknowledged writes of the earlier run that are now missing. Runs in the background while the user continues. */
async function reportLostWrites(
  run: RunPort,
  file: string,
  found: ReadonlyMap<string, OperationResult>,
  gap: HistoryGap,
  endNs: number,
): Promise<void> {
  const provable = new Map([...found].filter(([key, result]) => !mayExplain(gap, key, result)))
  const doubtful = found.size - provable.size
  if (doubtful > 0)
    run.events.emit(
      'note',
      `it is unknown whether ${plural(doubtful, 'key')} kept the acknowledged writes of the earlier run: the end of its history may be missing, and a write there could explain what they hold`,
    )
  const { verdict, why, missed } = await checkEarlierWrites(file, provable, endNs)
  rmSync(file, { force: true })
  if (verdict !== 'invalid') return
  const caveat =
    missed === true && run.mode.data?.readSource?.(run.settings) === 'several' ? '; a copy that was not read may still have it' : ''
  run.events.emit('note', `acknowledged writes of the earlier run are missing: ${why}${caveat}`)
}

/**
 * Reads each key's current value. Keys that could not be read in time are missing from the result. The reads are not recorded: their
 * results become the initial state of the history.
 */
async function readInitialValues(run: RunPort, keys: readonly string[]): Promise<ReadonlyMap<string, OperationResult>> {
  if (keys.length === 0) return new Map()
  // The history starts from one value for each key. A backup may be behind, so that value must be the leader's.
  const scope = run.mode.data?.finalReads?.nodes === 'leader' ? run.mode.data?.finalReads : undefined
  const { copies } = await readInRounds(run, { f: 'get', scope, keysAt: () => keys, limitMs: INITIAL_READS_TIMEOUT_MS })
  return copies[0]?.answers ?? new Map()
}
