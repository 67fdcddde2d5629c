/** Shrinks, explains and saves a finding of the search, with the functions of `splitbrain sim --minimise`. */
import { dirname, join, resolve } from 'node:path'
import { openFindingFolder } from '../../lab/run/recording/run-folder.ts'
import { writeRunFiles } from '../../report/recording/simulated-run-writer.ts'
import { type SaveArgs, saveScheduleRun } from '../../sim/cli/save-run.ts'
import { runWithPauses } from '../../sim/runner/interruptible.ts'
import type { Schedule } from '../../sim/schedule/schedule.ts'
import { recordSeed } from '../../sim/schedule/seed-schedule.ts'
import type { Finding } from '../../sim/search/search-types.ts'
import { type ShrunkSchedule, shrinkSchedule } from '../../sim/shrinking/schedule-shrinker.ts'
import { summariseTrace, type TraceSummary } from '../../sim/summary/trace-summary.ts'
import { writeFileAtomically } from '../../util/io/atomic-write.ts'
import { EnvironmentFailure } from '../../util/io/environment-errors.ts'
import { plural } from '../../util/plural.ts'
import { BUG_REPORT_FILE } from '../minimise/report/report-text.ts'
import { findingReport } from './finding-report.ts'

/** The rounds are waiting, and the command that repeats the finding shrinks for longer. This many steps take about 12 s. */
const SHRINK_WORK = 120_000
/** A run with long faults has thousands of steps, and needs some hundred replays to get short. The fast engine makes them in seconds. */
const ENGINE_WORK_PER_STEP = 200
/** Ends the shrinking of a protocol whose steps are very slow. `--patience` multiplies it. */
const SHRINK_LIMIT_MS = 60_000
/** Describing a longer run can take minutes, and cannot be interrupted. */
const MAX_SAVED_STEPS = 2_000

export interface FindingArgs extends SaveArgs {
  readonly baseDir: string
  readonly patience: number
  /** The command that finds the failure again. */
  readonly again: string
}

/**
 * Prints the summary of the shrunk run. Returns the run folder that holds it and its bug report, or null if nothing was saved. After ctrl-c
 * the shortest run so far is saved without a summary.
 */
export async function reportFinding(args: FindingArgs, finding: Finding): Promise<string | null> {
  const { mode, bug, patience, signal, print } = args
  const schedule = finding.schedule ?? (await scheduleOf(args, finding.seed))
  const engineWork = mode.simulation.createShrinkEngine === undefined ? 0 : ENGINE_WORK_PER_STEP * (schedule?.choices.length ?? 0)
  const limits = { limitWork: Math.max(SHRINK_WORK, engineWork), limitMs: SHRINK_LIMIT_MS * patience }
  const shrunk = schedule && (await shrinkSchedule({ mode, bug, schedule, signal, ...limits }))
  if (shrunk === null) {
    if (signal?.aborted !== true) print('The run was not shrunk, because a replay of its steps does not break the rule')
    return null
  }
  print(describeShrinking(shrunk))
  if (shrunk.steps > MAX_SAVED_STEPS) {
    print('The run is too long to be explained or saved')
    return null
  }
  const failing = { mode, bug, schedule: shrunk.schedule }
  const summary = await runWithPauses(summariseTrace(failing), signal)
  for (const line of summary === null ? [] : ['', ...summary.lines, '']) print(line)
  try {
    return await save(args, shrunk, summary)
  } catch (error) {
    // The exit code must still report the finding.
    if (!(error instanceof EnvironmentFailure)) throw error
    print(`The run was not saved: ${error.message}`)
    return null
  }
}

/** Returns null if no schedule repeats the seed's violation, or after ctrl-c. */
async function scheduleOf({ mode, bug = 'none', signal }: SaveArgs, seed: number): Promise<Schedule | null> {
  const recorded = await runWithPauses(recordSeed({ mode, seed, bug }), signal)
  return recorded?.repeats === true && recorded.violation !== null ? recorded.schedule : null
}

function describeShrinking({ steps, stepsBefore, ended, isOutOfWork }: ShrunkSchedule): string {
  const result = `${plural(stepsBefore, 'step')} became ${steps} that break the same rule`
  if (ended === 'finished') return result
  if (ended === 'aborted') return `${result}. The shrinking was interrupted`
  return `${result}. The shrinking was cut short at its limit of ${isOutOfWork ? 'work' : 'time'}. To shrink for longer, add --minimise-time 10m to the command "again"`
}

async function save(args: FindingArgs, shrunk: ShrunkSchedule, summary: TraceSummary | null): Promise<string> {
  const { mode, bug, baseDir, again } = args
  const { schedule, close } = openFindingFolder(baseDir)
  const folder = dirname(schedule)
  try {
    const quiet = { ...args, print: () => {} }
    await saveScheduleRun({ ...quiet, out: { folder, save: (run) => writeRunFiles(folder, run) } }, shrunk.schedule, again, shrunk)
    const failing = { mode, bug, schedule: shrunk.schedule, shrinkingStopped: shrunk.ended !== 'finished' }
    writeFileAtomically(join(folder, BUG_REPORT_FILE), findingReport({ failing, summary, project: resolve(baseDir), again }))
  } finally {
    close()
  }
  return folder
}
