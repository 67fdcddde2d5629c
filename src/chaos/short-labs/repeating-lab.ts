/** A short lab may meet a bug by luck. This module repeats it, and if it does not always fail, looks for a similar lab that does. */
import type { SuiteResult } from '../../report/result.ts'
import { findingKey } from '../minimise/findings.ts'
import { violationsOf } from '../minimise/violation.ts'
import { outcomeOf } from './short-lab-outcome.ts'
import type { ShortLabPlan } from './short-lab-plan.ts'
import type { ShortLab } from './short-lab-text.ts'

/** A lab that fails in only half of its runs fails in all of these repeats once in 16 times. */
export const REPEATS = 4
/** How many other combinations are tried. */
const MAX_OTHER_LABS = 48

export interface Played {
  readonly lab: ShortLab
  readonly suite: SuiteResult
}

export interface Repeated<Run extends Played> {
  readonly run: Run
  /** In how many repeats the lab failed again, and how many it had. The repeats end after one in which it did not. */
  readonly failed: number
  readonly of: number
}

export interface RepeatOptions<Run extends Played> {
  readonly plan: ShortLabPlan
  /** How many labs run at once. */
  readonly jobs: number
  /** After this time, by `performance.now()`, no other combination begins. */
  readonly endMs: number
  /** Resolves to null if the run was stopped. */
  play(lab: ShortLab): Promise<Run | null>
}

/** `first` has failed. Resolves to the first run of the lab that repeats its finding most often. */
export async function mostRepeatable<Run extends Played>(first: Run, options: RepeatOptions<Run>): Promise<Repeated<Run>> {
  const { plan, jobs, endMs, play } = options
  let best = await repeated(first, first, options)
  for (let tried = 0; best.failed < REPEATS && tried < MAX_OTHER_LABS && performance.now() < endMs; tried += jobs) {
    const labs = Array.from({ length: jobs }, () => plan.nextLike(first.lab)).filter((lab) => lab !== null)
    const runs = (await Promise.all(labs.map(play))).filter((run) => run !== null)
    if (runs.length === 0) break
    for (const { lab, suite } of runs) plan.record(lab, outcomeOf(suite))
    for (const run of runs.filter((one) => hasFindingOf(first.suite, one.suite))) {
      const other = best.failed < REPEATS ? await repeated(run, first, options) : best
      if (other.failed > best.failed) best = other
    }
  }
  return best
}

async function repeated<Run extends Played>(run: Run, first: Played, { jobs, play }: RepeatOptions<Run>): Promise<Repeated<Run>> {
  const repeats: Run[] = []
  while (repeats.length < REPEATS && repeats.every((one) => hasFindingOf(first.suite, one.suite))) {
    const batch = await Promise.all(Array.from({ length: Math.min(jobs, REPEATS - repeats.length) }, () => play(run.lab)))
    repeats.push(...batch.filter((one) => one !== null))
    if (batch.includes(null)) break
  }
  return { run, failed: repeats.filter((one) => hasFindingOf(first.suite, one.suite)).length, of: repeats.length }
}

/** A lab that failed without a violation, as at `expect recovered`, is repeated by any failed block. */
export function hasFindingOf(first: SuiteResult, suite: SuiteResult): boolean {
  const sought = violationsOf(first).map(findingKey)
  if (sought.length === 0) return suite.cases.some(({ status }) => status === 'failed')
  return violationsOf(suite).some((violation) => sought.includes(findingKey(violation)))
}
