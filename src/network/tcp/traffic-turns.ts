/** Records the turns of the traffic between two servers. A turn is the arrival of data from the one that did not send last. */
import type { EndpointId } from '../../protocol/machine.ts'
import { MAX_AWAITED_TURNS } from '../../protocol/mode-chaos.ts'
import { EventTrail, type TimedEntry } from '../../util/event-trail.ts'

export class TrafficTurns extends EventTrail<TimedEntry> {
  #lastSender: EndpointId | null = null

  constructor() {
    super(MAX_AWAITED_TURNS)
  }

  noteData(sender: EndpointId, atMs: number): void {
    if (sender === this.#lastSender) return
    this.#lastSender = sender
    this.add({ atNs: atMs * 1e6 })
  }
}
