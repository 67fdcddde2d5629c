/**
 * Versioning with dotted version vectors. Each key stores the set of events seen and the versions not yet superseded. A context names
 * exactly the events that its client saw, so a write supersedes only those, even when many clients share a coordinator.
 */
import { pruneOldActors } from './actor-pruning.ts'
import { addDot, hasDot, lastCounterOf, NO_EVENTS, unionContexts } from './causal-context.ts'
import {
  digestCopy,
  dropEqualVersions,
  EMPTY_COPY,
  findVersionOfWrite,
  isSameVersion,
  sortVersions,
  survivingVersions,
  trimContext,
  type VersioningFactory,
} from './version-helpers.ts'
import type { KeyCopy, ValueVersion, VersionedWrite, Versioning } from './version-types.ts'

export const dottedVersionVectors: VersioningFactory = ({ equalDominates }): Versioning => ({
  empty: EMPTY_COPY,
  write,
  merge: (a, b) => {
    const kept = withoutSupersededDuplicates(survivingVersions(a, b), a, b)
    const versions = equalDominates ? dropEqualVersions(kept, (x, y) => x.dot.n === y.dot.n) : kept
    return { seen: pruneOldActors(unionContexts(a.seen, b.seen), versions), versions: sortVersions(versions) }
  },
  contextOf: contextOfCopy,
  digest: digestCopy,
})

function write(copy: KeyCopy, { context, value, op, actor, wallMs }: VersionedWrite): ReturnType<Versioning['write']> {
  const clientContext = context ?? NO_EVENTS
  const existing = findVersionOfWrite(copy, op)
  if (existing !== undefined) return { copy, context: trimContext(addDot(clientContext, existing.dot), [existing.dot]) }
  const history = unionContexts(copy.seen, clientContext)
  const version: ValueVersion = { dot: { actor, n: lastCounterOf(history, actor) + 1 }, clock: {}, value, op, wallMs }
  const superseded = copy.versions.filter(({ dot }) => hasDot(clientContext, dot)).map((other) => other.op)
  const versions = sortVersions([...copy.versions.filter((other) => !superseded.includes(other.op)), version])
  return {
    copy: { seen: pruneOldActors(addDot(history, version.dot), versions), versions },
    context: trimContext(addDot(clientContext, version.dot), [version.dot]),
  }
}

/** A retried write can have two versions, and a client may have seen only one. If either is superseded, drops both. */
function withoutSupersededDuplicates(kept: ValueVersion[], a: KeyCopy, b: KeyCopy): ValueVersion[] {
  const isSuperseded = (version: ValueVersion): boolean => !kept.some((other) => isSameVersion(other, version))
  const hasSupersededDuplicate = ({ op }: ValueVersion): boolean => {
    const isSupersededDuplicate = (version: ValueVersion): boolean => version.op === op && isSuperseded(version)
    return a.versions.some(isSupersededDuplicate) || b.versions.some(isSupersededDuplicate)
  }
  return kept.some(hasSupersededDuplicate) ? kept.filter((version) => !hasSupersededDuplicate(version)) : kept
}

export function contextOfCopy({ seen, versions }: KeyCopy): ReturnType<Versioning['contextOf']> {
  const readDots = versions.map(({ dot }) => dot)
  return trimContext(seen, readDots)
}
