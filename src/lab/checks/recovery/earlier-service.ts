/** Reads from the history what a cluster has served. A setting may stop requests on purpose, so only the present settings count. */
import { type HistoryOperation, pairOperations } from '../../../history/operation-pairing.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { Settings } from '../../../protocol/mode.ts'
import type { Run } from '../../run/run.ts'

export function dataOperations({ history }: Run): readonly HistoryOperation[] {
  return pairOperations(history.settle()).filter(({ invoke }) => invoke.about === undefined && invoke.txn === undefined)
}

/** Whether the cluster has the settings under which its baseline was taken. */
export function hasFirstSettings(run: Run): boolean {
  return arePresent(run, run.options.settings)
}

/** Once a setting has changed, a failed request may have been meant to fail, so only the served ones are left. */
export function underPresentSettings(run: Run, operations: readonly HistoryOperation[]): readonly HistoryOperation[] {
  const others = run.record.recovery.earlierSettings.flatMap(({ settings, untilNs }, at, all) =>
    arePresent(run, settings) ? [] : { fromNs: all[at - 1]?.untilNs ?? 0, untilNs },
  )
  if (others.length === 0) return operations
  const isOutside = ({ invoke, completion }: HistoryOperation): boolean =>
    others.every(({ fromNs, untilNs }) => invoke.time >= untilNs || (completion?.time ?? fromNs) <= fromNs)
  return operations.filter((one) => one.outcome === 'ok' && isOutside(one))
}

function arePresent({ record, settings: present }: Run, settings: Settings): boolean {
  return record.settingChanges.every(({ name }) => settings[name] === present[name])
}

/**
 * Returns the nodes that acknowledged a `put` of each key before the first fault, if the baseline has no write. A system that redirects
 * may have had an election, and an operator's action or an operation of its own may have moved the leader.
 */
export function writersBeforeFaults(run: Run): ReadonlyMap<string | null, ReadonlySet<EndpointId>> {
  const writers = new Map<string | null, Set<EndpointId>>()
  if (!run.record.recovery.haveAllNodesServed) return writers
  const all = pairOperations(run.history.settle())
  const firstFaultNs = run.history.recorder.faults()[0]?.time ?? 0
  const firstOwnNs = all.find(({ invoke }) => invoke.about !== undefined)?.invoke.time
  const endNs = Math.min(firstFaultNs, firstOwnNs ?? firstFaultNs, run.record.recovery.firstActionNs ?? firstFaultNs)
  for (const { f, key, outcome, completion } of underPresentSettings(run, all)) {
    if (f !== 'put' || outcome !== 'ok' || completion?.node === undefined || completion.time > endNs) continue
    writers.set(key, (writers.get(key) ?? new Set<EndpointId>()).add(completion.node))
  }
  return writers
}
