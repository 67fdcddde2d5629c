/** Watches whether the other nodes serve clients while one node is cut off or stopped. */
import type { HistoryEvent } from '../../../history/event-types.ts'
import { isDataError } from '../../../protocol/data-errors.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { Run } from '../../run/run.ts'

/** Fewer successes in a row may all have missed the keys of the victim. */
const MIN_SUCCESSES = 10

export class OtherSideWatch {
  readonly close: () => void
  readonly #run: Run
  readonly #beganMs: number
  readonly #failedClients = new Set<string | undefined>()
  #isDisturbed = false
  /** The successes since the last failure, and the time of the first of them. */
  #streak: { readonly sinceMs: number; count: number } | null = null

  constructor(run: Run, victim: EndpointId) {
    this.#run = run
    this.#beganMs = run.clock.nowMs()
    this.close = run.history.recorder.listen((event) => {
      if (event.type !== 'invoke' && event.node !== undefined && event.node !== victim) this.#note(event)
    })
  }

  /** Whether one client has failed twice. A single failure may be that of a client library which then avoids the victim by itself. */
  get isDisturbed(): boolean {
    return this.#isDisturbed
  }

  /** Returns how long the disturbance lasted, if it has been over for `servedMs`. Null if it goes on, or if there was none. */
  returnedAfterMs(servedMs: number): number | null {
    const streak = this.#streak
    if (!this.#isDisturbed || streak === null || streak.count < MIN_SUCCESSES) return null
    return this.#run.clock.nowMs() - streak.sinceMs >= servedMs ? streak.sinceMs - this.#beganMs : null
  }

  #note({ type, served, error, client }: HistoryEvent): void {
    if (type === 'ok' || served === true || isDataError(error)) {
      this.#streak ??= { sinceMs: this.#run.clock.nowMs(), count: 0 }
      this.#streak.count++
      return
    }
    this.#streak = null
    this.#isDisturbed ||= this.#failedClients.has(client)
    this.#failedClients.add(client)
  }
}
