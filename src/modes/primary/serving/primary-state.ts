/** The volatile state of a server while it is the primary: follower progress, pending replies and the commit index. */
import type { EndpointId } from '../../../protocol/machine.ts'
import type { NodeReply } from '../../shared/client/messages.ts'
import { FollowerProgress } from '../replication/follower-progress.ts'
import { followersIn } from '../role-map.ts'
import type { ServerState } from '../server-state.ts'

/** A client reply that is held until the log is committed up to `index`. */
export interface PendingReply {
  readonly client: EndpointId
  readonly reply: Extract<NodeReply, { type: 'reply' }>
  readonly attempt: number
  readonly index: number
  /** The heartbeat round that all backups must acknowledge before a read without a lease is answered; otherwise 0. */
  readonly round: number
  readonly isWrite: boolean
}

/** Maximum number of held replies; further requests are refused as overloaded. */
export const MAX_PENDING_REPLIES = 20_000

export class PrimaryState {
  /** Whether the monitor has confirmed this primary. Until then it serves no client, even with `lease=off`. */
  isConfirmed = false
  /** The last log index when the current epoch began. All writes acknowledged in earlier epochs are at or below it. */
  epochStartIndex = 0
  readonly followers = new Map<EndpointId, FollowerProgress>()
  round = 0
  nextRoundUs = 0
  readRoundStartUs = -1
  readonly pending: PendingReply[] = []
  /**
   * The highest index replicated as the replication mode requires. It never decreases: a backup that is added later must catch up before it
   * can be promoted.
   */
  commitIndex = 0
  /** With `replication=semi`, since when an entry has been waiting for a backup. */
  waitingSinceUs: number | null = null
  isSemiSyncDegraded = false
}

/** Creates or updates the primary's state after a new role map, if the map names this server as the primary. */
export function updatePrimaryState(state: ServerState): void {
  const { map, log, id } = state
  if (map.primary !== id || map.life !== state.incarnation || state.lost) return
  const primaryState = state.primaryState ?? new PrimaryState()
  if (state.primaryState === null) {
    state.promised = log.last
    state.emit('became-primary', { epoch: map.epoch, last: log.last })
  }
  state.primaryState = primaryState
  primaryState.epochStartIndex = log.last
  const followerIds = followersIn(map)
  for (const follower of primaryState.followers.keys()) if (!followerIds.includes(follower)) primaryState.followers.delete(follower)
  for (const follower of followerIds) {
    const existing = primaryState.followers.get(follower)
    const isBackup = map.backups.includes(follower)
    // Reset the progress of a removed backup, which may have lost its disk.
    if (existing === undefined || (existing.isBackup && !isBackup))
      primaryState.followers.set(follower, new FollowerProgress(follower, log.last + 1, state.nowUs, isBackup))
    else existing.isBackup = isBackup
  }
  // Announce the new role map to the followers at once.
  primaryState.nextRoundUs = state.nowUs
}
