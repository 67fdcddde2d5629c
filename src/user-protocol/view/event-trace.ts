/** Keeps the events that the processes of a live run emit. It lives in the lab, so the events survive the restart of a process. */
import type { MachineEvent } from '../../protocol/machine.ts'
import type { EventOrigin, RunObserver } from '../../protocol/mode.ts'
import type { EmittedEvent, Id, TraceEvent } from '../../protocol/public/types.ts'
import { EmittedEvents } from '../rules-and-workload.ts'
import { isEmitted, withoutRuntimeStamp } from './inspected-machine.ts'

export const MAX_TRACE_EVENTS = 200_000
const MAX_TRACE_CHARS = 32_000_000

export class EventTrace implements RunObserver {
  /** A process whose events did not all reach the lab. */
  lossy: Id | null = null
  readonly #events: TraceEvent[] = []
  readonly #distinct = new EmittedEvents()
  /** The number of events received from each incarnation, by `incarnationKey`. */
  readonly #received = new Map<string, number>()
  readonly #crashes = new Map<string, TraceEvent>()
  readonly #droppedTypes = new Set<string>()
  #chars = 0

  onEvent({ id, incarnation, atMs }: EventOrigin, given: MachineEvent): void {
    if (!isEmitted(id, given)) {
      if (given.type === 'events-lost') this.lossy = id
      return
    }
    const key = incarnationKey(id, incarnation)
    this.#received.set(key, (this.#received.get(key) ?? 0) + 1)
    const event = withoutRuntimeStamp(given)
    if (this.#events.length >= MAX_TRACE_EVENTS || this.#chars >= MAX_TRACE_CHARS) {
      this.#droppedTypes.add(event.type)
      return
    }
    this.#chars += JSON.stringify(event).length
    this.#distinct.add(event)
    // The last events of a process may arrive after the news of its death, but they happened before it.
    const crash = this.#crashes.get(key)
    const at = crash === undefined ? this.#events.length : this.#events.lastIndexOf(crash)
    this.#events.splice(at, 0, { ...event, incarnation, atMs: crash?.atMs ?? atMs })
  }

  onCrash({ id, incarnation, atMs }: EventOrigin): void {
    const key = incarnationKey(id, incarnation)
    if (this.#crashes.has(key)) return
    const crash = { type: 'crashed', from: id, incarnation, atMs }
    this.#crashes.set(key, crash)
    this.#events.push(crash)
  }

  /** Notes how many events a process says that it has emitted. They precede its answer on the same channel, so all must have arrived. */
  confirmCount(id: Id, incarnation: number, emitted: number): void {
    if ((this.#received.get(incarnationKey(id, incarnation)) ?? 0) < emitted) this.lossy = id
  }

  of(types: readonly string[]): readonly TraceEvent[] {
    return this.#events.filter(({ type }) => types.includes(type))
  }

  distinct(type: string): readonly EmittedEvent[] {
    return this.#distinct.of(type)
  }

  /** Returns why events of these types may be missing, or null if none is. */
  whyIncomplete(types: readonly string[]): string | null {
    if (this.lossy !== null) return `${this.lossy} emitted events faster than the lab could record them`
    if (!types.some((type) => this.#droppedTypes.has(type))) return null
    return `the trace is full (${MAX_TRACE_EVENTS} events or ${MAX_TRACE_CHARS / 1e6} MB), so later events were not recorded. Run the load for a shorter time`
  }
}

function incarnationKey(id: Id, incarnation: number): string {
  return `${id} ${incarnation}`
}
