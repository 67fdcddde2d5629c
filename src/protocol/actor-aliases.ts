/** Explains the entries of a vector clock that are not the name of a node. Dynamo's `ActorIdAllocator` says when a node takes such an id. */
import type { StoredVersion } from './display-types.ts'

/** Returns a sentence about the first such entry, or null if there is none. */
export function explainActorAlias(versions: readonly Pick<StoredVersion, 'alias'>[]): string | null {
  const alias = versions.find((version) => version.alias !== undefined)?.alias
  if (alias === undefined) return null
  return `${alias.actor} is ${alias.node} under a new name. A node takes one when it may have forgotten a counter: after a restart, or after it has dropped a copy.`
}
