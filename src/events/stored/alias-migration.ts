/** Releases up to 0.8.0 recorded an actor's alias only inside the printed dot and clock of a version. */
import type { StoredVersion } from '../../protocol/display-types.ts'
import { fields, isObject, list, text } from '../../util/schema.ts'
import type { ReplicaValues } from '../event-types.ts'

/** An entry such as `(n3.2,1)` or `(n3.1.1,1)`. */
const ALIASED_ENTRY = /\(((n\d+)(?:\.\d+)+),/
const areVersions = list(fields({ dot: text, clock: text }))

export function withActorAliases(copies: ReplicaValues): ReplicaValues {
  const { versions } = copies
  // The schema of the event does not check its versions.
  if (!isObject(versions) || !Object.values(versions).every((own) => areVersions(own))) return copies
  const byNode = Object.entries(versions).map(([node, own]) => [node, own.map(withAlias)])
  return { ...copies, versions: Object.fromEntries(byNode) }
}

function withAlias(version: StoredVersion): StoredVersion {
  const [, actor, node] = ALIASED_ENTRY.exec(`${version.dot},${version.clock}`) ?? []
  if (actor === undefined || node === undefined) return version
  return { alias: { actor, node }, ...version }
}
