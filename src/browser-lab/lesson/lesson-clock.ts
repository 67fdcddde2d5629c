/**
 * Decides when a lesson's time moves. It stands still while the student reads, and each input moves it by an amount that depends only on
 * the run. So a slow reader gets the same run as a fast one.
 */
import type { RecordedRun } from '../run/recorded-run.ts'

/** The scene is sampled, and needs this long to show the end of a step. */
export const AFTER_STEP_MS = 600
/** The lab time in which a student's own command shows its effect, such as an election. */
const AFTER_COMMAND_MS = 2_000
/** A student's command moves time by no more than this, even if it has no answer by then. */
const MAX_COMMAND_MS = 30_000

export class LessonClock {
  readonly #run: RecordedRun
  #stopAtMs: number
  #seenInputs = 0
  #commandMs = Number.NEGATIVE_INFINITY

  constructor(run: RecordedRun) {
    this.#run = run
    this.#stopAtMs = run.nowMs + AFTER_STEP_MS
  }

  get mustRun(): boolean {
    const { game, nowMs } = this.#run
    return game === undefined ? nowMs < this.#stopAtMs : game.activity !== 'waiting'
  }

  afterTick(): void {
    const { nowMs, inputs, lab, isAnswering, isLessonBusy } = this.#run
    const hasCommand = inputs.slice(this.#seenInputs).some(({ type }) => type === 'do')
    this.#seenInputs = inputs.length
    if (hasCommand) this.#commandMs = nowMs
    if (isLessonBusy) this.#runUntil(nowMs + AFTER_STEP_MS)
    const effectMs = AFTER_COMMAND_MS / (lab.scene.slowMotion?.speed || 1)
    if (hasCommand || isAnswering) this.#runUntil(Math.min(nowMs + effectMs, this.#commandMs + MAX_COMMAND_MS))
  }

  #runUntil(ms: number): void {
    this.#stopAtMs = Math.max(this.#stopAtMs, ms)
  }
}
