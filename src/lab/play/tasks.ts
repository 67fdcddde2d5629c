/** The tasks of a lesson (`# you:`): which command it waits for now, and what becomes of a line that the student types meanwhile. */
import type { Lab } from '../lab.ts'
import type { LabStep } from '../language/lab-types.ts'
import { Turn } from './turn.ts'

/**
 * `done`: the command that the lesson waits for. `done-early`: the same, before its block has begun. `held`: a wrong attempt, which does not run, since the
 * rest of the lesson may fail by it. `missed`: another command, or the wrong attempt typed twice; it runs. `no-task`: the line has nothing to do with a task.
 */
export type Typed = 'done' | 'done-early' | 'held' | 'missed' | 'no-task'

export class Tasks {
  #waiting: Turn | null = null
  /** Done before its block began. */
  #early: Turn | null = null
  /** The line before, if it was held. */
  #held: string | null = null

  /** `coming`: the first step of the block that an Enter would begin now. If that is a task, the student need not press Enter first. */
  typed(text: string, coming: { readonly lab: Lab; readonly step: LabStep } | null): Typed {
    const early = coming?.step.yours === true ? new Turn(coming.lab, coming.step) : null
    const took = (early ?? this.#waiting)?.take(text) ?? 'no'
    const held = took === 'attempt' && text !== this.#held
    this.#held = held ? text : null
    if (held) return 'held'
    if (took !== 'yes') return took === 'no' ? 'no-task' : 'missed'
    if (early === null) return 'done'
    this.#early = early
    return 'done-early'
  }

  /** Resolves to the step as the student typed it; as it is written, if the task is skipped or `stopped` comes first. `begun`: the student is waited for. */
  async wait(lab: Lab, written: LabStep, stopped: AbortSignal, begun: () => void): Promise<LabStep> {
    const early = this.#early
    this.#early = null
    if (early?.written === written) return early.done
    const turn = new Turn(lab, written)
    const stopListening = turn.leaveWhen(stopped)
    this.#waiting = turn
    begun()
    const step = await turn.done
    stopListening()
    this.#waiting = null
    return step
  }

  /** The lesson does the command itself. */
  skip(): void {
    this.#waiting?.leave()
  }

  /** For a fresh cluster: what was typed early may name a server that has another role there. */
  forgetEarly(): void {
    this.#early = null
  }
}
