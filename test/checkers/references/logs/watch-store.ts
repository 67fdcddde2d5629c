/** A store with revisions and watches, which records them as etcd mode does. */
import type { HistoryEvent } from '../../../../src/history/event-types.ts'
import type { WatchEvent, WatchMessage } from '../../../../src/models/watches.ts'
import type { Random } from '../../../../src/protocol/random.ts'
import type { Answer, Ask, Store } from '../generated-histories.ts'

export const WATCH_FAULTS = [
  'drops an event',
  'drops deletes',
  'resumes too early',
  'resumes too late',
  'reorders events',
  'splits a revision',
  'ignores the prefix',
  'sends the current value',
  'cancels without need',
  'applies a refused write',
  'announces a write twice',
]

const KEYS = ['a1', 'a1', 'a2', 'b1']
const WATCHERS = ['c1', 'c2', 'c9']
const WRITES = ['put', 'put', 'put', 'del', 'cas', 'append', 'add']

export class WatchStore implements Store {
  readonly first: readonly Ask[]
  readonly last: readonly Ask[]
  readonly #random: Random
  readonly #fault: string | null
  readonly #log: WatchEvent[] = []
  /** The next revision of each watch that goes on, and the process that asked last. */
  readonly #cursors = new Map<string, { next: number; process?: number }>()
  #revision = 1
  #serial = 0
  #watchRequests = 0

  constructor(random: Random, fault: string | null) {
    this.#random = random
    this.#fault = fault
    const watch = { f: 'watch', key: 'a' }
    const watchers = WATCHERS.map((client) => ({ ...watch, client }))
    this.first = [...watchers, ...(random.chance(0.7) ? ['a1', 'a2'] : []).map((key) => ({ f: 'put', key, value: '0' }))]
    this.last = new Array(random.pick([0, 1, 1, 1, 2])).fill(watch)
  }

  ask(): Ask {
    if (this.#random.chance(0.45)) return { f: 'watch', key: this.#random.pick(['a', 'a', 'a', 'a1']) }
    const [f, key] = [this.#random.pick(WRITES), this.#random.pick(KEYS)]
    const value = this.#random.chance(0.3) ? '1' : String(++this.#serial)
    return { f, key, value: f === 'del' ? null : f === 'cas' ? [this.#valueOf(key), value] : value }
  }

  apply(invoke: HistoryEvent): Answer {
    return invoke.f === 'watch' ? { value: this.#watch(invoke) } : this.#write(invoke)
  }

  spoil({ f, value, facts }: HistoryEvent): Answer | undefined {
    if (f !== 'watch') return facts === undefined ? undefined : { facts: { revision: this.#revision + 1 } }
    const messages = value as WatchMessage[]
    const at = messages.findLastIndex((message) => 'events' in message)
    const message = messages[at]
    if (message === undefined || !('events' in message)) return undefined
    const [event, ...rest] = message.events as [WatchEvent, ...WatchEvent[]]
    const changed = this.#random.pick([{ value: 'other' }, { value: null }, { key: 'a3' }, { revision: event.revision + 1 }])
    const edits = [
      messages.with(at, { events: rest }),
      messages.toSpliced(at, 0, message),
      messages.with(at, { events: [{ ...event, ...changed }, ...rest] }),
    ]
    return { value: this.#random.pick(edits) }
  }

  #strikes(fault: string, probability = 0.5): boolean {
    return this.#fault === fault && this.#random.chance(probability)
  }

  #valueOf(key: string): string | null {
    return this.#log.findLast((event) => event.key === key)?.value ?? null
  }

  #write({ f, key, value: argument, client }: HistoryEvent): Answer {
    const old = this.#valueOf(String(key))
    const [expected, given] = (f === 'cas' ? argument : [old, argument]) as [string | null, string | null]
    if (expected !== old) return { type: 'fail', error: 'differs', was: old }
    if (f === 'del' && old === null) return { facts: { revision: 0 } }
    const computed = { add: String(Number(old) + Number(given)), append: `${old ?? ''}${given}` }[f]
    const event = { key: String(key), value: computed ?? given }
    // The first two writes share a revision, as those of one transaction do.
    if (client !== 'c9' || this.#log.length === 0) this.#revision++
    const revision = this.#revision
    this.#log.push({ revision, ...event })
    if (this.#strikes('announces a write twice')) this.#log.push({ revision: ++this.#revision, ...event })
    if (client !== 'c9' && this.#strikes('applies a refused write')) return { type: 'fail', error: 'no-leader' }
    return { facts: { revision }, ...(computed !== undefined && { value: computed }) }
  }

  /**
   * Only the watches of `first` go on from one request to the next, because an edit that removes a `start` makes a history unreadable.
   * A new process begins anew, because the messages in a lost answer are gone.
   */
  #watch({ key, client, process }: HistoryEvent): WatchMessage[] {
    const id = `${client} ${key}`
    if (++this.#watchRequests <= WATCHERS.length) {
      this.#cursors.set(id, { next: this.#revision + 1 })
      return [{ start: this.#revision + 1 }]
    }
    const held = this.#cursors.get(id)
    const cursor = (held?.process ?? process) === process ? held?.next : undefined
    let from = cursor ?? this.#random.pick([this.#revision + 1, this.#random.between(1, this.#revision)])
    const messages: WatchMessage[] = cursor === undefined ? [{ start: from }] : []
    const shift = Number(this.#strikes('resumes too late')) - Number(this.#strikes('resumes too early'))
    if (shift !== 0 || this.#random.chance(0.2)) messages.push({ resumed: 'n2' })
    from += shift
    const to = this.#random.chance(0.7) ? this.#revision : this.#random.between(Math.min(from - 1, this.#revision), this.#revision)
    messages.push(...this.#responses(String(key), from, to))
    const next = Math.max(from, to + 1)
    if (held !== undefined) this.#cursors.set(id, { next, process })
    const isNeedless = this.#strikes('cancels without need')
    if (isNeedless || (next < this.#revision && this.#random.chance(0.5))) {
      messages.push({ compacted: isNeedless ? next - this.#random.between(0, 1) : this.#revision })
      this.#cursors.delete(id)
    }
    return messages
  }

  #responses(prefix: string, from: number, to: number): WatchMessage[] {
    const events = this.#log
      .filter(({ revision, key }) => from <= revision && revision <= to && (key.startsWith(prefix) || this.#fault === 'ignores the prefix'))
      .filter(({ value }) => !this.#strikes('drops an event', 0.3) && !(value === null && this.#fault === 'drops deletes'))
      .map((event) => (this.#fault === 'sends the current value' ? { ...event, value: this.#valueOf(event.key) } : event))
    if (this.#strikes('splits a revision')) return events.map((event) => ({ events: [event] }))
    const revisions = [...Map.groupBy(events, ({ revision }) => revision).values()]
    const ordered = this.#strikes('reorders events') ? this.#random.shuffle(revisions) : revisions
    const isBatched = events.length > 0 && this.#random.chance(0.4)
    return (isBatched ? [ordered.flat()] : ordered).map((batch) => ({ events: batch }))
  }
}
