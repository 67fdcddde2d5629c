/** Hand-scripted simulations of lease reads. If a lease rule is missing, an old leader serves a read after a new one was elected. */
import { MS, SECOND } from '../../../../protocol/time.ts'
import { createFaultFreeWorld, setLinksOf } from '../../../../sim/directed/fault-free-world.ts'
import { Violation } from '../../../../sim/invariants/invariant-checker.ts'
import type { SimEndpoint } from '../../../../sim/world/endpoint.ts'
import type { World } from '../../../../sim/world/world.ts'
import { raft } from '../../mode.ts'
import { RaftInvariantChecker } from '../invariants/invariant-checker.ts'
import { waitForLeaderAmong } from './restart-scenarios.ts'

interface LeasedCluster {
  readonly world: World
  readonly oldLeader: SimEndpoint
  readonly others: readonly SimEndpoint[]
}

function startLeasedCluster(seed: number, bug: string, settings: Readonly<Record<string, string>>): LeasedCluster {
  const nodes = ['n1', 'n2', 'n3']
  const createChecker = (ids: readonly string[]): RaftInvariantChecker => new RaftInvariantChecker(ids)
  const world = createFaultFreeWorld({ mode: raft, seed, bug, nodes, settings: { reads: 'lease', ...settings }, createChecker })
  const oldLeader = waitForLeaderAmong(world, world.nodes)
  world.invoke('c1', { id: 1, f: 'put', key: 'k', value: 'old', timeoutUs: SECOND })
  world.runUntil(world.now() + SECOND)
  return { world, oldLeader, others: world.nodes.filter((node) => node !== oldLeader) }
}

/** Sends a read to the old leader. The invariant checker decides whether it may be served. */
function readAtOldLeader({ world, oldLeader }: LeasedCluster): void {
  world.invoke('c2', { id: 2, f: 'get', key: 'k', value: null, via: oldLeader.id, timeoutUs: SECOND })
  world.runUntil(world.now() + 5 * MS)
}

/** The replies to one heartbeat round are delayed until another leader is elected. */
export function delayedHeartbeatReplies(bug: string, seed: number): void {
  const cluster = startLeasedCluster(seed, bug, { election: '300ms-2s' })
  const { world, oldLeader, others } = cluster
  for (const { id } of others) world.network.hold(id, oldLeader.id)
  world.runUntil(world.now() + 150 * MS)
  setLinksOf(world, oldLeader, 'cut')
  waitForLeaderAmong(world, others)
  for (const { id } of others) world.network.join(id, oldLeader.id)
  world.releaseHeld()
  readAtOldLeader(cluster)
}

/** The leader is paused while another is elected, and a read is its first input when it resumes. */
export function pausedLeaseHolder(bug: string, seed: number): void {
  const cluster = startLeasedCluster(seed, bug, {})
  const { world, oldLeader, others } = cluster
  setLinksOf(world, oldLeader, 'cut')
  world.pause(oldLeader)
  waitForLeaderAmong(world, others)
  readAtOldLeader(cluster)
  world.resume(oldLeader)
  world.runUntil(world.now() + 5 * MS)
}

/** The leader's clock runs slow, so it overestimates how long its lease is valid. */
export function slowLeaderClock(bug: string, seed: number): void {
  const cluster = startLeasedCluster(seed, bug, { election: '1s-1100ms' })
  const { world, oldLeader, others } = cluster
  world.skewClock(oldLeader, 0.7, 0)
  world.runUntil(world.now() + SECOND)
  setLinksOf(world, oldLeader, 'cut')
  waitForLeaderAmong(world, others)
  readAtOldLeader(cluster)
}

/** A node that is cut off from the leader keeps campaigning, while a voter that has just made a lease promise restarts. */
export function voterRestartDuringLease(bug: string, seed: number): void {
  const cluster = startLeasedCluster(seed, bug, { election: '1s-1100ms', 'pre-vote': 'off' })
  const { world, oldLeader, others } = cluster
  const [candidate, voter] = others
  if (candidate === undefined || voter === undefined) throw new Violation('scenario', 'three nodes are needed')
  world.network.cut(oldLeader.id, candidate.id)
  world.network.cut(candidate.id, oldLeader.id)
  const isCandidate = (): boolean => (candidate.inspect({ what: 'status' }) as { role: string }).role === 'candidate'
  world.runUntil(world.now() + 5 * SECOND, isCandidate)
  setLinksOf(world, oldLeader, 'cut')
  world.crash(voter, false)
  world.restart(voter)
  waitForLeaderAmong(world, others)
  readAtOldLeader(cluster)
}

/** The leader transfers leadership and never learns that the transfer succeeded. */
export function transferDuringLease(bug: string, seed: number): void {
  const cluster = startLeasedCluster(seed, bug, { election: '1s-1100ms' })
  const { world, oldLeader, others } = cluster
  const [next] = others
  if (next === undefined) throw new Violation('scenario', 'two nodes are needed')
  for (const { id } of others) world.network.cut(id, oldLeader.id)
  world.invoke('c3', { id: 3, f: 'transfer', key: next.id, value: null, timeoutUs: SECOND })
  waitForLeaderAmong(world, others)
  readAtOldLeader(cluster)
}
