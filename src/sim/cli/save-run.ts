/** Saves what `sim --out` and `sim --save` ask for: a run folder, and a schedule file. */
import { relative } from 'node:path'
import type { RunDescription } from '../../events/simulated-run-data.ts'
import { commandHint, shellQuote } from '../../util/io/command-hint.ts'
import { EnvironmentFailure } from '../../util/io/environment-errors.ts'
import { plural } from '../../util/plural.ts'
import { explainStall } from '../liveness/stall-explanation.ts'
import { handleSignals, runWithPauses } from '../runner/interruptible.ts'
import { describeScheduleRun, describeSeed } from '../runner/seed-run-recorder.ts'
import { type ScheduleInMode, saveSchedule, scheduleFileText, scheduleSteps } from '../schedule/saved-schedule.ts'
import type { Schedule } from '../schedule/schedule.ts'
import { ScheduleFileError } from '../schedule/schedule-file.ts'
import { recordSeed } from '../schedule/seed-schedule.ts'
import { type ShrunkSchedule, shrinkSchedule } from '../shrinking/schedule-shrinker.ts'
import type { SimulatedMode } from '../simulation.ts'
import { replayCommandLine, type SeedChoice } from './replay-command-line.ts'

/** How long a failing seed is shrunk before it is saved, unless the user asked for `--minimise`. */
const SHRINK_LIMIT_MS = 5_000

export interface SaveArgs extends SeedChoice {
  readonly mode: SimulatedMode
  /** Where and how to save the run of the first failing seed, or of the only seed. */
  readonly out?: { readonly folder: string; save(run: RunDescription): void } | undefined
  /** The file for that seed's schedule. */
  readonly save?: string | undefined
  /** Makes a run folder for the schedule. Set for a search without `out` and `save`, whose finding may take hours to repeat. */
  readonly openFindingFolder?: (() => { readonly schedule: string; close(): void }) | undefined
  /** Set if the schedule comes from a file which says that its shrinking did not finish. */
  readonly shrinkingStopped?: boolean | undefined
  /** Receives the summary of a trace, when it has been printed. */
  readonly onSummary?: ((lines: readonly string[]) => void) | undefined
  /** Aborted by ctrl-c. A shrunk run is then still printed and saved, but not explained. */
  readonly signal?: AbortSignal | undefined
  print(line: string): void
}

export function savesRun({ out, save, openFindingFolder }: SaveArgs): boolean {
  return (out ?? save ?? openFindingFolder) !== undefined
}

/** Saves a seed. With `minimised`, the folder holds only that run. Otherwise it holds the whole run, and the steps of a shrunk one. */
export async function saveSeed(args: SaveArgs, seed: number, minimised?: ShrunkSchedule | null): Promise<void> {
  if (!savesRun(args)) return
  const { mode, bug = 'none', signal, print } = args
  const command = replayCommandLine(args, seed)
  if (minimised) return saveScheduleRun(args, minimised.schedule, `${command} --minimise`, minimised)
  const recorded = await runWithPauses(recordSeed({ mode, seed, bug }), signal)
  if (recorded === null) return
  const { schedule: whole, repeats, violation } = recorded
  const shrunk =
    repeats && violation !== null ? await shrinkSchedule({ mode, bug, schedule: whole, limitMs: SHRINK_LIMIT_MS, signal }) : null
  if (shrunk?.ended === 'aborted') return
  if (!repeats && args.openFindingFolder !== undefined) return keepFinding(args, { mode, bug, schedule: whole }, { repeats })
  if (!repeats) print(`sim: no schedule was saved, because the steps of seed ${seed} do not repeat its result when they are replayed`)
  const describe = (): RunDescription => describeSeed({ mode, seed, bug }, `${command} --trace`)
  await write(args, describe, repeats ? (shrunk?.schedule ?? whole) : null, shrunk)
}

export function saveScheduleRun(args: SaveArgs, schedule: Schedule, reproduce: string, shrunk?: ShrunkSchedule): Promise<void> {
  return write(args, () => describeScheduleRun({ mode: args.mode, bug: args.bug, schedule }, reproduce), schedule, shrunk)
}

async function write(
  args: SaveArgs,
  describe: () => RunDescription,
  schedule: Schedule | null,
  shrunk?: ShrunkSchedule | null,
): Promise<void> {
  const { mode, bug, out, save, signal, print } = args
  const shrinkingStopped = shrunk ? shrunk.ended !== 'finished' : args.shrinkingStopped
  const run = schedule && { mode, bug, schedule, shrinkingStopped }
  if (out !== undefined) {
    await handleSignals()
    const description = describe()
    await handleSignals()
    const steps = run !== null && description.verdict.verdict === 'invalid' ? scheduleSteps(run, shrunk?.stepsBefore) : null
    await handleSignals()
    const scheduleText = run && scheduleFileText(run, out.folder)
    const stall = run && steps && (await runWithPauses(explainStall(run), signal))
    const unfinished = shrinkingStopped === true && { shrinkingStopped }
    out.save({ ...description, steps: steps && { ...steps, ...unfinished, ...(stall && { stall }) }, scheduleText })
    const hint = (command: string): string => commandHint(`splitbrain ${command} ${shellQuote(out.folder)}`)
    print(`saved seed ${description.seed}: ${hint('replay')}, or ${hint('report')}`)
    if (scheduleText !== null) print(`step by step: ${hint('debug')}`)
  }
  if (save !== undefined && run !== null) {
    await handleSignals()
    saveSchedule(save, run)
    print(`saved ${plural(run.schedule.choices.length, 'choice')}. As a test: ${commandHint(`splitbrain run ${shellQuote(save)}`)}`)
  }
  if (run !== null) keepFinding(args, run)
}

/**
 * Saves the schedule in a run folder. One that does not repeat its violation is no test, but still shows the run. A failure to write is
 * only printed, because the exit code must still report the finding.
 */
export function keepFinding({ openFindingFolder, print }: SaveArgs, run: ScheduleInMode, { repeats = true } = {}): void {
  if (openFindingFolder === undefined) return
  try {
    const { schedule, close } = openFindingFolder()
    try {
      saveSchedule(schedule, run)
    } finally {
      close()
    }
    const file = shellQuote(relative('.', schedule))
    print(`step by step: ${commandHint(`splitbrain debug ${file}`)}`)
    if (repeats)
      print(`Old runs are deleted. To keep this one as a test: ${commandHint(`splitbrain sim --schedule ${file} --save FILE.schedule`)}`)
  } catch (error) {
    if (!(error instanceof EnvironmentFailure || error instanceof ScheduleFileError)) throw error
    print(`sim: the schedule was not kept: ${error.message}. To choose another place, add --save FILE.schedule`)
  }
}
