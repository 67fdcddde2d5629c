/** What a run remembers for the check `recovers`. */
import type { Verdict } from '../../checkers/checker.ts'

export class RecoveryRecord {
  /** For each probed operation, how many nodes served it at the same time before the first fault. Null until the lab has asked them. */
  baseline: Map<string, number> | null = null
  /** Whether each node of a protocol answered the read of the baseline itself, without a redirect. */
  haveAllNodesServed = false
  /** Set if the final `recover` has failed. The check `termination` reports that, so nothing waits for single requests. */
  isUnhealthy = false
  /** The verdict of a wait that has run out. It stands, so that no later check waits again. */
  failure: Verdict | null = null
}
