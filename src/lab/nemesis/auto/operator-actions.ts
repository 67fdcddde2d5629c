/** The scripts of what an operator does to a cluster: changes of membership, planned changes of roles, a rolling restart, and a manual failover. */
import type { Operator } from '../../../drivers/operator.ts'
import { commandOn, commandParts } from '../../../language/command-parts.ts'
import { isNode, nodeIds } from '../../../protocol/endpoint-ids.ts'
import { leadersOf, liveProcesses } from '../../context/cluster-roles.ts'
import type { FaultScope } from './fault-scope.ts'
import { separate } from './network-faults.ts'
import { CHANCE, FAILOVERS } from './tuning.ts'

/** A change of membership must outlast the faults beside it, or nobody would know whether to undo it. */
const LONG_TIMEOUT = 'timeout=60s'
/** With fewer members left, one more fault could take a majority for good. */
const MIN_MEMBERS = 3

/** Takes the victim out for a while, or adds a node for a while. */
export async function changeMembers(scope: FaultScope): Promise<void> {
  const { run, random, victim, spared, inject, wait, addFault } = scope
  if (run.driver.operator !== undefined) return replaceMember(scope, run.driver.operator)
  const { ids } = run.cluster
  const isInLog = run.mode.membership?.isInLog === true
  const leaves = isNode(victim) && ids.length > MIN_MEMBERS && random.chance(CHANCE.memberLeaves)
  const node = leaves ? victim : (nodeIds(ids.length + 1).find((id) => !ids.includes(id)) ?? victim)
  // Without a replicated log, `leave` gives up the data of a dead node.
  if (!isInLog) spared.add(node)
  const unusual = leaves ? ' process=runs' : ' as=learner'
  const option = isInLog && random.chance(CHANCE.unusualMember) ? unusual : ''
  const [change, undo] = leaves ? ['leave', 'join'] : ['join', 'leave']
  if (!(await inject(`${change} ${node}${option} ${LONG_TIMEOUT}`, commandOn(undo, [node], LONG_TIMEOUT)))) return
  await (leaves ? wait(FAILOVERS.whileMemberIsOut) : addFault('partition', 'kill'))
}

/** A node of a service leaves and joins again, each time with a fault at another member. At most one node is ever out. */
async function replaceMember(scope: FaultScope, { absent, nodesWith, peersOf }: Operator): Promise<void> {
  const { random, victim, spared, act, wait, addFaultAt } = scope
  const able = nodesWith('leave').filter((id) => peersOf(id).length + 1 >= MIN_MEMBERS)
  if (able.length === 0) return
  const [node = able.includes(victim) ? victim : random.pick(able)] = absent.keys()
  spared.add(node)
  for (const change of absent.has(node) ? ['join'] : ['leave', 'join']) {
    const changed = act(change, `${change} ${node}`)
    await wait(FAILOVERS.beforeFaultInChange)
    await addFaultAt(random.pick(peersOf(node)), 'partition', 'kill', 'sleep')
    await changed
  }
}

export async function maintain({ random, limits, inject, wait }: FaultScope): Promise<void> {
  const { command, undo } = random.pick(limits.profile.maintenance ?? [])
  // The mode's own commands name no endpoint, so the line stays whole.
  if (await inject(command, undo === undefined ? undefined : commandParts(undo))) await wait(FAILOVERS.afterMaintenance)
}

/** A server that does not serve again ends it, and the checks of recovery then judge that server. */
export async function restartInTurn({ run, act }: FaultScope): Promise<void> {
  const running = liveProcesses(run).filter(isNode)
  if (running.length > 0) await act('rolling-restart', `restart ${running.join(' ')} as=rolling`)
}

/** Cuts off or kills the leader, and promotes a follower unless the system has done so itself. */
export async function failOver(scope: FaultScope): Promise<void> {
  const { run, random, limits, inject, wait } = scope
  const [leader] = leadersOf(run)
  const { promote, rejoin } = limits.profile.manualFailover ?? {}
  if (leader === undefined || promote === undefined) return
  const keepsRunning = scope.isPlain || random.chance(CHANCE.oldLeaderRuns)
  await (keepsRunning ? separate(scope, [leader]) : inject(`kill ${leader}`, commandOn('restart', [leader])))
  await wait(FAILOVERS.beforePromotion)
  if (leadersOf(run).every((id) => id === leader)) await inject(promote, rejoin === undefined ? undefined : commandOn(rejoin, [leader]))
  await wait(FAILOVERS.afterPromotion)
}
