/**
 * The replicated log in memory: entries by index from 1 (0 means none), what of it is durable here, and what is committed. Its beginning
 * may be gone, when a snapshot holds what it came to: then it begins behind a place of which the term and the digest are known.
 *
 * Durability is kept by record position, not by index: an index may be written twice in different terms, and the completion of
 * the first write must not vouch for the second.
 */
import { assert } from '../../machine/assert.ts'
import { chain, NOWHERE, type Place, showDigest } from '../led/digest.ts'
import { Column } from './column.ts'
import { Configurations } from './configurations.ts'
import { type Command, type DecodedEntry, decodeRecord } from './entry.ts'
import { Membership } from './membership.ts'
import { RecordShelf } from './record-shelf.ts'

/** Columns rather than objects, and commands only until they are applied: a log holds millions of small entries. */
export class RaftLog {
  private readonly terms = new Column()
  /** Where each entry stands in the `log` stream. */
  private readonly positions = new Column()
  private readonly records = new RecordShelf()
  /** From the first entry on. */
  private readonly commands: (Command | null)[] = []
  private readonly digests: readonly [Column, Column] = [new Column(), new Column()]
  readonly configurations: Configurations
  private commitIndex = 0
  private durable = 0
  private dropped = NOWHERE

  /** `first`: who belongs to the cluster while the log says nothing of it. */
  constructor(first: Membership = new Membership({ voters: [] })) {
    this.configurations = new Configurations(first)
  }

  /** The entry right before the first one. */
  get before(): Place {
    return this.dropped
  }

  /** The index of the first entry, or of the one that comes first if there is none. */
  get first(): number {
    return this.dropped.index + 1
  }

  get last(): number {
    return this.terms.length
  }

  get lastTerm(): number {
    return this.termAt(this.last) ?? 0
  }

  get commit(): number {
    return this.commitIndex
  }

  /** The last index up to which every entry is durable on this node, as itself or in a snapshot. */
  get durableIndex(): number {
    return this.durable
  }

  /** The record of an entry, as stored and as followers get it. */
  bytesAt(index: number): Uint8Array {
    const bytes = this.records.at(index - 1)
    assert(bytes !== undefined, () => `the log has no entry ${index}`)
    return bytes
  }

  /** The length of those bytes. */
  sizeAt(index: number): number {
    return this.records.sizeAt(index - 1)
  }

  /** Where the record of an entry stands in the `log` stream; null if the log has no such entry. */
  positionAt(index: number): number | null {
    return this.positions.at(index - 1) ?? null
  }

  commandAt(index: number): Command {
    const known = this.commands[index - this.first]
    if (known !== undefined && known !== null) return known
    const record = decodeRecord(this.bytesAt(index))
    assert(record?.kind === 'entry', `entry ${index} is readable`)
    return record.entry.command
  }

  /** The command was applied and will hardly be asked for again: its bytes are enough. */
  forgetCommand(index: number): void {
    this.commands[index - this.first] = null
  }

  /** 0 for index 0, where the log begins there; null beyond the end, and before the last entry that was dropped. */
  termAt(index: number): number | null {
    if (index === this.dropped.index) return this.dropped.term
    return this.terms.at(index - 1) ?? null
  }

  /** The hash chain up to this index: two logs with equal digests there are equal up to there. */
  digestAt(index: number): string {
    return showDigest(this.placeAt(index).digest)
  }

  placeAt(index: number): Place {
    if (index === this.dropped.index) return this.dropped
    const [term, a, b] = [this.terms.at(index - 1), this.digests[0].at(index - 1), this.digests[1].at(index - 1)]
    assert(term !== undefined && a !== undefined && b !== undefined, () => `the log has no entry ${index}`)
    return { index, term, digest: [a, b] }
  }

  append(entry: DecodedEntry, position: number): void {
    assert(entry.index === this.last + 1, () => `entry ${entry.index} leaves a gap after ${this.last}`)
    assert(entry.term >= this.lastTerm, () => `term ${entry.term} at ${entry.index} falls behind term ${this.lastTerm}`)
    const [a, b] = chain(this.placeAt(this.last).digest, entry.bytes)
    this.digests[0].push(a)
    this.digests[1].push(b)
    this.terms.push(entry.term)
    this.positions.push(position)
    this.records.push(entry.bytes)
    this.commands.push(entry.command)
    if (entry.command.kind === 'members') this.configurations.append(entry.index, entry.command.membership)
  }

  /** Cuts this index and all behind it; answers how many entries went. */
  truncateFrom(index: number): number {
    assert(index > this.commitIndex, `cut at ${index} would remove committed entries (commit ${this.commitIndex})`)
    const removed = this.last - (index - 1)
    for (const column of this.columns) column.cut(index - 1)
    this.commands.length = index - this.first
    this.configurations.truncateFrom(index)
    this.durable = Math.min(this.durable, index - 1)
    return removed
  }

  /** A snapshot on this disk holds what the entries up to this one came to: they go. */
  dropUpTo(index: number): void {
    assert(index <= this.commitIndex, `entry ${index} is not committed (commit ${this.commitIndex}), and cannot be dropped`)
    this.durable = Math.max(this.durable, index)
    if (index <= this.dropped.index) return
    const place = this.placeAt(index)
    for (const column of this.columns) column.drop(index)
    this.configurations.replace(index, this.configurations.at(index))
    this.commands.splice(0, index - this.dropped.index)
    this.dropped = place
  }

  /** All entries go, and the log begins anew behind this place, which is committed. That is durable once `dropUpTo` says so. */
  restartBehind(place: Place, membership: Membership): void {
    for (const column of this.columns) column.restart(place.index)
    this.configurations.restart(place.index, membership)
    this.commands.length = 0
    this.dropped = place
    this.commitIndex = place.index
    this.durable = 0
  }

  /** Records up to this position of the stream are on disk. */
  storedUpTo(position: number): void {
    for (;;) {
      const next = this.positions.at(this.durable)
      if (next === undefined || next > position) return
      this.durable++
    }
  }

  /** True if it moved. The commit index never goes back. */
  commitTo(index: number): boolean {
    if (index <= this.commitIndex) return false
    assert(index <= this.last, () => `commit ${index} is beyond the last entry ${this.last}`)
    this.commitIndex = index
    return true
  }

  /** §5.4.1: whether a log that ends so is at least as up-to-date as this one. */
  isUpToDate(lastIndex: number, lastTerm: number): boolean {
    return lastTerm > this.lastTerm || (lastTerm === this.lastTerm && lastIndex >= this.last)
  }

  /**
   * The largest index, at most `from`, whose term is at most `term`: nothing behind it can match a log of that term. One that was dropped
   * may be named, though nobody knows its term any more.
   */
  lastOfTermAtMost(from: number, term: number): number {
    let index = Math.min(from, this.last)
    while (index > 0 && (this.termAt(index) ?? 0) > term) index--
    return index
  }

  /** Records of entries from `first`, as many as fit the budget, but at least one if there is one. */
  batch(first: number, budget: number): readonly Uint8Array[] {
    const out: Uint8Array[] = []
    let total = 0
    for (let index = first; index <= this.last; index++) {
      total += this.sizeAt(index)
      if (out.length > 0 && total > budget) break
      out.push(this.bytesAt(index))
    }
    return out
  }

  private get columns(): readonly (Column | RecordShelf)[] {
    return [this.terms, this.positions, this.records, ...this.digests]
  }
}
