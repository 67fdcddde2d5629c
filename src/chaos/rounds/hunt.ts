/** Plays the rounds of `splitbrain chaos --for` in batches, and keeps the result of any length of time small. */

import { MAX_EXTRA_FAULT_MS } from '../../protocol/mode-chaos.ts'
import { caveatsOfSuite } from '../../report/caveats.ts'
import { exitOfSuite } from '../../report/exit-codes.ts'
import { joinOmitted, type OmittedRounds } from '../../report/omitted-rounds.ts'
import type { RunResult, SuiteResult } from '../../report/result.ts'
import { exit } from '../../util/exit-code-table.ts'
import type { Round } from './round.ts'

/** The result lists this many of the latest rounds that passed. */
export const MAX_LISTED_PASSES = 20
/** The hunt ends when this many rounds have not passed, since the result lists each of them. */
export const MAX_OTHER_ROUNDS = 100

/** One round in `period` has a fault of `factor` times the long ones. Its least length outlasts the 75 s of Erlang's failure detector. */
const EXTRA_FAULT = { period: 3, factor: 3, leastMs: 100_000 }

/** Returns the length of the extra fault of a hunt's round, counted from 0. It is for the timeouts of a service, which the lab does not know. */
export function extraFaultMsOf({ holdMs, limits }: Round, index: number): number | undefined {
  const { factor, leastMs } = EXTRA_FAULT
  if (holdMs === undefined || limits.profile.needsFailoverTime !== true || !hasLongestFault(index)) return undefined
  return Math.min(MAX_EXTRA_FAULT_MS, Math.max(leastMs, factor * holdMs))
}

export function hasLongestFault(index: number): boolean {
  return (index + 1) % EXTRA_FAULT.period === 0
}

export interface HuntOptions {
  /** Whether the time is over. No round begins after that, but one that has begun runs to its end. */
  isOver(): boolean
  /** Plays the next few rounds or short labs. Resolves to null if none is left. */
  playNext(): Promise<RunResult | null>
  readonly stopsAtViolation: boolean
}

/** `run` is the result so far. */
export async function hunt(run: RunResult, { isOver, playNext, stopsAtViolation }: HuntOptions): Promise<RunResult> {
  let all = run
  while (!isOver() && mayGoOn(all.suites, stopsAtViolation)) {
    const next = await playNext()
    if (next === null) break
    all = withoutEarlyPasses(followedBy(all, next))
  }
  return all
}

export function followedBy(run: RunResult, next: RunResult): RunResult {
  const unwritten = [...new Set([...(run.unwritten ?? []), ...(next.unwritten ?? [])])]
  return {
    ...run,
    ...next,
    startedAt: run.startedAt,
    suites: [...run.suites, ...next.suites],
    ms: run.ms + next.ms,
    ...(unwritten.length > 0 && { unwritten }),
  }
}

export function mayGoOn(suites: readonly SuiteResult[], stopsAtViolation: boolean): boolean {
  // Every further round would lack the same program.
  if (suites.some(({ skipped }) => skipped !== undefined)) return false
  const codes = suites.map(exitOfSuite).filter((code) => code !== exit.passed)
  const ends: readonly number[] = [exit.interrupted, exit.environment, ...(stopsAtViolation ? [exit.failed] : [])]
  return codes.length < MAX_OTHER_ROUNDS && !codes.some((code) => ends.includes(code))
}

function withoutEarlyPasses(run: RunResult): RunResult {
  const early = run.suites.filter((suite) => exitOfSuite(suite) === exit.passed).slice(0, -MAX_LISTED_PASSES)
  if (early.length === 0) return run
  const counted = early.map((suite): OmittedRounds => ({ passed: 1, chaos: suite.exercised?.chaos, caveats: caveatsOfSuite(suite) }))
  return {
    ...run,
    suites: run.suites.filter((suite) => !early.includes(suite)),
    omitted: counted.reduce(joinOmitted, run.omitted ?? { passed: 0 }),
  }
}
