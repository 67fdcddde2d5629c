/** Predicts the health of a cluster of real servers that needs a majority, such as etcd. */
import type { FaultView, PredictedHealth } from '../../protocol/mode.ts'
import { formatFaultTolerance } from '../../util/fault-tolerance-label.ts'

export function majorityOf(members: number): number {
  return Math.floor(members / 2) + 1
}

/**
 * The cluster serves if some member that is up reaches a majority. The prediction is uncertain when links are impaired or the cuts leave
 * no clean sides, because the outcome then depends on details of the server's elections.
 */
export function predictMajorityHealth({ members, isUp, isLinked, isImpaired }: FaultView): PredictedHealth {
  const needed = majorityOf(members.length)
  const up = members.filter((id) => isUp(id))
  const reached = up.map((a) => up.filter((b) => a === b || isLinked(a, b)))
  const largest = Math.max(0, ...reached.map((side) => side.length))
  if (largest < needed) {
    const why =
      up.length < needed ? `${up.length} of ${members.length} up, ${needed} needed` : `no majority (needs ${needed} of ${members.length})`
    return { state: 'unhealthy', uncertain: isImpaired, spare: 0, why }
  }
  const hasCleanSides = reached.every((side) => side.every((a) => side.every((b) => a === b || isLinked(a, b))))
  const prediction = { uncertain: isImpaired || !hasCleanSides, spare: hasCleanSides ? largest - needed : -1 }
  const tolerance = (from: 'whole' | 'broken'): string => (hasCleanSides ? `; ${formatFaultTolerance(prediction.spare, from)}` : '')
  if (hasCleanSides && largest === members.length)
    return { ...prediction, state: 'healthy', why: `all ${members.length} up and linked${tolerance('whole')}` }
  const cause = up.length < members.length ? `${members.length - up.length} of ${members.length} down` : 'links cut'
  return { ...prediction, state: 'degraded', why: `${cause}${tolerance('broken')}` }
}
