/** Loads a lesson, opens its lab, and runs the full-screen session with the lesson panel. */
import { resolve } from 'node:path'
import { Lab } from '../../lab/lab.ts'
import { PACE_MS } from '../../lab/play/estimate.ts'
import { chooseRun, createLesson, findHeadingIndex } from '../../lab/play/lesson.ts'
import { lessonList, nextLesson, readLesson } from '../../lab/play/lessons.ts'
import { LessonPlayer } from '../../lab/play/player.ts'
import { type LessonProgress, progressFolder, readProgress, saveProgress } from '../../lab/play/progress.ts'
import { folderFlagFor } from '../../lab/run/run-folder.ts'
import { stateFolder } from '../../lab/run/state-folder.ts'
import type { LabSource } from '../../lab/suites/lab-files.ts'
import { runOptionsForLab } from '../../lab/suites/run-labs.ts'
import { bundledLabName } from '../../lab/suites/shipped-labs.ts'
import { expectsViolation } from '../../lab/suites/suite-checks.ts'
import { nodeIds } from '../../machine/ids.ts'
import { emptyScene } from '../../stream/scene.ts'
import { withTheme } from '../../ui/look.ts'
import { LessonGuide } from '../../ui/play/play-guide.ts'
import { LessonLab } from '../../ui/play/play-lab.ts'
import { runInteractiveSession } from '../../ui/session.ts'
import type { CliContext } from '../context.ts'
import { baseDirOption } from '../folder-flag.ts'
import { flushAfterScreen } from '../standard-streams.ts'
import { bundledLabLines } from './labs.ts'
import type { PlayFlags } from './play-flags.ts'

export async function playSession(context: CliContext, terminal: RealTerminal, file: string, flags: PlayFlags): Promise<number> {
  const source = readLesson(file)
  const labRun = chooseRun(source, flags.mode ?? null)
  const lesson = createLesson(source, labRun)
  const until = flags.until === undefined ? null : findHeadingIndex(lesson, flags.until)
  const run = runOptionsForLab({ source, labRun }, { seed: flags.seed ?? null, patience: flags.patience, ...baseDirOption(flags) })
  const saver = createProgressSaver(context, source)
  const player = new LessonPlayer({ source, labRun, run, until, paceMs: PACE_MS, ...saver })
  const open = async (): Promise<LessonLab> => {
    const lab = await Lab.open(run)
    saver.onSaveError((text) => lab.run.events.emit('note', text))
    player.begin(lab)
    return new LessonLab(lab, () => player.state.phase.kind === 'rebuilding', {
      again: `${lesson.command} --seed ${run.seed}`,
      wantsViolation: (check) => expectsViolation(lab.run, labRun, check),
    })
  }
  const { mode, nodes } = run
  const { code, lesson: next } = await runInteractiveSession(open, {
    ...terminal,
    env: withTheme(context.env, flags.theme),
    locals: new Map([['labs', () => bundledLabLines(context)]]),
    starting: emptyScene(mode.name, nodeIds(nodes), mode.banner),
    guide: () => new LessonGuide(player, folderFlagFor(run.baseDir)),
  })
  if (next === null) return flushAfterScreen(context, terminal.output, code)
  return playSession(context, terminal, next, {
    patience: flags.patience,
    ...(flags.folder === undefined ? {} : { folder: flags.folder }),
    ...(flags.theme === undefined ? {} : { theme: flags.theme }),
  })
}

type RealTerminal = NonNullable<CliContext['terminal']>

interface ProgressSaver {
  saveProgress(progress: LessonProgress): void
  next(): ReturnType<typeof nextLesson>
  /** Sets the listener that is called the first time progress cannot be saved. */
  onSaveError(reportError: (text: string) => void): void
}

/** Progress is saved for bundled lessons only, not for the user's own lab files. */
function createProgressSaver({ env }: CliContext, { file }: LabSource): ProgressSaver {
  const name = bundledLabName(resolve(file))
  const folder = progressFolder(stateFolder(env))
  let reportError: (text: string) => void = () => {}
  let hasReported = false
  return {
    saveProgress: (progress) => {
      const error = name === null ? null : saveProgress(folder, name, progress)
      if (error === null || hasReported) return
      hasReported = true
      reportError(error)
    },
    next: () => nextLesson(lessonList(readProgress(folder)), name),
    onSaveError: (listener) => {
      reportError = listener
    },
  }
}
