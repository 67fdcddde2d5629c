/**
 * Verifies an execution that the search has found, so that a pass rests on a model's plain `step` and on this file, and not on the search.
 */
import { EXPLAINED, type Judgement, undecided } from '../judgement.ts'

/** The positions of an operation's invocation and of its answer in the history. `end` is infinite if the outcome is unknown. */
export interface Interval {
  readonly begin: number
  readonly end: number
}

/** One operation taking effect. If its outcome is unknown, a model's own fields say what the execution assumes it to be. */
export interface Effect {
  readonly operation: Interval
}

/** What a correct system may do. It knows nothing of concurrency, or of the search. */
export interface SequentialModel<State, E extends Effect> {
  initial(): State
  /** Returns the states that may follow. There are none if a correct system cannot give this answer. */
  step(state: State, effect: E): readonly State[]
  /** Whether an execution may end in this state. Without it, any may. */
  mayEnd?(state: State): boolean
}

/** How often each operation takes effect. An operation is known by its identity, and may be in several lists, or several times in one. */
export interface Operations {
  readonly once: readonly Interval[]
  readonly atMostOnce: readonly Interval[]
  readonly anyNumberOfTimes?: readonly Interval[]
}

/** The `kind` of the verdict if the search and the model disagree. */
export const REPLAY_MISMATCH = 'replay-mismatch'

export function judgeExecution<State, E extends Effect>(
  model: SequentialModel<State, E>,
  operations: Operations,
  execution: readonly E[],
): Judgement {
  const flaw = findWrongCount(operations, execution) ?? findWrongOrder(execution) ?? findWrongStep(model, execution)
  if (flaw === null) return EXPLAINED
  const why = `the checker found an order of the operations, but ${flaw}. This is a bug in Splitbrain: please report it, with this history`
  return { ...undecided(why), kind: REPLAY_MISMATCH }
}

function findWrongCount({ once, atMostOnce, anyNumberOfTimes = [] }: Operations, execution: readonly Effect[]): string | null {
  const counts = new Map<Interval, number>()
  const add = (operation: Interval, by: number): number => {
    const count = (counts.get(operation) ?? 0) + by
    counts.set(operation, count)
    return count
  }
  for (const { operation } of execution) add(operation, 1)
  for (const operation of once) if (add(operation, -1) < 0) return `it lacks ${describe(operation)}`
  for (const operation of atMostOnce) add(operation, -1)
  for (const operation of anyNumberOfTimes) counts.delete(operation)
  for (const [operation, surplus] of counts) if (surplus > 0) return `it has ${describe(operation)} too often`
  return null
}

function findWrongOrder(execution: readonly Effect[]): string | null {
  let latestBegin = Number.NEGATIVE_INFINITY
  for (const { operation } of execution) {
    if (operation.end < latestBegin) return `it puts ${describe(operation)} after one that began only after its answer`
    latestBegin = Math.max(latestBegin, operation.begin)
  }
  return null
}

function findWrongStep<State, E extends Effect>(model: SequentialModel<State, E>, execution: readonly E[]): string | null {
  let states: readonly State[] = [model.initial()]
  for (const effect of execution) {
    // Nearly every step has one state before it, and `flatMap` would double the time of the replay.
    states = states.length === 1 ? model.step(states[0] as State, effect) : states.flatMap((state) => model.step(state, effect))
    if (states.length === 0) return `its model does not allow ${describe(effect.operation)} there`
  }
  return states.some((state) => model.mayEnd?.(state) ?? true) ? null : 'its model does not allow the state in which it ends'
}

function describe({ begin }: Interval): string {
  return `the operation that begins with event ${begin + 1}`
}
