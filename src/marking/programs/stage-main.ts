/** Entry point of the process that runs one stage of one submission. Its only argument is a `StageJob` as JSON. */

import { writeSync } from 'node:fs'
import { Worker } from 'node:worker_threads'
import { BRACKETS_LEGEND, formatSteps } from '../../events/step-text.ts'
import { compileProtocol } from '../../loader/compile-with-imports.ts'
import type { CompiledProtocol } from '../../loader/compiled-protocol.ts'
import { loadSimulatedMode } from '../../modes/load-simulation.ts'
import { simExitCode } from '../../sim/cli/sim-command.ts'
import { describeRefusal } from '../../sim/runner/refusal-log.ts'
import { describeSchedule, MAX_OUTCOMES } from '../../sim/schedule/saved-schedule.ts'
import { scheduleOfSeed } from '../../sim/schedule/seed-schedule.ts'
import { shrinkSchedule } from '../../sim/shrinking/schedule-shrinker.ts'
import { simulate } from '../../sim/simulate.ts'
import type { SimulatedMode } from '../../sim/simulation.ts'
import { messageOf } from '../../util/error-message.ts'
import { exitWithParent } from '../../util/io/exit-with-parent.ts'
import { REPORT_FD, type StageJob, type StageOptions, type StageReport } from './stage-messages-and-limits.ts'
import type { WatchdogData } from './stage-watchdog.ts'
import watchdogScript from './stage-watchdog.ts?script'

const job: StageJob = JSON.parse(process.argv[2] ?? '')
const current = new Int32Array(new SharedArrayBuffer(4))
const exit = process.exit.bind(process)
exitWithParent(job.parentPid)
const workerData: WatchdogData = { limits: job.limits, current }
new Worker(`${watchdogScript}()`, { eval: true, execArgv: [], workerData }).unref()
report({ kind: 'ready' })
report(await run().catch((error): StageReport => ({ kind: 'failed', why: messageOf(error), seed: current[0] || null })))
// A timer that the submission left behind must not keep this process alive.
exit(0)

async function run(): Promise<StageReport> {
  if (job.imports !== undefined) checkImports(job.imports)
  return job.shrink === undefined ? runSeeds() : shrinkSeed(job.shrink)
}

/** Refuses an import of a solution or of hidden stages, before any of the student's code runs. */
function checkImports({ of, allowed }: NonNullable<StageOptions['imports']>): void {
  const { modules }: CompiledProtocol = JSON.parse(compileProtocol(of, '.', []).compiled)
  const foreign = modules[of]?.imports.find(({ key = '' }) => Object.hasOwn(modules, key) && !allowed.includes(key))
  if (foreign !== undefined) throw new Error(`line ${foreign.line} imports a file that is not in the handout. Remove that import`)
}

function loadSubmission(): Promise<SimulatedMode> {
  return loadSimulatedMode(job.file, undefined, { refusalsAreMistakes: true })
}

async function shrinkSeed({ seed, limitMs }: NonNullable<StageOptions['shrink']>): Promise<StageReport> {
  const mode = await loadSubmission()
  Atomics.store(current, 0, seed)
  const { schedule, violation, repeats } = scheduleOfSeed({ mode, seed, bug: 'none' })
  if (violation === null) return { kind: 'passed' }
  const shrunk = repeats ? await shrinkSchedule({ mode, schedule, limitMs }) : null
  if (shrunk === null || shrunk.steps > MAX_OUTCOMES) return { kind: 'failed', seed, why: violation.why, steps: violation.tail }
  const { starts, steps } = describeSchedule({ mode, schedule: shrunk.schedule })
  const why = `${shrunk.violation.invariant}: ${shrunk.violation.why}`
  return { kind: 'failed', seed, why, steps: [BRACKETS_LEGEND, ...formatSteps([...starts, ...steps]), why] }
}

/** Simulates the stage's seeds and returns the result. The stage passes exactly if `sim --stage` would exit with code 0. */
async function runSeeds(): Promise<StageReport> {
  const mode = await loadSubmission()
  const thin: number[] = []
  let undecidedSeed: number | null = null
  // A situation that must occur is a rule too.
  let hasJudged = (mode.situations?.length ?? 0) > 0
  const unseen = new Set(mode.situations?.map(({ name }) => name))
  for (let seed = 1; seed <= job.seeds; seed++) {
    Atomics.store(current, 0, seed)
    report({ kind: 'seed', seed })
    const { verdict, violation, refusal, stats, scope } = simulate({ mode, seed })
    for (const name of stats.situations) unseen.delete(name)
    hasJudged ||= scope?.hasJudged !== false
    if (violation !== undefined)
      return { kind: 'failed', seed, cause: 'violation', why: `broke "${violation.invariant}": ${violation.why}` }
    if (refusal !== undefined) return { kind: 'failed', seed, why: `no verdict, because ${describeRefusal(refusal)}` }
    if (verdict === 'unknown') undecidedSeed ??= seed
    if (verdict === 'thin') thin.push(seed)
    if (simExitCode({ done: job.seeds, invalid: [], unknown: [], thin }) !== 0)
      return {
        kind: 'failed',
        seed,
        why: `too few operations succeeded to judge the program, in ${thin.length} of the first ${seed} seeds`,
      }
  }
  const [missed] = unseen
  if (missed !== undefined)
    return {
      kind: 'failed',
      seed: null,
      why: `"${missed}" must happen at least once, but happened in none of the ${job.seeds} simulated runs`,
    }
  if (!hasJudged) return { kind: 'failed', seed: null, cause: 'nothing-judged', why: 'no rule or check of this stage judged anything' }
  if (undecidedSeed === null) return { kind: 'passed' }
  return { kind: 'failed', seed: undecidedSeed, cause: 'undecided', why: 'a checker could not decide whether the history is correct' }
}

function report(message: StageReport): void {
  writeSync(REPORT_FD, `${JSON.stringify(message)}\n`)
}
