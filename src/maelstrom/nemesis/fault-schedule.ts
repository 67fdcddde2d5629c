/** The nemesis's schedule of faults. It depends only on the options and the seed, never on what the nodes do. */
import type { EndpointId } from '../../protocol/machine.ts'
import { type Random, seededRandom } from '../../protocol/random.ts'
import type { NemesisFault, TestOptions } from '../test-options.ts'
import { drawPartition, PARTITION_KINDS, type PartitionShape } from './partition-shapes.ts'

export type NemesisAction =
  | { readonly kind: 'partition'; readonly shape: PartitionShape }
  | { readonly kind: 'heal' }
  | { readonly kind: 'kill' | 'restart' | 'sleep' | 'wake'; readonly nodes: readonly EndpointId[] }

export interface ScheduledAction {
  /** Milliseconds after the first operation. */
  readonly atMs: number
  readonly action: NemesisAction
}

type ScheduleOptions = Pick<TestOptions, 'nemesis' | 'nemesisIntervalS' | 'timeLimitS' | 'nodes' | 'seed'> &
  Partial<Pick<TestOptions, 'challenge' | 'overridden'>>

/** The first fault outlasts a client's timeout, unless the interval is shorter, so that no seed gives a run that tests almost no fault. */
const MIN_FIRST_FAULT_S = 5

/** Yields the actions of all faults in time order, up to the time limit. */
export function* faultSchedule(options: ScheduleOptions): Generator<ScheduledAction, void> {
  const isChallenge = typeof options.challenge === 'string' && options.overridden?.includes('--nemesis-interval') !== true
  const streams = options.nemesis
    .map((fault) => (isChallenge && fault === 'partition' ? challengePartitions(options) : alternate(fault, options)))
    .map((rest) => ({ rest, next: rest.next().value }))
  for (;;) {
    const [first] = streams.sort((a, b) => a.next.atMs - b.next.atMs)
    if (first === undefined || first.next.atMs >= options.timeLimitS * 1000) return
    yield first.next
    first.next = first.rest.next().value
  }
}

/** Returns the action that ends a fault on all nodes. */
export function recoveryFrom(fault: NemesisFault, nodes: readonly EndpointId[]): NemesisAction {
  return fault === 'partition' ? { kind: 'heal' } : { kind: fault === 'kill' ? 'restart' : 'wake', nodes }
}

/** Starts the fault at time 0, then ends and starts it in turn. The gaps are uniform between 0 and twice the interval. */
function* alternate(fault: NemesisFault, { nodes, seed, nemesisIntervalS }: ScheduleOptions): Generator<ScheduledAction, never> {
  const random = seededRandom(`${seed}/nemesis/${fault}`)
  const gapMs = (): number => random.next() * 2000 * nemesisIntervalS
  yield { atMs: 0, action: drawFault(fault, nodes, random) }
  const firstEndMs = Math.max(gapMs(), Math.min(MIN_FIRST_FAULT_S, nemesisIntervalS) * 1000)
  for (let atMs = firstEndMs, isActive = true; ; atMs += gapMs(), isActive = !isActive)
    yield { atMs, action: isActive ? recoveryFrom(fault, nodes) : drawFault(fault, nodes, random) }
}

/**
 * Random partitions may leave a majority connected, or end before they matter. A challenge splits the nodes into halves twice instead. The
 * first split outlasts the clients' timeout. The second lasts until the time limit, so that no later request repairs what it dropped.
 */
function* challengePartitions({ nodes, seed, timeLimitS }: ScheduleOptions): Generator<ScheduledAction, never> {
  const random = seededRandom(`${seed}/nemesis/challenge`)
  const split = (): NemesisAction => ({ kind: 'partition', shape: drawPartition('majority', nodes, random) })
  const percentOfLimit = (low: number, high: number): number => (low + random.next() * (high - low)) * timeLimitS * 10
  yield { atMs: 0, action: split() }
  yield { atMs: percentOfLimit(35, 45), action: { kind: 'heal' } }
  yield { atMs: percentOfLimit(75, 80), action: split() }
  for (;;) yield { atMs: Number.POSITIVE_INFINITY, action: { kind: 'heal' } }
}

/** Some kinds of partition cut no link in a small cluster. The kind `one` replaces them. */
function drawCuttingPartition(nodes: readonly EndpointId[], random: Random): PartitionShape {
  const shape = drawPartition(random.pick(PARTITION_KINDS), nodes, random)
  return shape.blocked.size > 0 ? shape : drawPartition('one', nodes, random)
}

/** A kill or a pause strikes one node, a minority, a majority or all nodes, with equal chance. */
function drawFault(fault: NemesisFault, nodes: readonly EndpointId[], random: Random): NemesisAction {
  if (fault === 'partition') return { kind: 'partition', shape: drawCuttingPartition(nodes, random) }
  const count = random.pick([1, Math.max(1, Math.ceil(nodes.length / 2) - 1), Math.floor(nodes.length / 2) + 1, nodes.length])
  const targets = new Set(random.shuffle(nodes).slice(0, count))
  return { kind: fault === 'kill' ? 'kill' : 'sleep', nodes: nodes.filter((node) => targets.has(node)) }
}
