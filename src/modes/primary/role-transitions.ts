/** How a server takes on or gives up the roles of primary and follower when it learns a new role map. */
import { reached } from '../../protocol/situations.ts'
import { FollowerProgress } from './replication/follower-progress.ts'
import type { RoleMap } from './role-map.ts'
import { followersIn } from './role-map.ts'
import type { ServerState } from './server-state.ts'
import { refuseClient } from './serving/client-replies.ts'
import { PrimaryState } from './serving/primary-volatile-state.ts'
import { recordRemovedBackups } from './serving/request-reasons.ts'
import { situations } from './situations.ts'

export function applyRoleMap(state: ServerState, map: RoleMap): void {
  if (map.epoch <= state.map.epoch) return
  const wasOrIsCandidate = [state.map, map].some(({ primary, backups }) => primary === state.id || backups.includes(state.id))
  state.map = map
  state.storeMap()
  if (map.primary !== state.id || state.lost) stepDown(state)
  updatePrimaryState(state)
  // Ping at once, because the monitor cannot appoint a primary until it knows this server's log position.
  if (wasOrIsCandidate) state.nextPingUs = state.nowUs
}

/** Lets a wiped server rejoin like a new one. Called once the monitor has noted the disk loss and removed it from the backups. */
export function clearDiskLoss(state: ServerState): void {
  reached(situations.diskLossNoted)
  state.lost = false
  state.storeMap()
  state.nextPingUs = state.nowUs
}

/** Gives up the primary role. Pending writes end as indeterminate, since they may have reached a follower. */
function stepDown(state: ServerState): void {
  const { primaryState, map } = state
  state.leaseUntilUs = Number.NEGATIVE_INFINITY
  if (primaryState === null) return
  state.primaryState = null
  if (primaryState.pending.length > 0) reached(situations.deposedWithPending)
  state.emit('was-replaced', { epoch: map.epoch, primary: map.primary, waiting: primaryState.pending.length })
  for (const { client, reply, attempt, isWrite } of primaryState.pending) {
    refuseClient(state, { client, request: reply.request, attempt }, isWrite ? 'stepped-down' : 'no-leader', !isWrite)
  }
}

function updatePrimaryState(state: ServerState): void {
  const { map, log, id } = state
  if (map.primary !== id || map.life !== state.incarnation || state.lost) return
  const primaryState = state.primaryState ?? new PrimaryState()
  if (state.primaryState === null) {
    state.promised = log.last
    state.emit('became-primary', { epoch: map.epoch, last: log.last })
  }
  state.primaryState = primaryState
  primaryState.epochStartIndex = log.last
  recordRemovedBackups(state, primaryState)
  const followerIds = followersIn(map)
  for (const follower of primaryState.followers.keys()) if (!followerIds.includes(follower)) primaryState.followers.delete(follower)
  for (const follower of followerIds) {
    const existing = primaryState.followers.get(follower)
    const isBackup = map.backups.includes(follower)
    // Track a new follower from scratch. Do the same for a server that was just removed from the backups, since it may have lost its disk.
    if (existing === undefined || (existing.isBackup && !isBackup))
      primaryState.followers.set(follower, new FollowerProgress(follower, log.last + 1, state.nowUs, isBackup))
    else existing.isBackup = isBackup
  }
  primaryState.nextRoundUs = state.nowUs
}
