/** `splitbrain play FILE`: steps through a lesson next to the live cluster. */

import { commandHint, shellQuote } from '../../util/io/command-hint.ts'
import { UsageError } from '../../util/usage-error.ts'
import { type CliContext, usesScreenReader } from '../context.ts'
import type { PlayFlags } from '../flags/screen-flags.ts'

export async function playCommand(context: CliContext, file: string | undefined, flags: PlayFlags): Promise<number> {
  if (file === undefined) throw new UsageError(`which lesson? ${commandHint('splitbrain learn')} lists them, and says which comes next`)
  const { terminal } = context
  if (terminal === null || flags.plain === true || usesScreenReader(context.env)) {
    const { lessonLoadError: whyNoLesson } = await import('../../course/lessons/catalogue.ts')
    throw new UsageError(
      (await whyNoLesson(file, { runsCode: false }))?.message ??
        `play needs an interactive terminal; to run the lab without one: ${commandHint(`splitbrain run ${shellQuote(file)}${flags.simulated === true ? ' --simulated' : ''}`)}`,
    )
  }
  const { playSession } = await import('./lesson-session.ts')
  return playSession(context, terminal, file, flags)
}
