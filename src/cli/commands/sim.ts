/** The command `splitbrain sim`: checks that its flags fit together, and runs the simulator. */

import type { Command } from 'commander'
import type { RunDescription } from '../../events/simulated-run-data.ts'
import { openFindingFolder } from '../../lab/run/recording/run-folder.ts'
import { loadSchedule } from '../../modes/load-schedule.ts'
import { withSimulation } from '../../modes/load-simulation.ts'
import { packageVersion } from '../../package.ts'
import { isMachineMode, needsMachinesMessage } from '../../protocol/machine-mode.ts'
import type { Mode, Settings } from '../../protocol/mode.ts'
import { checkOutFolder, saveRun } from '../../report/recording/simulated-run-writer.ts'
import type { SaveArgs } from '../../sim/cli/save-run.ts'
import { runScheduleCommand } from '../../sim/cli/schedule-command.ts'
import { exit } from '../../util/exit-code-table.ts'
import { type CliContext, printLine, printLines, untilInterrupt, withStopSignal } from '../context.ts'
import { modeFromFlag } from '../flags/mode-flag.ts'
import { ALL_BUGS_SEEDS, type SimFlags } from '../flags/sim-flags.ts'
import { checkWritable, writeOutputOrPrint } from '../output/output-files.ts'
import { ProgressLine } from '../output/progress-line.ts'
import { warningRule, withWarnings } from './sim-warnings.ts'

const NOT_FOR_SEARCH = ['trace', 'allBugs', 'coverage', 'scenario'] as const
const SCHEDULE_FLAGS = ['schedule', 'mode', 'bug', 'out', 'save', 'watch', 'strict', 'no-strict']

/** In a terminal, a trace scrolls its summary away. The summary is then printed again, as the last thing on the screen. */
export async function simCommand(context: CliContext, sim: Command, settings?: Settings, loadedMode?: Mode): Promise<number> {
  const screen = sim.opts<SimFlags>().json === '-' ? undefined : context.terminal?.output
  let summary: readonly string[] = []
  let rowsAfter = 0
  const write = (text: string): unknown => {
    rowsAfter += Math.ceil(text.length / (screen?.columns || 80))
    return context.stdout.write(text)
  }
  const onSummary = (lines: readonly string[]): void => {
    summary = lines
    rowsAfter = 0
  }
  if (screen === undefined) return runSim(context, sim, { settings, loadedMode })
  const code = await runSim({ ...context, stdout: { write } }, sim, { settings, loadedMode, onSummary })
  const rows = screen.rows || 24
  // A summary that is higher than the screen would push both its own verdict and that of the trace out of sight.
  const fitsScreen = summary.length > 0 && summary.length < rows
  if (fitsScreen && summary.length + rowsAfter >= rows) printLines(context.stdout, ['', ...summary])
  return code
}

interface SimOptions extends Pick<SaveArgs, 'onSummary'> {
  readonly settings: Settings | undefined
  readonly loadedMode: Mode | undefined
}

async function runSim(context: CliContext, sim: Command, { settings, loadedMode, onSummary }: SimOptions): Promise<number> {
  const { seed, ...others } = sim.opts<SimFlags>()
  const flags = seed === undefined ? others : { ...others, seeds: seed }
  const { bug, nodes, scenario, out, save, json, jobs, shard, trace = false, minimise = false, allBugs = false } = flags
  const print = (text: string): void => printLine(flags.json === '-' ? context.stderr : context.stdout, text)
  const conflict = flags.for === undefined ? undefined : NOT_FOR_SEARCH.find((name) => flags[name] !== undefined)
  if (conflict !== undefined)
    sim.error(
      `error: --for starts a search, which cannot be combined with ${sim.options.find((option) => option.attributeName() === conflict)?.long}`,
    )
  const saving = {
    print,
    onSummary,
    save,
    strict: flags.strict,
    ...warningRule({ strict: flags.strict, print }),
    out: out === undefined ? undefined : { folder: out, save: (run: RunDescription) => saveRun(out, run) },
  }
  const checkOutputs = (): void => {
    checkWritable([json, save].filter((file) => file !== undefined))
    if (out !== undefined) checkOutFolder(out)
  }
  if (flags.schedule !== undefined) {
    const given = (name: string): boolean => sim.getOptionValueSource(name) === 'cli'
    const other = sim.options.find((option) => given(option.attributeName()) && !SCHEDULE_FLAGS.includes(option.name()))
    if (other !== undefined) sim.error(`error: --schedule replays the run that the file describes; leave out ${other.long}`)
    checkOutputs()
    const loaded = await loadSchedule(flags.schedule, { mode: given('mode') ? flags.mode : undefined, bug: given('bug') ? bug : undefined })
    return runScheduleCommand({ ...loaded, ...saving })
  }
  if (flags.key !== undefined && flags.stage === undefined) sim.error('error: --key needs --stage')
  const {
    mode: modeName,
    seeds: stageSeeds,
    coverage: stageCoverage = false,
  } = flags.stage === undefined
    ? flags
    : await (await import('../../marking/programs/sim-stage-setup.ts')).prepareStage(flags.mode, flags.stage, flags.key)
  const defaultSeeds = (): string =>
    stageSeeds ??
    (minimise && scenario !== undefined ? '1' : undefined) ??
    (allBugs ? ALL_BUGS_SEEDS : sim.error("error: required option '--seeds <A..B>' not specified; or search with --for 60s"))
  const seeds = flags.seeds ?? (flags.for === undefined ? defaultSeeds() : undefined)
  const isPlainRange = !(trace || minimise || allBugs) && flags.for === undefined
  // For an exercise stage, check coverage (that each `sometimes` rule holds in some run) by default, as marking does. This default applies
  // only when all of the stage's seeds run.
  const coverage = flags.coverage ?? (stageCoverage && flags.seeds === undefined && isPlainRange)
  if (json !== undefined && !isPlainRange && flags.for === undefined)
    sim.error('error: --json cannot be combined with --trace, --minimise or --all-bugs')
  if (coverage && !isPlainRange) sim.error('error: --coverage cannot be combined with --trace, --minimise or --all-bugs')
  if ((out ?? save) !== undefined && allBugs)
    sim.error(`error: --${out === undefined ? 'save' : 'out'} saves only one run; use --bug NAME instead of --all-bugs`)
  checkOutputs()
  const progress = new ProgressLine(context, false)
  let seedsSoFar = isPlainRange ? 'no seed has finished' : undefined
  const simulate = async (signal: AbortSignal): Promise<number> => {
    const mode = loadedMode !== undefined && flags.stage === undefined ? loadedMode : await modeFromFlag(modeName)
    if (!isMachineMode(mode)) {
      print(`sim: ${needsMachinesMessage(mode, 'the simulator')}`)
      return exit.usage
    }
    const overrides = { nodes, settings, scenario }
    return context.modules.simulate({
      ...overrides,
      ...{ seeds, jobs, shard, trace, minimise, allBugs, coverage, signal, ...saving },
      openFindingFolder: flags.for !== undefined && (out ?? save) === undefined ? () => openFindingFolder(process.cwd()) : undefined,
      repeatAll: flags.repeatAll,
      print: (text) => {
        progress.end()
        print(text)
      },
      onSeedsDone: (text) => {
        seedsSoFar = text
      },
      search: flags.for === undefined ? undefined : { limitMs: flags.for, showProgress: (text) => progress.show(text) },
      minimiseLimits: {
        limitMs: flags.minimiseTime,
        onProgress: ({ steps, stepsBefore, runs }) =>
          progress.show(`${steps} of ${stepsBefore} steps left, ${runs} runs; ctrl-c stops and prints the steps`),
      },
      mode: await withSimulation(mode, overrides),
      bug: bug === 'none' ? undefined : bug,
      onReport:
        json === undefined
          ? undefined
          : (report) =>
              writeOutputOrPrint(
                context,
                json,
                `${JSON.stringify({ ...withWarnings(report, flags.strict), version: packageVersion() }, null, 2)}\n`,
              ),
    })
  }
  if (!minimise && flags.for === undefined) return untilInterrupt(context, simulate, () => seedsSoFar)
  return withStopSignal(progress.context, simulate).finally(() => progress.end())
}
