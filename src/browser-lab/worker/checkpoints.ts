/** Tells the page up to which moment a reload must replay the run. */
import { isComplete } from '../../course/lessons/player/questions.ts'
import { summariseVerdicts } from '../../events/history-verdicts.ts'
import { resultOf } from '../lesson/challenge-result.ts'
import type { FromWorker } from '../messages.ts'
import { stepDigestsOf } from '../run/catch-up.ts'
import { linkOf } from '../run/link.ts'
import type { RecordedRun } from '../run/recorded-run.ts'
import { TICK_MS } from '../run/recording.ts'
import type { Frame } from './timeline.ts'

/** Checkpoints end this long after the last change, so that a reload replays no idle time. It covers an election in slow motion. */
export const IDLE_AFTER_MS = 30_000
const SPACING_MS = 2_000

export class Checkpoints {
  readonly #run: RecordedRun
  readonly #build: string
  readonly #post: (message: FromWorker) => void
  #last: Frame | null = null
  #changedAtMs = 0

  constructor(run: RecordedRun, build: string, post: (message: FromWorker) => void) {
    this.#run = run
    this.#build = build
    this.#post = post
  }

  /** Call this after each tick that is no replay, once the tick has passed the page's limits. */
  note(present: Frame): void {
    const { atMs, hash, lesson } = present
    const last = this.#last
    const hasInput = this.#run.inputs.at(-1)?.atMs === atMs - TICK_MS
    if (last === null || hasInput || hasChanged(last, present)) this.#changedAtMs = atMs
    else if (atMs - last.atMs < SPACING_MS || atMs - this.#changedAtMs > IDLE_AFTER_MS) return
    this.#last = present
    const fragment = linkOf(this.#run.recording(this.#build, atMs, hash))
    const stepDigests = lesson ? stepDigestsOf(lesson.lesson) : undefined
    this.#post({
      type: 'checkpoint',
      fragment,
      stepDigests,
      isComplete: lesson !== null && isComplete(lesson),
      result: resultOf(lesson?.game),
    })
  }
}

/** The nodes' own events do not count, since a node that is cut off may stand for election for ever. */
function hasChanged(before: Frame, after: Frame): boolean {
  const isViolated = ({ scene }: Frame): boolean => summariseVerdicts(scene).state === 'broken'
  return before.lesson !== after.lesson || before.scene.commands !== after.scene.commands || isViolated(before) !== isViolated(after)
}
