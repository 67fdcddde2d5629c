/** Opens a session on a seed, a saved schedule or a fresh cluster. */
import { describeRefusal } from '../sim/runner/refusal-log.ts'
import { replaySaved, type SavedRun } from '../sim/schedule/regression-test.ts'
import { MAX_OUTCOMES } from '../sim/schedule/saved-schedule.ts'
import type { Schedule } from '../sim/schedule/schedule.ts'
import { scheduleOfSeed } from '../sim/schedule/seed-schedule.ts'
import type { SimOverrides, SimulatedMode } from '../sim/simulation.ts'
import { plural } from '../util/plural.ts'
import { Branch } from './branch.ts'
import { FRESH_SEED, freshCluster } from './fresh-cluster.ts'
import { operationNames } from './operation-choice.ts'
import { DebugSession } from './session.ts'

/** A failing run with more steps is worth shrinking before it is read. */
const READABLE_STEPS = 100

export type DebugTarget = { readonly mode: SimulatedMode; readonly bug?: string | undefined } & (
  | { readonly kind: 'fresh'; readonly overrides: SimOverrides }
  | { readonly kind: 'seed'; readonly seed: number }
  /** `violates` is the rule that the schedule violated when it was saved. */
  | {
      readonly kind: 'saved'
      readonly file: string
      readonly schedule: Schedule
      readonly violates: string | null | undefined
      readonly outcomes?: SavedRun['outcomes']
    }
)

export interface OpenedSession {
  readonly session: DebugSession
  /** The mode, the bug and the origin of the run. */
  readonly title: string
  /** Where the run differs from the seed's own, or from the saved one. */
  readonly warnings: readonly string[]
}

/** A failing run opens at its violation, and any other at its start. */
export async function openSession(target: DebugTarget, signal: AbortSignal): Promise<OpenedSession> {
  const { mode, bug } = target
  const { schedule, origin, expected } = scheduleOf(target)
  const { choices, ...start } = schedule
  const branch = await Branch.load({ mode, bug, ...start }, choices, signal)
  const session = new DebugSession(branch, origin, target.kind === 'saved' ? target.file : undefined)
  if (branch.violation !== null || branch.refusal !== null) session.goTo(branch.length)
  const [firstSkipped] = branch.skipped
  const source = target.kind === 'seed' ? `sim finds that ${origin} violates` : 'the saved run violated'
  const warnings = [
    ...(firstSkipped === undefined ? [] : [`${plural(branch.skipped.length, 'saved step')} can no longer be replayed: ${firstSkipped}`]),
    ...(branch.refusal === null ? [] : [`this run has no verdict, because ${describeRefusal(branch.refusal)}`]),
    ...(expected == null || branch.refusal !== null || expected === branch.violation?.invariant
      ? []
      : [`${source} ${expected}, but the replay here does not violate that rule`]),
  ]
  return { session, title: [mode.name, ...(bug === undefined || bug === 'none' ? [] : [`bug ${bug}`]), origin].join(', '), warnings }
}

function scheduleOf(target: DebugTarget): { schedule: Schedule; origin: string; expected?: string | null | undefined } {
  const { mode, bug = 'none' } = target
  if (target.kind === 'saved') {
    const { schedule, outcomes = [], violates = null } = target
    // These replays cannot be interrupted, so a long schedule opens as it is written.
    const isLong = schedule.choices.length > MAX_OUTCOMES
    const { choices } = isLong ? schedule : replaySaved({ mode, bug, schedule, outcomes, violates })
    return { schedule: { ...schedule, choices }, origin: target.file, expected: violates }
  }
  if (target.kind === 'fresh')
    return { schedule: { seed: FRESH_SEED, changes: freshCluster(mode, target.overrides), choices: [] }, origin: 'a fresh cluster' }
  const { schedule, violation } = scheduleOfSeed({ mode, bug, seed: target.seed })
  return { schedule, origin: `seed ${target.seed}`, expected: violation?.invariant }
}

/** Says what to do first. */
export function firstAdvice({ branch, start, branches }: DebugSession): string {
  if (branch.refusal !== null) return 'the run ends at code that the simulator cannot run. Type "back" or "help"'
  if (branch.length === 0) {
    const [operation] = operationNames(start.mode)
    const example = start.mode.operations.includes('put') ? 'put city Oslo' : operation
    return `type next${example === undefined ? '' : `, or begin an operation such as ${example}`}; help lists the commands`
  }
  if (branch.violation === null) return 'no violation was found in this run. Type "next" or "help"'
  if (branch.violation.isStall) return 'the run is stuck: type "why" to see what is waiting and why'
  return branch.length > READABLE_STEPS && branches.length === 1
    ? 'this run is long: type "minimise" to keep only the steps that matter'
    : 'to find the cause, type "back", "sender", "changed EXPR", "trace" or "help"'
}
