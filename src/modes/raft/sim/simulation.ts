/** Tells the simulator how to test Raft mode. */
import {
  delayedHeartbeatReplies,
  pausedLeaseHolder,
  slowLeaderClock,
  transferDuringLease,
  voterRestartDuringLease,
} from './directed/lease-scenarios.ts'
import { competingMembershipChanges } from './directed/membership-scenarios.ts'
import { duplicateForOldIncarnation, truncatedTailReturns } from './directed/restart-scenarios.ts'

export { drawRaftSimTest as drawTest } from './sim-test.ts'
export { rulesOf, steps } from './step-guide.ts'

export const directedScenarios = {
  'ack-last': truncatedTailReturns,
  'any-life': duplicateForOldIncarnation,
  'lease-from-answer': delayedHeartbeatReplies,
  'lease-by-timer': pausedLeaseHolder,
  'no-lease-margin': slowLeaderClock,
  'forget-promise': voterRestartDuringLease,
  'lease-after-transfer': transferDuringLease,
  'one-step-change': competingMembershipChanges,
}
