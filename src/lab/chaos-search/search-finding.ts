/** Shrinks, explains and saves a failed seed of the search, with the functions of `splitbrain sim --minimise`. */
import { dirname } from 'node:path'
import { writeRunFiles } from '../../report/recording/simulated-run-writer.ts'
import { printSummary } from '../../sim/cli/print-summary.ts'
import { type SaveArgs, saveSeed } from '../../sim/cli/save-run.ts'
import { explainStall } from '../../sim/liveness/stall-explanation.ts'
import { runWithPauses } from '../../sim/runner/interruptible.ts'
import { recordSeed } from '../../sim/schedule/seed-schedule.ts'
import { type ShrunkSchedule, shrinkSchedule } from '../../sim/shrinking/schedule-shrinker.ts'
import { EnvironmentFailure } from '../../util/io/environment-errors.ts'
import { LinkedAbortSignal } from '../../util/io/linked-abort-signal.ts'
import { plural } from '../../util/plural.ts'
import { openFindingFolder } from '../run/recording/run-folder.ts'

/** The rounds are waiting, and the command that repeats the finding takes as long as it needs. */
const SHRINK_LIMIT_MS = 5_000
/** Describing a longer run can take minutes, and cannot be interrupted. */
const MAX_SAVED_STEPS = 2_000
/** The summary replays the run many times. */
const SUMMARY_LIMIT_MS = 10_000

/** Prints the summary of the shrunk run. Returns the run folder that holds it, or null if nothing was saved. */
export async function reportFinding(args: SaveArgs, seed: number, baseDir: string): Promise<string | null> {
  const { mode, bug = 'none', signal, print } = args
  const recorded = await runWithPauses(recordSeed({ mode, seed, bug }), signal)
  if (recorded === null) return null
  const { schedule, repeats, violation } = recorded
  const shrunk = repeats && violation !== null ? await shrinkSchedule({ mode, bug, schedule, signal, limitMs: SHRINK_LIMIT_MS }) : null
  if (shrunk === null) {
    print('The run was not shrunk, because a replay of its steps does not break the rule')
    return null
  }
  if (shrunk.steps > MAX_SAVED_STEPS) {
    print(
      `The run still has ${plural(shrunk.steps, 'step')}, and was not saved. To shrink it further, add --minimise-time 10m to this command`,
    )
    return null
  }
  const explaining = new LinkedAbortSignal(signal, AbortSignal.timeout(SUMMARY_LIMIT_MS))
  const limited = { ...args, signal: explaining.signal }
  try {
    await printShrunk(limited, shrunk)
    return signal?.aborted === true ? null : await save(limited, seed, shrunk, baseDir)
  } catch (error) {
    // The exit code must still report the finding.
    if (!(error instanceof EnvironmentFailure)) throw error
    print(`The run was not saved: ${error.message}`)
    return null
  } finally {
    explaining.release()
  }
}

async function printShrunk(args: SaveArgs, { schedule, violation, steps, stepsBefore, ended }: ShrunkSchedule): Promise<void> {
  const { mode, bug, signal, print } = args
  print(
    `${plural(stepsBefore, 'step')} became ${steps} that break the same rule${ended === 'finished' ? '' : '. More time may remove others'}`,
  )
  print('')
  const stall = violation.isStall ? await runWithPauses(explainStall({ mode, bug, schedule }), signal) : null
  await printSummary(args, schedule, [], stall)
}

async function save(args: SaveArgs, seed: number, shrunk: ShrunkSchedule, baseDir: string): Promise<string> {
  const { schedule, close } = openFindingFolder(baseDir)
  const folder = dirname(schedule)
  try {
    await saveSeed({ ...args, print: () => {}, out: { folder, save: (run) => writeRunFiles(folder, run) } }, seed, shrunk)
  } finally {
    close()
  }
  return folder
}
