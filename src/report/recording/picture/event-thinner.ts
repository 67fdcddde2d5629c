/**
 * Keeps a run's events within a size. It divides time into intervals, keeps each subject's last event in each interval, and doubles the
 * intervals until the events fit. They are shorter for events of more weight, and near failures and faults. A failure ends an
 * interval, so the state at that moment is the recorded one.
 */
import { partitionPoint } from '../../../util/binary-search.ts'
import type { SelectedEvent } from './event-selection.ts'

const FIRST_INTERVAL_NS = 2 ** 22
/** At this length, the intervals of the heaviest events last for days. */
const LAST_INTERVAL_NS = 2 ** 66
/** Each failure costs a whole state that cannot be thinned. Later ones count as faults. */
const MAX_FAILURES = 8
const NEAR_NS = 1e9
const NEAR_FAILURE_FACTOR = 256
const NEAR_FAULT_FACTOR = 8

export class EventThinner {
  readonly #failuresNs: readonly number[]
  readonly #faultsNs: readonly number[]
  readonly #maxChars: number
  /** By interval, in the order of their arrival. */
  #kept = new Map<string | number, SelectedEvent>()
  #chars = 0
  #added = 0
  /** Zero while all events are kept. */
  #intervalNs = 0

  constructor(failuresNs: readonly number[], faultsNs: readonly number[], maxChars: number) {
    this.#failuresNs = failuresNs.toSorted((a, b) => a - b).slice(0, MAX_FAILURES)
    this.#faultsNs = [...faultsNs, ...failuresNs].sort((a, b) => a - b)
    this.#maxChars = maxChars
  }

  get events(): readonly SelectedEvent[] {
    return [...this.#kept.values()].sort((a, b) => a.time - b.time)
  }

  get chars(): number {
    return this.#chars
  }

  get omitted(): number {
    return this.#added - this.#kept.size
  }

  /** Returns false if the events cannot fit. The caller must then stop. */
  add(event: SelectedEvent): boolean {
    this.#added += 1
    this.#keep({ ...event, weight: event.weight * this.#factorAt(event.time) })
    return this.shrinkTo(this.#maxChars)
  }

  /** Returns whether the events fit now. */
  shrinkTo(maxChars: number): boolean {
    while (this.#chars > maxChars && this.#intervalNs < LAST_INTERVAL_NS) {
      const events = this.#kept.values()
      this.#intervalNs = Math.max(FIRST_INTERVAL_NS, 2 * this.#intervalNs)
      this.#kept = new Map()
      this.#chars = 0
      for (const event of events) this.#keep(event)
    }
    return this.#chars <= maxChars
  }

  #keep(event: SelectedEvent): void {
    const key = this.#intervalNs === 0 ? this.#added : this.#intervalOf(event)
    this.#chars += event.json.length - (this.#kept.get(key)?.json.length ?? 0)
    this.#kept.delete(key)
    this.#kept.set(key, event)
  }

  #intervalOf({ time, subject, weight }: SelectedEvent): string {
    const failuresBefore = countBefore(this.#failuresNs, time)
    return `${failuresBefore} ${weight} ${Math.floor((time * weight) / this.#intervalNs)} ${subject}`
  }

  #factorAt(time: number): number {
    if (isNear(this.#failuresNs, time)) return NEAR_FAILURE_FACTOR
    return isNear(this.#faultsNs, time) ? NEAR_FAULT_FACTOR : 1
  }
}

function countBefore(sortedNs: readonly number[], time: number): number {
  return partitionPoint(sortedNs.length, (at) => (sortedNs[at] ?? 0) < time)
}

function isNear(sortedNs: readonly number[], time: number): boolean {
  const next = sortedNs[countBefore(sortedNs, time - NEAR_NS)]
  return next !== undefined && next <= time + NEAR_NS
}
