/** Finds the places of keys and of their replicas on the ring. */
import type { KeyPlacement } from '../../../events/event-types.ts'
import type { RingLayout } from '../../../protocol/display-types.ts'
import type { EndpointId } from '../../../protocol/machine.ts'

/** The names of two keys that are closer than this fraction of the ring would overlap. */
const MIN_TURN_APART = 0.07

export interface WalkStep {
  readonly id: EndpointId
  readonly partition: number
  readonly isFallback: boolean
}

/** Returns the first partition of each replica and fallback node, clockwise from the key. It is empty if the key's place is unknown. */
export function walkOf({ nodes, owners }: RingLayout, { partition: start, homes, fallbacks }: KeyPlacement): readonly WalkStep[] {
  if (start === undefined) return []
  const steps: WalkStep[] = []
  for (let offset = 0; offset < owners.length; offset++) {
    const partition = (start + offset) % owners.length
    const id = nodes[owners[partition] ?? -1] ?? ''
    const isFallback = fallbacks.includes(id)
    if ((isFallback || homes.includes(id)) && !steps.some((step) => step.id === id)) steps.push({ id, partition, isFallback })
  }
  return steps
}

/** `keys` are newest first. Of two keys that are close, only the newer one is named. */
export function keyTags(keys: readonly KeyPlacement[], partitions: number): readonly { key: string; turn: number; isNamed: boolean }[] {
  const placed = keys.flatMap(({ key, partition }) => (partition === undefined ? [] : { key, turn: (partition + 0.5) / partitions }))
  const isClose = (a: number, b: number): boolean => Math.min(Math.abs(a - b), 1 - Math.abs(a - b)) < MIN_TURN_APART
  return placed.map((tag, at) => ({ ...tag, isNamed: !placed.slice(0, at).some(({ turn }) => isClose(turn, tag.turn)) }))
}
