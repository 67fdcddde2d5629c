/**
 * The moves of a guided run that keep a write from some nodes, and then leave the cluster to those nodes. A partition cannot do the first:
 * it also keeps the messages from them by which they would join a quorum.
 */
import { DISK } from '../../user-protocol/interned/state.ts'
import { invoke } from './client-moves.ts'
import { HEALED, has, setOf } from './network.ts'
import { cutLinks, split } from './network-moves.ts'
import { risksOf } from './risks.ts'
import type { Walk } from './walk.ts'

/** The probability that the lagging nodes are those that are behind already. */
const KEEP_BEHIND = 0.85
/** Limit on the timers for each server that fire while a move waits, as for a new leader. */
const TIMERS_PER_SERVER = 12
/** The lengths of a series, and the timers for each server that fire after each of its operations. */
const SERIES_LENGTHS = [2, 5, 5]
const SERIES_PAUSES = [0, 2]
/** Far more than a workload has operations or variants. */
const MAX_CHOICE = 9_999
const MAX_CATCH_UP_WRITES = 3
/** The n-th test of a risk has the probability FREE_TESTS / n². */
const FREE_TESTS = 2

/** Replaces all network faults by lagging nodes. */
export function lag(walk: Walk): void {
  const { run, random, leaderProbe } = walk
  const { behind } = risksOf(walk)
  const followers = random.shuffle(leaderProbe.nodes(false)).slice(0, random.between(1, run.scope.majority))
  walk.lagging = setOf(behind.length > 0 && random.chance(KEEP_BEHIND) ? behind : followers)
  run.state.network.faults = HEALED
}

/** Sends the variants of one operation in turn: a series of removals shrinks a configuration, and one of puts outgrows a batch. */
export function writeSeries(walk: Walk): void {
  const { run, random, leaderProbe } = walk
  const [operation, first] = [random.between(0, MAX_CHOICE), random.between(0, MAX_CHOICE)]
  const pause = random.pick(SERIES_PAUSES) * run.scope.servers.length
  for (let left = random.pick(SERIES_LENGTHS); left > 0 && !walk.isOver; left--) {
    invoke(walk, { operation, variant: first + left }, random.pick(leaderProbe.nodes(true)))
    waitUntil(walk, pause, () => false)
  }
}

/** Cuts a leader off with a write that no other node has. */
export function failOverWithTail(walk: Walk): void {
  const { random, leaderProbe } = walk
  const leader = random.pick(leaderProbe.nodes(true))
  if (leaderProbe.serves(leader) && invoke(walk, 'write', leader)) leaveTo(walk, othersThan(walk, leader))
}

/** Lets a lagging node catch up by one step from each leader in turn, of which all but one are out of date. */
export function catchUpFromRivals(walk: Walk): void {
  const { run, random, leaderProbe, summaries } = walk
  const leaders = run.scope.nodes.filter((node) => leaderProbe.serves(node))
  const behind = run.scope.nodes.filter((node) => has(walk.lagging, node) && !leaders.includes(node))
  if (leaders.length < 2 || behind.length === 0) return
  const node = random.pick(behind)
  const stored = (): number => summaries.of(run.engine.process(node)).onDisk
  walk.lagging = 0
  for (const leader of random.shuffle(leaders)) {
    const before = stored()
    split(walk, [node, leader], 2, 'paused')
    waitUntil(walk, TIMERS_PER_SERVER * 2, () => stored() !== before)
  }
}

/** Lets a node that is behind follow a new leader, and crashes it after its first few disk writes. Its last source is then cut off. */
export function crashDuringCatchUp(walk: Walk): void {
  const { run, random, leaderProbe } = walk
  const { behind } = risksOf(walk)
  if (behind.length === 0 || !run.scope.faults.crash) return
  const node = random.pick(behind)
  const diskOf = (): unknown => run.engine.process(node).state.items[DISK]
  const timers = TIMERS_PER_SERVER * keepOnly(walk, [node, ...othersThan(walk, random.pick(leaderProbe.nodes(true)))])
  walk.lagging = 0
  for (let writes = random.between(1, MAX_CATCH_UP_WRITES); writes > 0; writes--) {
    const before = diskOf()
    if (!waitUntil(walk, timers, () => diskOf() !== before)) return
  }
  const source = run.state.cluster.lastStep?.packet?.input.from
  if (source === undefined || !run.engine.process(node).isUp) return
  run.crash(node, 'kill')
  serveFrom(walk, othersThan(walk, source))
}

/** Cuts a leader off at the moment when it acknowledges a write, so that no other node knows of the commit. */
export function failOverAtCommit(walk: Walk): void {
  const { run, random, leaderProbe } = walk
  const leader = random.pick(leaderProbe.nodes(true))
  const { answered } = run.state
  if (!leaderProbe.serves(leader) || !invoke(walk, 'write', leader)) return
  if (waitUntil(walk, TIMERS_PER_SERVER * run.scope.servers.length, () => run.state.answered !== answered))
    leaveTo(walk, othersThan(walk, leader))
}

/** Leaves the nodes without an acknowledged write alone, if that has seldom been tried at this risk. */
export function testRisk(walk: Walk): void {
  const { random, riskTests } = walk
  const { behind, hashes: risks } = risksOf(walk)
  const tests = Math.min(...risks.map((risk) => riskTests.get(risk) ?? 0))
  if (risks.length === 0 || !random.chance(FREE_TESTS / (tests + 1) ** 2)) return
  for (const risk of risks) riskTests.set(risk, (riskTests.get(risk) ?? 0) + 1)
  walk.undisturbed(() => serveFrom(walk, behind))
}

/** Leaves the cluster to these nodes. A read and a write then show what their leader lacks. */
function serveFrom(walk: Walk, side: readonly number[]): void {
  const leader = leaveTo(walk, side)
  walk.drain()
  if (leader !== undefined) for (const kind of ['read', 'write'] as const) if (invoke(walk, kind, leader)) walk.drain()
}

function othersThan({ run }: Walk, excluded: number): readonly number[] {
  return run.scope.nodes.filter((node) => node !== excluded)
}

/** Cuts off all other nodes, and returns the one of these that then leads. */
function leaveTo(walk: Walk, side: readonly number[]): number | undefined {
  const findLeader = (): number | undefined => side.find((node) => walk.leaderProbe.serves(node))
  waitUntil(walk, TIMERS_PER_SERVER * keepOnly(walk, side), () => findLeader() !== undefined)
  return findLeader()
}

/** Cuts off and pauses all other nodes. The helpers stay, since one may appoint the leader. Returns the number of servers that stay. */
function keepOnly(walk: Walk, side: readonly number[]): number {
  const { nodes, servers, faults } = walk.run.scope
  const outside = faults.partition ? setOf(nodes) & ~setOf(side) : 0
  const inside = servers.filter((server) => !has(outside, server))
  const unheardBy = (receiver: number): number => (inside.includes(receiver) ? outside : has(outside, receiver) ? setOf(inside) : 0)
  cutLinks(walk, unheardBy, outside, faults.pause ? outside : 0)
  for (const server of inside) walk.run.restart(server)
  return inside.length
}

function waitUntil(walk: Walk, timers: number, isDone: () => boolean): boolean {
  walk.drain(isDone)
  for (let left = timers; left > 0 && !isDone() && !walk.isOver && walk.run.fireNext(); left--) walk.drain(isDone)
  return isDone()
}
