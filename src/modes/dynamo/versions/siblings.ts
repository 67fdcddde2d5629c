/** Counts siblings as a user sees them: two versions created by retries of one write count as one. */
import type { KeyCopy, ValueVersion } from './version-types.ts'

export function countSiblings({ versions }: KeyCopy): number {
  return versions.length < 2 ? versions.length : new Set(versions.map(({ op }) => op)).size
}

/** Returns one version per write id, newest last. */
export function distinctWrites(versions: readonly ValueVersion[]): readonly ValueVersion[] {
  return versions.length < 2 ? versions : [...new Map(versions.map((version) => [version.op, version])).values()]
}
