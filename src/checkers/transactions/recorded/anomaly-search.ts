/** Finds the forbidden anomalies in one table of recorded transactions. */
import type { DependencyCycle } from '../../checker.ts'
import { dependencyGraph } from '../check-transactions.ts'
import { explainCycle } from '../cycle-explanation.ts'
import type { Finding, Findings } from '../findings.ts'
import { findCycles } from '../graph/cycle-search.ts'
import { countUnorderedKeys } from '../hidden-order.ts'
import { findPartialViews } from '../partial-views.ts'
import { findReadAnomalies } from '../read-anomalies.ts'
import { type ExplainedAnomaly, explainAnomaly } from './anomaly-explanation.ts'
import type { RecordedTable } from './recorded-table.ts'

/** Cycles are sought in this many separate groups of transactions, so that a session of many experiments shows the anomaly of each. */
const MAX_COMPONENTS = 1_000

export interface AnomalySearch {
  readonly anomalies: readonly ExplainedAnomaly[]
  readonly isComplete: boolean
  /** See `countUnorderedKeys`. */
  readonly unorderedKeys: number
}

export function findAnomalies(recorded: RecordedTable, findings: Findings, deadlineMs: number): AnomalySearch {
  const { table, order } = recorded
  findReadAnomalies(table, findings)
  findPartialViews(table, order, findings)
  const graph = dependencyGraph(table, order, findings.forbidden)
  const { cycles, isComplete } = findCycles(graph, findings.forbidden, deadlineMs, MAX_COMPONENTS)
  for (const { type, hops } of cycles) {
    const first = hops.reduce((earliest, { from }, at) => (from < (hops[earliest]?.from ?? 0) ? at : earliest), 0)
    const finding: Finding = explainCycle(table, order, type, [...hops.slice(first), ...hops.slice(0, first)])
    // The two transactions of a lost update also form a cycle of two rw edges, which is no write skew.
    if (type !== 'G2-item' || !findings.byType.has('lost-update') || !isOnOneKey(finding.cycle)) findings.add(type, () => finding)
  }
  return {
    anomalies: [...findings.byType].flatMap(([type, [first]]) => (first === undefined ? [] : [explainAnomaly(recorded, type, first)])),
    isComplete,
    unorderedKeys: countUnorderedKeys(table, order),
  }
}

function isOnOneKey(cycle: DependencyCycle | undefined): boolean {
  return new Set(cycle?.edges.map(({ key }) => key)).size === 1
}
