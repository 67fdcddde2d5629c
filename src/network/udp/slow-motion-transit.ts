/** Gives datagrams a visible time on their way in slow motion, since loopback takes only microseconds, and lists them as they depart. */
import type { Link, LinkDatagram } from '../link-model.ts'
import type { Departure, TransitReport } from '../types.ts'

/** Limit on the departures kept between two calls of `takeChanges`. No screen could show more. */
const MAX_DEPARTURES = 256

export class SlowMotionTransit {
  #transitMs = 0
  #lastSlowMs = Number.NEGATIVE_INFINITY
  readonly #departures: Departure[] = []
  readonly #recorded = new WeakSet<LinkDatagram>()
  readonly #inFlight = new Map<number, { readonly link: Link; readonly passage: LinkDatagram }>()
  #lastId = 0

  setTime(ms: number): void {
    this.#transitMs = ms
  }

  /** Returns the transit time of a datagram sent now. After slow motion it falls gradually to 0, so that no datagram overtakes another. */
  timeAt(nowMs: number, speed: number): number {
    if (speed < 1) this.#lastSlowMs = nowMs
    return Math.max(0, this.#transitMs - (nowMs - this.#lastSlowMs) / 2)
  }

  /** Lists those of the datagrams that are not listed yet. */
  record(link: Link, passages: readonly LinkDatagram[]): void {
    const { from, to } = link
    for (const passage of passages) {
      if (this.#departures.length >= MAX_DEPARTURES) return
      if (this.#recorded.has(passage)) continue
      this.#recorded.add(passage)
      const id = ++this.#lastId
      this.#inFlight.set(id, { link, passage })
      const { fate, bytes, arrivedMs: sentMs, releaseAtMs } = passage
      const isDropped = fate !== 'travels' && fate !== 'passed'
      // The bytes are a view of the whole packet, all of which would be sent to the other thread.
      this.#departures.push({
        id,
        from,
        to,
        sentMs,
        dueMs: isDropped ? sentMs + this.#transitMs : releaseAtMs,
        isDropped,
        bytes: Uint8Array.from(bytes),
      })
    }
  }

  drop(id: number): boolean {
    const flight = this.#inFlight.get(id)
    return flight?.link.lose(flight.passage) ?? false
  }

  takeChanges(): Pick<TransitReport, 'departures' | 'ended'> {
    const ended = [...this.#inFlight]
      .filter(([, { passage }]) => passage.fate !== 'travels')
      .map(([id, { passage }]) => ({ id, isDropped: passage.fate !== 'passed' }))
    for (const { id } of ended) this.#inFlight.delete(id)
    return { departures: this.#departures.splice(0), ended }
  }
}
