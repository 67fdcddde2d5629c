/** Last-write-wins versioning, by the coordinators' wall clocks. No siblings, but a lagging clock can silently lose a write. */
import { byActor, byText, NO_EVENTS } from './causal-context.ts'
import { digestCopy, EMPTY_COPY, type VersioningFactory } from './version-helpers.ts'
import type { ValueVersion, Versioning } from './version-types.ts'

export const lastWriteWins: VersioningFactory = (): Versioning => ({
  empty: EMPTY_COPY,
  write: (copy, { value, op, actor, wallMs }) => {
    const version: ValueVersion = { dot: { actor, n: 1 }, clock: {}, value, op, wallMs }
    const isRetry = copy.versions.some((other) => other.op === op)
    return { copy: isRetry ? copy : { seen: NO_EVENTS, versions: latest([...copy.versions, version]) }, context: NO_EVENTS }
  },
  merge: (a, b) => ({ seen: NO_EVENTS, versions: latest([...a.versions, ...b.versions]) }),
  contextOf: () => NO_EVENTS,
  digest: digestCopy,
})

function latest(versions: readonly ValueVersion[]): readonly ValueVersion[] {
  const [first, ...others] = versions
  if (first === undefined) return versions
  return [others.reduce((last, version) => (compareVersions(version, last) > 0 ? version : last), first)]
}

/** Orders two versions to decide which one wins. The order is total, so that every replica picks the same winner. */
function compareVersions(a: ValueVersion, b: ValueVersion): number {
  return a.wallMs - b.wallMs || byText(a.op, b.op) || byActor(a.dot.actor, b.dot.actor)
}
