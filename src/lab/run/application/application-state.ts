/** What the checks of writes over HTTP remember from one check of a run to the next. */
import type { Verdict } from '../../../checkers/checker.ts'
import type { ApplicationExit, ServerUse } from '../../../drivers/driver.ts'
import { ReadRecord } from './read-record.ts'

export interface StateBeforeRestart {
  readonly atNs: number
  readonly servers: readonly ServerUse[]
  /** Whether the application answered the read. */
  readonly servesRead: boolean
}

export class ApplicationState {
  /** The run's progress at the last restart for a read. Only a later write or fault calls for another. */
  restartedAt: string | undefined
  /** One for each check's reads, since a restart replaces all connections of the application. */
  readonly beforeRestarts: StateBeforeRestart[] = []
  /** The verdict on a stalled worker. The restart that proves a stall also ends it. */
  stall: Verdict | undefined
  /** Since when the answers have been the same, so that a second check does not wait for them again. A restart clears it. */
  unchangedSince: { readonly state: string; readonly ms: number } | undefined
  /** The result of the last test write, so that a second check of the same state needs none. */
  lastTestWrite: { readonly state: string; readonly hasGrown: boolean } | undefined
  /** The first exit of a copy that counts as a crash. */
  firstCrash: ApplicationExit | undefined
  /** Whether a read has taken half of its first time limit. */
  hasSlowReads = false
  readonly reads = new ReadRecord()
  /** Whether the last `expect recovered` or `expect not recovered` found an outage. The read is then not judged on its own. */
  areWritesUnserved = false

  firstStateAfter(timeNs: number): StateBeforeRestart | undefined {
    return this.beforeRestarts.find(({ atNs }) => atNs >= timeNs)
  }
}
