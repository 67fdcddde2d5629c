/** Tells an endless chain of handlers from a long one, once a limit on steps has been reached. */
import type { Id } from '../protocol/public/types.ts'
import type { ProcessEvent, ProcessState } from './process-state.ts'

/** How many steps are watched. Their second half must only repeat the first. */
const WATCHED_STEPS = 400

export class CycleWatch {
  readonly #seen = new Set<string>()
  #steps = 0
  #lastNewStep = 0

  /** `state` is null if it does not decide what comes next, as for an object role. Such a step shows no cycle. */
  note(id: Id, event: ProcessEvent, state: ProcessState | null): void {
    const step = state === null ? null : JSON.stringify([id, event, state.memory, state.durable.disk])
    this.#steps++
    if (step === null || !this.#seen.has(step)) this.#lastNewStep = this.#steps
    if (step !== null) this.#seen.add(step)
  }

  get result(): 'watching' | 'endless' | 'may end' {
    if (this.#steps < WATCHED_STEPS) return 'watching'
    return this.#lastNewStep <= WATCHED_STEPS / 2 ? 'endless' : 'may end'
  }
}
