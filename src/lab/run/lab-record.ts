/** What the lab has observed during a run, besides the history and the events. The checks and `why` read it. */

import type { SettingChange } from '../../language/command-ast.ts'
import type { Settings } from '../../protocol/mode.ts'
import { ActionLog } from './action-log.ts'
import { ChangeLog } from './change-log.ts'
import type { TimedVerdict } from './checking/unchecked-operations.ts'
import { RequestLog } from './clients/request-log.ts'
import { FaultPairing } from './fault-pairing.ts'
import { FaultPeriods } from './fault-periods.ts'
import { StallLog } from './host/stall-log.ts'
import { PeriodLog } from './period-log.ts'
import { RunTimeline } from './recording/run-timeline.ts'
import { RecoveryRecord } from './recovery-record.ts'
import { StepOrigin } from './step-origin.ts'

export class LabRecord {
  readonly timeline: RunTimeline
  readonly changes = new ChangeLog()
  /** Settings that `set` changed, newest last. */
  readonly settingChanges: SettingChange[] = []
  readonly stepOrigin = new StepOrigin()
  readonly stalls = new StallLog()
  readonly faultPeriods = new FaultPeriods()
  readonly faultPairing = new FaultPairing()
  readonly periods = new PeriodLog()
  readonly requests = new RequestLog()
  readonly actions = new ActionLog()
  readonly recovery = new RecoveryRecord()
  /** The latest verdict of each check. */
  readonly checked = new Map<string, TimedVerdict>()
  #knownInitialKeys: ReadonlySet<string> | null = null

  constructor(settings: Settings) {
    this.timeline = new RunTimeline(settings)
  }

  /** The keys that a resumed run read at its start, if the store may have had others. */
  get knownInitialKeys(): ReadonlySet<string> | null {
    return this.#knownInitialKeys
  }

  noteInitialKeys(keys: ReadonlySet<string> | null): void {
    this.#knownInitialKeys = keys
  }
}
