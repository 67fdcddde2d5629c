/** Samples the timers of the active faults. */
import type { FaultTimer } from '../../../events/fault-timers.ts'
import { activeTimers } from '../active-faults.ts'
import type { RunPort } from '../run-interface.ts'
import { ChangeDetector } from './change-detector.ts'

export class TimerSampler {
  readonly #changes = new ChangeDetector()
  #timers: readonly FaultTimer[] = []

  /** Asks the faults only after a change, because a network fault answers by replaying all changes of the network. */
  sample({ injected: { timedFaults }, history }: RunPort, faults: readonly string[]): readonly FaultTimer[] {
    const state = [faults, history.recorder.faults().length, [...timedFaults].map(({ endNs }) => endNs)]
    if (this.#changes.ifChanged(state) !== null) this.#timers = activeTimers(timedFaults)
    return this.#timers
  }
}
