/** The interface of a Merkle tree over the keys of one partition (Dynamo §4.7). Equal roots mean equal copies. */

/** A Merkle tree whose nodes are addressed by path: a string of child indexes from the root, with `''` for the root itself. */
export interface MerkleTree {
  readonly root: string
  children(path: string): readonly string[]
  isLeaf(path: string): boolean
  keys(path: string): readonly (readonly [key: string, digest: string])[]
  /** Sets a key's digest, or removes the key if `digest` is null. */
  set(key: string, digest: string | null): void
  readonly size: number
}
