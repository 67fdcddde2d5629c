/** Tells a claim that a change has left something as it was from a claim about the change's effect. */

import type { Expectation } from '../../language/command-ast.ts'
import type { ClusterInspector, NodeView } from '../../protocol/mode.ts'
import { hasRequestSince, isUnnoticed } from '../context/changes.ts'
import type { CommandScope } from '../context/command-context.ts'
import type { Change } from '../run/change-log.ts'
import { clusterPortOf } from '../run/cluster-inspector.ts'
import type { Run } from '../run/run.ts'
import type { ClaimEvaluator } from './claim-evaluation.ts'
import { counterClaimOf, countSince } from './counter-claims.ts'
import { holdsIn } from './health-expectation.ts'

/** The longest time from a request until the periodic statuses of all nodes show its effect. */
const STATUS_LAG_NS = 500e6

/**
 * Returns a test of whether the claim, if it holds now, held before the change; null if that is not known. Call this function when the
 * claim is made, since the nodes' data stands for the earlier data only as long as the change is unnoticed.
 */
export function heldBefore(
  scope: CommandScope,
  expectation: Expectation,
  change: Change,
): (evaluate: ClaimEvaluator) => Promise<boolean | null> {
  const { run, session } = scope
  const { claim, not } = expectation
  const { before } = change
  const isDataUnchanged = isUnnoticed(run, change)
  return async (evaluate) => {
    if (claim.kind === 'statement' && claim.statement.kind === 'health') return before.health.every((state) => holdsIn(expectation, state))
    if (claim.kind === 'statement') return !not || isDataUnchanged ? true : null
    switch (claim.fact.kind) {
      case 'mode':
      case 'failed':
        return holdsOnEarlierViews(run, change, isDataUnchanged, evaluate)
      case 'local':
        // A node that returns has the copies that it had before, unless it has lost its disk.
        return isDataUnchanged && !run.cluster.ids.some((id) => run.cluster.lostDisk(id)) ? true : null
      case 'predicted':
        return run.record.changes.last === null || run.record.changes.last.atNs < before.atNs
      case 'ribbon':
        return (run.health.timeline.since(session.markNs, run.clock.nowNs()).at(-1)?.fromNs ?? 0) <= Math.max(before.atNs, session.markNs)
      default: {
        const counted = counterClaimOf(session, expectation)
        const count = counted === null ? null : countSince(scope, counted, before)
        return counted === null || count === null || counted.holdsFor(count.earlier)
      }
    }
  }
}

async function holdsOnEarlierViews(run: Run, change: Change, isDataUnchanged: boolean, evaluate: ClaimEvaluator): Promise<boolean | null> {
  const present = clusterPortOf(run)
  const presentView = (id: string): NodeView | undefined => run.processViews().find((view) => view.id === id)
  // A cached status may lack the effect of the last requests before the change.
  const isCacheBehind = isDataUnchanged && hasRequestSince(run, change.before.atNs - STATUS_LAG_NS)
  const updated = (view: NodeView): NodeView => {
    const now = presentView(view.id)
    return isCacheBehind && view.state === 'live' && now?.state === 'live' ? now : view
  }
  const [nodes, helpers] = [change.before.nodes.map(updated), change.before.helpers.map(updated)]
  let isKnown = true
  const earlier: ClusterInspector = {
    ...present,
    nodes: () => nodes,
    helpers: () => helpers,
    refresh: async () => nodes,
    async inspect(id, query) {
      const isAsBefore = [...nodes, ...helpers].find((view) => view.id === id)?.state === presentView(id)?.state
      isKnown &&= isDataUnchanged && (isAsBefore || run.observer?.hasStateOf?.(id) === true)
      return isKnown && isAsBefore ? present.inspect(id, query) : null
    },
  }
  const { holds } = await evaluate(earlier)
  return isKnown ? holds : null
}
