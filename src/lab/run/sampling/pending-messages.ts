/** The datagrams in flight in slow motion, and the numbers by which the user names them. */
import type { MessageInFlight } from '../../../events/event-types.ts'
import type { Departure, TransitReport } from '../../../network/types.ts'
import type { EndpointId } from '../../../protocol/machine.ts'

/** The messages of one datagram share a number, since they arrive or are lost together. */
export interface PendingMessage extends Departure {
  readonly label: string
  readonly isRoutine: boolean
  readonly messages: readonly MessageInFlight[]
  /** The positions of the routine messages within the datagram. */
  readonly routineAt: readonly number[]
  /** Null for a message that is routine or cannot arrive, until the user lists it. That keeps the numbers small. */
  number: number | null
}

export interface MessageChange {
  readonly kind: 'sent' | 'arrived' | 'lost'
  readonly message: PendingMessage
}

export class PendingMessages {
  readonly #byId = new Map<number, PendingMessage>()
  #lastNumber = 0
  /** Receives the changes of messages that are not routine. */
  onChange: ((change: MessageChange) => void) | null = null

  /** Registers a datagram, and returns its messages with their number. */
  add(departure: Departure, messages: readonly MessageInFlight[]): readonly MessageInFlight[] {
    const notable = messages.filter(({ isRoutine }) => !isRoutine)
    const isRoutine = notable.length === 0
    const number = notable.some(({ lostAt }) => lostAt === undefined) ? ++this.#lastNumber : null
    const label = [...new Set(notable.map((each) => each.label))].join(' + ')
    const routineAt = messages.flatMap((each, at) => (each.isRoutine ? [at] : []))
    const message = { ...departure, label, isRoutine, messages, routineAt, number }
    this.#byId.set(departure.id, message)
    if (!isRoutine) this.onChange?.({ kind: 'sent', message })
    return messages.map((each) => (number === null || each.isRoutine ? each : { ...each, number }))
  }

  /** Forgets datagrams that have left their link, and returns the numbers of those that were lost. */
  end(ended: TransitReport['ended'], down: readonly EndpointId[]): number[] {
    const lost: number[] = []
    for (const { id, isDropped } of ended) {
      const message = this.#byId.get(id)
      if (message === undefined) continue
      this.#byId.delete(id)
      const isLost = isDropped || down.includes(message.to)
      if (isLost) {
        if (message.number === null) continue
        lost.push(message.number)
      }
      if (!message.isRoutine) this.onChange?.({ kind: isLost ? 'lost' : 'arrived', message })
    }
    return lost
  }

  get size(): number {
    return this.#byId.size
  }

  /** Returns the messages that had no number. */
  numberAll(): MessageInFlight[] {
    return [...this.#byId.values()].flatMap((datagram) => {
      if (datagram.number !== null) return []
      const number = ++this.#lastNumber
      datagram.number = number
      return datagram.messages.map((message) => ({ ...message, number }))
    })
  }

  numbered(): PendingMessage[] {
    return [...this.#byId.values()].filter(({ number }) => number !== null).sort((a, b) => Number(a.number) - Number(b.number))
  }
}
