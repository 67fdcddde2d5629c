/** Detects that a replicated controller has permanently lost its majority through disk loss. */
import type { EndpointId } from './machine.ts'
import type { DeadEnd, NodeView } from './mode.ts'

/** Extra status reported by a controller replica that lost its disk and has not been readmitted. */
export interface WipedControllerStatus {
  readonly council: readonly EndpointId[]
}

export function controllerDeadEnd(helpers: readonly NodeView[]): DeadEnd | null {
  const lost = helpers.filter((helper) => wipedStatusOf(helper) !== undefined)
  const wipedStatus = lost[0] === undefined ? undefined : wipedStatusOf(lost[0])
  if (wipedStatus === undefined) return null
  const ids = lost.map(({ id }) => id)
  const intact = wipedStatus.council.filter((id) => !ids.includes(id))
  // The controller can still recover if a majority of replicas have their disks, or if none has: then all restart from scratch.
  if (2 * intact.length > wipedStatus.council.length || intact.length === 0) return null
  const remedy = `wipe ${intact.join(' ')}`
  const advice = `to rebuild their state from the servers, type "${remedy}", then "recover"`
  return {
    code: 'lost',
    remedy,
    why: `${ids.join(' ')} lost the disk and cannot vote, so ${wipedStatus.council.join(' ')} have no majority: ${advice}`,
  }
}

function wipedStatusOf({ status }: NodeView): WipedControllerStatus | undefined {
  return (status as { readonly lostSeat?: WipedControllerStatus } | null)?.lostSeat
}
