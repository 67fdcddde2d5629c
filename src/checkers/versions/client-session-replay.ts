/** Replays each client's reads and writes of a key, tracking what the client had already written and read at each step. */
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import { clientNameOf } from '../explain/value-format.ts'
import type { MissedVersions } from './missed-versions.ts'
import type { VersionGraph, VersionRead, WrittenVersion } from './version-graph.ts'

/** A version that a client had written or read, and then lacked, which only a purged delete explains. It must stay deleted. */
export interface PurgedVersion {
  readonly name: string
  readonly lackedBy: VersionRead
  /** The read that showed it. Null for the client's own write. */
  readonly source: HistoryOperation | null
}

export type SessionStep =
  | {
      readonly kind: 'read'
      readonly read: VersionRead
      /** The client's acknowledged writes, except those that it knows to be superseded. */
      readonly own: readonly string[]
      readonly previous: VersionRead | null
      /** The purged versions that this read shows again, or of which it shows an ancestor. */
      readonly purged: readonly PurgedVersion[]
    }
  | {
      readonly kind: 'write'
      readonly version: WrittenVersion
      readonly after: WrittenVersion | null
      readonly previous: VersionRead | null
    }

interface ClientSession {
  own: string[]
  last: WrittenVersion | null
  previous: VersionRead | null
  /** The purged versions, by their own names and those of their ancestors. */
  readonly purgedOver: Map<string, PurgedVersion>
}

/** Yields each read and write, in invocation order, with what its client had written and read in operations completed by then. */
export function* sessionStepsOf(graph: VersionGraph, missedVersions: MissedVersions): Generator<SessionStep> {
  const { versions, reads, readToWrite } = graph
  const readOf = new Map([...reads, ...readToWrite].map((read) => [read.operation, read]))
  const versionOf = new Map([...versions.values()].map((version) => [version.write, version]))
  const points = [...new Set([...readOf.keys(), ...versionOf.keys()])].flatMap((operation): [number, HistoryOperation][] => [
    [operation.begin, operation],
    [operation.end, operation],
  ])
  const sessions = new Map<string, ClientSession>()
  for (const [at, operation] of points.filter(([when]) => Number.isFinite(when)).sort((a, b) => a[0] - b[0])) {
    const client = clientNameOf(operation.invoke)
    const session = sessions.getOrInsertComputed(client, () => ({ own: [], last: null, previous: null, purgedOver: new Map() }))
    const read = readOf.get(operation)
    const version = versionOf.get(operation)
    if (at === operation.begin) {
      const { own, last: after, previous } = session
      if (read !== undefined) yield { kind: 'read', read, own, previous, purged: purgedOverAny(session, read) }
      if (version !== undefined) yield { kind: 'write', version, after, previous }
      continue
    }
    if (read !== undefined) {
      const { own, previous } = session
      for (const name of missedVersions.purgedAmong(own, read)) keepPurged(graph, session, { name, lackedBy: read, source: null })
      for (const name of missedVersions.purgedAmong(previous?.seen ?? [], read))
        keepPurged(graph, session, { name, lackedBy: read, source: previous?.operation ?? null })
      // Forget the client's own writes that this read missed, so that each is reported once. If a later read returns something older still,
      // that is reported as a violation of monotonic reads.
      session.own = session.own.filter((name) => read.seen.includes(name))
      session.previous = read
    }
    if (version !== undefined) {
      const over = new Set(version.over)
      session.own = [...session.own.filter((name) => !over.has(name)), version.name]
      session.last = version
    }
  }
}

function keepPurged({ versions }: VersionGraph, { purgedOver }: ClientSession, purged: PurgedVersion): void {
  const ancestors = [purged.name]
  for (const name of ancestors) {
    if (purgedOver.has(name)) continue
    purgedOver.set(name, purged)
    for (const older of versions.get(name)?.over ?? []) ancestors.push(older)
  }
}

function purgedOverAny({ purgedOver }: ClientSession, { seen }: VersionRead): PurgedVersion[] {
  return seen.flatMap((name) => purgedOver.get(name) ?? [])
}
