/** Turns a reply into a timeout if the user's client role gave it too late. The role's own timer cannot fire while its handler runs. */
import type { Operation, OperationResult } from '../../protocol/machine.ts'
import type { RunClock } from '../../util/io/run-clock.ts'

export class ReplyDeadlines {
  readonly #clock: RunClock
  readonly #deadlinesMs = new Map<number, number>()

  constructor(clock: RunClock) {
    this.#clock = clock
  }

  begin({ id, timeoutUs }: Operation): void {
    this.#deadlinesMs.set(id, this.#clock.nowMs() + timeoutUs / 1000)
  }

  /** Call right after the step that gave the result. */
  end(result: OperationResult): OperationResult {
    const { id, attempts } = result
    const isLate = this.#clock.nowMs() > (this.#deadlinesMs.get(id) ?? Number.POSITIVE_INFINITY)
    this.#deadlinesMs.delete(id)
    return isLate && this.#clock.userCode?.wasLastStepLong ? { id, outcome: 'info', code: 'timeout', attempts } : result
  }
}
