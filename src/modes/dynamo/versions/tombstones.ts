/** Predicates for copies that contain only tombstones. */
import type { KeyCopy } from './version-types.ts'

export function isDeleted({ versions }: KeyCopy): boolean {
  return versions.length > 0 && versions.every(({ value }) => value === null)
}

/** Whether the copy has only expired tombstones. Sending such a copy to a node without the key would undo a purge. */
export function isPurgeable(copy: KeyCopy, wallMs: number, graceUs: number): boolean {
  return isDeleted(copy) && copy.versions.every((version) => wallMs - version.wallMs >= graceUs / 1000)
}
