/** Plays the rounds of `splitbrain chaos --for` in batches, and keeps the result of any length of time small. */
import { exitOfSuite } from '../../report/exit-codes.ts'
import { joinOmitted, type OmittedRounds } from '../../report/omitted-rounds.ts'
import type { RunResult, SuiteResult } from '../../report/result.ts'
import { exit } from '../../util/exit-code-table.ts'

/** The result lists this many of the latest rounds that passed. */
export const MAX_LISTED_PASSES = 20
/** The hunt ends when this many rounds have not passed, since the result lists each of them. */
export const MAX_OTHER_ROUNDS = 100

export interface HuntOptions {
  /** Whether the time is over. No round begins after that, but one that has begun runs to its end. */
  isOver(): boolean
  /** Plays the next few rounds. Resolves to null if none is left. */
  playNext(): Promise<RunResult | null>
  readonly stopsAtViolation: boolean
}

/** `run` is the result of the first batch. */
export async function hunt(run: RunResult, { isOver, playNext, stopsAtViolation }: HuntOptions): Promise<RunResult> {
  let all = run
  while (!isOver() && mayGoOn(all.suites, stopsAtViolation)) {
    const next = await playNext()
    if (next === null) break
    const unwritten = [...new Set([...(all.unwritten ?? []), ...(next.unwritten ?? [])])]
    const joined = { ...all, suites: [...all.suites, ...next.suites], ms: all.ms + next.ms, ...(unwritten.length > 0 && { unwritten }) }
    all = withoutEarlyPasses(joined)
  }
  return all
}

function mayGoOn(suites: readonly SuiteResult[], stopsAtViolation: boolean): boolean {
  // Every further round would lack the same program.
  if (suites.some(({ skipped }) => skipped !== undefined)) return false
  const codes = suites.map(exitOfSuite).filter((code) => code !== exit.passed)
  const ends: readonly number[] = [exit.interrupted, exit.environment, ...(stopsAtViolation ? [exit.failed] : [])]
  return codes.length < MAX_OTHER_ROUNDS && !codes.some((code) => ends.includes(code))
}

function withoutEarlyPasses(run: RunResult): RunResult {
  const early = run.suites.filter((suite) => exitOfSuite(suite) === exit.passed).slice(0, -MAX_LISTED_PASSES)
  if (early.length === 0) return run
  const counted = early.map(({ exercised }): OmittedRounds => ({ passed: 1, chaos: exercised?.chaos }))
  return {
    ...run,
    suites: run.suites.filter((suite) => !early.includes(suite)),
    omitted: counted.reduce(joinOmitted, run.omitted ?? { passed: 0 }),
  }
}
