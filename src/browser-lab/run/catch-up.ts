/**
 * Continues a stored run that no longer repeats exactly, because the page or the lesson has changed. Its inputs keep their order and their
 * distances, but each one waits until the lesson has ended its step. From the lesson's first change on, they are replaced by the inputs
 * that take today's lesson to the student's place.
 */
import { alignPlace } from '../../course/lessons/places/alignment.ts'
import { haveSameStops, isSameStop, type LessonStop, type Outline, withoutHeadings } from '../../course/lessons/places/outline.ts'
import { type Place, placeOf } from '../../course/lessons/places/place.ts'
import { releasedOutline } from '../../course/lessons/places/released-outlines.ts'
import { currentPartIndex } from '../../course/lessons/player/position.ts'
import { openQuestion } from '../../course/lessons/player/questions.ts'
import type { Lesson, PlayState } from '../../course/lessons/player/state.ts'
import type { LabPart } from '../../language/lab-file/lab-file-types.ts'
import { fnv1a } from '../../util/fnv1a.ts'
import { LessonClock } from '../lesson/lesson-clock.ts'
import { pendingTask } from '../lesson/shown-steps.ts'
import type { RecordedRun } from './recorded-run.ts'
import { type Input, type Recording, TICK_MS } from './recording.ts'

/** A step that waits while time is stopped never ends, so it is given up after this long. */
const MAX_STOPPED_MS = 30_000

/** Returns a digest for each block and each question, in their order. Prose, captions and explanations do not count. */
export function stepDigestsOf({ parts }: Lesson): readonly number[] {
  return parts.flatMap((part) => digestOf(part) ?? [])
}

function digestOf(part: LabPart): number | undefined {
  if (part.kind === 'predict') return fnv1a(0, JSON.stringify([part.question, part.choices.map(({ text }) => text)]))
  return part.kind === 'lab' ? fnv1a(0, JSON.stringify(part.steps.map(({ command, yours }) => [command.text, yours]))) : undefined
}

/** Returns undefined if the lesson has the same stops as in the recording, or if nothing tells which it had then. */
export function placeInChangedLesson(run: RecordedRun, recording: Recording, stepDigests?: readonly number[]): Place | undefined {
  const { player, outline: today } = run
  if (player === null || today === undefined) return undefined
  const outline = recording.outline ?? earlierOutline(player.state.lesson, today, recording, stepDigests)
  return outline === null || haveSameStops(outline, today) ? undefined : placeOf(outline, recording.inputs, recording.untilMs)
}

/** A recording of 0.7.0 or earlier has no outline. Unless its lesson is a bundled one, only the digests of a saved run describe that. */
function earlierOutline(lesson: Lesson, today: readonly LessonStop[], recording: Recording, digests?: readonly number[]): Outline | null {
  const { setup, origin } = recording
  if (`${digests}` === `${stepDigestsOf(lesson)}`) return today
  const released = 'lesson' in setup ? releasedOutline(setup.lesson, origin?.build ?? '') : null
  if (released !== null || digests === undefined) return released
  const unused = lesson.parts.map(digestOf)
  return digests.flatMap((digest): Outline => {
    const at = unused.indexOf(digest)
    if (at < 0) return [{ kind: 'unknown', id: '', right: [] }]
    unused[at] = undefined
    return today.filter((stop) => stop.at === at)
  })
}

/** Returns the index of the stop at which the player waits, or the outline's length. */
function currentStop(outline: readonly LessonStop[], state: PlayState): number {
  const { phase } = state
  const part = currentPartIndex(state)
  const index = outline.findIndex(({ at, line }) => (phase.kind === 'turn' ? at === part && line === phase.line : at >= part))
  return index < 0 ? outline.length : index
}

/** An input does not name its stop, so none may be given from the first stop that has changed. */
export function hasReachedChange({ player, outline = [], isLessonBusy }: RecordedRun, place: Place): boolean {
  if (player === null || isLessonBusy) return false
  const current = currentStop(outline, player.state)
  const earlier = withoutHeadings(place.outline)
  return current === outline.length || withoutHeadings(outline.slice(0, current + 1)).some((stop, at) => !isSameStop(stop, earlier[at]))
}

/** `input` is undefined at the recording's end. While time is stopped, a step can end only through an input. */
export function mustWait({ isLessonBusy, lab }: RecordedRun, input: Input | undefined): boolean {
  return isLessonBusy && lab.scene.slowMotion?.speed !== 0 && input?.type !== 'stop' && input?.type !== 'cancel'
}

/** Gives the inputs that a student would, at a student's pace, so the run's link repeats like any other. */
export async function playToPlace(run: RecordedRun, place: Place, give: (input: Input) => void, onTick: () => void): Promise<void> {
  const { player, outline = [] } = run
  if (player === null) return
  const target = alignPlace(place, outline)
  const clock = new LessonClock(run)
  let stoppedMs = 0
  let stateBefore: PlayState | null = null
  while (stoppedMs < MAX_STOPPED_MS) {
    if (!clock.mustRun) {
      const input = player.state === stateBefore ? null : inputTowardsPlace(player.state, outline, target, place)
      if (input === null) return
      stateBefore = player.state
      stoppedMs = 0
      give(input)
    }
    await run.tick()
    clock.afterTick()
    onTick()
    if (run.lab.scene.slowMotion?.speed === 0) stoppedMs += TICK_MS
  }
}

/** Returns null at the place, and where only the student can go on: at an exercise, and after a failure. */
function inputTowardsPlace(state: PlayState, outline: readonly LessonStop[], target: number, place: Place): Input | null {
  const { phase } = state
  const isAtTarget = currentStop(outline, state) >= target
  if (phase.kind === 'asking') {
    const id = outline.find(({ at }) => at === phase.at)?.id ?? ''
    const isReview = phase.again !== undefined
    const index = (isReview ? place.reviewAnswers : place.answers).get(id)
    if (index !== undefined && index !== phase.again?.wrong) return { type: 'choose', index }
    if (isReview) return place.stage === 'over' ? { type: 'advance' } : null
    return isAtTarget ? null : { type: 'pass' }
  }
  const open = openQuestion(state)
  if (open !== null) {
    const index = place.reviewAnswers.get(outline.find(({ at }) => at === open)?.id ?? '')
    return index === undefined || index === state.atLast.get(open) ? null : { type: 'choose', index }
  }
  if (isAtTarget) return phase.kind === 'ready' && place.stage !== 'stops' ? { type: 'advance' } : null
  const task = pendingTask(state)
  if (task !== undefined) return { type: 'try', line: task.command }
  return phase.kind === 'ready' || phase.kind === 'changed' ? { type: 'advance' } : null
}
