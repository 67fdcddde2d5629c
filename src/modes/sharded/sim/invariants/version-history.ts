/** Keeps every version of every key, and checks that replaying the versions in timestamp order gives each value that was read. */
import { INITIAL_VERSION } from '../../../../models/transactions.ts'
import { Violation } from '../../../../sim/invariants/invariant-checker.ts'

export interface Version {
  readonly value: string | null
  readonly timestamp: number
  readonly writer: string
}

export interface Read {
  readonly key: string
  readonly value: string | null
  /** The writer of the version, or `initial` if the server does not know it. */
  readonly version: string
}

/** A read that must stay true: nobody else may write the key at or below its timestamp. */
interface ReadMark {
  readonly timestamp: number
  readonly reader: string
  readonly invariant: 'stable snapshots' | 'timestamp order'
}

const ABSENT: Version = { value: null, timestamp: 0, writer: INITIAL_VERSION }

export class VersionHistory {
  /** Each key's versions, oldest first. */
  readonly #versions = new Map<string, Version[]>()
  /** For each key, the reads that no later version has passed yet. */
  readonly #marks = new Map<string, ReadMark[]>()
  /** For each key, the newest commit timestamp that a client was told. The key's group may not have stored that version yet. */
  readonly #acknowledged = new Map<string, number>()

  /** `snapshot` is the timestamp at which the writer read, if it runs at snapshot isolation. */
  onVersion(key: string, version: Version, snapshot?: number): void {
    const { timestamp, writer } = version
    const versions = this.#versionsOf(key)
    const newest = versions.at(-1) ?? ABSENT
    if (timestamp <= newest.timestamp)
      throw new Violation(
        'timestamp order',
        `the transaction "${writer}" writes the key "${key}" at timestamp ${timestamp}, which is too low, because the transaction "${newest.writer}" already wrote that key at timestamp ${newest.timestamp}`,
      )
    if (snapshot !== undefined && newest.timestamp > snapshot)
      throw new Violation(
        'first committer wins',
        `the transaction "${writer}" overwrites the key "${key}", but its snapshot lacks the version that the transaction "${newest.writer}" wrote`,
      )
    const mark = this.#marks.get(key)?.find((read) => read.reader !== writer && read.timestamp >= timestamp)
    if (mark !== undefined)
      throw new Violation(
        mark.invariant,
        `the transaction "${writer}" writes the key "${key}" at timestamp ${timestamp}, which is too low, because the transaction "${mark.reader}" already read that key at timestamp ${mark.timestamp}`,
      )
    this.#marks.delete(key)
    versions.push(version)
  }

  onSnapshotRead(reader: string, read: Read, timestamp: number): void {
    this.#checkRead(read, { timestamp, reader, invariant: 'stable snapshots' })
  }

  /** Takes a read under a lock, once its transaction has committed. It must be a read at the commit timestamp. */
  onCommittedRead(reader: string, read: Read, timestamp: number): void {
    this.#checkRead(read, { timestamp, reader, invariant: 'timestamp order' })
  }

  onAcknowledged(key: string, timestamp: number): void {
    this.#acknowledged.set(key, Math.max(timestamp, this.#acknowledged.get(key) ?? 0))
  }

  /** The timestamp of the oldest version that a read of the newest value may return, if that read starts now. */
  currentTimestampOf(key: string): number {
    return Math.max(this.#versions.get(key)?.at(-1)?.timestamp ?? 0, this.#acknowledged.get(key) ?? 0)
  }

  /** Checks a read of the newest value. `since` is what `currentTimestampOf` returned when the read started. */
  checkFreshRead(reader: string, key: string, value: string | null, since: number): void {
    const version = this.#versionsOf(key).findLast((candidate) => candidate.value === value)
    if (version === undefined)
      throw new Violation('phantom', `${reader} read the key "${key}" and got ${value}, but no transaction committed that value`)
    if (version.timestamp < since)
      throw new Violation('read safety', `${reader} read the key "${key}" and got ${value}, which was overwritten before the read began`)
  }

  #checkRead({ key, value, version }: Read, mark: ReadMark): void {
    const { reader, timestamp, invariant } = mark
    const replayed = this.#versionsOf(key).findLast((other) => other.timestamp <= timestamp && other.writer !== reader) ?? ABSENT
    if (replayed.value !== value || (version !== INITIAL_VERSION && version !== replayed.writer))
      throw new Violation(
        invariant,
        `the transaction "${reader}" read the key "${key}" as written by ${version}, but the version at timestamp ${timestamp} was written by ${replayed.writer}`,
      )
    this.#marks.set(key, [...(this.#marks.get(key) ?? []), mark])
  }

  #versionsOf(key: string): Version[] {
    return this.#versions.getOrInsert(key, [ABSENT])
  }
}
