/** Decides in each tick of real time how far the run and the playhead move. */

import type { PlayPhase } from '../../course/lessons/player/state.ts'
import { LessonClock } from '../lesson/lesson-clock.ts'
import type { LessonMotion } from '../lesson/lesson-view.ts'
import type { RecordedRun } from '../run/recorded-run.ts'
import type { InputGate } from './input-gate.ts'
import type { Playhead } from './playhead.ts'
import { differNotably, type Frame } from './timeline.ts'

/** In stopped time the computer rests after this long without news, so that a pause does not lengthen the link. */
const REST_AFTER_MS = 5_000
/** How far a lesson's run may be ahead of the playhead: during a step, and while time flows freely. */
const MAX_LEAD_MS = { step: 30_000, flow: 100 }
/** The real time for which a lesson's run is computed ahead between two moments, while it is watched and while it is skipped. */
const COMPUTE_MS = { watched: 8, skipped: 150 }
const UNWATCHED_PHASES: readonly (PlayPhase['kind'] | undefined)[] = ['opening', 'rebuilding', 'judging']

export interface PacedSession {
  readonly run: RecordedRun
  readonly playhead: Playhead
  readonly gate: InputGate
  canRun(): boolean
  tick(): Promise<void>
}

export class Pacer {
  /** A hidden page does not run. */
  isHidden = false
  readonly #session: PacedSession
  /** Null in a free lab, whose time follows real time. */
  readonly #clock: LessonClock | null
  readonly #deferred: (() => void)[] = []
  #newsAtMs = 0
  #isSkipping = false
  #isFlowing = false
  /** Set during a jump to a card. */
  #giveInput: (() => boolean) | null = null

  constructor(session: PacedSession) {
    this.#session = session
    this.#clock = session.run.player === null ? null : new LessonClock(session.run)
  }

  get motion(): LessonMotion {
    const { playhead, run, gate, canRun } = this.#session
    if (this.#isFlowing) return 'flowing'
    if (canRun() && (gate.hasCommand || this.#deferred.length > 0 || this.#giveInput !== null)) return 'playing'
    return run.inputs.length > 0 && (this.isComputing || playhead.isBehind) ? 'playing' : 'still'
  }

  /** Whether a lesson's run has yet to reach the moment at which it waits for the student. */
  get isComputing(): boolean {
    return this.#clock?.mustRun === true && !this.#isResting && this.#session.canRun()
  }

  afterTick(before: Frame, after: Frame): void {
    this.#clock?.afterTick()
    // A `step` moves stopped time through routine events, which are not notable.
    if (before.labNs !== after.labNs || before.lesson !== after.lesson || differNotably(before.scene, after.scene))
      this.#newsAtMs = after.atMs
    if (before.lesson?.phase.kind !== after.lesson?.phase.kind) this.#isFlowing = false
  }

  /** Lets a lesson's time pass without a command, until the player's phase changes, or ends that. */
  toggleFlow(): void {
    this.#isFlowing = !this.#isFlowing && this.#session.run.game === undefined
    this.#session.playhead.seek(Number.POSITIVE_INFINITY)
  }

  /** Goes to the moment at which the lesson waits for the student. `then` runs there, between two ticks. */
  skip(then?: () => void): void {
    if (then !== undefined) this.#deferred.push(then)
    this.#isSkipping = this.isComputing
    this.#session.playhead.seek(Number.POSITIVE_INFINITY)
  }

  /** Skips each step, and calls `give` between two ticks whenever the lesson waits, until that returns false. */
  skipWhile(give: () => boolean): void {
    this.#giveInput = give
    this.#isFlowing = false
    this.skip()
  }

  /** Returns whether the playhead has moved. */
  step(): Promise<boolean> {
    return this.#clock === null ? this.#stepFreeLab() : this.#stepLesson()
  }

  async #stepFreeLab(): Promise<boolean> {
    const { playhead, canRun, tick } = this.#session
    const hasInput = this.#takeInputs()
    const { isBehind } = playhead
    if (canRun() && (hasInput || (this.#mayMove && !isBehind && !this.#isResting))) {
      await tick()
      if (!isBehind) playhead.toPresent()
    } else if (this.#mayMove && isBehind) playhead.play()
    else return false
    return true
  }

  async #stepLesson(): Promise<boolean> {
    const { playhead, run, canRun, tick } = this.#session
    const untilMs = performance.now() + (this.#isSkipping || run.isRebuilding ? COMPUTE_MS.skipped : COMPUTE_MS.watched)
    do {
      const hasInput = this.#takeInputs()
      if (!canRun() || !(hasInput || this.#wantsTick)) break
      const wasRebuilding = run.isRebuilding
      await tick()
      if (run.isRebuilding) continue
      // The answer to a question starts nothing that could be watched.
      if ((this.#isSkipping || wasRebuilding || (hasInput && !this.isComputing)) && !playhead.isInPast) playhead.toPresent()
      this.#isSkipping = (this.#isSkipping || this.#giveInput !== null) && this.isComputing
    } while (performance.now() < untilMs)
    if (!this.#mayMove || !playhead.isBehind || run.isRebuilding) return false
    if (!playhead.isInPast && (run.inputs.length === 0 || UNWATCHED_PHASES.includes(playhead.lesson?.phase.kind))) this.skip()
    else playhead.play()
    // The picture of a lesson that stands still has no message on its way.
    if (!playhead.isBehind && this.motion === 'still') playhead.toPresent()
    return true
  }

  /** Returns whether the run got an input. A recording ends between two ticks, before their inputs, so a tick must follow it. */
  #takeInputs(): boolean {
    const { run, playhead, gate, canRun } = this.#session
    const given = run.inputs.length
    const deferred = this.isComputing ? undefined : this.#deferred.shift()
    if (deferred !== undefined) gate.pass(deferred)
    else if (this.#giveInput !== null && !this.isComputing && canRun()) gate.pass(() => this.#continueJump())
    gate.open(() => canRun() && !playhead.isInPast)
    if (run.inputs.length === given) return false
    this.#newsAtMs = run.nowMs
    if (!playhead.isInPast) playhead.isHeld = false
    return true
  }

  #continueJump(): void {
    this.#session.playhead.seek(Number.POSITIVE_INFINITY)
    if (this.#giveInput?.() !== true) this.#giveInput = null
  }

  get #wantsTick(): boolean {
    const { present, atMs } = this.#session.playhead
    const maxLeadMs = this.#isFlowing ? MAX_LEAD_MS.flow : this.isComputing ? MAX_LEAD_MS.step : 0
    return this.#mayMove && !this.#isResting && (this.#session.run.isRebuilding || present.atMs - atMs < maxLeadMs)
  }

  get #mayMove(): boolean {
    return !this.#session.playhead.isHeld && !this.isHidden
  }

  get #isResting(): boolean {
    const { scene, atMs } = this.#session.playhead.present
    return scene.slowMotion?.speed === 0 && atMs - this.#newsAtMs > REST_AFTER_MS && !this.#session.gate.hasCommand
  }
}
