/**
 * What a node's records come to when it starts. The beginning of the `log` stream may be gone, where a snapshot stands for it, and the oldest
 * records that are left may speak of entries that are gone, too.
 */

import { assert } from '../../machine/assert.ts'
import { reached } from '../../machine/situations.ts'
import { partsOf } from '../led/chunks.ts'
import { type DecodedEntry, decodeRecord } from './entry.ts'
import { situations } from './situations.ts'
import { type About, decodeBulk, isNote, membershipOf, type SnapshotNote } from './snapshot.ts'
import { Incoming } from './snapshot-receiving.ts'
import type { RaftState } from './state.ts'

/** Chunks that were written one after the other. */
interface Series {
  readonly number: number
  readonly firstAt: number
  /** Of those that came from a leader. */
  readonly about: About | null
  readonly chunks: Uint8Array[]
}

/** Answers whether an earlier version wrote that the disk was lost, without saying when. */
export function recover(raft: RaftState, log: readonly Uint8Array[], bulk: readonly Uint8Array[]): boolean {
  const noteAt = log.findLastIndex(isNote) + 1
  const note = noteAt === 0 ? null : readNoteIn(log[noteAt - 1])
  const series = readBulk(raft, bulk, note)
  if (note !== null) recoverStore(raft, note, series.named)
  if (series.coming?.isSpoiled === false) raft.snapshots.incoming = series.coming
  const entriesFrom = note === null ? 1 : firstKeptAt(log, noteAt, note)
  // Earlier versions let the entries behind the snapshot go if others had replaced them by then.
  const areReplaced = entriesFrom === noteAt && note?.before.index === note?.about.index
  // Where term, vote and a lost disk were said anew before the snapshot's record: all before may go.
  let saidAt = noteAt
  let hasLost = false
  for (const bytes of log) {
    const record = decodeRecord(bytes)
    raft.position++
    assert(record !== null, `log record ${raft.position} is not readable`)
    if (record.kind === 'entry' && raft.position >= entriesFrom) recoverEntry(raft, record.entry)
    if (record.kind === 'lost') hasLost = true
    if (record.kind === 'hard') {
      raft.recoverHardState(record)
      if (raft.position < noteAt) saidAt = raft.position
    }
    if (note !== null && raft.position === noteAt) {
      assert(raft.log.last === note.last || areReplaced, `the log ends at entry ${raft.log.last} where it had entries up to ${note.last}`)
      raft.log.commitTo(note.about.index)
    }
  }
  // A crash may have come before all that the snapshot stands for was let go.
  if (note !== null && series.named !== null)
    raft.snapshots.replaced = {
      recordAt: noteAt,
      before: note.before,
      logFrom: Math.min(saidAt, entriesFrom),
      bulkFrom: series.named.firstAt,
    }
  return hasLost
}

function readNoteIn(bytes: Uint8Array | undefined): SnapshotNote {
  const record = decodeRecord(bytes ?? new Uint8Array())
  assert(record?.kind === 'snapshot', 'the record of the newest snapshot is readable')
  return record.note
}

/** The chunks that the log names, and those of a snapshot that was under way from a leader. */
function readBulk(raft: RaftState, bulk: readonly Uint8Array[], note: SnapshotNote | null): Record<'named' | 'coming', Incoming | null> {
  let found: Series[] = []
  for (const bytes of bulk) {
    const record = decodeBulk(bytes)
    raft.bulkPosition++
    assert(record !== null, `bulk record ${raft.bulkPosition} is not readable`)
    const { series: number, kind } = record
    if (found.at(-1)?.number !== number) {
      const about = kind === 'incoming' ? record.about : null
      found = [...found.filter((one) => one.number === note?.series), { number, firstAt: raft.bulkPosition, about, chunks: [] }]
    }
    if (kind === 'chunk') found.at(-1)?.chunks.push(record.bytes)
  }
  const named = found.find(({ number }) => number === note?.series)
  const newest = found.at(-1)
  raft.snapshots.series = newest?.number ?? 0
  return {
    named: named === undefined || note === null ? null : gather(named, note.about),
    coming: newest === undefined || newest === named || newest.about === null ? null : gather(newest, newest.about),
  }
}

function gather({ number, firstAt, chunks }: Series, about: About): Incoming {
  const gathered = new Incoming(about, number, firstAt)
  for (const chunk of chunks) gathered.take(chunk)
  return gathered
}

function recoverStore(raft: RaftState, { about, before }: SnapshotNote, named: Incoming | null): void {
  assert(
    named?.isWhole === true && !named.isSpoiled,
    `the snapshot up to entry ${about.index} is not whole, and the log begins behind entry ${before.index}`,
  )
  reached(situations.snapshotRestored)
  raft.store.restore(partsOf(named.chunks))
  raft.applied = about.index
  raft.log.restartBehind(before, membershipOf(about))
  raft.snapshots.newest = { about, chunks: named.chunks }
}

/**
 * Where the first entry stands that the log kept when the snapshot's record was written. What came before it spoke of entries that are gone, or
 * was replaced.
 */
function firstKeptAt(log: readonly Uint8Array[], noteAt: number, { last, before }: SnapshotNote): number {
  for (let at = noteAt - 1; at > 0 && last > before.index; at--) {
    const record = decodeRecord(log[at - 1] ?? new Uint8Array())
    if (record?.kind === 'entry' && record.entry.index === before.index + 1) return at
  }
  return noteAt
}

function recoverEntry({ log, position }: RaftState, entry: DecodedEntry): void {
  const { index } = entry
  assert(log.last > 0 || index === 1, `the log begins with entry ${index}, and no snapshot holds what came before it`)
  if (index <= log.last) log.truncateFrom(index)
  log.append(entry, position)
  // A long log is applied in its time, and read again then: its commands all at once would be many times its bytes.
  log.forgetCommand(index)
}
