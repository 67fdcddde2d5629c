/** Summarises a failing schedule on one screen: what conflicts, and the most telling of the steps without which the rule is not broken. */
import type { Step } from '../../events/step-types.ts'
import type { Interruptible } from '../runner/interruptible.ts'
import { withFewestRequests } from '../schedule/idle-recovery.ts'
import { MAX_OUTCOMES, type ScheduleInMode } from '../schedule/saved-schedule.ts'
import { type ConflictingOperation, findConflict } from './conflict.ts'
import { Counterfactuals } from './counterfactuals.ts'
import { formatEntries, tellingHandlers } from './step-entries.ts'
import { isOvertaken, type RankedStep, rankSteps } from './step-ranking.ts'
import { formatConflict, formatFooter, IN_DEBUGGER, SUMMARY_ROWS } from './summary-text.ts'
import { usualEffects } from './usual-effects.ts'

const MAX_STEPS = 8
/** The choice ends when so many steps have found no room. A step that is much less telling should not fill the last row. */
const MAX_MISFITS = 3
/** So many steps, the most telling ones, may always have a third row. Others get one if rows are left. */
const LONG_ENTRIES = 3

export interface TraceSummary {
  readonly lines: readonly string[]
  /** The numbers of all steps that the lines name, in order. */
  readonly steps: readonly number[]
  /** Those of the steps whose message must be late for the rule to break. */
  readonly late: readonly number[]
  /** The handlers of the recovery phase that the lines name. */
  readonly recovery: readonly Step[]
}

export interface SummaryOptions {
  /** A sentence that says how to see the steps that are left out. */
  readonly whereAll?: string
  /** The limit on the steps of all replays. */
  readonly maxWork?: number
}

/** The schedule must hold only choices that can be made. Returns null if it violates no rule. */
export function* summariseTrace(
  given: ScheduleInMode,
  { whereAll = IN_DEBUGGER, maxWork }: SummaryOptions = {},
): Interruptible<TraceSummary | null> {
  const { length } = given.schedule.choices
  if (length > MAX_OUTCOMES)
    return { lines: [`No summary: this trace has more than ${MAX_OUTCOMES} steps.`], steps: [], late: [], recovery: [] }
  const failing = withFewestRequests(given)
  const conflict = findConflict(failing)
  yield
  const replays = conflict && Counterfactuals.of(failing, conflict.steps, maxWork)
  if (conflict === null || replays === null) return null
  const ranked = rankSteps(conflict, { usual: yield* usualEffects(given), late: yield* lateSteps(conflict.steps, replays) })
  const operations: ConflictingOperation[] = []
  for (const operation of conflict.operations) operations.push(yield* withNeededSteps(operation, replays))
  const head = formatConflict({ ...conflict, operations })
  const untested = new Set<Step>()
  const layOut = (chosen: readonly RankedStep[], longEntries = LONG_ENTRIES): string[] => [
    ...head,
    ...formatEntries(chosen, conflict, longEntries),
    ...formatFooter({
      shown: inOrder([...operations.flatMap(({ steps }) => steps), ...chosen.map(({ step }) => step.number)]).length,
      all: length,
      hasUntestedTimer: chosen.some(({ step }) => untested.has(step)),
      ...{ isStuck: replays.reachesStuckState, wasCutShort: replays.wasCutShort, whereAll },
    }),
  ]
  const chosen: RankedStep[] = []
  let misfits = 0
  for (const entry of ranked) {
    if (entry.weight === 0 || chosen.length === MAX_STEPS || misfits === MAX_MISFITS) break
    const isNeeded = yield* replays.isNeeded(entry.step.number)
    if (!isNeeded && (replays.wasCutShort || !replays.isDueTimer(entry.step.number))) continue
    if (!isNeeded) untested.add(entry.step)
    if (layOut([...chosen, entry]).length <= SUMMARY_ROWS) chosen.push(entry)
    else misfits++
  }
  let longEntries = LONG_ENTRIES
  while (longEntries < chosen.length && layOut(chosen, longEntries + 1).length <= SUMMARY_ROWS) longEntries++
  const late = chosen.flatMap(({ step, reasons }) => (reasons.includes('late') ? [step] : []))
  const named = [
    ...operations.flatMap(({ steps }) => steps),
    ...chosen.map(({ step }) => step.number),
    ...late.flatMap(({ message }) => message?.sentIn ?? []),
  ]
  const recovery = chosen.some(({ step }) => step.kind === 'recover') ? tellingHandlers(conflict, chosen) : []
  return { lines: layOut(chosen, longEntries), steps: inOrder(named), late: inOrder(late.map(({ number }) => number)), recovery }
}

/** The last steps are tested first, since the work may not suffice for all. */
function* lateSteps(steps: readonly Step[], replays: Counterfactuals): Interruptible<Set<number>> {
  const late = new Set<number>()
  for (const step of steps.toReversed()) if (isOvertaken(step, steps) && (yield* replays.isLate(step.number))) late.add(step.number)
  return late
}

/** An operation keeps the numbers of its steps only if all of them are needed. */
function* withNeededSteps(operation: ConflictingOperation, replays: Counterfactuals): Interruptible<ConflictingOperation> {
  for (const step of operation.steps) if (!(yield* replays.isNeeded(step))) return { ...operation, steps: [] }
  return operation
}

function inOrder(numbers: readonly number[]): number[] {
  return [...new Set(numbers)].sort((a, b) => a - b)
}
