/**
 * The store as a whole, in chunks: a server writes it down from time to time, so that its log need not keep every entry, and the primary sends it
 * to whoever cannot go on from its log. A piece at a time, and the next once the disk has the last: pings and entries come in between.
 */

import { assert } from '../../machine/assert.ts'
import type { EndpointId } from '../../machine/contract.ts'
import { reached } from '../../machine/situations.ts'
import { ChunkWindow } from '../led/chunk-window.ts'
import { chunksOf, partsOf } from '../led/chunks.ts'
import { chain, type Digest, EMPTY_DIGEST, showDigest } from '../led/digest.ts'
import { Epochs } from './epochs.ts'
import type { PeerMessage } from './messages.ts'
import { type About, encodeChunk, encodeState } from './record.ts'
import type { Shipment } from './shipment.ts'
import { situations } from './situations.ts'
import type { ServerState } from './state.ts'

/** A datagram has 7.8 kB (node/envelope.ts), of which the message around a chunk takes some. */
const CHUNK_BYTES = 6 * 1_024
/** Written in one go: about a millisecond of work. */
const GO_BYTES = 64 * 1_024
/** So many bytes of entries may stand behind the last copy; of a large store, as many as it has itself. */
const LOG_BYTES = 1_024 * 1_024

export interface Whole {
  readonly about: About
  readonly chunks: readonly Uint8Array[]
}

/** What is being written down: the store as it was at one entry. */
export interface Writing {
  readonly about: Pick<About, 'index' | 'epochs' | 'digest'>
  readonly source: Generator<Uint8Array>
  readonly series: number
  /** Where its first chunk stands in the `log` stream. */
  readonly firstAt: number
  readonly chunks: Uint8Array[]
  hash: Digest
}

/** What comes from the primary. */
export class Incoming {
  readonly about: About
  readonly series: number
  readonly firstAt: number
  readonly chunks: Uint8Array[] = []
  hash: Digest = EMPTY_DIGEST

  constructor(about: About, series: number, firstAt: number) {
    this.about = about
    this.series = series
    this.firstAt = firstAt
  }
}

/** At the end of a step. */
export function writeWhole(state: ServerState): void {
  const isDue = state.loggedBytes > Math.max(LOG_BYTES, state.wholeBytes) || isAskedFor(state)
  // The first chunk follows at once: every entry behind it is one that the copy does not have.
  if (state.writing === null && isDue) beginWriting(state)
  const { writing } = state
  if (writing === null) return
  if (writing.chunks.length > 0 && state.durable < writing.firstAt + writing.chunks.length - 1) return
  for (let written = 0; written < GO_BYTES; ) {
    const { done, value: chunk } = writing.source.next()
    if (done === true) {
      finishWriting(state, writing)
      return
    }
    state.storeRecord(encodeChunk(writing.series, chunk))
    writing.chunks.push(chunk)
    writing.hash = chain(writing.hash, chunk)
    written += chunk.length
  }
}

/** A server waits for a copy, and the newest is of no use to it. */
function isAskedFor(state: ServerState): boolean {
  return [...(state.duty?.shipments.values() ?? [])].some((shipment) => shipment.needsWhole && !isOfUse(state, shipment, state.whole))
}

/**
 * The log has to go on from the copy. And the copy has to hold what both logs have: the server may be the only other one that keeps an answered
 * write, and must not give it up, not even until the next entry comes.
 */
function isOfUse({ log, bug }: ServerState, { end }: Shipment, whole: Whole | null): whole is Whole {
  const shared = bug === 'old-copy' ? 0 : Math.min(end.last, log.epochs.lastUntil(end.lastEpoch, log.last))
  return whole !== null && whole.about.index >= Math.max(log.first - 1, shared)
}

function beginWriting(state: ServerState): void {
  const { log, store } = state
  state.series++
  state.loggedBytes = 0
  state.writing = {
    about: { index: log.last, epochs: [...log.epochs.list], digest: log.digest },
    source: chunksOf(store.snapshot(), CHUNK_BYTES),
    series: state.series,
    firstAt: state.position + 1,
    chunks: [],
    hash: EMPTY_DIGEST,
  }
}

function finishWriting(state: ServerState, { about, series, firstAt, chunks, hash }: Writing): void {
  const bytes = chunks.reduce((sum, { length }) => sum + length, 0)
  state.writing = null
  adopt(state, { about: { ...about, chunks: chunks.length, bytes, hash: showDigest(hash) }, chunks }, { series, firstAt, foreign: false })
}

/** From here on it counts, and what stands before its first chunk may go once that is on the disk. */
function adopt(
  state: ServerState,
  whole: Whole,
  { series, firstAt, foreign }: { series: number; firstAt: number; foreign: boolean },
): void {
  state.storeMap()
  const recordAt = state.storeRecord(encodeState(series, whole.about, foreign))
  state.whole = whole
  state.wholeBytes = whole.about.bytes
  state.replaced = { recordAt, upTo: firstAt - 1 }
}

/** Whenever something has reached the disk. */
export function dropReplaced(state: ServerState): void {
  const { replaced } = state
  if (replaced === null || state.durable < replaced.recordAt) return
  state.replaced = null
  state.compact(replaced.upTo)
}

/** The primary, at the end of a step, for a server that cannot go on from its log. */
export function sendWhole(state: ServerState, shipment: Shipment): void {
  const { whole, log, nowUs } = state
  if (shipment.sending === null || !isOfUse(state, shipment, shipment.sending.whole)) {
    if (!isOfUse(state, shipment, whole)) return
    reached(situations.snapshotSendBegun)
    shipment.sending = { whole, window: new ChunkWindow(whole.chunks.length, nowUs) }
  }
  const { window } = shipment.sending
  const { chunks } = shipment.sending.whole
  const about = { ...shipment.sending.whole.about, epochs: log.epochs.list }
  if (nowUs - window.movedUs >= 2 * state.options.pingUs) {
    window.again()
    window.movedUs = nowUs
  }
  for (; window.next < window.end; window.next++) {
    const bytes = chunks[window.next]
    assert(bytes !== undefined, 'a window ends with the copy')
    state.send(shipment.id, { type: 'state', epoch: state.map.epoch, ...shipment.end, about, upTo: log.last, number: window.next, bytes })
    window.movedUs = nowUs
  }
}

export function handleWanted(state: ServerState, from: EndpointId, message: Extract<PeerMessage, { type: 'state-wanted' }>): void {
  const sending = state.duty?.shipments.get(from)?.sending
  if (sending == null || sending.whole.about.hash !== message.hash || message.next > sending.window.total) return
  sending.window.wants(message.next, message.missing, state.nowUs)
}

/** A server gets the store of its primary, in the place of its own. The caller knows that it comes from the primary of this epoch. */
export function handleWhole(state: ServerState, from: EndpointId, message: Extract<PeerMessage, { type: 'state' }>): void {
  const { about, number, bytes, epoch } = message
  const { log } = state
  // A late chunk of what it has taken already, or of what it needs no more.
  if ((log.last !== message.last || log.lastEpoch !== message.lastEpoch) && state.bug !== 'state-twice') return
  if (state.incoming === null || state.incoming.about.hash !== about.hash || state.incoming.about.index !== about.index) {
    if (number > 0) {
      // What came before was for an earlier life of this server, and is gone.
      state.send(from, { type: 'state-wanted', epoch, hash: about.hash, next: 0, missing: true })
      return
    }
    state.series++
    state.incoming = new Incoming(about, state.series, state.position + 1)
  }
  const { incoming } = state
  if (number === incoming.chunks.length && incoming.chunks.length < about.chunks) {
    incoming.chunks.push(bytes)
    incoming.hash = chain(incoming.hash, bytes)
    state.storeRecord(encodeChunk(incoming.series, bytes))
  }
  const next = incoming.chunks.length
  state.send(from, { type: 'state-wanted', epoch, hash: about.hash, next, missing: number > next })
  if (next < about.chunks) return
  state.incoming = null
  if (showDigest(incoming.hash) === about.hash) install(state, incoming, new Epochs(about.epochs), message.upTo)
  else state.drop('store-hash')
}

/** All that is here goes, and with it what no other server has. `theirs` and `upTo` describe the primary's log, and must come from one message. */
function install(state: ServerState, { about: told, chunks, series, firstAt }: Incoming, theirs: Epochs, upTo: number): void {
  const { log } = state
  const about = { ...told, epochs: theirs.upTo(told.index) }
  const shared = log.epochs.sharedWith(log.last, theirs, upTo)
  const [gone, goneAnswered] = [log.last - shared, Math.max(0, state.answered - shared)]
  state.writing?.source.return(undefined)
  state.writing = null
  state.store.restore(partsOf(chunks))
  log.restartBehind(about.index, about.epochs, about.digest)
  state.loggedBytes = 0
  state.answered = Math.min(state.answered, shared)
  adopt(state, { about, chunks }, { series, firstAt, foreign: true })
  reached(situations.snapshotInstalled)
  if (gone === 0) return
  reached(situations.entriesDiscarded)
  state.discarded += gone
  state.discardedAnswered += goneAnswered
  state.emit('discarded', { entries: gone, answered: goneAnswered, from: shared + 1, epoch: state.map.epoch })
}
