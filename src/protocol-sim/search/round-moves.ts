/**
 * The moves of a guided run that each arrange a whole round: a change of leader among a bare majority, or a write that reaches only some
 * nodes. With five nodes, small random moves almost never add up to several such rounds.
 */
import { invoke } from './client-moves.ts'
import { copiesOfWrites, nodesBehind } from './copies.ts'
import { has } from './network.ts'
import { split } from './network-moves.ts'
import { starve, timeOut } from './process-moves.ts'
import type { Walk } from './walk.ts'

/** The probability that the next majority overlaps the last one as little as it can. */
const CHANGE_SIDES = 0.7
/** How many more nodes than a majority take part, since not all may have a vote. */
const SPARE_NODES = [0, 0, 1, 1, 2]
/** A former leader needs one timeout to learn that it was replaced, and one to take over. */
const MAX_ATTEMPTS = 2
/** The ways to let a node time out. Pausing the others takes fewer steps. */
const TIMEOUTS = [timeOut, timeOut, timeOut, timeOut, starve]
/** The probabilities that a new leader loses followers at once, and that it gets to replicate its state before a write. */
const NARROW_AT_ONCE = 0.4
const REPLICATE_FIRST = 0.5
/** The probabilities that a write meets a new partition, and that the leader's followers in it come from its present side. */
const NARROW_FOR_WRITE = 0.75
const STAY_ON_SIDE = 0.7
const WRITES = [1, 1, 1, 2, 2]

export function takeOver(walk: Walk, process: number): void {
  const leader = formMajority(walk, process)
  campaign(walk, leader)
  if (walk.random.chance(NARROW_AT_ONCE)) narrow(walk, leader)
}

export function takeOverAndWrite(walk: Walk, process: number): void {
  const leader = formMajority(walk, process)
  campaign(walk, leader)
  if (walk.random.chance(REPLICATE_FIRST)) walk.drain()
  writePartially(walk, leader)
}

/** If the nodes disagree so much about the membership that two sides each see a majority, lets both elect a leader and write. */
export function writeOnBothSides(walk: Walk): void {
  for (const side of walk.memberships.findDisjointQuorums(walk.random) ?? []) {
    const leader = side[0] as number
    split(walk, side, side.length, 'paused')
    campaign(walk, leader)
    walk.drain()
    if (!walk.leaderProbe.serves(leader) || !invoke(walk, 'write', leader)) return
    walk.drain()
  }
}

/** Sends writes to a node that serves requests, and that reaches only some of the others. */
export function writePartially(walk: Walk, preferred: number): void {
  const { random, leaderProbe } = walk
  const node = leaderProbe.serves(preferred) ? preferred : random.pick(leaderProbe.nodes(true))
  if (!leaderProbe.serves(node)) return
  if (random.chance(NARROW_FOR_WRITE)) narrow(walk, node)
  for (let writes = random.pick(WRITES); writes > 0 && !walk.isOver; writes--) if (invoke(walk, 'write', node)) walk.drain()
}

/** Lets a process time out until it serves requests. What it sends as the new leader is still ready afterwards. */
function campaign(walk: Walk, candidate: number): void {
  const { run, random, leaderProbe } = walk
  const { network } = run.state
  const { faults } = network
  const expire = random.pick(TIMEOUTS)
  for (const server of run.scope.servers) if (!has(faults.outside, server)) run.restart(server)
  for (let attempt = 0; attempt < MAX_ATTEMPTS && network.faults === faults && !walk.isOver; attempt++) {
    const hasServed = leaderProbe.serves(candidate)
    expire(walk, candidate)
    walk.drain(() => !hasServed && leaderProbe.serves(candidate))
    if (leaderProbe.serves(candidate)) return
  }
}

/** Cuts off and pauses all but a majority, and returns its candidate. A majority that lacks an acknowledged write comes first. */
function formMajority(walk: Walk, preferred: number): number {
  const { run, random, leaderProbe } = walk
  const { nodes, majority } = run.scope
  const { network } = run.state
  const behind = nodesBehind(copiesOfWrites(run, walk.summaries), nodes.length)
  const isUnderReplicated = behind.length >= majority
  const outsiders = isUnderReplicated ? behind : nodes.filter((node) => has(network.faults.outside, node))
  const members = random.chance(CHANGE_SIDES) ? random.shuffle(outsiders) : []
  const candidate = members[0] ?? (leaderProbe.serves(preferred) ? random.pick(leaderProbe.nodes(false)) : preferred)
  const order = [...new Set([...members, ...random.shuffle(nodes)])]
  const quorum = walk.memberships.quorumOf(candidate, order) ?? nodes
  split(walk, [...quorum, ...order], quorum.length + (isUnderReplicated ? 0 : random.pick(SPARE_NODES)), 'paused')
  return candidate
}

/** Leaves the leader with at most a majority. */
function narrow(walk: Walk, leader: number): void {
  const { run, random } = walk
  const { nodes, majority } = run.scope
  const { outside } = run.state.network.faults
  const side = random.chance(STAY_ON_SIDE) ? nodes.filter((node) => has(outside, node) === has(outside, leader)) : []
  split(walk, [leader, ...random.shuffle(side)], random.between(1, majority), 'paused')
}
