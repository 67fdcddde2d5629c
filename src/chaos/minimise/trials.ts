/** Tries the result of the search: without its deliberate bug, under each simulated timing, and on real processes. */

import type { Mode } from '../../protocol/mode.ts'
import { causeOfBug } from '../../protocol/responsible-setting.ts'
import { exitOfSuite } from '../../report/exit-codes.ts'
import { exit } from '../../util/exit-code-table.ts'
import { type Conditions, type FailedReplay, hasFailed, type Replay } from './replayer.ts'
import type { Failing, Search } from './search/search.ts'

const REAL_TRIALS = 6
/** A run of real servers takes several times as long. */
const SERVER_TRIALS = 4
/** More real clusters at once would disturb each other's timeouts. */
export const MAX_REAL_JOBS = 2
/** The timings of the trials begin here, so that no run of the search counts as a trial. */
const FIRST_TRIAL = 100
/** What a real run needs beyond a simulated one: it starts and ends processes. */
const REAL_OVERHEAD_MS = 2_000

export interface Trials {
  readonly failed: number
  readonly of: number
}

export interface TriedLab {
  readonly failing: Failing
  /** A failed run of the lab as it is written, on real processes if there was one. */
  readonly example: FailedReplay
  /** Null where no trial has ended. */
  readonly simulated: Trials | null
  readonly real: Trials | null
  /** Null if there is no deliberate bug, or no time was left. */
  readonly exitCodeWithoutBug: number | null
}

/** Estimates how long the trials of this script take. */
export function trialTimeMs({ isSimulated }: Search, { replays: [{ result }] }: Failing): number {
  return (realTrialCount(isSimulated) / MAX_REAL_JOBS) * (result.ms + REAL_OVERHEAD_MS)
}

/**
 * Tries the first script that does not fail without its deliberate bug too, and returns null if there is none. Real runs only measure.
 * If they chose the lab, the same input could give another one.
 */
export async function tryBest(search: Search, ranked: readonly Failing[], signal: AbortSignal): Promise<TriedLab | null> {
  for (const failing of ranked) {
    const [plain] = failing.replays
    const replay = (conditions: Conditions): Promise<Replay> =>
      search.replayer.replay(failing.script, conditions, search.soughtAfter(plain), signal)
    const { bug } = failing.script.settings
    const control = bug === undefined ? null : (await replay({ ...plain.conditions, withoutBug: true })).result
    // A shrunk lab may keep a fault only for its timing, or judge only that nothing crashes.
    const allowsWarnings = ((control ?? plain.result).warnings ?? []).length > 0 && !hasStrictSetting(search.recording.mode)
    const exitCodeWithoutBug = control === null ? null : exitOfSuite(allowsWarnings ? { ...control, warnings: [] } : control)
    // If a setting is the cause, the bug had no part in the original failure either.
    const needsBug = plain.violation.cause === null || plain.violation.cause === causeOfBug(bug ?? '')
    if (exitCodeWithoutBug === exit.failed && needsBug) continue
    const simulated = search.isSimulated ? await inPairs(search.conditionsFrom(plain.conditions), replay) : []
    const realConditions = Array.from({ length: realTrialCount(search.isSimulated) }, (_, at) => ({
      isSimulated: false,
      timing: FIRST_TRIAL + at,
    }))
    const real = await inPairs(realConditions, replay)
    // The search has kept the results of the timings that failed, so a part of them would say too much.
    const isComplete = simulated.every(({ result }) => result !== null)
    return {
      failing: allowsWarnings ? { ...failing, script: { ...failing.script, allowsWarnings } } : failing,
      example: real.find(hasFailed) ?? plain,
      simulated: isComplete ? countOf(simulated) : null,
      real: countOf(real),
      exitCodeWithoutBug,
    }
  }
  return null
}

/** In the front matter of such a mode, `strict` is that setting. */
function hasStrictSetting({ settings }: Mode): boolean {
  return settings.some(({ name }) => name === 'strict')
}

function realTrialCount(isSimulated: boolean): number {
  return isSimulated ? REAL_TRIALS : SERVER_TRIALS
}

async function inPairs(conditions: readonly Conditions[], replay: (conditions: Conditions) => Promise<Replay>): Promise<Replay[]> {
  const replays: Replay[] = []
  for (let from = 0; from < conditions.length; from += MAX_REAL_JOBS)
    replays.push(...(await Promise.all(conditions.slice(from, from + MAX_REAL_JOBS).map(replay))))
  return replays
}

function countOf(replays: readonly Replay[]): Trials | null {
  const ended = replays.filter(({ result }) => result !== null)
  return ended.length === 0 ? null : { failed: ended.filter(hasFailed).length, of: ended.length }
}
