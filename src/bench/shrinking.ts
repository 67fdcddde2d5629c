/**
 * Measures how fast `sim --minimise` is with and without the fast engine, and how short it makes failing runs: against `explore` for users'
 * protocols, and in steps for Raft and Dynamo.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { explore, programToExplore } from '../explore/explore.ts'
import { loadSimulatedMode } from '../modes/load-simulation.ts'
import { packagePath } from '../package.ts'
import { protocolTemplate } from '../scaffolding/protocol-template.ts'
import { describeSchedule } from '../sim/schedule/saved-schedule.ts'
import { ScheduleRun } from '../sim/schedule/schedule-run.ts'
import { DEFAULT_LIMIT_MS, shrinkSeedToSchedule } from '../sim/shrinking/schedule-shrinker.ts'
import { simulate } from '../sim/simulate.ts'
import { drawSimTest, hasDirectedScenario, type SimulatedMode } from '../sim/simulation.ts'
import { median } from './measurement/interleaved-rounds.ts'
import { ownCpuMs } from './measurement/process-usage.ts'
import { inScratchFolder } from './measurement/scratch-folder.ts'

type Print = (line: string) => void

/** The processor time, in milliseconds, that each bug gets for each task. */
export interface ShrinkBudget {
  readonly shrinkMs: number
  /** For the search of a failing seed, and for `explore`. */
  readonly searchMs: number
  /** For each side of the comparison of the fast engine with the simulator. */
  readonly timedMs: number
}

export const FULL_BUDGET: ShrinkBudget = { shrinkMs: DEFAULT_LIMIT_MS, searchMs: 120_000, timedMs: 120_000 }
export const QUICK_BUDGET: ShrinkBudget = { shrinkMs: 5_000, searchMs: 2_000, timedMs: 15_000 }

const SHIPPED_PROTOCOLS = ['examples/chain.ts', ...['paxos', 'primary-backup', 'raft'].map((name) => `exercises/${name}/solution.ts`)]
const GOAL_STEPS = 40
/** The published bugs whose scenarios are timed. `client-table` shows only in the recovery phase. */
const TIMED_BUGS = [
  ['raft', 'figure-8'],
  ['raft', 'early-change'],
  ['multi-paxos', 'stale-promise'],
  ['viewstamped', 'client-table'],
] as const

interface Measurement {
  readonly steps: number
  /** The steps as `explore` counts them: a step with several handlers, as for due timers or messages to oneself, counts once for each. */
  readonly calls: number
  readonly text: string
}

/** Returns a signal that `onProgress` aborts after this much processor time. */
function cpuLimit(ms: number): { signal: AbortSignal; onProgress(): void } {
  const [abort, endMs] = [new AbortController(), ownCpuMs() + ms]
  return { signal: abort.signal, onProgress: () => void (ownCpuMs() > endMs && abort.abort()) }
}

function firstFailingSeed(mode: SimulatedMode, bug: string, ms: number): number | null {
  for (let seed = 1, endMs = ownCpuMs() + ms; ownCpuMs() < endMs; seed++) {
    const isRandom = drawSimTest(mode, seed).scenario.directed === undefined
    if (isRandom && simulate({ mode, seed, bug, rowsOnDemand: true }).violation !== undefined) return seed
  }
  return null
}

/** Shrinks the first failing seed, or returns why there is no measurement. */
async function measure(mode: SimulatedMode, bug: string, budget: ShrinkBudget): Promise<Measurement | string> {
  if (hasDirectedScenario(mode, bug)) return 'not measured: this bug is found by a scripted scenario, not by a random seed'
  const seed = firstFailingSeed(mode, bug, budget.searchMs)
  if (seed === null) return 'no seed failed within the time limit'
  const startMs = ownCpuMs()
  const shrunk = await shrinkSeedToSchedule({ mode, bug, seed, limitMs: Number.POSITIVE_INFINITY, ...cpuLimit(budget.shrinkMs) })
  if (shrunk === null) return `no schedule reproduces the failure of seed ${seed}`
  const { schedule, steps, stepsBefore } = shrunk
  const seconds = ((ownCpuMs() - startMs) / 1000).toFixed(1)
  const control = new ScheduleRun({ mode, ...schedule })
  control.apply(schedule.choices)
  const broken = control.judge()?.invariant
  if (broken !== undefined) return `seed ${seed}: WRONG, the shrunk run breaks "${broken}" even with the bug switched off`
  const recovers = schedule.choices.at(-1)?.does === 'recover'
  const described = describeSchedule({ mode, bug, schedule }).steps
  const calls = described.reduce((sum, { handlers }) => sum + Math.max(1, handlers.length), 0)
  return { steps, calls, text: `seed ${seed}: ${stepsBefore} to ${steps} steps${recovers ? ' with recovery' : ''}, ${seconds} s` }
}

async function shortestTrace(mode: SimulatedMode, bug: string, ms: number): Promise<number | null> {
  const program = programToExplore(mode)
  if (program === undefined) return null
  const limits = { deadlineMs: Number.POSITIVE_INFINITY, memoryBytes: 2 ** 30, ...cpuLimit(ms) }
  const { failure } = await explore({ program, bug, flags: {}, limits, print: () => {} })
  return failure?.trace.filter(({ action }) => action.kind !== 'start').length ?? null
}

export async function benchShrinkProtocols(print: Print, paths: readonly string[], budget: ShrinkBudget): Promise<void> {
  const ratios: (readonly [steps: number, calls: number])[] = []
  let bugs = 0
  for (const path of paths) {
    const mode = await loadSimulatedMode(path)
    for (const { name } of mode.bugs) {
      bugs++
      const shortest = await shortestTrace(mode, name, budget.searchMs)
      const result = shortest === null ? 'explore found no failing trace' : await measure(mode, name, budget)
      print(`shrink    ${mode.name} ${name}: ${typeof result === 'string' ? result : `${result.text}; explore ${shortest}`}`)
      if (typeof result !== 'string' && shortest !== null) ratios.push([result.steps / shortest, result.calls / shortest])
    }
  }
  const [steps, calls] = ([0, 1] as const).map((at) => median(ratios.map((ratio) => ratio[at])).toFixed(2))
  print(
    `shrink    protocols: shrunk runs have ${steps} times as many steps as the traces of explore, median over ${ratios.length} of ${bugs} bugs`,
  )
  print(`          ${calls} times if every call of a handler counts as a step`)
}

export async function benchShrinkBuiltIn(print: Print, names: readonly string[], budget: ShrinkBudget): Promise<void> {
  for (const modeName of names) {
    const mode = await loadSimulatedMode(modeName)
    const lengths: number[] = []
    for (const { name } of mode.bugs) {
      const result = await measure(mode, name, budget)
      print(`shrink    ${mode.name} ${name}: ${typeof result === 'string' ? result : result.text}`)
      if (typeof result !== 'string') lengths.push(result.steps)
    }
    const short = lengths.filter((steps) => steps <= GOAL_STEPS).length
    print(`shrink    ${mode.name}: a median of ${median(lengths)} steps over ${lengths.length} of ${mode.bugs.length} bugs`)
    print(`          ${short} have at most ${GOAL_STEPS} steps`)
  }
}

async function timeScenario(mode: SimulatedMode, bug: string, ms: number): Promise<string> {
  const startMs = ownCpuMs()
  const limits = { limitMs: Number.POSITIVE_INFINITY, ...cpuLimit(ms) }
  const shrunk = await shrinkSeedToSchedule({ mode, bug, seed: 1, changes: { directed: bug }, ...limits })
  if (shrunk === null) return 'WRONG, the scenario breaks no rule'
  const { stepsBefore, steps, runs, ended } = shrunk
  const seconds = ((ownCpuMs() - startMs) / 1000).toFixed(1)
  return `${stepsBefore} to ${steps} steps, ${runs} runs, ${ended === 'finished' ? 'finished in' : 'not finished after'} ${seconds} s`
}

async function benchShrinkSpeed(print: Print, budget: ShrinkBudget): Promise<void> {
  for (const [folder, bug] of TIMED_BUGS) {
    const mode = await loadSimulatedMode(packagePath(`examples/published-bugs/${folder}/protocol.ts`))
    const { createShrinkEngine: _, ...simulation } = mode.simulation
    print(`shrink    ${folder} ${bug}`)
    print(`          fast engine:     ${await timeScenario(mode, bug, budget.timedMs)}`)
    print(`          simulator alone: ${await timeScenario({ ...mode, simulation }, bug, budget.timedMs)}`)
  }
}

export async function benchShrink(print: Print, budget: ShrinkBudget): Promise<void> {
  await benchShrinkSpeed(print, budget)
  await inScratchFolder(async ({ folder }) => {
    const template = join(folder, 'template.ts')
    writeFileSync(template, protocolTemplate('ts'))
    await benchShrinkProtocols(print, [template, ...SHIPPED_PROTOCOLS.map(packagePath)], budget)
  })
  await benchShrinkBuiltIn(print, ['raft', 'dynamo'], budget)
}
