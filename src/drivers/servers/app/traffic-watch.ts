/** Follows the ids of the writes through the application's connections to the servers. It keeps times and sizes, and no data. */

import { crc32 } from 'node:zlib'
import type { ConnectionObserver } from '../../../network/tcp/relayed-connection.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { ApplicationTraffic, SentId } from '../../driver.ts'
import type { WirePatterns } from '../types.ts'

const ID_AS_TEXT = /(?<!\d)\d{9}(?!\d)/g
/** These limits bound the memory of a long run. */
const MAX_SENDS_OF_ID = 64
const MAX_REQUESTS = 1_000_000
const MAX_SHAPES = 10_000

export interface WatchedApplication {
  /** Whether the lab has given this number to a write. */
  isId(value: number): boolean
  /** Whether a copy has finished its start. */
  isServing(): boolean
  nowNs(): number
}

interface PendingId extends SentId {
  confirmedNs: number | null
}

export class TrafficWatch implements ApplicationTraffic {
  readonly requestsNs: number[] = []
  novelBytes = 0
  awaitsJobs = false
  readonly #patterns: WirePatterns
  readonly #application: WatchedApplication
  readonly #sends = new Map<number, SentId[]>()
  /** The checksums of the requests without their numbers, so that a heartbeat with a timestamp counts as a repetition. */
  readonly #shapes = new Set<number>()

  constructor(patterns: WirePatterns, application: WatchedApplication) {
    this.#patterns = patterns
    this.#application = application
  }

  sendsOf(id: string): readonly SentId[] {
    return this.#sends.get(Number(id)) ?? []
  }

  observe(server: EndpointId): ConnectionObserver {
    let pending: PendingId[] = []
    return {
      onSent: (bytes) => {
        const request = bytes.toString('latin1')
        const ids = this.#idsIn(bytes, request)
        this.awaitsJobs ||= this.#patterns.awaitsJobs(request)
        if (ids.length > 0 || !this.#patterns.isRoutine(request)) this.#noteRequest(request)
        if (ids.length === 0) return
        const send: PendingId = { server, confirmedNs: null }
        pending.push(send)
        for (const id of ids) this.#noteSend(id, send)
      },
      onReceived: (bytes) => {
        const outcome = pending.length === 0 ? null : this.#patterns.outcomeOf(bytes.toString('latin1'))
        if (outcome === 'confirmed') for (const send of pending) send.confirmedNs = this.#application.nowNs()
        if (outcome !== null) pending = []
      },
      onClosed: () => {},
    }
  }

  /** Finds ids as text, and as the big-endian integers of PostgreSQL's binary format and of MessagePack. */
  #idsIn(bytes: Buffer, text: string): readonly number[] {
    const { isId } = this.#application
    const ids = (text.match(ID_AS_TEXT) ?? []).map(Number).filter(isId)
    for (let at = 0; at + 4 <= bytes.length; at++) {
      const value = bytes.readUInt32BE(at)
      if (isId(value)) ids.push(value)
    }
    return ids
  }

  #noteSend(id: number, send: SentId): void {
    const sends = this.#sends.get(id) ?? []
    if (sends.length < MAX_SENDS_OF_ID) this.#sends.set(id, [...sends, send])
  }

  #noteRequest(request: string): void {
    if (!this.#application.isServing()) return
    if (this.requestsNs.length < MAX_REQUESTS) this.requestsNs.push(this.#application.nowNs())
    const shape = crc32(Buffer.from(request.replace(/\d+/g, '0'), 'latin1'))
    if (this.#shapes.has(shape)) return
    if (this.#shapes.size < MAX_SHAPES) this.#shapes.add(shape)
    this.novelBytes += request.length
  }
}
