/**
 * The passes that remove steps, or details of steps. They work on ever smaller chunks, like ddmin in Zeller and Hildebrandt, "Simplifying
 * and Isolating Failure-Inducing Input" (2002).
 */
import { processOf } from '../schedule/schedule.ts'
import { originsOf, processesIn, type TraceStep, withChoice } from './plan.ts'
import type { Pass, ShrinkState } from './shrink-state.ts'

/** Finds the shortest failing prefix by binary search. Only a violation of the history can lie before the last step. */
export function* truncate(state: ShrinkState): Pass {
  const { steps } = state
  if (steps.at(-1)?.choice.does === 'recover' && (yield* state.attempt({ steps: steps.slice(-1) }))) return
  if (!(yield* state.attempt({ steps: steps.slice(0, -1) }))) return
  for (let passes = 0; state.steps.length - passes > 1;) {
    const middle = (passes + state.steps.length) >> 1
    if (!(yield* state.attempt({ steps: state.steps.slice(0, middle) }))) passes = middle
  }
}

/** Edits all steps if the violation stays, and else those of each chunk, down to `pieces` chunks. An edit that gives null removes. */
export function* editSteps(state: ShrinkState, edit: (step: TraceStep) => TraceStep | null, pieces: number): Pass {
  for (let count = 1; count <= pieces; count *= 2) {
    const size = Math.ceil(state.steps.length / count)
    for (let end = state.steps.length; end > 0; end = Math.min(end - size, state.steps.length)) {
      const { steps } = state
      const chunk = steps.slice(Math.max(0, end - size), end)
      const edited = chunk.map(edit)
      if (edited.every((step, at) => step === chunk[at])) continue
      const kept = edited.filter((step) => step !== null)
      yield* state.simplify({ steps: [...steps.slice(0, end - chunk.length), ...kept, ...steps.slice(end)] })
    }
    if (size <= 1) break
  }
}

/** Removes each timer step that sends nothing of use, if the next step of its process is one too. That step then fires both timers. */
export function* mergeTimers(state: ShrinkState, pieces: number): Pass {
  for (let piece = pieces - 1; piece >= 0; piece--) {
    const { steps } = state
    const senders = new Set(steps.map(({ sent }) => sent?.by))
    const next = new Map<string | null, TraceStep>()
    const removed = new Set<TraceStep>()
    for (const step of steps.toReversed()) {
      const id = processOf(step.choice)
      const isInPiece = Math.floor(((step.id - 1) * pieces) / steps.length) === piece
      if (isInPiece && step.choice.does === 'timer' && next.get(id)?.choice.does === 'timer' && !senders.has(step.id)) removed.add(step)
      next.set(id, step)
    }
    const timed = (step: TraceStep): TraceStep =>
      step.timeUs === undefined ? step : withChoice(step, { ...step.choice, atUs: step.timeUs })
    if (removed.size > 0) yield* state.attempt({ steps: steps.filter((step) => !removed.has(step)).map(timed) })
  }
}

/** Returns the steps without those from `from` up to `to`. The later ones move up by the time that the removed ones took. */
export function cut(steps: readonly TraceStep[], from: number, to: number): TraceStep[] {
  const gapUs = (steps[to]?.choice.atUs ?? 0) - (steps[from]?.choice.atUs ?? Number.POSITIVE_INFINITY)
  const moved = (step: TraceStep): TraceStep =>
    gapUs > 0 && step.choice.atUs !== undefined ? withChoice(step, { ...step.choice, atUs: step.choice.atUs - gapUs }) : step
  return [...steps.slice(0, from), ...steps.slice(to).map(moved)]
}

/** Tries to remove each run of `size` consecutive steps, the last first. */
export function* removeWindows(state: ShrinkState, size: number): Pass {
  for (let end = state.steps.length; end > 0; end = Math.min(end - size, state.steps.length)) {
    const { steps } = state
    const from = Math.max(0, end - size)
    const rest = steps.toSpliced(from, end - from)
    if (yield* state.attempt({ steps: rest })) continue
    if (size > 1 && steps[end]?.choice.atUs !== undefined) yield* state.attempt({ steps: cut(steps, from, end) })
  }
}

/** Tries to remove operations, timers and faults together with the deliveries that they cause, in `pieces` chunks of each kind. */
export function* removeChains(state: ShrinkState, pieces: number): Pass {
  for (const isOfKind of [(does: string) => does === 'invoke', (does: string) => does !== 'invoke']) {
    const roots = (): TraceStep[] => [...new Set(originsOf(state.steps))].filter(({ choice }) => isOfKind(choice.does))
    const size = Math.ceil(roots().length / pieces)
    for (let end = roots().length; end > 0; end = Math.min(end - size, roots().length)) {
      const removed = new Set(roots().slice(Math.max(0, end - size), end))
      const origins = originsOf(state.steps)
      const steps = state.steps.filter((_, at) => !removed.has(origins[at] as TraceStep))
      if (steps.at(-1) === state.steps.at(-1)) yield* state.attempt({ steps })
      else yield* state.attempt({ steps: [...steps, ...state.steps.slice(-1)] })
    }
  }
}

/** Returns the names of the groups that each step belongs to: its key, its processes, its kind or type of message, and its link. */
function groupsOf(steps: readonly TraceStep[]): string[][] {
  const origins = originsOf(steps)
  const first = origins.at(-1)?.choice
  const lastKey = first?.does === 'invoke' ? first.request.key : null
  return steps.map(({ choice, sent }, at) => {
    const origin = (origins[at] as TraceStep).choice
    const key = origin.does === 'invoke' ? origin.request.key : null
    return [
      ...processesIn(choice),
      ...('type' in choice ? [`type ${choice.type}`, `link ${[choice.from, choice.to].sort()}`] : [`does ${choice.does}`]),
      ...(sent?.isDuplicate === true ? ['duplicates'] : []),
      ...(['kill', 'power-cut', 'wipe', 'restart'].includes(choice.does) ? ['crashes', `crashes of ${processesIn(choice)}`] : []),
      ...(origin.does === 'timer' ? ['from timers', `from timers of ${origin.node}`] : []),
      ...(origin.does === 'invoke' ? [`key ${key}`, `from ${origin.client}`, `operation ${origin.request.f}`] : []),
      ...(key !== null && lastKey !== null && key !== lastKey ? ['other keys'] : []),
    ]
  })
}

/** Tries to remove each group that has at least this share of the steps, the largest first. The last step is taken to be needed. */
export function* removeGroups(state: ShrinkState, minShare: number): Pass {
  const tried = new Set<string>()
  for (;;) {
    const { steps } = state
    const groups = groupsOf(steps)
    const sizes = [...Map.groupBy(groups.flat(), (name) => name)].filter(([name]) => !tried.has(name) && !groups.at(-1)?.includes(name))
    for (const [name, { length }] of sizes.sort((a, b) => b[1].length - a[1].length)) {
      if (length < Math.max(2, minShare * steps.length)) return
      tried.add(name)
      if (yield* state.attempt({ steps: steps.filter((_, at) => !groups[at]?.includes(name)) })) break
    }
    if (state.steps === steps) return
  }
}

/** Tries to remove each step, the last first. */
export function* removeSingles(state: ShrinkState): Pass {
  for (let at = state.steps.length - 1; at >= 0; at = Math.min(at, state.steps.length) - 1)
    yield* state.attempt({ steps: state.steps.toSpliced(at, 1) })
}

/** Tries to remove each step together with one of the `reach` steps after it, as a crash with its restart. */
export function* removePairs(state: ShrinkState, reach: number): Pass {
  for (let first = state.steps.length - 3; first >= 0; first--)
    for (let second = first + 1; second <= first + reach && second < state.steps.length - 1; second++)
      yield* state.attempt({ steps: state.steps.toSpliced(second, 1).toSpliced(first, 1) })
}
