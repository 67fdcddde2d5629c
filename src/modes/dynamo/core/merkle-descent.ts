/** One path down two replicas' Merkle trees, as far as a comparison has walked it. It is kept only for the picture. */
import type { EndpointId } from '../../../protocol/machine.ts'

/** The hash at the comparing node, and that at its peer. Null for a key that one of them lacks. */
export type HashPair = readonly [mine: string | null, theirs: string | null]

export interface DescentStep {
  /** For each child, whether its hashes differ. */
  readonly differs: readonly boolean[]
  /** The hashes of the first child that differs, at which the path continues. */
  readonly hashes: HashPair
}

export interface MerkleDescent {
  readonly peer: EndpointId
  readonly atMs: number
  /** From the root down. */
  readonly steps: readonly DescentStep[]
  /** The first key of the leaf that differs. Absent until the leaf's keys are compared. */
  readonly key?: { readonly name: string; readonly hashes: HashPair }
}

/** Returns null if no child differs, as after a repair by another session. */
export function descentStep(children: readonly HashPair[]): DescentStep | null {
  const differs = children.map(([mine, theirs]) => mine !== theirs)
  const hashes = children[differs.indexOf(true)]
  return hashes === undefined ? null : { differs, hashes }
}
