/** Tracks the task (`# you:`) that a lesson is waiting for, and classifies the lines that the student types meanwhile. */
import type { Lab } from '../../../lab/lab.ts'
import type { LabStep } from '../../../lab/language/lab-file/lab-file-types.ts'
import { PendingLessonTask } from './pending-task.ts'

/**
 * - `done`: the expected command.
 * - `done-early`: the expected command, typed before its block began.
 * - `held`: a wrong attempt, withheld because it could break the rest of the lesson.
 * - `missed`: another command, or a repeated wrong attempt. It runs.
 * - `no-task`: unrelated to any task.
 */
export type TypedLineOutcome = 'done' | 'done-early' | 'held' | 'missed' | 'no-task'

export class LessonTaskTracker {
  #waiting: PendingLessonTask | null = null
  /** A task that was completed before its block began. */
  #early: PendingLessonTask | null = null
  #heldLine: string | null = null

  /** Classifies a typed line. If the next block's first step (`upcoming`) is a task, it may be typed without pressing Enter first. */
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

  /** Resolves to the step as the student typed it, or as written if the task is skipped or `stopped` aborts. */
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

  /** Forgets a task done before its block began. Called for a fresh cluster, where the named node may have another role. */
  forgetEarly(): void {
    this.#early = null
  }
}
