/** Explains the entries of a vector clock that are not the name of a node. Dynamo's `ActorIdAllocator` says when a node takes such an id. */
import type { StoredVersion } from './display-types.ts'

/** An entry such as `(n3.2,1)` or `(n3.1.1,1)`. A version reaches the screen only in this notation. */
const ALIASED_ENTRY = /\(((n\d+)(?:\.\d+)+),/

/** Returns a sentence about the first such entry, or null if there is none. */
export function explainActorAlias(versions: readonly Pick<StoredVersion, 'dot' | 'clock'>[]): string | null {
  const [, alias, node] = ALIASED_ENTRY.exec(versions.flatMap(({ dot, clock }) => [dot, clock]).join()) ?? []
  if (alias === undefined) return null
  return `${alias} is ${node} under a new name. A node takes one when it may have forgotten a counter: after a restart, or after it has dropped a copy.`
}
