/** Lists what short labs can run before their fault: one action, or two or three that overlap. */
import type { Round } from '../rounds/round.ts'
import type { ActArguments, ActionSteps } from './action-steps.ts'

const MAX_FAULTY_NODES = 3

export interface Scenario {
  /** The action whose steps time the fault. */
  readonly action: ActionSteps
  /** The calls that begin just before it. */
  readonly beside: readonly ActArguments[]
  /** The nodes at which faults strike. */
  readonly nodes: readonly string[]
}

export function singleScenarios(actions: readonly ActionSteps[]): Scenario[] {
  return actions.map((action) => scenarioOf(action, []))
}

export function overlapScenarios({ mode }: Round, actions: readonly ActionSteps[]): Scenario[] {
  const traitsOf = ({ call }: ActionSteps) => mode.faults?.actionTraits?.[call.name]
  const free = actions.filter((action) => traitsOf(action)?.overlaps !== false)
  return free.flatMap((action) => {
    const transfers = (action.transfers ?? []).map(({ beside, steps }) => scenarioOf({ ...action, steps }, beside))
    const ofOwnKind = traitsOf(action)?.takesOther === true ? transfers : [scenarioOf(action, atOtherNodes(action))]
    // The variables of one action have no value in the lab of another that names its nodes by id.
    const others = free.filter(({ call, bindings }) => call.name !== action.call.name && bindings.length <= action.bindings.length)
    return [...ofOwnKind, ...others.map(({ call }) => scenarioOf(action, [call]))]
  })
}

/**
 * For a call from A to B, returns a ring through a third node C, and a swap of A and B while C calls A. Between them, these have a node
 * that is source and target at once, two calls in opposite directions, and two calls with one target.
 */
export function transfersBeside({ call, peers: [third] }: ActionSteps): ActArguments[][] {
  const between = (node: string, other: string): ActArguments => ({ ...call, node, other })
  const back = between(call.other, call.node)
  if (third === undefined) return [[back]]
  return [
    [between(call.other, third), between(third, call.node)],
    [back, between(third, call.node)],
  ]
}

/** Returns the same action at up to two further nodes, or else once more at its own. */
function atOtherNodes({ call, peers }: ActionSteps): ActArguments[] {
  return peers.length === 0 ? [call] : peers.slice(0, 2).map((node) => ({ ...call, node, other: call.node }))
}

function scenarioOf(action: ActionSteps, beside: readonly ActArguments[]): Scenario {
  const nodes = new Set([...action.nodes.slice(0, 2), ...beside.map(({ node }) => node), ...action.nodes])
  return { action, beside, nodes: [...nodes].slice(0, MAX_FAULTY_NODES) }
}
