/** Maps each known-bad variant that random seeds rarely catch to a directed scenario that exposes it. */

import {
  leaveWhileIsolated,
  staleHandoffConfirmation,
  wipedReplicaForgetsJoin,
} from '../../modes/dynamo/sim/directed/membership-scenarios.ts'
import {
  mapIsLost,
  mapRunsTwice,
  pausedWorkerFinishesLate,
  workerCrashesAfterReduce,
} from '../../modes/jobs/sim/directed/mapreduce-scenarios.ts'
import {
  delayedLeaseReply,
  deposedPrimaryReachesSuccessor,
  monitorLosesPower,
  onlyLaggingBackupSurvives,
  outdatedSnapshotInstalled,
} from '../../modes/primary/sim/directed/failover-scenarios.ts'
import { oldPrimaryHasMore, replicaIsBehind } from '../../modes/primary/sim/directed/replica-read-scenarios.ts'
import {
  delayedHeartbeatReplies,
  pausedLeaseHolder,
  slowLeaderClock,
  transferDuringLease,
  voterRestartDuringLease,
} from '../../modes/raft/sim/directed/lease-scenarios.ts'
import { competingMembershipChanges } from '../../modes/raft/sim/directed/membership-scenarios.ts'
import { duplicateForOldIncarnation, truncatedTailReturns } from '../../modes/raft/sim/directed/restart-scenarios.ts'
import {
  controllerCrashesDuringMigration,
  delayedDropCommand,
  replyLostDuringMigration,
} from '../../modes/sharded/sim/directed/migration-scenarios.ts'
import { groupIsSilent, nullIsWritten, rowMoves } from '../../modes/sharded/sim/directed/table-scenarios.ts'
import { AssertionFailed } from '../../protocol/assert.ts'
import { Violation } from '../invariants/invariant-checker.ts'

/** A scenario throws Violation if an invariant is broken. */
type DirectedScenario = (bug: string, seed: number) => void

const SCENARIOS: ReadonlyMap<string, DirectedScenario> = new Map([
  ['raft ack-last', truncatedTailReturns],
  ['raft any-life', duplicateForOldIncarnation],
  ['raft lease-from-answer', delayedHeartbeatReplies],
  ['raft lease-by-timer', pausedLeaseHolder],
  ['raft no-lease-margin', slowLeaderClock],
  ['raft forget-promise', voterRestartDuringLease],
  ['raft lease-after-transfer', transferDuringLease],
  ['raft one-step-change', competingMembershipChanges],
  ['dynamo silence-removes', leaveWhileIsolated],
  ['dynamo old-confirmation', staleHandoffConfirmation],
  ['dynamo trust-one-map', wipedReplicaForgetsJoin],
  ['jobs keep-lost-maps', mapIsLost],
  ['jobs rerun-all', workerCrashesAfterReduce],
  ['jobs no-rename', pausedWorkerFinishesLate],
  ['jobs random-map', mapRunsTwice],
  ['primary lease-from-reply', delayedLeaseReply],
  ['primary whole-too-early', onlyLaggingBackupSurvives],
  ['primary forget-map', monitorLosesPower],
  ['primary old-copy', outdatedSnapshotInstalled],
  ['primary accept-old-epoch', deposedPrimaryReachesSuccessor],
  ['primary forget-position', replicaIsBehind],
  ['primary position-across-epochs', oldPrimaryHasMore],
  ['sharded sessions-stay-behind', replyLostDuringMigration],
  ['sharded install-twice', controllerCrashesDuringMigration],
  ['sharded accept-old-map', delayedDropCommand],
  ['sharded null-nowhere', nullIsWritten],
  ['sharded move-inserts-only', rowMoves],
  ['sharded gather-ignores-silent', groupIsSilent],
])

export function hasDirectedScenario(mode: string, bug: string): boolean {
  return SCENARIOS.has(`${mode} ${bug}`)
}

/**
 * Runs the directed scenario of `bug` and returns its violation, or null. `activeBug` is the variant to enable; `none` runs the correct
 * protocol.
 */
export function runDirectedScenario(mode: string, bug: string, seed: number, activeBug = bug): Violation | null {
  try {
    SCENARIOS.get(`${mode} ${bug}`)?.(activeBug, seed)
    return null
  } catch (error) {
    if (error instanceof Violation) return error
    if (error instanceof AssertionFailed) return new Violation('assertion', error.message)
    throw error
  }
}
