/** Keeps what is needed to decide whether a stall explains a failure: a run's stalls, and when its faults deposed a leader or allowed no service. */
import type { LabEvent } from '../../../events/event-types.ts'
import { typeOfNodeEvent } from '../../../events/node-event-type.ts'
import type { FaultEvent } from '../../../history/event-types.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { Stall } from '../../../report/result.ts'
import type { Span } from '../../../report/stalls.ts'

const MAX_STALLS = 10_000

export class StallLog {
  readonly #stalls: Stall[] = []
  /** When each leader but the first was elected. */
  readonly #electionsNs: number[] = []
  #leader: EndpointId | null = null
  #deposedNs = Number.NEGATIVE_INFINITY
  /** When the faults last allowed no service; infinite while that lasts. */
  #outageEndNs = Number.NEGATIVE_INFINITY

  /** `elected` is the event with which the mode's nodes announce their leadership. */
  onEvent(event: LabEvent, elected: string): void {
    const { type, time, which, state, ms, endNs = time } = event
    if (type === 'stall' && typeof ms === 'number') this.#stalls.push(stallOf(event, Number(endNs)))
    if (this.#stalls.length > MAX_STALLS) this.#stalls.shift()
    if (type === 'node' && typeOfNodeEvent(event) === elected) {
      if (this.#leader !== null) this.#electionsNs.push(time)
      if (this.#electionsNs.length > MAX_STALLS) this.#electionsNs.shift()
      this.#leader = String(event.node)
    }
    if (type === 'health' && which === 'predicted')
      this.#outageEndNs = state === 'unhealthy' ? Number.POSITIVE_INFINITY : Math.min(this.#outageEndNs, time)
  }

  /** Returns the stalls that ended from this time on. */
  since(ns: number): readonly Stall[] {
    return this.#stalls.filter(({ time }) => time >= ns)
  }

  /** `canLead` tells whether a node is still up and reaches a majority. */
  onFault({ time, kind, nodes }: FaultEvent, canLead: (id: EndpointId) => boolean): void {
    const leader = this.#leader
    if (leader !== null && ((kind === 'restart' && nodes.includes(leader)) || !canLead(leader))) this.#deposedNs = time
  }

  hadElectionIn({ fromNs, toNs }: Span): boolean {
    return this.#electionsNs.some((ns) => fromNs <= ns && ns <= toNs)
  }

  wasLeaderDeposedSince(ns: number): boolean {
    return this.#deposedNs >= ns
  }

  wasOutagePredictedSince(ns: number): boolean {
    return this.#outageEndNs > ns
  }
}

export function stallOf({ ms, where, stopped, labMs }: LabEvent, time: number): Stall {
  return { time, ms: Number(ms), where: String(where), ...(stopped === true && { stopped }), labMs: Number(labMs) }
}
