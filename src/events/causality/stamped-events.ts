/** Events with a logical timestamp, extracted from the event stream: message sends and events that nodes report. */
import { eventNameOf, parseEventName } from '../../protocol/logical-timestamps.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { LabEvent, MessageRecord } from '../event-types.ts'
import { messageKind } from './message-kind.ts'

export interface StampedEvent {
  /** The event's name, such as `n1:42`. */
  readonly name: string
  readonly stamp: string
  readonly id: EndpointId
  readonly atNs: number
  /** The message type, or the text of the node's event. */
  readonly what: string
  /** The message's recipient; null if the event is not a message. */
  readonly to: EndpointId | null
  /** When the message arrived; null if it did not. */
  readonly arrivedNs: number | null
}

/** Converts a traced message to a send event. Null for a record without a logical timestamp. */
export function stampedEventOfMessage([atUs, id, to, type, fate, tookUs, stamp]: MessageRecord): StampedEvent | null {
  if (stamp === undefined || stamp === '') return null
  const arrivedNs = fate === 'passed' ? (atUs + tookUs) * 1e3 : null
  return { name: eventNameOf(stamp), stamp, id, atNs: atUs * 1e3, what: messageKind(type), to, arrivedNs }
}

export function stampOf({ event }: LabEvent): string | null {
  const stamp = typeof event === 'object' && event !== null && 'stamp' in event ? event.stamp : null
  return typeof stamp === 'string' && stamp !== '' ? stamp : null
}

export function stampedEventsOf(event: LabEvent): readonly StampedEvent[] {
  if (event.type === 'messages') return (event.records as readonly MessageRecord[]).flatMap((record) => stampedEventOfMessage(record) ?? [])
  const stamp = event.type === 'node' ? stampOf(event) : null
  if (stamp === null) return []
  const name = eventNameOf(stamp)
  const id = parseEventName(name)?.id ?? ''
  return [{ name, stamp, id, atNs: event.time, what: event.text ?? '', to: null, arrivedNs: null }]
}

export class StampedEventIndex {
  readonly #capacity: number
  readonly #byName = new Map<string, StampedEvent>()
  /** Yields the names from the oldest on. A new iterator for each eviction would step over all deleted entries again. */
  #oldestFirst: Iterator<string, undefined> | null = null
  readonly #newestSent = new Map<EndpointId, StampedEvent>()

  constructor(capacity = 20_000) {
    this.#capacity = capacity
  }

  add(event: LabEvent): void {
    for (const stamped of stampedEventsOf(event)) this.#store(stamped)
  }

  find(name: string): StampedEvent | null {
    return this.#byName.get(name) ?? null
  }

  all(): readonly StampedEvent[] {
    return [...this.#byName.values()]
  }

  /** Returns the names of the latest events, newest first, for tab completion. */
  newestNames(count = 20): readonly string[] {
    return [...this.#byName.keys()].slice(-count).reverse()
  }

  newestOf(id: EndpointId): StampedEvent | null {
    return this.#newestSent.get(id) ?? null
  }

  #store(stamped: StampedEvent): void {
    // A datagram that the network duplicated is still one send event.
    if (this.#byName.has(stamped.name)) return
    this.#byName.set(stamped.name, stamped)
    const before = this.#newestSent.get(stamped.id)
    if (stamped.to !== null && (before === undefined || stamped.atNs >= before.atNs)) this.#newestSent.set(stamped.id, stamped)
    if (this.#byName.size <= this.#capacity) return
    this.#oldestFirst ??= this.#byName.keys()
    const oldest = this.#oldestFirst.next().value
    if (oldest !== undefined) this.#byName.delete(oldest)
  }
}
