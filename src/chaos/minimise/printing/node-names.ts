/** Names the nodes of a script by sets and roles, which are shorter than ids and fit a cluster with another leader. */

import { isEndedBy, REPAIRS_OF_ALL } from '../../../lab/run/fault-pairing.ts'
import { type CommandParts, commandParts, endpointsOf, withNames } from '../../../language/command-parts.ts'
import { isNode } from '../../../protocol/endpoint-ids.ts'
import { leaderLabelsOf } from '../../../protocol/leader-labels.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { Mode } from '../../../protocol/mode.ts'
import { faultsInForce, mapSteps, type Script, type Step } from '../script.ts'

const LEADER_VARIABLES = ['old', 'next', 'third']
const FOLLOWER_VARIABLES = ['other', 'another']

/** Whether a script of this mode can say `leader`. */
export function hasRoles({ topology }: Mode): boolean {
  return topology?.leaderLabels !== undefined && topology.groups === undefined
}

/** Writes a repair that ends all faults of its kind in the form without names, such as `heal` or `restart dead`. */
export function withPlainRepairs(script: Script): Script {
  return mapSteps(script, (step) => {
    const ofAll = REPAIRS_OF_ALL[step.command.name]
    // A graceful restart may also stop nodes that run.
    if (step.role !== 'repair' || ofAll === undefined || step.command.options.as === 'graceful') return {}
    const active = faultsInForce(script.steps.slice(0, script.steps.indexOf(step)))
    const ofKind = active.filter(({ command }) => isEndedBy(command.name, step.command.name))
    const named = endpointsOf(step.command)
    const endsAll = ofKind.every(({ id, command }) => step.ends?.includes(id) && endpointsOf(command).every((name) => named.includes(name)))
    // `restart dead` would leave a paused node as it is.
    const restartsPaused = step.command.name === 'restart' && ofKind.some(({ command }) => command.name === 'sleep')
    return ofKind.length > 0 && endsAll && !restartsPaused ? { command: ofAll } : {}
  })
}

/** A node can stand on both sides of a link only as a part of `all`. */
export function withoutOverlap(command: CommandParts): CommandParts {
  const named = endpointsOf(command).filter(isNode)
  if (new Set(named).size === named.length) return command
  const sides = command.sides.map((side) => (named.every((id) => side.includes(id)) ? ['all', ...side.filter((id) => !isNode(id))] : side))
  return { ...command, sides }
}

/** Writes `all` for a side with every node, and `rest` for the largest side of a command that places every node. */
export function withSetWords(command: CommandParts, nodes: readonly EndpointId[]): CommandParts {
  const nodeSides = command.sides.map((side) => side.filter(isNode))
  const placed = new Set(nodeSides.flat())
  if (placed.size !== nodes.length || !nodes.every((id) => placed.has(id))) return command
  const longest = Math.max(...nodeSides.map(({ length }) => length))
  const restAt = longest > 1 && longest < nodes.length ? nodeSides.findLastIndex(({ length }) => length === longest) : -1
  const sides = command.sides.map((side, at) => {
    const others = side.filter((name) => !isNode(name))
    if (nodeSides[at]?.length === nodes.length) return ['all', ...others]
    return at === restAt ? ['rest', ...others] : side
  })
  return { ...command, sides }
}

/**
 * Replaces the ids of nodes by their roles at their first mention. Nodes that always appear together form one set. A set that is
 * mentioned again gets a variable, whose `let` becomes a step.
 */
export function withRoles(script: Script, mode: Mode, nodes: readonly EndpointId[]): Script {
  const { lead, follow, followAll } = leaderLabelsOf(mode)
  const mentions = new Map(nodes.map((id) => [id, mentionsOf(id, script.steps)]))
  const leaderVariables = freeVariables(LEADER_VARIABLES, script)
  const followerVariables = freeVariables(FOLLOWER_VARIABLES, script)
  /** The first node of a set stands for it, and the others map to null. */
  const names = new Map<EndpointId, string | null>()

  const nameSetOf = (id: EndpointId, { leader }: Step): CommandParts[] => {
    const places = mentions.get(id) ?? []
    const companions = nodes.filter((node) => node !== leader && mentions.get(node)?.join() === places.join())
    const set = id === leader ? [id] : companions
    const followers = set.length === 1 ? follow : `${followAll}(${set.length})`
    const role = id === leader ? lead : followers
    for (const member of set) names.set(member, null)
    names.set(id, role)
    if (places.length === 1) return []
    const variable = (id === leader ? leaderVariables : followerVariables).shift() ?? `node${id.slice(1)}`
    names.set(id, `$${variable}`)
    return [commandParts('let', { words: [variable, '=', role] })]
  }

  const steps = script.steps.flatMap((step) => {
    const mentioned = nodes.filter((id) => mentionsOf(id, [step]).length > 0)
    const lets = mentioned.flatMap((id) => (names.has(id) ? [] : nameSetOf(id, step)))
    const command = withNames(step.command, (id) => (names.has(id) ? (names.get(id) ?? null) : id))
    const letSteps = lets.map((own): Step => ({ ...step, role: 'action', command: own, isBackground: false }))
    // The pause comes before the first of them, since the roles may change during it.
    return [...letSteps, { ...step, command }].map((own, at) => (at === 0 ? own : { ...own, pauseMs: 0 }))
  })
  return { ...script, steps }
}

/** Returns one text for each side, or option `via` or `other`, that names the node. */
function mentionsOf(id: EndpointId, steps: readonly Step[]): string[] {
  return steps.flatMap(({ command: { sides, options } }, at) =>
    [...sides, [options.via], [options.other]].flatMap((names, place) => (names.includes(id) ? `${at}.${place}` : [])),
  )
}

function freeVariables(wanted: readonly string[], { steps }: Script): string[] {
  const definitions = steps.flatMap(({ command }) => (command.name === 'let' ? command.words : []))
  return wanted.filter((name) => !definitions.some((text) => text.startsWith(name)))
}
