/** The state of a replica. Whatever it has promised in a message is on its disk, so a crash does not make it a faulty replica. */
import type { Id, Me } from 'splitbrain/protocol'
import type {
  Certificate,
  Checkpoint,
  ClientRequest,
  Message,
  NewView,
  Phase,
  PrePrepare,
  StableCheckpoint,
  ViewChange,
  Vote,
} from './messages.ts'
import { primaryOf } from './quorums.ts'
import { emptyService } from './service.ts'
import type { SlotSummary } from './slot-summary.ts'

type BySeq<T> = Record<number, T>

export const state = {
  disk: {
    view: 0,
    /** False from the replica's view-change message until it accepts the new-view message. */
    isActive: true,
    /** The message that began the current view; null in view 0 and during a view change. */
    newView: null as NewView | null,
    /** The highest sequence number that `newView` covers. The view's primary may assign only higher ones. */
    inherited: 0,
    /** The pre-prepares of the current view. */
    accepted: {} as BySeq<PrePrepare>,
    /** For each sequence number, the certificate of the highest view in which it prepared here. */
    prepared: {} as BySeq<Certificate>,
    committed: {} as BySeq<Certificate>,
    executed: 0,
    service: emptyService(),
    stable: { seq: 0, digest: '', proof: [] } as StableCheckpoint,
    /** The service's state at the stable checkpoint and at each later one. */
    snapshots: {} as BySeq<string>,
  },
  memory: {
    votes: {} as BySeq<Record<Phase, Record<Id, Vote>>>,
    checkpoints: {} as BySeq<Record<Id, Checkpoint>>,
    /** Each replica's view-change message for the highest view. */
    viewChanges: {} as Record<Id, ViewChange>,
    /** The requests that are not executed yet, oldest first, and at most one for each client. */
    waiting: [] as ClientRequest[],
    /** Names what the view-change timer runs for; null while it is stopped. */
    timerFor: null as string | null,
    /** The number of view changes since a request was last executed. */
    failedViews: 0,
    executedAtLastTick: 0,

    // The remaining fields serve only the screen.
    isPrimary: false,
    /** The number of messages that were dropped for a wrong signature, digest or proof. */
    rejected: 0,
    lastUserRequest: '',
    /** The messages that this replica sent to order the newest request of a user, without retransmissions. */
    cost: { seq: 0, 'pre-prepare': 0, prepare: 0, commit: 0 },
    /** What the picture may still show of the log that checkpoints have discarded. */
    discardedSlots: [] as SlotSummary[],
  },
}

export type Replica = Me<Message, typeof state>

export const isPrimary = (me: Replica): boolean => primaryOf(me.nodes, me.disk.view) === me.id

/** The distance k between the low and the high water mark: two checkpoint intervals, as in the example of §4.3. */
export const logSize = (me: Replica): number => 2 * Number(me.settings.checkpointEvery)

export function isBetweenWaterMarks(me: Replica, seq: number, low = me.disk.stable.seq): boolean {
  return Number.isInteger(seq) && seq > low && seq <= low + logSize(me)
}

/** Counts a message that no correct process would have sent. */
export function reject(me: Replica): void {
  me.memory.rejected++
}
