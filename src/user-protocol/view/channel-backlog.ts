/**
 * Recognises a process that may have died with events in its send queue. A process passes its events to the kernel before it writes or
 * sends anything else, so a kill loses none unless the channel to the lab was full.
 */
import type { EventOrigin } from '../../protocol/mode.ts'
import type { Id } from '../../protocol/public/types.ts'

/** A third of the buffer of a Unix socket on Linux. Less than this cannot have filled it. */
const SUSPECT_BYTES = 64_000
/** What each message takes in that buffer beside its text. */
const MESSAGE_OVERHEAD_BYTES = 768
/** The lab reads a backlog without a pause. Messages that arrive at least this far apart belong to separate bursts. */
const BURST_GAP_MS = 1
/** How long after the lab has read a full buffer the process may still hold queued events. */
const FLUSH_MS = 20

interface Channel {
  burstBytes: number
  lastMs: number
  lastFullMs: number
  stateChars: number
  isDead: boolean
}

export class ChannelBacklog {
  /** The first process whose last events may be missing. */
  suspect: Id | null = null
  readonly #channels = new Map<Id, Channel & { readonly incarnation: number }>()

  onEvent({ id, incarnation, atMs, startsMessage }: EventOrigin, chars: number): void {
    const channel = this.#channelOf(id, incarnation)
    if (startsMessage && atMs - channel.lastMs >= BURST_GAP_MS) channel.burstBytes = 0
    channel.burstBytes += chars + (startsMessage ? MESSAGE_OVERHEAD_BYTES : 0)
    channel.lastMs = atMs
    if (channel.burstBytes < SUSPECT_BYTES) return
    channel.lastFullMs = atMs
    if (channel.isDead) this.suspect ??= id
  }

  onCrash({ id, incarnation, atMs }: EventOrigin): void {
    const channel = this.#channelOf(id, incarnation)
    channel.isDead = true
    if (atMs - channel.lastFullMs < FLUSH_MS) this.suspect ??= id
  }

  onState(id: Id, incarnation: number, chars: number): void {
    this.#channelOf(id, incarnation).stateChars = chars
  }

  /** Call it if a process died before it had answered a query for its state. Later events waited behind that answer. */
  onAnswerCut(id: Id): void {
    if ((this.#channels.get(id)?.stateChars ?? 0) >= SUSPECT_BYTES) this.suspect ??= id
  }

  #channelOf(id: Id, incarnation: number): Channel {
    const known = this.#channels.get(id)
    if (known?.incarnation === incarnation) return known
    const channel = { incarnation, burstBytes: 0, lastMs: 0, lastFullMs: -FLUSH_MS, stateChars: known?.stateChars ?? 0, isDead: false }
    this.#channels.set(id, channel)
    return channel
  }
}
