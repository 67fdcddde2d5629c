/** What a run remembers for the check `recovers`. */

import type { Verdict } from '../../checkers/checker.ts'
import type { Settings } from '../../protocol/mode.ts'
import type { LoggedRequest } from './clients/request-log.ts'

export class RecoveryRecord {
  /** For each probed operation, how many nodes served it at the same time before the first fault. Null until the lab has asked them. */
  baseline: Map<string, number> | null = null
  /** Whether each node answered the read of a baseline without a write itself, and not with a redirect. */
  haveAllNodesServed = false
  /** The settings that each `set` has replaced, the earliest first. */
  readonly earlierSettings: { readonly settings: Settings; readonly untilNs: number }[] = []
  /** The last try of a request that was not served again. */
  failedProbe: LoggedRequest | null = null
  /** The verdict of a wait that has run out. It stands, so that no later check waits again. */
  failure: Verdict | null = null
  #firstActionNs: number | null = null
  #isUnhealthy = false

  /** When the first command began that may have moved a role without a fault, such as `exec`. */
  get firstActionNs(): number | null {
    return this.#firstActionNs
  }

  noteAction(atNs: number): void {
    this.#firstActionNs ??= atNs
  }

  /** Whether the final `recover` has failed. The check `termination` reports that, so nothing waits for single requests. */
  get isUnhealthy(): boolean {
    return this.#isUnhealthy
  }

  noteFinalRecover(hasSucceeded: boolean): void {
    this.#isUnhealthy = !hasSucceeded
  }
}
