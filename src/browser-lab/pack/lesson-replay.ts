/** Plays the link of a lesson as the page does, for `splitbrain mark`. */

import { resolve } from 'node:path'
import { progressOf } from '../../course/lessons/lesson-builder.ts'
import { countUnanswered } from '../../course/lessons/player/questions.ts'
import { isFinished, type LessonReplayer, type PlayedLesson } from '../../marking/lessons/mark-lessons.ts'
import { mayHaveFinished, parseLink } from '../run/link.ts'
import { RecordedRun } from '../run/recorded-run.ts'
import type { CatchUp } from '../run/recording.ts'
import { replay } from '../run/replay.ts'

export const replayLesson: LessonReplayer = async ({ fragment, file, baseDir }, signal) => {
  const recording = parseLink(fragment)
  const play = async (catchUp?: CatchUp): Promise<PlayedLesson> => {
    const run = await RecordedRun.open({ ...recording.setup, lesson: resolve(file) }, { baseDir })
    try {
      // A command of the student's may fail, which only matters if a step of the lesson fails with it.
      const onCommand = (_: string, { answer }: { answer: Promise<unknown> }): void => void answer.catch(() => {})
      await replay(run, recording, { onCommand, onTick: () => signal.throwIfAborted() }, catchUp)
      if (run.player === null) throw new Error(`${file} is no lesson`)
      const { state } = run.player
      const isExact = catchUp === undefined && run.hash === recording.origin?.hash
      const progress = progressOf(state, '')
      const ended = [...state.blocks.values()].filter(({ status }) => status !== 'skipped' && status !== 'running')
      // In a run that differs, a step may fail only here.
      const stepsRun = isExact ? ended.length : progress.steps
      return { stepsRun, mayHaveFinished: mayHaveFinished(fragment), progress, unanswered: countUnanswered(state), isExact }
    } finally {
      run.stop()
    }
  }
  const played = await play()
  // If the run differs, a click may come while a step still plays, and be lost.
  return played.isExact || isFinished(played) ? played : play({})
}
