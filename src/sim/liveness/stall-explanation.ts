/** Explains a violation of liveness: which operation waits, what each process repeats, and the step after which no future recovers. */

import type { StallExplanation } from '../../events/saved-steps.ts'
import { SECOND } from '../../protocol/time.ts'
import { plural } from '../../util/plural.ts'
import type { Interruptible } from '../runner/interruptible.ts'
import { DescribedRun } from '../schedule/described-run.ts'
import { withoutFinalRequests } from '../schedule/idle-recovery.ts'
import type { ScheduleInMode } from '../schedule/saved-schedule.ts'
import { ScheduleRun } from '../schedule/schedule-run.ts'
import { recordSeed } from '../schedule/seed-schedule.ts'
import { type CriticalStep, FUTURES, findCriticalStep } from './critical-step.ts'
import { describeRepetitions, WINDOW_US } from './repetitions.ts'
import { waitingClients } from './waiting-clients.ts'

/** How long the search for the critical step may take. */
const LIMIT_MS = 10_000
const CAVEAT = 'The mistake may be in another step'
const NOBODY_WAITS = 'no operation is waiting, but the nodes never reach the state that the rule requires'

/** Returns null unless the schedule ends with `recover`, and violates liveness there. */
export function* explainStall(failing: ScheduleInMode, limitMs = LIMIT_MS): Interruptible<StallExplanation | null> {
  const given = withoutFinalRequests(failing)
  const { mode, bug } = given
  if (given.schedule.choices.at(-1)?.does !== 'recover') return null
  const run = new ScheduleRun({ mode, bug, ...given.schedule })
  run.apply(given.schedule.choices)
  const violation = run.judge()
  if (violation?.isStall !== true || run.choices.at(-1)?.does !== 'recover') return null
  const stuck = { mode, bug, schedule: { ...given.schedule, choices: run.choices } }
  yield
  const repeats = describeRepetitions(stuck, violation.atUs)
  yield
  const waiting = waitingClients(run.run.history, violation.atUs)
  const critical = yield* findCriticalStep(stuck, waiting, performance.now() + limitMs)
  const others =
    critical.alsoStuck.length === 0
      ? ''
      : `. Runs in which only another client (${critical.alsoStuck.join(' ')}) is stuck count as recovered`
  return {
    waits: waiting.length > 0 ? waiting.map(({ text }) => text) : [NOBODY_WAITS],
    repeats: [`in the last ${WINDOW_US / SECOND} s:`, ...repeats],
    cause: describeCause(stuck, critical) + others,
    ...(critical.kind === 'step' && { step: critical.step }),
  }
}

/** Like `explainStall`. The steps have the numbers that `debug --seed` shows. */
export function* explainStuckSeed({
  mode,
  seed,
  bug,
}: Omit<ScheduleInMode, 'schedule'> & { readonly seed: number }): Interruptible<StallExplanation | null> {
  const { schedule, repeats } = yield* recordSeed({ mode, seed, ...(bug !== undefined && { bug }) })
  yield
  return repeats ? yield* explainStall({ mode, bug, schedule }) : null
}

function describeCause({ mode, bug, schedule }: ScheduleInMode, critical: CriticalStep): string {
  const futures = plural(FUTURES, 'trial run')
  if (critical.kind === 'none') return 'after no single step: with different timing after the last step, the run recovers'
  if (critical.kind === 'start')
    return `from the start: none of ${futures} from the initial state recovers, so the protocol gets stuck without any earlier fault`
  if (critical.kind === 'range')
    return `perhaps after ${critical.after + 1 === critical.upTo ? `step ${critical.upTo}` : `one of the steps ${critical.after + 1} to ${critical.upTo}`}. The search for the exact step ran out of time. It is faster on a shorter run`
  const { step, lost } = critical
  const described = new DescribedRun({ mode, bug, ...schedule })
  described.run.apply(schedule.choices.slice(0, Math.max(0, step - 1)))
  const choice = schedule.choices[step - 1]
  const made = choice === undefined ? 'the start' : described.step(choice)
  const text = `step ${step} (${typeof made === 'string' ? made : made.text})`
  return lost === undefined
    ? `after ${text}. Before this step the cluster can still recover, but after it none of ${futures} recovers. ${CAVEAT}`
    : `after the loss of what ${text} sends: ${lost}. Without this loss the cluster can recover, but with it none of ${futures} recovers. ${CAVEAT}`
}
