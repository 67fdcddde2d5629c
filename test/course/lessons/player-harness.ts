/** Parses a lab from text and plays it as a lesson on a small real cluster, without pauses between commands. */

import { chooseRun, createLesson } from '../../../src/course/lessons/lesson-builder.ts'
import { LessonPlayer } from '../../../src/course/lessons/player/player.ts'
import type { Lesson, PlayState } from '../../../src/course/lessons/player/state.ts'
import type { LessonProgress } from '../../../src/course/lessons/progress.ts'
import { labContext } from '../../../src/lab/context/lab-file-context.ts'
import { Lab } from '../../../src/lab/lab.ts'
import { optionsFromSettings } from '../../../src/lab/run/options-from-settings.ts'
import type { LabEvent } from '../../../src/language/answer-types.ts'
import { parseLab } from '../../../src/language/lab-file/lab-file-parser.ts'
import { findMode } from '../../../src/modes/core-modes.ts'
import type { LabSource } from '../../../src/runner/lab-loader.ts'
import { freshFolder } from '../../lab/real-lab.ts'

export function sourceOf(text: string): LabSource {
  const file = 'lesson.md'
  const parsed = parseLab(text, file, labContext)
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems))
  return { file, text, lab: parsed.lab }
}

export function lessonFrom(text: string, mode: string | null = null): Lesson {
  const source = sourceOf(text)
  return createLesson(source, chooseRun(source, mode))
}

export interface Playing {
  readonly lab: Lab
  readonly player: LessonPlayer
  readonly events: readonly LabEvent[]
  readonly kept: readonly LessonProgress[]
  /** Presses Enter on an empty line, and resolves with the player's state once it is idle. */
  enter(): Promise<PlayState>
  say(input: Parameters<LessonPlayer['handleInput']>[0]): Promise<PlayState>
}

export async function play(text: string, until: number | null = null): Promise<Playing> {
  const source = sourceOf(text)
  const labRun = chooseRun(source, null)
  const mode = findMode(labRun.mode)
  if (mode === null) throw new Error(`no mode ${labRun.mode}`)
  const run = { ...optionsFromSettings(mode, labRun.given), baseDir: freshFolder(), patience: 1 }
  const kept: LessonProgress[] = []
  const player = new LessonPlayer({
    source,
    labRun,
    run,
    until,
    paceMs: 0,
    saveProgress: (progress) => kept.push(progress),
    next: () => null,
  })
  const lab = await Lab.open(run)
  const events: LabEvent[] = []
  lab.on('event', (event) => events.push(event))
  player.begin(lab)
  await player.settled()
  const after = async (act: () => void): Promise<PlayState> => {
    act()
    await player.settled()
    return player.state
  }
  return { lab, player, events, kept, enter: () => after(() => player.advance()), say: (input) => after(() => player.handleInput(input)) }
}
