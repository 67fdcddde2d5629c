/** Replays a saved schedule on today's code: judges the run, and finds where it departs from the saved one. */

import type { Step } from '../../events/step-types.ts'
import { plural } from '../../util/plural.ts'
import { withPureGlobals } from '../invariants/determinism-guard.ts'
import { compareRuns, type DigestedRun } from '../invariants/replay-check.ts'
import { describeRefusal } from '../runner/refusal-log.ts'
import type { SimViolation } from '../runner/run-violation.ts'
import { type Adaptation, type Departure, SavedReplay, type SavedRun } from './saved-replay.ts'
import { MAX_OUTCOMES } from './saved-schedule.ts'
import type { ScheduleRun } from './schedule-run.ts'

export type { SavedRun }

/** Each adaptation costs a replay. A test that would need more of them is undecided. */
const MAX_ADAPTATIONS = 32
const STALE_ADVICE = 'so the schedule no longer tests this protocol. Correct the file, or save a new one'

export interface RegressionResult {
  readonly status: 'passed' | 'failed' | 'unknown'
  /** One sentence: the violation, the reason for `unknown`, or what was checked. */
  readonly why: string
  readonly violation: SimViolation | null
  /** Whether a check, rule or assertion had anything to judge. Only a run that passed has it, and none of a core mode. */
  readonly hasJudged?: boolean | undefined
  readonly departure: Departure | null
  /** Says how many saved choices could not be made; null if all could. */
  readonly skipped: string | null
  /** The starts, and the steps of the first `MAX_OUTCOMES` choices, in the words of a schedule file. */
  readonly steps: readonly Step[]
  /** The run, including a recovery phase that the test added. */
  readonly run: ScheduleRun
}

/**
 * Makes the saved choices that still apply. If they violate no rule, the recovery phase and the final checks follow, so that a change which
 * only stops the protocol does not pass. Any violation fails the test, also that of another rule.
 */
export function runRegressionTest(saved: SavedRun): RegressionResult {
  const result = judgeReplay(replaySaved(saved), saved)
  if (result.status === 'failed' || result.run.refusal !== null || result.run.test.stepDigests === undefined) return result
  const second = judgeReplay(replaySaved(saved), saved)
  if (second.run.refusal !== null) return second
  const violation = compareRuns(digestOf(result), digestOf(second))
  return violation === null ? result : { ...result, status: 'failed', why: violation.message }
}

function digestOf({ run, violation }: RegressionResult): DigestedRun {
  return { steps: run.test.stepDigests ?? [], brokenRule: violation?.invariant }
}

/**
 * Returns the replay that shows a violation, or else the one closest to the file. Every adaptation
 * is a possible run of today's code, so a violation in any of them is real.
 */
export function replaySaved(saved: SavedRun): SavedReplay {
  const closest = new SavedReplay(saved)
  if (closest.described.run.judge() !== null) return closest
  for (const adaptation of otherAdaptations(closest).slice(0, MAX_ADAPTATIONS)) {
    const replay = new SavedReplay(saved, adaptation)
    if (replay.described.run.judge() !== null) return replay
  }
  return closest
}

function otherAdaptations({ departure, skipped, missingTimers, described }: SavedReplay): Adaptation[] {
  const adaptations: Adaptation[] = []
  if (departure !== null) adaptations.push({ byPosition: true })
  if (skipped.length > 0) adaptations.push({ addsSteps: true })
  const everSet = new Set([...described.starts, ...described.steps].flatMap(({ timers = [] }) => timers.map(({ name }) => name)))
  for (const [saved, others] of missingTimers) {
    if (everSet.has(saved)) continue
    for (const now of others) adaptations.push({ addsSteps: true, renamedTimer: { saved, now } })
  }
  return adaptations
}

function judgeReplay(replay: SavedReplay, { schedule, violates }: SavedRun): RegressionResult {
  const { described, departure, skipped } = replay
  const { run } = described
  const made = run.choices.length
  const inSchedule = run.judge()
  const recovers = inSchedule === null && !run.isOver
  if (recovers) run.apply([{ does: 'recover' }])
  const violation = recovers ? run.judge() : inSchedule
  const found = {
    ...{ violation, departure, run, steps: [...described.starts, ...described.steps] },
    skipped: skipped.length === 0 ? null : `${skipped.length} of ${plural(schedule.choices.length, 'saved step')} could not be replayed`,
  }
  if (violation !== null) {
    const when = recovers ? 'after the saved steps, in the recovery phase, ' : ''
    const other = violates === null || violates === violation.invariant ? '' : ` (the saved run broke "${violates}")`
    return { ...found, status: 'failed', why: `${when}"${violation.invariant}" is broken${other}: ${violation.why}` }
  }
  if (run.refusal !== null) return { ...found, status: 'unknown', why: describeRefusal(run.refusal) }
  const doubt = staleReason(replay, made) ?? undecidedReason(run)
  if (doubt !== null) return { ...found, status: 'unknown', why: doubt }
  const hasJudged = withPureGlobals(() => run.test.evidence?.().hasJudged)
  return { ...found, hasJudged, status: 'passed', why: `no rule is broken in ${plural(made, 'step')}, or in the recovery phase` }
}

/** Returns the lines that tell of a departure, for a person. */
export function formatDeparture({ departure, skipped }: Pick<RegressionResult, 'departure' | 'skipped'>): string[] {
  if (departure === null) return []
  const details = departure.lines.map((line) => `  ${line}`)
  return [`the run differs from the saved run at step ${departure.at + 1}`, ...details, ...(skipped === null ? [] : [skipped])]
}

/**
 * Returns why the saved choices no longer test the protocol, or null. A fix also makes later choices impossible, so that alone is no reason.
 * The reasons are that no saved message arrived at all, or that a type of message seems to have been renamed.
 */
function staleReason(replay: SavedReplay, made: number): string | null {
  const { skipped, savedTypes } = replay
  const { run } = replay.described
  if (otherAdaptations(replay).length > MAX_ADAPTATIONS) return `too many timers differ from the saved run, ${STALE_ADVICE}`
  if (made === 0 && skipped.length > 0) return `no saved step could be replayed, ${STALE_ADVICE}`
  const missed = skipped.flatMap((choice) => (choice.does === 'deliver' ? [choice.type] : []))
  if (missed.length > 0 && !run.choices.some(({ does }) => does === 'deliver'))
    return `none of the saved messages could be delivered in the replay, ${STALE_ADVICE}`
  const sentTypes = new Set(replay.sent.all.map(({ type }) => type))
  const gone = missed.find((type) => !sentTypes.has(type))
  const added = run.messages.all.find(({ type, sentIn }) => sentIn > 0 && sentIn <= MAX_OUTCOMES && !savedTypes.has(type))?.type
  return gone === undefined || added === undefined ? null : `the protocol now sends ${added} and never ${gone}, ${STALE_ADVICE}`
}

function undecidedReason({ test, run }: ScheduleRun): string | null {
  const result = test.checkHistory(run.history)
  return result === null || result.verdict.leftOut !== undefined
    ? null
    : `the check ${result.check} could not decide: ${result.verdict.why}`
}
