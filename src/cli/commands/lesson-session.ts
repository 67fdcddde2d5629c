/** Loads a lesson, opens its lab, and runs the full-screen session with the lesson panel. */

import { lessonList, lessonNameOf, nextLesson, readLesson } from '../../course/lessons/catalogue.ts'
import { type LessonLab, type LessonLabRequest, type ProgressSaver, prepareLesson } from '../../course/lessons/lesson-lab.ts'
import { progressFolder, readProgress, saveProgress } from '../../course/lessons/progress-store.ts'
import { emptyScene } from '../../events/scene/scene.ts'
import { folderFlagFor } from '../../lab/run/recording/run-folder.ts'
import { nodeIds } from '../../protocol/endpoint-ids.ts'
import type { LabSource } from '../../runner/lab-loader.ts'
import { LessonGuide } from '../../tui/lesson/lesson-pane.ts'
import { runInteractiveSession } from '../../tui/session/interactive-session.ts'
import { withTheme } from '../../tui/style/theme.ts'
import { stateFolder } from '../../util/io/state-folder.ts'
import type { CliContext } from '../context.ts'
import type { PlayFlags } from '../flags/screen-flags.ts'
import { baseDirOption } from '../flags/shared-flags.ts'
import { flushAfterScreen } from '../output/non-blocking-streams.ts'
import { bundledLabLines } from './list-labs.ts'

export async function playSession(context: CliContext, terminal: RealTerminal, file: string, flags: PlayFlags): Promise<number> {
  const source = await readLesson(file)
  const { mode = null, until, seed = null, patience, realTime, folder, theme, simulated, timing } = flags
  const request = { file, mode, until, seed, patience, realTime, ...baseDirOption(flags), saver: createProgressSaver(context, source) }
  const { player, run, again, open, wantsViolation } = await prepare(source, request, flags)
  const { code, lesson: next } = await runInteractiveSession(open, {
    ...terminal,
    env: withTheme(context.env, theme),
    locals: new Map([['labs', () => bundledLabLines(context)]]),
    starting: emptyScene(run.mode.name, nodeIds(run.nodes), run.mode.display?.banner),
    lesson: {
      guide: new LessonGuide(player, `${folderFlagFor(run.baseDir)}${simulated === true ? ' --simulated' : ''}`),
      again,
      wantsViolation,
    },
  })
  if (next === null) return flushAfterScreen(context, terminal.output, code)
  return playSession(context, terminal, next, { patience, realTime, folder, theme, simulated, timing })
}

async function prepare({ lab }: LabSource, request: LessonLabRequest, { simulated, timing }: PlayFlags): Promise<LessonLab> {
  if (simulated !== true && lab.simulated !== true) return prepareLesson(request)
  const { prepareChallenge, prepareSimulatedLesson } = await import('../../simulated-lab/open-simulated.ts')
  return lab.runs[0]?.challenge === undefined ? prepareSimulatedLesson(request, timing) : prepareChallenge(request)
}

type RealTerminal = NonNullable<CliContext['terminal']>

/** Creates the function that saves lesson progress. Only bundled lessons and their copies are saved, not the user's own lab files. */
function createProgressSaver({ env }: CliContext, source: LabSource): ProgressSaver {
  const name = lessonNameOf(source)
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
