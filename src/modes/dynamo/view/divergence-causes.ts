/** Explains why replicas differ: the values that they hold, the repairs that are off, and the nodes that are out of reach. */
import { abbreviateIds } from '../../../protocol/endpoint-ids.ts'
import type { ClusterInspector, Settings } from '../../../protocol/mode.ts'
import type { RemainingRepair } from '../../../protocol/mode-checks.ts'
import { showValue } from '../../../util/quoted-text.ts'
import { parseDynamoOptions } from '../settings.ts'
import { describeDigest, describeUnequalCopies, type HeldCopy, type UnequalCopies } from './convergence-criteria.ts'
import { fetchKeySummary } from './node-queries.ts'
import type { ReportedStatus } from './ring-from-statuses.ts'
import { sanitizeForDisplay } from './text-format.ts'

const MAX_TEXT_CELLS = 40

export function formatKey(key: string): string {
  return sanitizeForDisplay(key, MAX_TEXT_CELLS)
}

export function withCauses(problem: string, causes: readonly string[]): string {
  return causes.length === 0 ? problem : `${problem}; cause: ${causes.join(', and ')}`
}

/** Like `describeUnequalCopies`, but asks the two nodes for their values. */
export async function describeUnequalValues(port: ClusterInspector, unequal: UnequalCopies): Promise<string> {
  const [first = '', other = ''] = await Promise.all(unequal.copies.map((copy) => describeValue(port, unequal.key, copy)))
  const held = [first, first === other ? `${other} in another version` : other] as const
  return describeUnequalCopies({ ...unequal, key: formatKey(unequal.key) }, held)
}

async function describeValue(port: ClusterInspector, key: string, copy: HeldCopy): Promise<string> {
  const summary = copy.digest === null ? null : await fetchKeySummary(port, copy.id, key)
  if (summary === null) return describeDigest(copy)
  if (summary.digest === null) return 'no copy'
  return summary.value === null ? 'a tombstone' : sanitizeForDisplay(showValue(summary.value), MAX_TEXT_CELLS)
}

export function describeRepairsOff(settings: Settings): readonly string[] {
  const off = ['anti-entropy', 'hinted-handoff', 'read-repair'].filter((name) => settings[name] === 'off')
  if (off.length === 0) return []
  return [off.length === 1 ? `${off[0]} is off` : `${off.slice(0, -1).join(', ')} and ${off.at(-1)} are off`]
}

/** Reports what the nodes' failure detectors say. */
export function describeUnreachable(reports: readonly ReportedStatus[]): readonly string[] {
  const suspects = [...new Set(reports.flatMap(({ status }) => status.down))]
  const reportersOf = (suspect: string): string[] => reports.filter(({ status }) => status.down.includes(suspect)).map(({ id }) => id)
  // A node that is cut off suspects all others too, so only the nodes with the most reporters are named.
  const most = Math.max(...suspects.map((suspect) => reportersOf(suspect).length))
  const named = suspects.filter((suspect) => reportersOf(suspect).length === most)
  const [first] = named
  if (first === undefined) return []
  const reporters = reportersOf(first)
  const alike = named.filter((suspect) => reportersOf(suspect).join() === reporters.join())
  return [`${abbreviateIds(reporters)} cannot reach ${abbreviateIds(alike)}`]
}

/** Returns undefined if anti-entropy is on, which repairs every difference in time. */
export function remainingRepairOf(settings: Settings): RemainingRepair | undefined {
  const { antiEntropy, hintedHandoff, readRepair } = parseDynamoOptions(settings)
  if (antiEntropy) return undefined
  return hintedHandoff || readRepair !== 'off' ? 'triggered' : 'none'
}
