/** `splitbrain debug`: opens a simulated run on the debugger's screen, or runs its commands from standard input. */
import { minimise } from '../../debugger/branch-commands.ts'
import type { Answer, CommandScope } from '../../debugger/command-types.ts'
import { runCommand } from '../../debugger/commands.ts'
import { FRESH_SEED } from '../../debugger/fresh-cluster.ts'
import { stepLines } from '../../debugger/moment-text.ts'
import { type DebugTarget, firstAdvice, type OpenedSession, openSession } from '../../debugger/opening.ts'
import { TEXT_WIDTH } from '../../events/step-text.ts'
import { DEFAULT_MODE } from '../../modes/default-mode.ts'
import { loadSchedule } from '../../modes/load-schedule.ts'
import { withSimulation } from '../../modes/load-simulation.ts'
import { isMachineMode, needsMachinesMessage } from '../../protocol/machine-mode.ts'
import type { Mode, Settings } from '../../protocol/mode.ts'
import { exitOfError } from '../../report/exit-codes.ts'
import { overrideProblem } from '../../sim/cli/sim-command.ts'
import { namesOwnScenario, noScheduleMessage, scheduleOfDirectedScenario } from '../../sim/schedule/directed-schedule.ts'
import { isQuitCommand, normaliseInputLine } from '../../tui/prompt/input-conventions.ts'
import { TerminalTheme, withTheme } from '../../tui/style/theme.ts'
import { messageOf } from '../../util/error-message.ts'
import { exit } from '../../util/exit-code-table.ts'
import { UsageError } from '../../util/usage-error.ts'
import { type CliContext, printLine, printLines, untilInterrupt, usesScreenReader } from '../context.ts'
import type { DebugFlags } from '../flags/debug-flags.ts'
import { modeFromFlag } from '../flags/mode-flag.ts'
import { readLines } from '../input-lines.ts'
import { flushAfterScreen } from '../output/non-blocking-streams.ts'
import { ProgressLine } from '../output/progress-line.ts'

export async function debugCommand(
  context: CliContext,
  saved: string | undefined,
  flags: DebugFlags,
  settings?: Settings,
  loadedMode?: Mode,
): Promise<number> {
  const { terminal, env } = context
  const opened = await open(context, await targetOf(saved, flags, settings, loadedMode), flags.minimise === true)
  if (opened === null) return exit.interrupted
  if (terminal === null || usesScreenReader(env)) return untilInterrupt(context, () => runLines(context, opened))
  const [{ runScreen }, { DebugScreen }] = await Promise.all([
    import('../../tui/terminal/run-screen.ts'),
    import('../../tui/debugger/debug-screen.ts'),
  ])
  const theme = new TerminalTheme(withTheme(env, flags.theme), terminal.output, flags.ascii === true ? { ascii: true } : {})
  const { code } = await runScreen({ ...terminal, theme }, (tty, host) => new DebugScreen(tty, Object.assign(host, { opened })))
  return flushAfterScreen(context, terminal.output, code)
}

async function targetOf(
  saved: string | undefined,
  flags: DebugFlags,
  settings: Settings | undefined,
  loadedMode?: Mode,
): Promise<DebugTarget> {
  const { nodes, scenario, bug = 'none' } = flags
  if (saved !== undefined) {
    const [name] = Object.entries({ seed: flags.seed, nodes, scenario, ...settings }).find(([, value]) => value !== undefined) ?? []
    if (name !== undefined) throw new UsageError(`the saved run ${saved} already defines the cluster. Leave out --${name}`)
    return { kind: 'saved', ...(await loadSchedule(saved, flags)) }
  }
  const given = loadedMode ?? (await modeFromFlag(flags.mode ?? DEFAULT_MODE))
  if (!isMachineMode(given)) throw new UsageError(needsMachinesMessage(given, 'the debugger'))
  const overrides = { nodes, settings, scenario }
  const mode = await withSimulation(given, overrides)
  if (bug !== 'none' && !mode.bugs.some(({ name }) => name === bug))
    throw new UsageError(
      `${mode.name} mode has no deliberate bug named "${bug}". Available bugs: ${mode.bugs.map(({ name }) => name).join(', ') || 'none'}`,
    )
  if (flags.seed === undefined && scenario === undefined) {
    if (flags.minimise === true) throw new UsageError('--minimise needs a failing run: add --seed')
    return { kind: 'fresh', mode, bug, overrides }
  }
  if (namesOwnScenario(mode, flags)) {
    const schedule = scheduleOfDirectedScenario(mode, bug)
    if (schedule === null) throw new UsageError(noScheduleMessage(bug))
    return { kind: 'saved', mode, bug, schedule, file: `scenario ${bug}`, violates: null }
  }
  const problem = overrideProblem(mode, overrides, settings === undefined ? '--nodes' : 'with --seed, a setting')
  if (problem !== null) throw new UsageError(problem)
  return { kind: 'seed', mode, bug, seed: Number(flags.seed ?? FRESH_SEED) }
}

/** Returns null after ctrl-c. If it comes while the run is minimised, the shortest one so far is opened. */
async function open(context: CliContext, target: DebugTarget, minimises: boolean): Promise<OpenedSession | null> {
  const abort = new AbortController()
  const { signal } = abort
  const unsubscribe = context.onInterrupt(() => (signal.aborted ? context.exit(exit.interrupted) : abort.abort()))
  const line = new ProgressLine(context, false)
  try {
    line.show('running the simulation')
    const opened = await openSession(target, signal)
    const { session } = opened
    if (minimises && session.branch.violation !== null)
      await minimise({ session, signal, width: TEXT_WIDTH, progress: (text) => line.show(text) })
    return opened
  } catch (error) {
    if (signal.aborted) return null
    throw error
  } finally {
    line.end()
    unsubscribe()
  }
}

/** A script stops at its first wrong command. The exit code is otherwise 1 if the last branch violates a rule. */
async function runLines(context: CliContext, { session, title, warnings }: OpenedSession): Promise<number> {
  const { stdout, stderr, isInteractive = false } = context
  const scope: CommandScope = { session, signal: context.stdoutClosed, width: TEXT_WIDTH }
  const print = ({ lines = [], moved }: Answer): void =>
    printLines(stdout, [...(moved === true ? stepLines(session, TEXT_WIDTH) : []), ...lines])
  printLines(stdout, [title, ...warnings])
  print({ moved: true, lines: isInteractive ? [firstAdvice(session)] : [] })
  let number = 0
  for await (const text of readLines(context.stdin)) {
    const line = normaliseInputLine(text)
    number++
    if (isQuitCommand(line)) break
    if (line === '' || line.startsWith('#')) continue
    // The commands that are left out might have found a violation.
    if (context.stdoutClosed.aborted) return session.branch.violation === null ? exit.unknown : exit.failed
    if (!isInteractive) printLine(stdout, `> ${line}`)
    try {
      print(await runCommand(scope, line))
    } catch (error) {
      printLine(stderr, isInteractive ? messageOf(error) : `line ${number}: ${messageOf(error)}`)
      if (!isInteractive) return exitOfError(error)
    }
  }
  if (session.branch.refusal !== null) return exit.unknown
  return session.branch.violation === null ? exit.passed : exit.failed
}
