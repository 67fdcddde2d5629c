/** `splitbrain sim --minimise`: shrinks a failing seed and prints the steps of the result. */

import { NOT_FULLY_SHRUNK } from '../../events/saved-steps.ts'
import { formatStall } from '../../events/stall-text.ts'
import { BRACKETS_LEGEND, formatSteps } from '../../events/step-text.ts'
import { exit } from '../../util/exit-code-table.ts'
import { commandHint } from '../../util/io/command-hint.ts'
import { plural } from '../../util/plural.ts'
import { explainStall } from '../liveness/stall-explanation.ts'
import { runWithPauses } from '../runner/interruptible.ts'
import { formatRefusals } from '../runner/seed-remarks.ts'
import type { WarningRule } from '../runner/seed-scope.ts'
import { noScheduleMessage, scheduleOfDirectedScenario } from '../schedule/directed-schedule.ts'
import { describeSchedule } from '../schedule/saved-schedule.ts'
import { recordSeed } from '../schedule/seed-schedule.ts'
import { DEFAULT_LIMIT_MS, type ScheduleShrinkOptions, type ShrunkSchedule, shrinkSchedule } from '../shrinking/schedule-shrinker.ts'
import { simulate } from '../simulate.ts'
import { drawSimTest } from '../simulation.ts'
import { printSummary } from './print-summary.ts'
import { replayCommandLine } from './replay-command-line.ts'
import { type SaveArgs, saveScheduleRun, saveSeed, savesRun } from './save-run.ts'

export type MinimiseLimits = Pick<ScheduleShrinkOptions, 'limitMs' | 'onProgress'>

/** Of a trace that is still longer, only the last steps are printed. */
const MAX_PRINTED_STEPS = 300

/** Shrinks the seed's failure, prints the trace, and saves it if asked to. Returns the exit code. */
export async function runMinimiseCommand(args: SaveArgs & WarningRule, seed: number, limits: MinimiseLimits = {}): Promise<number> {
  const { mode, bug = 'none', signal, print } = args
  const { schedule, violation, refusal, repeats } = await runWithPauses(recordSeed({ mode, seed, bug }))
  const shrunk = violation !== null && repeats ? await shrinkSchedule({ mode, bug, schedule, signal, ...limits }) : null
  if (shrunk !== null) await printShrunk(args, shrunk, limits.limitMs)
  else if (refusal !== null) for (const line of formatRefusals({ refusals: [{ seed, ...refusal }] })) print(line)
  else if (violation === null) print(`seed ${seed} breaks no rule: there is nothing to minimise`)
  else {
    for (const row of violation.tail) print(row)
    print(`${violation.invariant}: ${violation.why}`)
    print(`seed ${seed} was not minimised, because a replay of its recorded steps does not reproduce the violation`)
    print(`the whole run: ${commandHint(`${replayCommandLine(args, seed)} --trace`)}`)
  }
  await saveSeed(args, seed, shrunk)
  if (refusal !== null) return exit.unknown
  if (signal?.aborted === true) return exit.interrupted
  return violation === null ? judgeUnbrokenSeed(args, seed) : exit.failed
}

/** A seed that breaks no rule may still have no verdict. */
function judgeUnbrokenSeed(args: SaveArgs & WarningRule, seed: number): number {
  const { mode, bug = 'none', print } = args
  const { verdict, violation, whyUndecided, scope = {} } = simulate({ mode, seed, bug, rowsOnDemand: true })
  if (violation !== undefined) {
    print(`in another run of seed ${seed}, "${violation.invariant}" is broken: ${violation.why}`)
    return exit.failed
  }
  if (verdict !== 'valid') print(`seed ${seed} has no verdict, because ${whyUndecided ?? 'too few operations succeeded, or no read did'}`)
  return args.applyWarnings(verdict === 'valid' ? exit.passed : exit.unknown, scope, 'part')
}

/** Like `runMinimiseCommand`, for the hand-written scenario of a built-in mode's bug. */
export async function minimiseOwnScenario(args: SaveArgs, limits: MinimiseLimits = {}): Promise<number> {
  const { mode, bug = 'none', signal } = args
  const schedule = scheduleOfDirectedScenario(mode, bug)
  const shrunk = schedule && (await shrinkSchedule({ mode, bug, schedule, signal, ...limits }))
  if (shrunk === null) {
    args.print(`sim: ${noScheduleMessage(bug)}`)
    return exit.unknown
  }
  await printShrunk(args, shrunk, limits.limitMs)
  await saveScheduleRun(args, shrunk.schedule, `splitbrain sim --mode ${mode.name} --bug ${bug} --scenario ${bug} --minimise`, shrunk)
  return signal?.aborted === true ? exit.interrupted : exit.failed
}

export async function printShrunk(args: SaveArgs, shrunk: ShrunkSchedule, limitMs = DEFAULT_LIMIT_MS): Promise<void> {
  const { schedule, violation, steps, stepsBefore, runs, ended } = shrunk
  const { mode, bug, signal, print } = args
  const { seed, changes } = schedule
  if (ended !== 'finished') print(NOT_FULLY_SHRUNK)
  const omitted = Math.max(0, steps - MAX_PRINTED_STEPS)
  const described = describeSchedule({ mode, bug, schedule }, MAX_PRINTED_STEPS)
  const shown = omitted > 0 ? described.steps.slice(-MAX_PRINTED_STEPS) : [...described.starts, ...described.steps]
  const stall = violation.isStall ? await runWithPauses(explainStall({ mode, bug, schedule }), signal) : null
  const marked = await printSummary(args, schedule, shown)
  for (const line of [BRACKETS_LEGEND, '', ...(omitted > 0 ? [`(${plural(omitted, 'earlier step')} left out)`] : [])]) print(line)
  for (const line of formatSteps(marked, { foldsRetries: true })) print(line)
  print('')
  print(`${violation.invariant}: ${violation.why}`)
  for (const line of formatStall(stall)) print(line)
  print(
    `seed ${seed}: ${drawSimTest(mode, seed, changes).description}; ${steps} of ${plural(stepsBefore, 'step')} left (${plural(runs, 'run')})`,
  )
  if (ended === 'limit') print(`This is the shortest trace found in ${limitMs / 1000} s. A longer --minimise-time may find a shorter one.`)
  if (ended === 'aborted') print('This is the shortest trace so far.')
  if (!savesRun(args)) print('To step through this trace or keep it as a test, add --save FILE.schedule')
}
