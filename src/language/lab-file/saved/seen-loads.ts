/** Tells how each load of a session went. A lab gets a warning for a load that is never served, unless it says that it expects this. */
import type { SavedStep, SeenCluster, SessionEnd } from './session-types.ts'

export interface SeenLoad {
  /** `load start`, and the later commands that change or stop this load. */
  readonly steps: readonly SavedStep[]
  /** The last state in which it was the newest load. */
  readonly last: SeenCluster | undefined
  /** If it was never served: the step before which it first failed, or the number of steps for the end. */
  readonly firstFailure: number | null
}

/** Leaves out the loads that a lab file started, which are saved as its author wrote them. */
export function loadsOf(steps: readonly SavedStep[], end: SessionEnd | undefined): readonly SeenLoad[] {
  const states = [...steps.map(({ entry }) => entry.seen), ...(end === undefined ? [] : [end.seen])]
  const starts = steps.flatMap(({ entry, command }, i) =>
    command.name === 'load' && command.change.kind === 'start' && entry.printed?.answer.status !== 'refused' ? [i] : [],
  )
  return starts.flatMap((start, n) => {
    if (states[start] === undefined) return []
    const next = starts[n + 1] ?? steps.length
    const during = states.slice(start + 1, next + 1)
    const last = during.at(-1)
    return {
      steps: steps.slice(start, next).filter(({ command }) => command.name === 'load'),
      last,
      firstFailure: last?.loadOutcome === 'failed' ? start + 1 + during.findIndex((seen) => seen?.loadOutcome === 'failed') : null,
    }
  })
}

/** Whether nothing tells if a new run would serve the load. A load that still runs without a fault will be served. */
export function isUndecided({ last }: SeenLoad): boolean {
  return last?.loadOutcome === 'pending' && (last.hasFaults || !last.hasLoad)
}
