/** `splitbrain explore`: loads a user's protocol and searches its reachable states, showing a progress line. */

import { type BoundFlags, boundsAmong } from '../../explore/bound-flags.ts'
import { planSearches } from '../../explore/bounds.ts'
import { explore, findUsageProblem, formatCount, programToExplore } from '../../explore/explore.ts'
import { describeIncomplete, exploreReportOf } from '../../explore/output/explore-report.ts'
import type { Search } from '../../explore/search.ts'
import { packageVersion } from '../../package.ts'
import { isMachineMode, type MachineMode, needsMachinesMessage } from '../../protocol/machine-mode.ts'
import type { Mode, Settings } from '../../protocol/mode.ts'
import { NOTHING_JUDGED, reportWarnings } from '../../report/protocol-warnings.ts'
import { checkOutFolder, saveRun } from '../../report/recording/simulated-run-writer.ts'
import type { LabWarning } from '../../report/warning.ts'
import type { SimReport } from '../../sim/cli/json-report.ts'
import type { SimCommandArgs } from '../../sim/cli/sim-command.ts'
import type { Program } from '../../user-protocol/resolved-definition.ts'
import { findSettingsConflict, withSettings } from '../../user-protocol/settings.ts'
import { exit } from '../../util/exit-code-table.ts'
import { setFlag, shellQuote } from '../../util/io/command-hint.ts'
import { IS_INSPECTOR_OPEN } from '../../util/io/inspector-state.ts'
import { UsageError } from '../../util/usage-error.ts'
import { type CliContext, printLine, withStopSignal } from '../context.ts'
import type { ExploreFlags } from '../flags/explore-flags.ts'
import { modeFromFlag } from '../flags/mode-flag.ts'
import { checkWritable, writeOutputOrPrint } from '../output/output-files.ts'
import { ProgressLine } from '../output/progress-line.ts'
import { warningRule, withWarnings } from './sim-warnings.ts'

const SEEDS = '1..20'
const REDRAW_MS = 250
/** When output goes to a pipe, the first progress line comes after this time, and the interval then doubles. */
const FIRST_LINE_MS = 10_000

export async function exploreCommand(
  context: CliContext,
  { mode: named, bug: namedBug, from, step, time, memory, out, save, json, strict, ...others }: ExploreFlags,
  settings: Settings = {},
  loadedMode?: Mode,
): Promise<number> {
  const flags = boundsAmong(others)
  if (from === undefined && step !== undefined) throw new UsageError('--step needs --from FILE')
  if (from !== undefined && flags.nodes !== undefined) throw new UsageError('--from takes the nodes from the file. Leave out --nodes')
  if (from === undefined && named === undefined)
    throw new UsageError('explore needs --mode FILE, such as --mode ./mine.ts, or --from FILE.schedule')
  const saved =
    from === undefined ? undefined : await (await import('../../modes/load-schedule.ts')).loadSchedule(from, { mode: named, bug: namedBug })
  const mode = saved?.mode ?? loadedMode ?? (await modeFromFlag(named ?? ''))
  const [name, bug] = [named ?? mode.name, saved?.bug ?? namedBug ?? 'none']
  if (!isMachineMode(mode)) throw new UsageError(needsMachinesMessage(mode, 'explore'))
  const declared = programToExplore(mode)
  if (declared === undefined)
    throw new UsageError(
      `explore needs a protocol file, such as ./mine.ts, because it cannot compare the states of the built-in mode ${name}. Use sim --mode ${name}`,
    )
  const program = withSettings(declared, settings)
  const problem = findUsageProblem({ program, bug, flags })
  if (problem !== null) throw new UsageError(problem)
  const setFlags = Object.entries(settings).map(([setting, value]) => setFlag(setting, value))
  if (setFlags.length > 0) checkSettings(program, flags)
  if (out !== undefined) checkOutFolder(out)
  checkWritable([save, json].filter((file) => file !== undefined))
  const count = Math.max(...planSearches(program, flags).map(({ scripts }) => scripts.length))
  const clients = Array.from({ length: count }, (_, at) => `c${at + 1}`)
  const start = saved && {
    file: saved.file,
    ...(await import('../../explore/saved-start.ts')).loadSavedStart({ ...saved, program, step, clients }),
  }
  const progress = new ProgressLine(context, false)
  const onProgress = progressReporter(context, progress)
  const print = (line: string): void => {
    progress.end()
    printLine(json === '-' ? context.stderr : context.stdout, line)
  }
  return withStopSignal(context, async (signal) => {
    // A pause at a breakpoint would use up the time.
    const deadlineMs = IS_INSPECTOR_OPEN ? Number.POSITIVE_INFINITY : performance.now() + time
    const limits = { deadlineMs, memoryBytes: memory, signal, onProgress }
    // The lines wait for the end of the search, since the first one depends on how it ends.
    const lines: string[] = []
    const outcome = await explore({ program, bug, flags, limits, start, print: (line) => lines.push(line) })
    const { failure, incomplete } = outcome
    if (incomplete !== undefined) print(describeIncomplete(incomplete))
    for (const line of lines) print(line)
    const subject = { nodes: flags.nodes, settings: setFlags.length > 0 ? settings : undefined, bug: bug === 'none' ? undefined : bug }
    const files = { save, out: out === undefined ? undefined : { folder: out, save: saveRun.bind(null, out) } }
    const seeds = outcome.needsSeeds ? await judgeBySeeds(context, mode, { ...subject, ...files, strict, signal, print }) : null
    const own = (seeds?.code === exit.failed ? [] : (outcome.warnings ?? [])).filter(
      (warning) => seeds === null || warning !== NOTHING_JUDGED,
    )
    const code = reportWarnings(seeds?.code ?? outcome.code, own, { strict, print })
    if (seeds !== null && code === exit.passed) print('passed   no violation in the search, or in the seeds')
    const warnings = [...(seeds?.warnings ?? []), ...own]
    if (json !== undefined) {
      const report = {
        ...exploreReportOf(program.name, bug, { ...outcome, code, warnings }),
        ...(seeds && { complete: false }),
        version: packageVersion(),
      }
      writeOutputOrPrint(context, json, `${JSON.stringify(report, null, 2)}\n`)
    }
    if (failure === null) {
      for (const path of seeds === null ? [out, save] : [])
        if (path !== undefined) print(`${path} was not written, because the search found no violation to save`)
    } else if (out !== undefined || save !== undefined) {
      const command = commandOf({ mode: named, from, step, bug: bug === (saved?.bug ?? 'none') ? undefined : bug, ...flags })
      const reproduce = [command, ...setFlags, ...(strict === false ? ['--no-strict'] : [])].join(' ')
      const simulated = await (await import('../../modes/load-simulation.ts')).withSimulation(mode)
      const { saveTrace } = await import('../../explore/output/save-trace.ts')
      saveTrace(failure, { mode: simulated, program, bug, reproduce, out, save, print })
    }
    return code
  })
}

/** Tests what the search could not: rules such as guarantees, operations that never succeeded in it, and traces beyond its default number of states. */
async function judgeBySeeds(
  context: CliContext,
  mode: MachineMode,
  args: Pick<SimCommandArgs, 'nodes' | 'settings' | 'bug' | 'out' | 'save' | 'strict' | 'signal' | 'print'>,
): Promise<{ readonly code: number; readonly warnings: readonly LabWarning[] }> {
  args.print(`seeds    the search left rules, operations or traces untested, so "sim --seeds ${SEEDS}" follows, which is not exhaustive`)
  const simulated = await (await import('../../modes/load-simulation.ts')).withSimulation(mode, args)
  const warnings: LabWarning[] = []
  const onReport = (report: SimReport): void => void warnings.push(...(withWarnings(report).warnings ?? []))
  return { code: await context.modules.simulate({ ...args, ...warningRule(args), mode: simulated, seeds: SEEDS, onReport }), warnings }
}

function checkSettings(program: Program, flags: BoundFlags): void {
  for (const { nodes } of planSearches(program, flags)) {
    const conflict = findSettingsConflict(program, nodes, {})
    if (conflict !== null) throw new UsageError(conflict)
  }
}

function commandOf(flags: Readonly<Record<string, unknown>>): string {
  const words = Object.entries(flags)
    .filter(([, value]) => value !== undefined)
    .map(([flag, value]) => `--${flag} ${shellQuote(Array.isArray(value) ? value.join('/') : String(value))}`)
  return `splitbrain explore ${words.join(' ')}`
}

function progressReporter({ stderr }: CliContext, progress: ProgressLine): (search: Search) => void {
  let intervalMs = progress.isEnabled ? REDRAW_MS : FIRST_LINE_MS
  let nextMs = performance.now() + intervalMs
  return ({ table, depth }) => {
    if (performance.now() < nextMs) return
    if (!progress.isEnabled) intervalMs *= 2
    nextMs = performance.now() + intervalMs
    const text = `${formatCount(table.size)} states, depth ${depth}, ${Math.round(process.memoryUsage.rss() / 2 ** 20)} MB`
    if (!progress.show(text)) printLine(stderr, text)
  }
}
