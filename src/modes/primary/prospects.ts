/** What the monitor tells an operator: whether a server can become the primary, and which command helps if the cluster cannot go on by itself. */
import type { EndpointId } from '../../machine/contract.ts'
import { some } from '../../machine/ids.ts'
import type { DeadEnd } from '../mode.ts'
import type { Hearing } from './hearing.ts'
import type { RoleMap } from './role-map.ts'

/** The monitor's knowledge at one moment. */
export interface Outlook {
  readonly map: RoleMap
  /** The servers that can be the primary at all: every one but the read replicas. */
  readonly electable: readonly EndpointId[]
  /** The servers that had every acknowledged write. Empty while a monitor that lost its disk asks for the logs. */
  readonly whole: readonly EndpointId[]
  readonly hearing: Hearing
  readonly monitors: readonly EndpointId[]
  readonly isManual: boolean
}

/** Null if restarting and reconnecting every process is enough. */
export function deadEndOf(outlook: Outlook): DeadEnd | null {
  const { map, electable, whole, hearing, monitors, isManual } = outlook
  const intact = candidates(outlook)
  const [best] = intact
  if (best !== undefined) {
    if (!isManual || map.primary === null || !hearing.isLost(map.primary)) return null
    return {
      code: 'no-primary',
      why: `the primary ${map.primary} lost its disk, and failover=manual; ${best} has the data: promote ${best}`,
    }
  }
  if (whole.length === 0 && !electable.every((id) => hearing.isLost(id))) return null
  const lost = `${some(electable.filter((id) => hearing.isLost(id)))} lost the disk`
  const older = electable.filter((id) => !hearing.isLost(id) && hearing.pingOf(id)?.last !== 0)
  if (older.length === 0) return { code: 'lost', why: `${lost}, and no server that can be the primary has the data: only reset helps` }
  // Without its role map the monitor goes by the logs alone.
  const way = `wipe ${monitors.join(' ')}, then recover`
  return {
    code: 'lost',
    why: `${lost}, and ${some(older)} may lack acknowledged writes; to go on from the longest log that is left: ${way}`,
  }
}

/** Why `node` cannot become the primary until somebody acts; null if waiting is enough. */
export function obstacleTo(node: EndpointId, outlook: Outlook): string | null {
  const { map, hearing, isManual } = outlook
  const intact = candidates(outlook)
  const [best] = intact.filter((id) => hearing.hears(id))
  if (!hearing.hears(node)) return `${node} does not answer; recover brings it back${best === undefined ? '' : `, or promote ${best}`}`
  if (intact.includes(node)) return null
  const lack = hearing.isLost(node) ? `${node} lost its disk` : `${node} may lack acknowledged writes`
  if (best !== undefined) {
    // It catches up as soon as any other server is the primary.
    const getsPrimary = !isManual || map.primary === null || (intact.includes(map.primary) && hearing.hears(map.primary))
    return getsPrimary ? null : `${lack}; ${best} has the data: promote ${best}`
  }
  if (intact.length > 0) return `${lack}; the data are on ${some(intact)}, which the monitor does not hear: try recover`
  return deadEndOf(outlook)?.why ?? null
}

/** The servers that still have every acknowledged write, the most complete log first. */
function candidates({ whole, hearing }: Outlook): readonly EndpointId[] {
  return whole.filter((id) => !hearing.isLost(id)).sort((a, b) => hearing.compare(b, a))
}
