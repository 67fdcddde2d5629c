/** The moves of a guided run that hold messages back, and that release them. */
import type { Random } from '../../protocol/random.ts'
import { HEALED, has, setOf } from './network.ts'
import type { Walk } from './walk.ts'

/** The probability that a partition cuts off one server. Otherwise the side has any size up to a majority. */
const SINGLE_SERVER = 0.4
/** Which side of a partition does not hear the other. `paused` also pauses the outside. `random` cuts a quarter of all links, those of clients too. */
const CUT_SHAPES = ['both', 'both', 'both', 'both', 'paused', 'inside', 'outside', 'random'] as const
/** The probability that healing also releases all held messages. */
const RELEASE_ON_HEAL = 0.3
/** Which other held messages follow a released one. */
const RELEASED_WITH = ['none', 'none', 'none', 'none', 'link', 'link', 'type'] as const

export function holdSent({ run, random }: Walk, sender: number): void {
  run.state.network.holdReady(({ from }) => from === sender, random)
}

export function heal({ run, random }: Walk): void {
  run.state.network.faults = HEALED
  if (random.chance(RELEASE_ON_HEAL)) run.state.network.release(() => true)
}

/** Replaces all network faults. `unheardBy` returns the set of senders whose messages a process does not get. */
export function cutLinks({ run }: Walk, unheardBy: (receiver: number) => number, outside: number, paused: number): void {
  const { network, cluster } = run.state
  network.faults = { cut: cluster.processes.map(({ index }) => unheardBy(index)), outside, paused }
}

export function partition(walk: Walk, member: number): void {
  const { run, random } = walk
  const size = random.chance(SINGLE_SERVER) ? 1 : random.between(1, run.scope.majority)
  split(walk, [member], size, random.pick(CUT_SHAPES))
}

/** Puts the processes on a side with this many nodes, and with some of the helpers. Other clients reach both sides. */
export function split(walk: Walk, members: readonly number[], size: number, shape: (typeof CUT_SHAPES)[number]): void {
  const { run, random } = walk
  if (!run.scope.faults.partition) return
  const { nodes, servers, faults } = run.scope
  const order = [...new Set([...members, ...random.shuffle(nodes)])]
  const helpers = setOf(servers.slice(nodes.length)) & drawSet(random)
  const inside = setOf(order.slice(0, size)) | helpers
  const outside = setOf(servers) & ~inside
  const unheardBy = (receiver: number): number => {
    if (shape === 'random') return drawSet(random) & drawSet(random)
    if (has(inside, receiver)) return shape === 'outside' ? 0 : outside
    return has(outside, receiver) && shape !== 'inside' ? inside : 0
  }
  cutLinks(walk, unheardBy, outside, shape === 'paused' && faults.pause ? outside : 0)
}

export function release(walk: Walk): void {
  const { run, random } = walk
  const { network } = run.state
  network.held = network.held.filter((packet) => !run.isTooOld(packet))
  if (network.held.length === 0) return
  const packet = random.pick(network.held)
  const { input } = packet
  const others = random.pick(RELEASED_WITH)
  network.remove(packet)
  if (others === 'link') network.release(({ from, to }) => from === input.from && to === input.to)
  if (others === 'type') network.release(({ name }) => name === input.name)
  walk.deliver(packet)
}

/** Returns a set that has each process with a probability of one half. */
function drawSet(random: Random): number {
  return (random.next() * 2 ** 32) | 0
}
