/** A store that keeps concurrent writes as siblings, with clients that record versions as those of Dynamo mode do. */
import type { HistoryEvent } from '../../../../src/history/event-types.ts'
import type { Random } from '../../../../src/protocol/random.ts'
import type { Answer, Ask, Store } from '../generated-histories.ts'

export const SIBLING_FAULTS = [
  'drops a write',
  'last write wins',
  'reads an old state',
  'hides a sibling',
  'keeps what a write supersedes',
  'resurrects a version',
  'forgets all at a restart',
  'applies a refused write',
  'returns a version of another key',
  'corrupts a value',
]

const MIXES = [
  ['get', 'put'],
  ['get', 'get', 'put', 'put', 'del'],
  ['get', 'get', 'get', 'put', 'put', 'del', 'append', 'resolve'],
]

export class SiblingStore implements Store {
  readonly last: readonly Ask[]
  readonly #random: Random
  readonly #fault: string | null
  readonly #kinds: readonly string[]
  /** The value of each version. That of a tombstone is null. */
  readonly #values = new Map<string, string | null>()
  readonly #contexts = new Map<string, readonly string[]>()
  /** The key's versions after each change. */
  readonly #states: (readonly string[])[] = [[]]
  /** Writes whose client has given up, and which are still on their way. */
  readonly #delayed: (() => void)[] = []
  /** Clients that this store has timed out. The generator does not know that, so the store gives them their new processes. */
  readonly #timedOut = new Set<string>()
  #nextProcess = 100
  #serial = 0

  constructor(random: Random, fault: string | null) {
    this.#random = random
    this.#fault = fault
    this.#kinds = random.pick(MIXES)
    this.last = new Array(random.pick([0, 1, 1, 1, 1, 2])).fill({ f: 'get', key: 'x', final: true })
  }

  ask(client: string): Ask {
    const f = this.#random.pick(this.#kinds)
    const hasText = f === 'put' || f === 'append' || (f === 'resolve' && this.#random.chance(0.5))
    const ask = { f, key: 'x', value: hasText ? `v${++this.#serial}` : null }
    return this.#timedOut.has(client) ? { ...ask, process: this.#nextProcess++ } : ask
  }

  apply(invoke: HistoryEvent): Answer {
    const { f, value, client = '' } = invoke
    if (this.#random.chance(0.3)) this.#delayed.shift()?.()
    if (this.#strikes('forgets all at a restart', 0.2)) this.#states.push([])
    if (this.#random.chance(0.2) && this.#valuesOf(this.#current).length === 0) this.#states.push([])
    if (f === 'get') return this.#random.chance(0.03) ? { type: 'fail', error: 'no-quorum' } : this.#get(client)
    if (f === 'put' || f === 'del') return this.#write(invoke, value as string | null, [])
    const seen = this.#current
    if (value === null && seen.length < 2) return this.#get(client)
    this.#remember(client, seen)
    const merged = this.#valuesOf(seen).join()
    return this.#write(invoke, f === 'append' ? `${merged}${value}` : ((value as string | null) ?? (merged || null)), seen)
  }

  spoil({ lineage }: HistoryEvent): Answer | undefined {
    if (lineage?.seen === undefined || lineage.made !== undefined || this.#values.size === 0) return undefined
    const { seen } = lineage
    const name = this.#random.pick([...this.#values.keys()])
    return this.#show(seen.includes(name) ? seen.filter((other) => other !== name) : this.#random.pick([[...seen, name], [name]]))
  }

  get #current(): readonly string[] {
    return this.#states.at(-1) ?? []
  }

  #strikes(fault: string, probability = 0.5): boolean {
    return this.#fault === fault && this.#random.chance(probability)
  }

  #get(client: string): Answer {
    if (this.#strikes('resurrects a version')) this.#states.push([...new Set([...this.#current, ...this.#random.pick(this.#states)])])
    let seen = this.#strikes('reads an old state', 0.8) ? this.#random.pick(this.#states) : this.#current
    if (this.#strikes('hides a sibling')) seen = this.#random.shuffle(seen).slice(1)
    this.#remember(client, seen)
    if (this.#strikes('returns a version of another key', 0.3)) return { value: 'other', lineage: { seen: ['c7.1'] } }
    if (seen.length > 0 && this.#strikes('corrupts a value', 0.3)) return { ...this.#show(seen), value: 'garbage' }
    return this.#show(seen)
  }

  #write({ f, client = '' }: HistoryEvent, value: string | null, seen: readonly string[]): Answer {
    const made = `${client}.${++this.#serial}`
    const isBlind = f === 'append' || f === 'resolve' || this.#random.chance(0.25)
    const over = isBlind ? seen : (this.#contexts.get(client) ?? [])
    const lineage = { made, over, ...(seen.length > 0 && { seen }) }
    const store = (): void => this.#store(made, over)
    this.#values.set(made, value)
    const isRefusalWrong = this.#strikes('applies a refused write')
    if (isRefusalWrong) store()
    if (isRefusalWrong || this.#random.chance(0.03)) return { type: 'fail', error: 'no-quorum' }
    if (this.#random.chance(0.1)) {
      this.#delayed.push(store)
      this.#timedOut.add(client)
      return { type: 'info', error: 'timeout', lineage }
    }
    if (!this.#strikes('drops a write')) store()
    if (!isBlind) this.#contexts.delete(client)
    this.#remember(client, [made])
    return { value, lineage }
  }

  #store(made: string, over: readonly string[]): void {
    const superseded = this.#strikes('keeps what a write supersedes') ? [] : over
    const siblings = this.#fault === 'last write wins' ? [] : this.#current.filter((name) => !superseded.includes(name))
    this.#states.push([...siblings, made])
  }

  #remember(client: string, names: readonly string[]): void {
    this.#contexts.set(client, [...new Set([...(this.#contexts.get(client) ?? []), ...names])])
  }

  #valuesOf(names: readonly string[]): string[] {
    return [...new Set(names.flatMap((name) => this.#values.get(name) ?? []))].sort()
  }

  #show(seen: readonly string[]): Answer {
    const values = this.#valuesOf(seen)
    return { value: values.length > 1 ? values : (values[0] ?? null), lineage: { seen } }
  }
}
