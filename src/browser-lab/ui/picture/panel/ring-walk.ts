/** Finds the places of keys and of their replicas on the ring. */
import type { KeyPlacement } from '../../../../events/event-types.ts'
import type { RingLayout } from '../../../../protocol/display-types.ts'
import type { EndpointId } from '../../../../protocol/machine.ts'

/** The names of two keys that are closer than this fraction of the ring would overlap. */
const MIN_TURN_APART = 0.07
const MAX_STRETCH = 5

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

export interface StretchPart extends Omit<WalkStep, 'isFallback'> {
  /** `skipped` if the walk has met its owner before, or does not use it. */
  readonly role: 'replica' | 'fallback' | 'skipped'
}

/** Returns each partition of a key's walk. In a long walk, the skipped ones are left out. */
export function stretchOf(ring: RingLayout, placement: KeyPlacement): readonly StretchPart[] {
  const { nodes, owners } = ring
  const walk = walkOf(ring, placement)
  const [start, end] = [placement.partition ?? 0, walk.at(-1)?.partition]
  const length = end === undefined ? 0 : ((end - start + owners.length) % owners.length) + 1
  const parts = Array.from({ length }, (_, offset): StretchPart => {
    const partition = (start + offset) % owners.length
    const step = walk.find((one) => one.partition === partition)
    const role = step?.isFallback === true ? 'fallback' : 'replica'
    return { id: nodes[owners[partition] ?? -1] ?? '', partition, role: step === undefined ? 'skipped' : role }
  })
  return parts.length <= MAX_STRETCH ? parts : parts.filter(({ role }) => role !== 'skipped')
}

/** `keys` are newest first. Of two keys that are close, only the newer one is named. */
export function keyTags(
  keys: readonly KeyPlacement[],
  middleOf: (partition: number) => number,
): readonly { key: string; turn: number; isNamed: boolean }[] {
  const placed = keys.flatMap(({ key, partition }) => (partition === undefined ? [] : { key, turn: middleOf(partition) }))
  const isClose = (a: number, b: number): boolean => Math.min(Math.abs(a - b), 1 - Math.abs(a - b)) < MIN_TURN_APART
  return placed.map((tag, at) => ({ ...tag, isNamed: !placed.slice(0, at).some(({ turn }) => isClose(turn, tag.turn)) }))
}

/** Returns where each partition starts, in turns of the ring, and then where the last one ends. */
export function bordersOf({ owners, widths }: RingLayout): readonly number[] {
  const borders = [0]
  for (const partition of owners.keys()) borders.push((borders[partition] ?? 0) + (widths?.[partition] ?? 1 / owners.length))
  return borders
}
