/**
 * A server's in-memory log: the newest entries, which lagging followers may still need, and the epoch history. Entries are applied on
 * arrival, so old ones can be dropped.
 */
import { assert } from '../../../protocol/assert.ts'
import type { LoggedWrite } from '../../../protocol/display-types.ts'
import type { ClientCommand } from '../../shared/replication/client-command.ts'
import { type Digest, EMPTY_DIGEST, extendDigest, formatDigest, parseDigest } from '../../shared/replication/hash-chain.ts'
import { EpochHistory, type EpochStart } from './epoch-history.ts'
import type { PrimaryLogEntry } from './wal-records.ts'

interface StoredEntry {
  readonly entry: PrimaryLogEntry
  readonly position: number
}

/** Number of entries between recorded checksums, which are used to compare the logs of different servers. */
const CHECKSUM_INTERVAL = 8
const MAX_CHECKSUMS = 64
/** A value may have 64 kB, so an event names only a few writes. */
const MAX_NAMED_WRITES = 4

export type LogChecksum = readonly [index: number, digest: string]

export class ServerLog {
  #entries: StoredEntry[] = []
  #epochs = new EpochHistory()
  #last = 0
  #digest: Digest = EMPTY_DIGEST
  /** The digest that was last formatted. The simulator reads it after every step, and most steps do not change it. */
  #formatted = { digest: EMPTY_DIGEST, text: formatDigest(EMPTY_DIGEST) }
  #marks: LogChecksum[] = []
  /** The WAL position of the record that completes a received snapshot, until that record is durable. */
  #snapshotPosition: number | null = null
  durable = 0

  get last(): number {
    return this.#last
  }

  get lastEpoch(): number {
    return this.#epochs.at(this.#last) ?? 0
  }

  /** The first index still in memory; `last + 1` if there is none. */
  get first(): number {
    return this.#last - this.#entries.length + 1
  }

  get epochs(): EpochHistory {
    return this.#epochs
  }

  get digest(): string {
    if (this.#formatted.digest !== this.#digest) this.#formatted = { digest: this.#digest, text: formatDigest(this.#digest) }
    return this.#formatted.text
  }

  get marks(): readonly LogChecksum[] {
    return this.#marks
  }

  /** Returns the entry's epoch, or null if the index is beyond the log or its epoch has been forgotten. */
  epochAt(index: number): number | null {
    return index > this.#last ? null : this.#epochs.at(index)
  }

  entry(index: number): PrimaryLogEntry | null {
    return this.#entries[index - this.first]?.entry ?? null
  }

  /** Returns a few of the entries from `first` to `last` that are still in memory. Writes of data come before the opening of a session. */
  writesBetween(first: number, last: number): LoggedWrite[] {
    const entries = this.#entries.filter(({ entry }) => entry.index >= first && entry.index <= last)
    const commands = entries.map(({ entry }) => entry.command).sort((a, b) => Number(a.kind === 'open') - Number(b.kind === 'open'))
    return commands.slice(0, MAX_NAMED_WRITES).map(loggedWriteOf)
  }

  append(entry: PrimaryLogEntry, position: number): void {
    assert(entry.index === this.#last + 1, `entry ${entry.index} leaves a gap after ${this.#last}`)
    this.#epochs.append(entry.epoch, entry.index)
    this.#last = entry.index
    this.#digest = extendDigest(this.#digest, entry.bytes)
    this.#entries.push({ entry, position })
    if (entry.index % CHECKSUM_INTERVAL === 0) this.#marks = [...this.#marks.slice(1 - MAX_CHECKSUMS), [entry.index, this.digest]]
  }

  markDurable(position: number): void {
    if (this.#snapshotPosition !== null) {
      if (position < this.#snapshotPosition) return
      this.#snapshotPosition = null
      this.durable = this.first - 1
    }
    for (;;) {
      const next = this.#entries[this.durable + 1 - this.first]
      if (next === undefined || next.position > position) return
      this.durable++
    }
  }

  /** Trims the log to about `maxEntries`, but never drops an entry that is not yet durable or is at or after `firstNeeded`. */
  trim(maxEntries: number, firstNeeded: number): void {
    const excess = Math.min(this.#entries.length - maxEntries, firstNeeded - this.first, this.durable + 1 - this.first)
    // Trim in batches, because each splice copies the rest of the array.
    if (excess > maxEntries / 4 || (excess > 0 && maxEntries < CHECKSUM_INTERVAL)) this.#entries.splice(0, excess)
  }

  resetToSnapshot(index: number, epochs: readonly EpochStart[], digest: string): void {
    this.#entries = []
    this.#epochs = new EpochHistory(epochs)
    this.#last = index
    this.#digest = parseDigest(digest)
    this.#marks = []
    this.durable = index
  }

  /** Marks the snapshot as not durable before the WAL record at `position`. Until then the disk has this log only up to `durable`. */
  awaitSnapshotSync(position: number, durable: number): void {
    this.#snapshotPosition = position
    this.durable = durable
  }
}

function loggedWriteOf(command: ClientCommand): LoggedWrite {
  if (command.kind === 'open') return { client: command.client, f: 'open-session', key: null, value: null }
  const { client, f, key, value } = command
  return { client, f, key, value }
}
