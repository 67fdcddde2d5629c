/** The interface of a Merkle tree over the keys of one partition (Dynamo §4.7). Equal roots mean equal copies. */

/** A path is a string of child indexes starting at the root, and `''` is the root itself. */
export interface MerkleTree {
  readonly root: string
  children(path: string): readonly string[]
  isLeaf(path: string): boolean
  keys(path: string): readonly (readonly [key: string, digest: string])[]
  /** Sets a key's digest, or removes the key if `digest` is null. */
  set(key: string, digest: string | null): void
  readonly size: number
}
