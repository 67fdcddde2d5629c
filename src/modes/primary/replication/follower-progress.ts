/** The primary's view of one follower's replication progress, with a flow-control window. */
import type { EndpointId } from '../../../protocol/machine.ts'
import type { ChunkWindow } from '../../shared/replication/chunk-window.ts'
import type { PrimarySnapshot } from '../storage/snapshot-state.ts'

interface InFlightBatch {
  readonly last: number
  readonly bytes: number
}

const MAX_IN_FLIGHT_MESSAGES = 32
const MAX_IN_FLIGHT_BYTES = 64 * 1_024

export class FollowerProgress {
  readonly id: EndpointId
  isBackup: boolean
  /** The highest index known to be durable on the follower. */
  match = 0
  next: number
  end = { last: 0, lastEpoch: 0 }
  isPositionKnown = false
  /** Whether the follower's log has diverged or needs entries that have been trimmed. */
  needsSnapshot = false
  sending: { readonly snapshot: PrimarySnapshot; readonly window: ChunkWindow } | null = null
  /** The latest heartbeat round that the follower has acknowledged. */
  round = 0
  lastAckUs = Number.NEGATIVE_INFINITY
  readonly createdUs: number
  incarnation = 0
  #lastProgressUs = Number.NEGATIVE_INFINITY
  #inFlight: InFlightBatch[] = []

  constructor(id: EndpointId, next: number, nowUs: number, isBackup: boolean) {
    this.id = id
    this.isBackup = isBackup
    this.createdUs = nowUs
    this.next = next
  }

  get canShip(): boolean {
    const bytes = this.#inFlight.reduce((sum, batch) => sum + batch.bytes, 0)
    return this.isPositionKnown && !this.needsSnapshot && this.#inFlight.length < MAX_IN_FLIGHT_MESSAGES && bytes < MAX_IN_FLIGHT_BYTES
  }

  recordSent(last: number, bytes: number, nowUs: number): void {
    if (this.#inFlight.length === 0) this.#lastProgressUs = nowUs
    this.#inFlight.push({ last, bytes })
    this.next = last + 1
  }

  recordMatch(last: number, incarnation: number, nowUs: number): void {
    const hasAdvanced = last > this.match || incarnation > this.incarnation
    if (hasAdvanced) {
      this.match = last
      this.#lastProgressUs = nowUs
    }
    if (incarnation > this.incarnation || !this.isPositionKnown || this.needsSnapshot) this.#rewindTo(this.match + 1)
    this.incarnation = Math.max(this.incarnation, incarnation)
    this.isPositionKnown = true
    this.next = Math.max(this.next, this.match + 1)
    this.#inFlight = this.#inFlight.filter((batch) => batch.last > this.match)
    if (this.sending !== null && last >= this.sending.snapshot.about.index) this.sending = null
    this.needsSnapshot = false
  }

  recordDivergence(incarnation: number): void {
    this.incarnation = Math.max(this.incarnation, incarnation)
    this.match = 0
    this.isPositionKnown = true
    this.needsSnapshot = true
    this.#inFlight = []
  }

  retransmitIfStalled(afterUs: number, nowUs: number): void {
    if (this.#inFlight.length > 0 && nowUs - this.#lastProgressUs >= afterUs) this.#rewindTo(this.match + 1)
  }

  #rewindTo(next: number): void {
    this.next = next
    this.#inFlight = []
  }
}
