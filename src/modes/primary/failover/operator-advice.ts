/**
 * Builds the monitor's advice to an operator: whether a server can be promoted, and which command helps if the cluster cannot recover
 * alone.
 */
import { abbreviateIds } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { DeadEnd } from '../../../protocol/mode.ts'
import type { RoleMap } from '../role-map.ts'
import type { FailureDetector } from './failure-detector.ts'

export interface FailoverState {
  readonly map: RoleMap
  readonly electable: readonly EndpointId[]
  /** The servers that had every acknowledged write. Empty while a monitor that lost its disk is comparing the logs. */
  readonly inSync: readonly EndpointId[]
  readonly failureDetector: FailureDetector
  readonly monitors: readonly EndpointId[]
  readonly isManual: boolean
}

/** Describes why failover is stuck and what an operator can do. Null if restarting and reconnecting every process is enough. */
export function failoverDeadEndOf(state: FailoverState): DeadEnd | null {
  const { map, electable, inSync, failureDetector, monitors, isManual } = state
  const intact = candidates(state)
  const [best] = intact
  if (best !== undefined) {
    if (!isManual || map.primary === null || !failureDetector.hasLostDisk(map.primary)) return null
    return {
      code: 'no-primary',
      remedy: `promote ${best}`,
      why: `the primary ${map.primary} lost its disk, and failover=manual; ${best} has the data. To make it the primary, type: promote ${best}`,
    }
  }
  if (inSync.length === 0 && !electable.every((id) => failureDetector.hasLostDisk(id))) return null
  const lost = `${abbreviateIds(electable.filter((id) => failureDetector.hasLostDisk(id)))} lost the disk`
  const outOfSync = electable.filter((id) => !failureDetector.hasLostDisk(id) && failureDetector.pingOf(id)?.last !== 0)
  if (outOfSync.length === 0)
    return {
      code: 'lost',
      remedy: 'reset',
      why: `${lost}, and no server that can be the primary has the data. Type "reset" to start a new cluster`,
    }
  // Advise wiping the monitors: a monitor with no stored state picks the primary by comparing the servers' logs alone.
  const remedy = `wipe ${monitors.join(' ')}`
  return {
    code: 'lost',
    remedy,
    why: `${lost}, and ${abbreviateIds(outOfSync)} may lack acknowledged writes; to continue from the longest remaining log, type: ${remedy}, then recover`,
  }
}

/** Returns why `node` cannot become the primary without operator action, or null if waiting is enough. */
export function promotionObstacle(node: EndpointId, state: FailoverState): string | null {
  const { map, failureDetector, isManual } = state
  const intact = candidates(state)
  const [best] = intact.filter((id) => failureDetector.isAlive(id))
  if (!failureDetector.isAlive(node))
    return `${node} does not answer. To bring it back, type: recover${best === undefined ? '' : `, or promote ${best}`}`
  if (intact.includes(node)) return null
  const problem = failureDetector.hasLostDisk(node) ? `${node} lost its disk` : `${node} may lack acknowledged writes`
  if (best !== undefined) {
    // Whether the cluster has or will get a primary without an operator. If so, the node will catch up from that primary.
    const getsPrimary = !isManual || map.primary === null || (intact.includes(map.primary) && failureDetector.isAlive(map.primary))
    return getsPrimary ? null : `${problem}; ${best} has the data. To make it the primary, type: promote ${best}`
  }
  if (intact.length > 0) return `${problem}; the data are on ${abbreviateIds(intact)}, which the monitor cannot reach: try "recover"`
  return failoverDeadEndOf(state)?.why ?? null
}

/** The servers that still have every acknowledged write, the most complete log first. */
function candidates({ inSync, failureDetector }: FailoverState): readonly EndpointId[] {
  return inSync.filter((id) => !failureDetector.hasLostDisk(id)).sort((a, b) => failureDetector.compare(b, a))
}
