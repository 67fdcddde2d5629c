/** Reduces the events of `chaos start faults=auto` to the kinds of fault that it has tried. */

import type { LabEvent } from '../../language/answer-types.ts'
import { type ChaosCoverage, joinActions, joinByKind } from '../../report/exercised.ts'
import type { LabWarning } from '../../report/warning.ts'
import { plural } from '../../util/plural.ts'

/** An event of the type `chaos` has one of these fields, with its companion. */
interface ChaosEvent extends Partial<Pick<ChaosCoverage, 'excluded' | 'onRequest'>> {
  /** The kind of a fault that begins. */
  readonly struck?: string
  readonly isTurn?: true
  /** The kind of a fault that ends, after `ms`. */
  readonly ended?: string
  readonly ms?: number
  /** The kind of the next fault, which has no effect. */
  readonly idle?: string
  readonly isFailover?: true
  /** The name of an action that has ended, with `error` unless it succeeded. */
  readonly action?: string
  readonly error?: string
}

export function coverageAfter(before: ChaosCoverage | undefined, event: LabEvent): ChaosCoverage | undefined {
  const { excluded, onRequest = [], struck, isTurn, ended, ms = 0, idle, isFailover, action, error } = event as ChaosEvent & LabEvent
  if (excluded !== undefined) return withExcluded(before, excluded, onRequest)
  // The other form of `chaos start` has no coverage.
  if (before === undefined) return undefined
  if (action !== undefined) {
    const count = error === undefined ? { runs: 1, successes: 1 } : { runs: 1, successes: 0, lastError: error }
    return { ...before, actions: joinActions(before.actions, { [action]: count }) }
  }
  const { turns = 0, failovers = 0 } = before
  if (struck !== undefined) return { ...before, struck: added(before.struck, struck, 1), ...(isTurn && { turns: turns + 1 }) }
  if (ended !== undefined) return { ...before, longestMs: joinByKind(Math.max, before.longestMs, { [ended]: ms }) }
  if (idle !== undefined) return { ...before, struck: added(before.struck, idle, -1), idle: added(before.idle, idle, 1) }
  return isFailover ? { ...before, failovers: failovers + 1 } : before
}

export function actionWarnings(coverage: ChaosCoverage | undefined): LabWarning[] {
  const unsuccessful = Object.entries(coverage?.actions ?? {}).filter(([, { successes }]) => successes === 0)
  return unsuccessful.map(([name, { runs, lastError }]) => ({
    code: 'action-never-succeeded',
    message: `"${name}" did not succeed in ${plural(runs, 'run')}, so it was not tested. Try it without faults. Its last answer: ${lastError}`,
  }))
}

/** A kind counts as excluded only if no `chaos start` of the lab could use it. */
function withExcluded(before: ChaosCoverage | undefined, excluded: ChaosCoverage['excluded'], onRequest: readonly string[]): ChaosCoverage {
  const stays = (kind: string): boolean => before === undefined || kind in before.excluded
  const unasked = onRequest.filter(stays)
  const { onRequest: _replaced, ...counts } = before ?? { struck: {}, failovers: 0 }
  return {
    ...counts,
    excluded: Object.fromEntries(Object.entries(excluded).filter(([kind]) => stays(kind))),
    ...(unasked.length > 0 && { onRequest: unasked }),
  }
}

function added(counts: ChaosCoverage['struck'] | undefined, kind: string, amount: number): ChaosCoverage['struck'] {
  const entries = Object.entries({ ...counts, [kind]: (counts?.[kind] ?? 0) + amount })
  return Object.fromEntries(entries.filter(([, count]) => count !== 0))
}
