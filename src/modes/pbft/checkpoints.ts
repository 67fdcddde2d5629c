/** Checkpoints, garbage collection of the log, and state transfer (§4.3). */
import { sha256 } from 'splitbrain/protocol'
import { send } from './lies.ts'
import { type Checkpoint, type StableCheckpoint, type StateTransfer, sign } from './messages.ts'
import { isProvenStable, quorum } from './quorums.ts'
import { isBetweenWaterMarks, type Replica, reject } from './replica-state.ts'
import { snapshotOf } from './service.ts'
import { slotsToKeep } from './slot-summary.ts'

export function takeCheckpoint(me: Replica): void {
  me.disk.snapshots[me.disk.executed] = snapshotOf(me.disk.service)
  announceCheckpoint(me, me.disk.executed)
}

export function announceCheckpoint(me: Replica, seq: number): void {
  const checkpoint = sign(me, { type: 'checkpoint', seq, digest: sha256(me.disk.snapshots[seq] ?? '') })
  me.emit('checkpointed', { seq, digest: checkpoint.digest })
  send(me, me.peers, checkpoint)
  onCheckpoint(me, checkpoint)
}

/** A checkpoint is stable once a quorum, which here includes this replica, has signed the same digest for it. */
export function onCheckpoint(me: Replica, checkpoint: Checkpoint): void {
  const { seq, signer } = checkpoint
  if (!isBetweenWaterMarks(me, seq)) return
  me.memory.checkpoints[seq] ??= {}
  const received = me.memory.checkpoints[seq]
  received[signer] = checkpoint
  const digest = received[me.id]?.digest
  const proof = Object.values(received).filter((other) => other.digest === digest)
  if (digest !== undefined && proof.length >= quorum(me)) makeStable(me, { seq, digest, proof })
}

/** A state may come from a single replica, even a faulty one, because a quorum has signed its digest. */
export function onState(me: Replica, { stable, snapshot, signer }: StateTransfer): void {
  const { disk } = me
  if (stable.seq <= disk.stable.seq) return
  const isIntact = sha256(snapshot) === stable.digest || me.bug('trust-state')
  if (!isIntact || !isProvenStable(me, stable)) {
    reject(me)
    return
  }
  if (disk.snapshots[stable.seq] !== snapshot) {
    disk.service = JSON.parse(snapshot)
    disk.executed = stable.seq
    disk.snapshots = { [stable.seq]: snapshot }
    me.emit('state-transfer', { seq: stable.seq, source: signer, digest: sha256(snapshot) })
  }
  makeStable(me, stable)
}

/** Moves the low water mark, and discards the log below it. */
function makeStable({ disk, memory }: Replica, stable: StableCheckpoint): void {
  disk.stable = stable
  memory.discardedSlots = slotsToKeep({ disk, memory }, stable.seq)
  for (const table of [disk.accepted, disk.prepared, disk.committed, memory.votes, memory.checkpoints])
    for (const seq of Object.keys(table).map(Number)) if (seq <= stable.seq) delete table[seq]
  for (const seq of Object.keys(disk.snapshots).map(Number)) if (seq < stable.seq) delete disk.snapshots[seq]
}
