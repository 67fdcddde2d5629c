/** A model of a node's term, vote and log, rebuilt from its WAL records rather than from the status that it reports. */

import { Violation } from '../../../../sim/invariants/invariant-checker.ts'
import { portableCrc32 } from '../../../../util/portable-crc32.ts'
import type { Membership } from '../../membership/membership.ts'
import type { SnapshotMarker } from '../../snapshot/snapshot-format.ts'
import { decodeRaftRecord, type RaftWalRecord } from '../../storage/wal-records.ts'

export interface ModelEntry {
  readonly term: number
  /** A hash over this entry and all before it. */
  readonly digest: number
  /** The newest configuration up to this entry; null if the log has none yet. */
  readonly membership: Membership | null
}

/** Returns the globally committed entries up to an index, or all of them if fewer are committed. */
export type CommittedPrefix = (upTo: number) => readonly ModelEntry[]

export function decodeRecordOrFail(node: string, bytes: Uint8Array): RaftWalRecord {
  const record = decodeRaftRecord(bytes)
  if (record === null) throw new Violation('records', `${node} stored bytes that are not a record`)
  return record
}

/**
 * A model of the log that holds every entry from index 1. Entries that the node has compacted are filled in from the cluster's committed
 * log.
 */
export class RaftLogModel {
  term = 0
  vote: string | null = null
  /** The incarnation in which the node lost its disk; 0 if it never did. */
  lostIn = 0
  promiseUs = 0
  marker: SnapshotMarker | null = null
  readonly entries: ModelEntry[] = []
  readonly #committed: CommittedPrefix

  constructor(committed: CommittedPrefix) {
    this.#committed = committed
  }

  get last(): number {
    return this.entries.length
  }

  /** Returns the hash of the log up to `index`: 0 for index 0, and null past the end of the log. */
  digestAt(index: number): number | null {
    return index === 0 ? 0 : (this.entries[index - 1]?.digest ?? null)
  }

  termAt(index: number): number | null {
    return index === 0 ? 0 : (this.entries[index - 1]?.term ?? null)
  }

  get membership(): Membership | null {
    return this.entries.at(-1)?.membership ?? null
  }

  get membershipIndex(): number {
    const { membership } = this
    if (membership === null) return 0
    return this.entries.findIndex((entry) => entry.membership === membership) + 1
  }

  apply(node: string, record: RaftWalRecord): void {
    if (record.kind === 'hard') {
      if (record.term < this.term) throw new Violation('monotonic term', `${node} stored term ${record.term} after term ${this.term}`)
      if (record.term === this.term && this.vote !== null && record.vote !== this.vote) {
        throw new Violation(
          'one vote a term',
          `${node} stored a vote for ${record.vote} in term ${record.term}, although in that term it had already voted for ${this.vote}`,
        )
      }
      this.term = record.term
      this.vote = record.vote
      this.lostIn = record.lostIn
      this.promiseUs = record.promiseUs
    } else if (record.kind === 'entry') {
      const { index, term, bytes, command } = record.entry
      if (index > this.last + 1)
        throw new Violation('no gap', `${node} left a gap in its log: it stored entry ${index} directly after entry ${this.last}`)
      if (term > this.term)
        throw new Violation('persist order', `${node} stored an entry of term ${term} before it stored that term as its current term`)
      if (index <= this.last) this.entries.length = index - 1
      const membership = command.kind === 'members' ? command.membership : this.membership
      this.entries.push({ term, digest: portableCrc32(bytes, this.digestAt(index - 1) ?? 0), membership })
    } else if (record.kind === 'snapshot') {
      this.#applySnapshotMarker(node, record.note)
    }
  }

  /** Builds the model from a WAL whose oldest records may have been compacted into a snapshot. */
  static fromRecords(node: string, records: readonly RaftWalRecord[], committed: CommittedPrefix): RaftLogModel {
    const model = new RaftLogModel(committed)
    const markerAt = records.findLastIndex(({ kind }) => kind === 'snapshot')
    const newest = records[markerAt]
    const { last, before } = newest?.kind === 'snapshot' ? newest.note : { last: 0, before: { index: 0 } }
    // Find the WAL record of the first entry that the snapshot did not compact. If that index was written more than once before the
    // snapshot marker, the last record counts, and all entries before it are obsolete.
    const isFirst = (record: RaftWalRecord): boolean => record.kind === 'entry' && record.entry.index === before.index + 1
    const firstAt = last > before.index ? records.findLastIndex((record, i) => i < markerAt && isFirst(record)) : markerAt
    model.entries.push(...committed(before.index))
    for (const [i, record] of records.entries()) {
      if (i < markerAt && (record.kind === 'snapshot' || (record.kind === 'entry' && i < firstAt))) continue
      // Before the snapshot marker, infer the term from the entries. The record that stored the term may have been compacted away, and its
      // copy is written only just before the marker.
      if (i < markerAt && record.kind === 'entry' && record.entry.term > model.term) [model.term, model.vote] = [record.entry.term, null]
      model.apply(node, record)
    }
    return model
  }

  describeDifference(other: RaftLogModel): string | null {
    if (this.term !== other.term || this.vote !== other.vote)
      return `term ${this.term} and vote ${this.vote} instead of term ${other.term} and vote ${other.vote}`
    if (this.promiseUs !== other.promiseUs) return `that it grants leases of ${this.promiseUs} µs instead of ${other.promiseUs} µs`
    if (this.lostIn !== other.lostIn) return 'no trace of the earlier loss of its disk'
    if (this.last !== other.last || this.digestAt(this.last) !== other.digestAt(other.last)) {
      return `a log of ${this.last} entries that differs from its earlier log of ${other.last} entries`
    }
    return null
  }

  copyFrom(other: RaftLogModel): void {
    this.term = other.term
    this.vote = other.vote
    this.lostIn = other.lostIn
    this.promiseUs = other.promiseUs
    this.marker = other.marker
    this.entries.splice(0, this.entries.length, ...other.entries)
  }

  /** Replaces the prefix that the snapshot covers with the committed entries, and keeps the node's own entries after it. */
  #applySnapshotMarker(node: string, marker: SnapshotMarker): void {
    const { about, last } = marker
    const covered = this.#committed(about.index)
    if (covered.length < about.index || covered.at(-1)?.term !== about.term) {
      throw new Violation(
        'snapshot',
        `${node} has a snapshot up to entry ${about.index} of term ${about.term}, but a different entry is committed at that index`,
      )
    }
    if (last > about.index && this.last < last)
      throw new Violation('no gap', `${node} had entries up to ${last}, but its stored log ends at entry ${this.last}`)
    this.entries.splice(0, Math.min(about.index, this.last), ...covered)
    this.entries.length = last
    this.marker = marker
  }
}
