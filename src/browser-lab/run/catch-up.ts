/**
 * Continues a saved run that no longer repeats exactly, because the page or the lesson has changed. Its inputs keep their order and their
 * distances, but each one waits until the lesson has ended its step.
 */
import type { Lesson } from '../../course/lessons/player/state.ts'
import { fnv1a } from '../../util/fnv1a.ts'
import type { RecordedRun } from './recorded-run.ts'
import type { CatchUp, Input, Recording } from './recording.ts'

/** A recording names an answer by its position, so it is valid only for the same questions and choices. */
export function questionsDigestOf({ parts }: Lesson): number {
  const texts = parts.flatMap((part) => (part.kind === 'predict' ? [part.question, ...part.choices.map(({ text }) => text)] : []))
  return fnv1a(0, JSON.stringify(texts))
}

/** If the questions have changed, the recording ends before its first answer. */
export function stillValidPart(recording: Recording, { questionsDigest }: CatchUp, { player }: RecordedRun): Recording {
  if (player === null || questionsDigest === undefined || questionsDigest === questionsDigestOf(player.state.lesson)) return recording
  const untilMs = recording.inputs.find(({ type }) => type === 'choose')?.atMs ?? recording.untilMs
  return { ...recording, inputs: recording.inputs.filter(({ atMs }) => atMs < untilMs), untilMs }
}

/** `input` is undefined at the recording's end. While time is stopped, a step can end only through an input. */
export function mustWait({ isLessonBusy, lab }: RecordedRun, input: Input | undefined): boolean {
  return isLessonBusy && lab.scene.slowMotion?.speed !== 0 && input?.type !== 'stop' && input?.type !== 'cancel'
}
