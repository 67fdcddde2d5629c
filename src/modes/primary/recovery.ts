/** What a server's records come to when it starts. */

import { assert } from '../../machine/assert.ts'
import { reached } from '../../machine/situations.ts'
import { partsOf } from '../led/chunks.ts'
import { decodeRecord, type ServerRecord } from './record.ts'
import { situations } from './situations.ts'
import type { ServerState } from './state.ts'

type StateRecord = Extract<ServerRecord, { kind: 'state' }>

export function recover(state: ServerState, log: readonly Uint8Array[]): void {
  const records = log.map((bytes, i) => {
    const record = decodeRecord(bytes)
    assert(record !== null, `log record ${i + 1} is not readable`)
    return record
  })
  const wholeAt = records.findLastIndex(({ kind }) => kind === 'state')
  const whole = records[wholeAt]
  const entriesFrom = whole?.kind === 'state' ? restore(state, records, whole, wholeAt) : 0
  for (const [i, record] of records.entries()) {
    state.position = i + 1
    if (record.kind === 'map') {
      state.map = record.map
      state.lost = record.lost
    }
    if (record.kind === 'answered') state.answered = record.index
    if (record.kind === 'chunk') state.series = Math.max(state.series, record.series)
    // What stands before the copy of the store is in it.
    if (record.kind !== 'entry' || i < entriesFrom || record.entry.index <= state.log.last) continue
    state.log.append(record.entry, state.position)
    state.apply(record.entry)
    state.loggedBytes += record.entry.bytes.length
  }
  state.durable = state.position
  state.log.storedUpTo(state.durable)
}

/** Answers from which record on entries count. */
function restore(state: ServerState, records: readonly ServerRecord[], { series, about, foreign }: StateRecord, at: number): number {
  const isChunk = (record: ServerRecord): record is Extract<ServerRecord, { kind: 'chunk' }> =>
    record.kind === 'chunk' && record.series === series
  const chunks = records.filter(isChunk).map(({ bytes }) => bytes)
  assert(chunks.length === about.chunks, `the store up to entry ${about.index} has ${chunks.length} of ${about.chunks} chunks`)
  reached(situations.restartedFromSnapshot)
  state.store.restore(partsOf(chunks))
  state.log.restartBehind(about.index, about.epochs, about.digest)
  state.whole = { about, chunks }
  state.wholeBytes = about.bytes
  const firstAt = records.findIndex(isChunk)
  // A crash may have come before all that the copy stands for was let go.
  state.replaced = { recordAt: at + 1, upTo: firstAt }
  return foreign ? at : firstAt
}
