/**
 * Tracks the command that a lesson asks the student to type (marked `# you:`), and classifies what the student enters while it is awaited.
 */
import type { Lab } from '../../../lab/lab.ts'
import type { LabStep } from '../../../language/lab-file/lab-file-types.ts'
import { PendingLessonTask } from './requested-command.ts'

/**
 * How the student's input was handled. `done`: it is the requested command. `done-early`: it is the requested command, entered before its
 * block began. `held`: it is a wrong attempt, and is not run because it could break the rest of the lesson. `missed`: it is another command
 * or a repeated wrong attempt, and is run. `no-task`: it is unrelated to any request.
 */
export type TypedLineOutcome = 'done' | 'done-early' | 'held' | 'missed' | 'no-task'

export class LessonTaskTracker {
  #waiting: PendingLessonTask | null = null
  /** A requested command that the student entered before its block began. */
  #early: PendingLessonTask | null = null
  #heldLine: string | null = null

  /** Classifies the student's input. If the next block starts by asking for a command (`upcoming`), that command is accepted early. */
  classifyLine(text: string, upcoming: { readonly lab: Lab; readonly step: LabStep } | null): TypedLineOutcome {
    const early = upcoming?.step.yours === true ? new PendingLessonTask(upcoming.lab, upcoming.step) : null
    const match = (early ?? this.#waiting)?.match(text) ?? 'no'
    const held = match === 'attempt' && text !== this.#heldLine
    this.#heldLine = held ? text : null
    if (held) return 'held'
    if (match !== 'yes') return match === 'no' ? 'no-task' : 'missed'
    if (early === null) return 'done'
    this.#early = early
    return 'done-early'
  }

  /**
   * Waits for the student to enter the requested command, and resolves to the student's version. Resolves to the lesson's version
   * (`written`) if the student skips it or `stopped` aborts.
   */
  async wait(lab: Lab, written: LabStep, stopped: AbortSignal, onWaiting: () => void): Promise<LabStep> {
    const early = this.#early
    this.#early = null
    if (early?.written === written) return early.done
    const task = new PendingLessonTask(lab, written)
    const stopListening = task.skipOnAbort(stopped)
    this.#waiting = task
    onWaiting()
    const step = await task.done
    stopListening()
    this.#waiting = null
    return step
  }

  skip(): void {
    this.#waiting?.skip()
  }

  /**
   * Forgets a requested command that the student entered early. Called when the cluster is replaced, since the node it names may then have
   * another role.
   */
  forgetEarly(): void {
    this.#early = null
  }
}
