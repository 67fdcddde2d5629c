/** Runs each deliberate bug of a mode until a check catches it, using its hand-written scenario, if any, or random seeds. */

import type { Worker } from 'node:worker_threads'
import { type CiSlice, ciSliceOf } from '../../util/ci-slice.ts'
import { type SimResult, simulate } from '../simulate.ts'
import type { SimOverrides, SimulatedMode } from '../simulation.ts'
import { hasDirectedScenario, runDirectedScenario } from '../simulation.ts'
import type { SeedRefusal } from './seed-remarks.ts'
import { runSeeds, type SeedRange, withIdleWorkers } from './seed-worker-pool.ts'

export interface BugRunOptions extends Pick<SeedRange, 'from' | 'to' | keyof SimOverrides | 'jobs' | 'repeatAll' | 'workerFile'> {
  readonly mode: SimulatedMode
  readonly shard?: CiSlice
  onBug?(result: BugResult): void
}

export interface BugResult {
  readonly name: string
  /** The invariant that was violated; null if the bug was not caught. */
  readonly caughtBy: string | null
  /** The first random seed that exposed the bug; null if a hand-written scenario exposed it, or nothing did. */
  readonly seed: number | null
  /** Number of seeds that ran, up to and including the one that caught the bug. */
  readonly seeds: number
  /** The protocol's directed scenario that exposed the bug, if it ran by name. */
  readonly scenario?: string
  /** The first seed that the simulator refused, if the bug was not caught. */
  readonly refusal?: SeedRefusal
  /** The rules that the bug violated, if the rule that should catch it is not among them. */
  readonly otherRules?: readonly string[]
}

export const SCENARIO_SEEDS = 8
/** The search for a bug's stated rule ends after this many seeds that violated other rules. */
const MAX_OTHER_VIOLATIONS = 50

/** Runs the mode's deliberate bugs, and returns whether and how each was caught, in the order of `Mode.bugs`. */
export async function runBugs(options: BugRunOptions): Promise<readonly BugResult[]> {
  return withIdleWorkers(async (idleWorkers) => {
    const results: BugResult[] = []
    for (const { name } of ciSliceOf(options.mode.bugs, options.shard)) {
      const result = await runBug(options, name, idleWorkers)
      results.push(result)
      options.onBug?.(result)
    }
    return results
  })
}

async function runBug(options: BugRunOptions, name: string, idleWorkers: Worker[]): Promise<BugResult> {
  const { mode, from, to, nodes, settings, scenario, jobs, repeatAll, workerFile } = options
  const directed = hasDirectedScenario(mode, name) ? tryDirectedScenario(mode, name) : null
  if (directed !== null) return directed
  const wantedRule = mode.simulation.expectedRules?.get(name)
  const otherRules = new Set<string>()
  const isCatch = ({ violation }: SimResult): boolean => {
    if (violation === undefined) return false
    if (wantedRule === undefined || violation.invariant === wantedRule) return true
    otherRules.add(violation.invariant)
    return false
  }
  // A scenario assumes its own configuration, so with the user's flags it runs only in the seeds that it fits.
  const names = (nodes ?? settings ?? scenario) === undefined ? (mode.simulation.scenarios ?? []) : []
  for (const each of names.includes(name) ? new Set([name, ...names]) : names) {
    const result = simulate({ mode, seed: from, bug: name, changes: { directed: each } })
    if (isCatch(result)) return { name, caughtBy: result.violation?.invariant ?? null, seed: from, seeds: 1, scenario: each }
  }
  const { invalid, done, remarks } = await runSeeds({
    ...{ mode, from, to, nodes, settings, scenario, wantedRule, repeatAll, idleWorkers },
    bug: name,
    maxInvalid: wantedRule === undefined ? 1 : MAX_OTHER_VIOLATIONS,
    ...(jobs !== undefined && { jobs }),
    ...(workerFile !== undefined && { workerFile }),
  })
  // Take the lowest failing seed. Seeds start in order and always run to the end, so every lower seed has been tried.
  const first = invalid.find(isCatch)
  if (first?.violation !== undefined) return { name, caughtBy: first.violation.invariant, seed: first.seed, seeds: first.seed - from + 1 }
  const [refusal] = remarks.refusals ?? []
  return {
    name,
    caughtBy: null,
    seed: null,
    seeds: done,
    ...(refusal && { refusal }),
    ...(otherRules.size > 0 && { otherRules: [...otherRules] }),
  }
}

/** Runs the hand-written scenario for this bug, if any. It is tried before random seeds, which would rarely expose such a bug. */
function tryDirectedScenario(mode: SimulatedMode, name: string): BugResult | null {
  for (let seed = 1; seed <= SCENARIO_SEEDS; seed++) {
    const violation = runDirectedScenario(mode, name, seed)
    if (violation !== null) return { name, caughtBy: violation.invariant, seed: null, seeds: seed }
  }
  return null
}
