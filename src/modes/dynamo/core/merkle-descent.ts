/** One path down two replicas' Merkle trees, as a comparison has walked it. It is kept only for the picture. */
import type { EndpointId } from '../../../protocol/machine.ts'

/** The hash at the comparing node, and that at its peer. Null for a key that one of them lacks. */
export type HashPair = readonly [mine: string | null, theirs: string | null]

export interface DescentStep {
  /** The first child that differs. */
  readonly hashes: HashPair
  /** How many of its siblings are equal, and how many differ too. */
  readonly equal: number
  readonly differing: number
  /** Set for a key of a leaf. */
  readonly key?: string
}

export interface MerkleDescent {
  readonly peer: EndpointId
  readonly atMs: number
  /** From the root down. */
  readonly steps: readonly DescentStep[]
}

/** Returns null if no child differs, as after a repair by another session. */
export function descentStep(children: readonly HashPair[], keys?: readonly string[]): DescentStep | null {
  const [hashes, ...others] = children.filter(([mine, theirs]) => mine !== theirs)
  if (hashes === undefined) return null
  const key = keys?.[children.indexOf(hashes)]
  return { hashes, equal: children.length - others.length - 1, differing: others.length, ...(key !== undefined && { key }) }
}
