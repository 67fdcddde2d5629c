/** Loads a lesson with its player and its lab, which share one computer. The screen is not part of it. */

import { checkServersInstalled } from '../../drivers/registry.ts'
import { Lab } from '../../lab/lab.ts'
import { labComputer } from '../../lab/run/host/lab-computer.ts'
import type { RunOptions } from '../../lab/run/run-options.ts'
import { simulationFlags } from '../../report/formats/simulation-phrases.ts'
import { expectsViolation } from '../../runner/final-checks.ts'
import { runOptionsForLab } from '../../runner/run-labs.ts'
import { howToRunReal } from '../../runner/simulated-suite.ts'
import { UsageError } from '../../util/usage-error.ts'
import { bundledCourse } from '../bundled-course.ts'
import { type nextLesson, readLesson } from './catalogue.ts'
import { PACE_MS } from './duration-estimates.ts'
import { chooseRun, createLesson, findHeadingIndex } from './lesson-builder.ts'
import { LessonPlayer } from './player/player.ts'
import type { LessonProgress } from './progress.ts'

export interface ProgressSaver {
  saveProgress(progress: LessonProgress): void
  next(): ReturnType<typeof nextLesson>
  onSaveError(reportError: (text: string) => void): void
}

export interface LessonLabRequest {
  readonly file: string
  readonly mode: string | null
  readonly until: string | undefined
  readonly seed: string | null
  readonly patience: number
  readonly realTime?: boolean | undefined
  readonly defaults?: RunOptions['defaults']
  readonly baseDir?: string
  readonly saver: ProgressSaver
}

export interface LessonLab {
  readonly player: LessonPlayer
  readonly run: RunOptions
  /** The command that plays the lesson again with the same seed. */
  readonly again: string
  open(): Promise<Lab>
  wantsViolation(check: string): boolean
}

export async function prepareLesson({ file, mode, until: heading, saver, ...options }: LessonLabRequest): Promise<LessonLab> {
  const source = await readLesson(file)
  const labRun = chooseRun(source, mode)
  const lesson = createLesson(source, labRun)
  if (labRun.challenge !== undefined && (heading !== undefined || ![null, labRun.seed].includes(options.seed)))
    throw new UsageError(`${source.file} is a challenge, which starts the same way for everyone. Leave out --until and --seed`)
  const until = heading === undefined ? null : findHeadingIndex(lesson, heading)
  const simulation = labComputer().simulation()
  const run = runOptionsForLab({ source, labRun }, { ...options, course: bundledCourse })
  const refusal = labComputer().whyNot(run.mode)
  if (refusal !== null) throw new UsageError(`${source.file}: ${refusal}. ${howToRunReal(source)}`)
  await checkServersInstalled(run)
  const player = new LessonPlayer({ source, labRun, run, until, paceMs: PACE_MS, ...saver })
  let opened: Lab | null = null
  return {
    player,
    run,
    again: `${lesson.command} --seed ${run.seed}${simulationFlags(simulation)}`,
    async open() {
      const lab = await Lab.open(run)
      saver.onSaveError((text) => lab.run.events.emit('note', text))
      player.begin(lab)
      opened = lab
      return lab
    },
    wantsViolation: (check) => opened !== null && expectsViolation(opened.run, labRun, check),
  }
}
