/** What a server does when it learns who is what. */
import { reached } from '../../machine/situations.ts'
import { refuseClient } from './answers.ts'
import { takeDuty } from './duty.ts'
import type { RoleMap } from './role-map.ts'
import { situations } from './situations.ts'
import type { ServerState } from './state.ts'

/** Only a newer map changes anything. */
export function learnMap(state: ServerState, map: RoleMap): void {
  if (map.epoch <= state.map.epoch) return
  const counted = [state.map, map].some(({ primary, backups }) => primary === state.id || backups.includes(state.id))
  state.map = map
  state.storeMap()
  if (map.primary !== state.id || state.lost) dismiss(state)
  takeDuty(state)
  // Until the monitor knows where this log ends, nobody can be chosen.
  if (counted) state.nextPingUs = state.nowUs
}

/** The monitor has heard of the loss, and counts this server no more: it is as good as a new one. */
export function beAsNew(state: ServerState): void {
  reached(situations.diskLossNoted)
  state.lost = false
  state.storeMap()
  state.nextPingUs = state.nowUs
}

/** It is the primary no more. What it has not answered may have reached others, and may yet come true. */
function dismiss(state: ServerState): void {
  const { duty, map } = state
  state.leaseUntilUs = Number.NEGATIVE_INFINITY
  if (duty === null) return
  state.duty = null
  if (duty.pending.length > 0) reached(situations.deposedWithPending)
  state.emit('was-replaced', { epoch: map.epoch, primary: map.primary, waiting: duty.pending.length })
  for (const { client, reply, attempt, isWrite } of duty.pending) {
    refuseClient(state, { client, request: reply.request, attempt }, isWrite ? 'stepped-down' : 'no-leader', !isWrite)
  }
}
