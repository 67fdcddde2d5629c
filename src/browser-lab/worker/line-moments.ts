/** Keeps the moment of each line of a lesson's blocks, so that the picture can show it again. */
import type { PlayState, StepProgress } from '../../course/lessons/player/state.ts'
import type { LineId } from '../lesson/lesson-view.ts'
import { answerIdOf, lineIdOf } from '../lesson/shown-steps.ts'
import type { Playhead, Still } from './playhead.ts'
import type { Frame } from './timeline.ts'

/** The scene is sampled, so a line's moment lies this long after its event, or else just before the next step begins. */
const SETTLE_MS = 500

export class LineMoments {
  readonly #playhead: Playhead
  readonly #stills = new Map<LineId, Still>()
  /** The lines whose event has happened, with the latest time for their moment. */
  readonly #dueMs = new Map<LineId, number>()
  readonly #endedMs = new Map<number, number>()

  constructor(playhead: Playhead) {
    this.#playhead = playhead
  }

  /** Returns undefined for a line whose moment is still to come. */
  stillOf(id: LineId): Still | undefined {
    return this.#stills.get(id)
  }

  /** Returns the time at which the block with this index ended. */
  endedMs(at: number): number | undefined {
    return this.#endedMs.get(at)
  }

  afterTick(before: Frame, after: Frame): void {
    if (before.lesson !== after.lesson) this.#follow(before, after)
    for (const [id, dueMs] of this.#dueMs) if (dueMs <= after.atMs) this.#keep(id, after)
  }

  #follow(before: Frame, after: Frame): void {
    const [earlier, later] = [before.lesson as PlayState, after.lesson as PlayState]
    const changes = changedSteps(earlier, later)
    if (changes.some(({ hasBegun }) => hasBegun)) for (const id of this.#dueMs.keys()) this.#keep(id, before)
    for (const { step, hasBegun } of changes) {
      const id = step.isLate === true ? answerIdOf(step) : lineIdOf([step])
      // A step that is tried again must not show its first attempt.
      if (hasBegun) this.#stills.delete(id)
      if (step.status !== 'running' || step.isBackground === true) this.#dueMs.set(id, after.atMs + SETTLE_MS)
    }
    for (const [at, { result }] of later.blocks) if (result !== null && !earlier.blocks.get(at)?.result) this.#endedMs.set(at, after.atMs)
  }

  #keep(id: LineId, frame: Frame): void {
    this.#stills.set(id, this.#playhead.stillOf(frame))
    this.#dueMs.delete(id)
  }
}

/** Returns the steps that have begun or ended between the two states. */
function changedSteps(before: PlayState, after: PlayState): readonly { readonly step: StepProgress; readonly hasBegun: boolean }[] {
  return [...after.blocks].flatMap(([at, { steps }]) =>
    steps.flatMap((step, index) => {
      const earlier = before.blocks.get(at)?.steps[index]?.status ?? 'waiting'
      return step.status === earlier || step.status === 'waiting' ? [] : [{ step, hasBegun: earlier === 'waiting' }]
    }),
  )
}
