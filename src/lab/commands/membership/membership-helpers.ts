/** Helpers shared by the membership commands: choosing nodes, refusing invalid changes and reading error results. */

import { isNode } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId, OperationResult } from '../../../protocol/machine.ts'
import type { CommandScope } from '../../context/command-context.ts'
import { type CommandOutcome, Refusal, unknown } from '../../run/command-outcome.ts'
import { retireNode } from '../../run/membership/node-lifecycle.ts'
import type { Run } from '../../run/run.ts'

/**
 * Stops a node's process while holding the node's lock. The data handoff before it is not locked, so that `kill` still works during the
 * handoff.
 */
export function retireUnderLock(run: Run, node: EndpointId): Promise<void> {
  return run.turns.runExclusive([node], async () => {
    if (run.cluster.ids.includes(node)) await retireNode(run, node)
  })
}

/** Returns the id of the node to join. A variable is not resolved as a node set, because that would reject a node that has left. */
export function resolveJoiningNode({ session }: CommandScope, named: string | { readonly variable: string }): EndpointId {
  if (typeof named === 'string') return named
  const { variable } = named
  const value = session.variables.get(variable)
  const [id, ...others] = Array.isArray(value) ? value : [value]
  if (typeof id === 'string' && isNode(id) && others.length === 0) return id
  const valueText = Array.isArray(value) ? value.join(' ') : (value ?? 'none')
  throw new Refusal(value === undefined ? `there is no variable $${variable}` : `join takes one node, but $${variable} is ${valueText}`)
}

export function refuseExistingNode({ run }: CommandScope, node: EndpointId): void {
  if (run.cluster.ids.includes(node)) throw new Refusal(`${node} already exists; the nodes are ${run.cluster.ids.join(' ')}`)
}

export function findLiveNodeExcept({ run }: CommandScope, excluded: readonly EndpointId[]): EndpointId | null {
  return liveNodesExcept(run, excluded)[0] ?? null
}

export function liveNodesExcept(run: Run, excluded: readonly EndpointId[]): readonly EndpointId[] {
  const live = run.views().flatMap(({ id, state }) => (state === 'live' ? id : []))
  return live.filter((id) => !excluded.includes(id) && !run.membership.leaving.isDraining(id))
}

export function refuseInvalidClusterSize({ run }: CommandScope, nodes: number, action: string): void {
  const why = run.mode.validateSettings?.(run.settings, nodes) ?? null
  if (why !== null) throw new Refusal(`${action}: ${why}`)
}

export function errorCodeOf({ code = 'timeout' }: OperationResult): string {
  return code
}

export function errorReasonOf({ why = 'no answer in time' }: OperationResult): string {
  return why
}

/** Returns the answer to a join or removal whose outcome is unknown. */
export function unconfirmedChange(change: 'join' | 'removal', node: EndpointId, result: OperationResult): CommandOutcome {
  const state = `the ${change} of ${node} is not confirmed yet, so its process keeps running`
  const undo = change === 'join' ? `; undo: leave ${node}` : ''
  return unknown(errorCodeOf(result), `${state}: ${errorReasonOf(result)}${undo}`)
}
