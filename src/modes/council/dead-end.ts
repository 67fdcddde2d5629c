/** Whether a replicated monitor, controller or coordinator has lost its majority for good. */
import type { EndpointId } from '../../machine/contract.ts'
import type { DeadEnd, NodeView } from '../mode.ts'

/** In the status of a member that lost its disk and has not been readmitted. */
export interface LostSeat {
  readonly council: readonly EndpointId[]
  /** The members start afresh once all of them have lost their disks (founding.ts). */
  readonly beginsAnew: boolean
}

export function councilDeadEnd(helpers: readonly NodeView[]): DeadEnd | null {
  const lost = helpers.filter((helper) => lostSeatOf(helper) !== undefined)
  const seat = lost[0] === undefined ? undefined : lostSeatOf(lost[0])
  if (seat === undefined) return null
  const ids = lost.map(({ id }) => id)
  const rest = seat.council.filter((id) => !ids.includes(id))
  if (2 * rest.length > seat.council.length || (seat.beginsAnew && rest.length === 0)) return null
  const way = seat.beginsAnew
    ? `they start afresh from what the servers know after wipe ${rest.join(' ')}, then recover`
    : 'only reset helps'
  return { code: 'lost', why: `${ids.join(' ')} lost the disk and cannot vote, so ${seat.council.join(' ')} have no majority: ${way}` }
}

function lostSeatOf({ status }: NodeView): LostSeat | undefined {
  return (status as { readonly lostSeat?: LostSeat } | null)?.lostSeat
}
