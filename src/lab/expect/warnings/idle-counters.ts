/** Finds the counters that a cluster cannot raise, so that every upper limit on them holds. */

import type { Fact } from '../../../language/command-ast.ts'
import { findMode } from '../../../modes/core-modes.ts'
import { DROP_REASONS } from '../../../network/types.ts'
import { leaderLabelsOf } from '../../../protocol/leader-labels.ts'
import type { Run } from '../../run/run.ts'

const LINK_DROPS = 'links-dropped-'
/** TCP repairs or prevents all of these. */
const DATAGRAM_METRICS = ['links-corrupted', 'links-duplicated', 'links-reordered', 'links-dropped-loss', 'links-dropped-rate']

/** Returns why the counter has had to stay at zero, or null. `hasElected` says whether the cluster has reported any election. */
export function whyAlwaysZero({ mode, cluster, history }: Run, fact: Fact, hasElected: boolean): string | null {
  if (fact.kind === 'metric') {
    const hasOnlyTcp = mode.faults?.transport === 'tcp' && mode.driver !== 'service'
    if (hasOnlyTcp && DATAGRAM_METRICS.includes(fact.name)) return `${fact.name} is always 0 over TCP`
    const isUnknown = fact.name.startsWith(LINK_DROPS) && !DROP_REASONS.some((reason) => fact.name === `${LINK_DROPS}${reason}`)
    return isUnknown ? `there is no counter ${fact.name}. Type "metrics" to list the counters` : null
  }
  if (fact.kind !== 'count') return null
  if (fact.name === 'messages') {
    const wasAlone = cluster.ids.length === 1 && !history.recorder.faults().some(({ kind }) => kind === 'retired')
    return wasAlone ? 'it counts the messages between nodes, and there is only one node' : null
  }
  if (fact.name !== 'elections' || hasElected) return null
  if (mode.source !== undefined && mode.driver === undefined)
    return `this protocol has reported no election. To report one, a new leader calls me.emit('${leaderLabelsOf(mode).event}', {})`
  // The bundled protocols have roles, but no event for a new leader.
  const reportsElections = mode.topology?.leaderLabels !== undefined && (mode.driver !== undefined || findMode(mode.name) !== null)
  return reportsElections ? null : `${mode.name} mode reports no elections`
}
