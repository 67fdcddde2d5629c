/**
 * Continues a saved run that no longer repeats exactly, because the page or the lesson has changed. Its inputs keep their order and their
 * distances, but each one waits until the lesson has ended its step.
 */
import { currentPartIndex } from '../../course/lessons/player/position.ts'
import type { Lesson } from '../../course/lessons/player/state.ts'
import type { LabPart } from '../../lab/language/lab-file/lab-file-types.ts'
import { fnv1a } from '../../util/fnv1a.ts'
import type { RecordedRun } from './recorded-run.ts'
import type { CatchUp, Input } from './recording.ts'

/** Returns a digest for each block and each question, in their order. Prose, captions and explanations do not count. */
export function stepDigestsOf({ parts }: Lesson): readonly number[] {
  return parts.flatMap((part) => digestOf(part) ?? [])
}

function digestOf(part: LabPart): number | undefined {
  if (part.kind === 'predict') return fnv1a(0, JSON.stringify([part.question, part.choices.map(({ text }) => text)]))
  return part.kind === 'lab' ? fnv1a(0, JSON.stringify(part.steps.map(({ command, yours }) => [command.text, yours]))) : undefined
}

/** An input does not name its step, so none may be given from the first block or question that has changed. */
export function hasReachedChange({ player, isLessonBusy }: RecordedRun, { stepDigests }: CatchUp): boolean {
  if (player === null || stepDigests === undefined || isLessonBusy) return false
  const { lesson } = player.state
  const current = currentPartIndex(player.state)
  const reached = stepDigestsOf({ ...lesson, parts: lesson.parts.slice(0, current + 1) })
  const isEndEarly = current === lesson.parts.length && reached.length < stepDigests.length
  return isEndEarly || reached.some((digest, at) => digest !== stepDigests[at])
}

/** `input` is undefined at the recording's end. While time is stopped, a step can end only through an input. */
export function mustWait({ isLessonBusy, lab }: RecordedRun, input: Input | undefined): boolean {
  return isLessonBusy && lab.scene.slowMotion?.speed !== 0 && input?.type !== 'stop' && input?.type !== 'cancel'
}
