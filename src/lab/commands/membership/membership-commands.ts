/** Dispatches the membership commands, and executes `join` for ring membership: starts a process and asks a seed node to admit it. */

import type { MembershipCommand } from '../../../language/command-ast.ts'
import type { EndpointId, OperationResult } from '../../../protocol/machine.ts'
import { type CommandScope, resolveOneNode } from '../../context/command-context.ts'
import { type CommandOutcome, fail, ok, Refusal } from '../../run/command-outcome.ts'
import { addNode, bestConnected } from '../../run/membership/node-lifecycle.ts'
import { executeLogBasedMembership } from './log-based-membership.ts'
import {
  errorCodeOf,
  errorReasonOf,
  findLiveNodeExcept,
  liveNodesExcept,
  refuseExistingNode,
  refuseInvalidClusterSize,
  resolveJoiningNode,
  retireUnderLock,
  unconfirmedChange,
} from './membership-helpers.ts'
import { executeLeave, executeRemove } from './ring-leave.ts'
import { executeServiceMembership } from './service-membership.ts'

/** Timeout of `join` on a ring. It covers only the membership change; the data transfer follows after the acknowledgement. */
const JOIN_TIMEOUT_MS = 10_000
const MAX_SEEDS = 3

export function executeMembership(scope: CommandScope, command: MembershipCommand): Promise<CommandOutcome> {
  if (scope.run.driver.operator !== undefined) return executeServiceMembership(scope, command)
  if (scope.run.mode.membership?.isInLog === true) return executeLogBasedMembership(scope, command)
  switch (command.name) {
    case 'join':
      return join(scope, command)
    case 'leave':
      return executeLeave(scope, command)
    case 'remove':
      return executeRemove(scope, command)
    case 'promote':
    case 'transfer':
      throw new Refusal(`${command.name} is not available in this mode. Use a mode that has this command, such as raft`)
  }
}

async function join(
  scope: CommandScope,
  { node: named, seed, timeoutMs }: Extract<MembershipCommand, { name: 'join' }>,
): Promise<CommandOutcome> {
  const { run } = scope
  const node = resolveJoiningNode(scope, named)
  // A process already runs if the node is still handing off its data after `leave`, or if an earlier join has not taken effect.
  const isOutside = run.cluster.ids.includes(node) && run.mode.membership?.current?.(run.views())?.members.includes(node) === false
  const hasProcess = isOutside || run.membership.leaving.isDraining(node)
  const first = await run.turns.runExclusive([node], async () => {
    if (!hasProcess) refuseExistingNode(scope, node)
    refuseInvalidClusterSize(scope, run.cluster.ids.length + (hasProcess ? 0 : 1), `${node} cannot join`)
    const seedId =
      seed === null
        ? bestConnected(run.plan, liveNodesExcept(run, [node]))
        : await seedNode(scope, await resolveOneNode(scope, seed, 'seed='))
    if (seedId === undefined) throw new Refusal('no running node can handle the join request. Restart or wake a node first')
    run.membership.leaving.cancel(node, 'back')
    if (!hasProcess) await addNode(run, node, seed === null && run.plan.zones !== null ? undefined : seedId)
    return seedId
  })
  const { result, through } = await joinThrough(scope, node, first, seed === null ? MAX_SEEDS : 1, timeoutMs)
  if (result.outcome === 'ok') return ok(`${node} joined through ${through}; undo: leave ${node}`)
  // The outcome is unknown, so keep the new process running: if the join took effect, the other nodes rely on it.
  if (result.outcome === 'info') return unconfirmedChange('join', node, result)
  if (!hasProcess) await retireUnderLock(run, node)
  return fail(errorCodeOf(result), errorReasonOf(result))
}

/** Asks a seed node to admit `node`. Tries up to `maxSeeds` seed nodes, as an automatically chosen one may leave or die meanwhile. */
async function joinThrough(
  scope: CommandScope,
  node: EndpointId,
  first: EndpointId,
  maxSeeds: number,
  timeoutMs: number | undefined,
): Promise<{ readonly result: OperationResult; readonly through: EndpointId }> {
  const { run, session } = scope
  const triedSeeds = [first]
  const nowMs = (): number => run.clock.nowNs() / 1e6
  const endMs = timeoutMs === undefined ? null : nowMs() + timeoutMs * session.patience
  for (let through = first, mayHaveJoined = false; ; triedSeeds.push(through)) {
    const leftMs = endMs === null ? JOIN_TIMEOUT_MS * session.patience : Math.max(1, Math.ceil(endMs - nowMs()))
    const result = await run.membership.client.send('join', { node, seed: through, timeoutMs: leftMs })
    mayHaveJoined ||= result.outcome === 'info'
    const next =
      result.outcome === 'ok' || result.code !== 'no-change' || triedSeeds.length === maxSeeds
        ? null
        : findLiveNodeExcept(scope, [node, ...triedSeeds])
    // If an earlier attempt was indeterminate, a later failure does not prove that the join had no effect.
    if (next === null) return { result: result.outcome === 'fail' && mayHaveJoined ? { ...result, outcome: 'info' } : result, through }
    through = next
  }
}

async function seedNode({ run }: CommandScope, seed: EndpointId): Promise<EndpointId> {
  const state = run.views().find(({ id }) => id === seed)?.state
  if (state !== 'live') throw new Refusal(`cannot join through the seed node ${seed}, because it is ${state ?? 'not in the cluster'}`)
  return seed
}
