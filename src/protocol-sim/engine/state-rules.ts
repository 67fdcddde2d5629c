/** Evaluates a protocol's rules on the state of the fast engine. A rule runs again only if something that it has ever read differs, or if it read a clock. */
import type { EmittedEvent, Id, Rule, World } from '../../protocol/public/types.ts'
import { DISK, type InternedState, MEMORY, type Part } from '../../user-protocol/interned/state.ts'
import { type Clocks, clocksFrom } from '../../user-protocol/process-clocks.ts'
import { isClientId } from '../../user-protocol/resolved-definition.ts'
import { type ProcessView, toWorld } from '../../user-protocol/rules-and-workload.ts'
import { mixHash } from '../../util/mix-hash.ts'
import type { CallCache } from './call-cache.ts'
import type { ClusterState, Process } from './types.ts'

interface RuleHost {
  readonly cluster: ClusterState
  readonly cache: CallCache
}

export class StateRules {
  readonly #always: readonly CachedRule[]
  readonly #atEnd: readonly CachedRule[]
  readonly #sometimes: readonly CachedRule[]

  constructor(host: RuleHost) {
    const { always, atEnd, sometimes } = host.cache.setup.program.definition
    const cached = (rules: Readonly<Record<string, Rule<World>>> = {}): CachedRule[] =>
      Object.entries(rules).map(([name, rule]) => new CachedRule(host, name, rule))
    this.#always = cached(always)
    this.#atEnd = cached(atEnd)
    this.#sometimes = cached(sometimes)
  }

  /** The number of results that were not in a cache. */
  get evaluations(): number {
    return evaluationsOf(this.#always) + evaluationsOf(this.#atEnd) + evaluationsOf(this.#sometimes)
  }

  /** Whether a rule of `always` has read a clock, so that a step which changes no state may break it. */
  get dependsOnTime(): boolean {
    return this.#always.some(({ clockReads }) => clockReads > 0)
  }

  /** Returns the name of the first rule of `always` that fails or throws. */
  brokenInvariant(): string | null {
    return firstBroken(this.#always)
  }

  brokenEndRule(): string | null {
    return firstBroken(this.#atEnd)
  }

  /** Returns a hash of the rules of `sometimes` that hold; 0 if none does. */
  situations(): number {
    return this.#sometimes.reduce((hash, rule, at) => (rule.holds() ? mixHash(hash, at) : hash), 0)
  }
}

function firstBroken(rules: readonly CachedRule[]): string | null {
  for (const rule of rules) if (!rule.holds()) return rule.name
  return null
}

function evaluationsOf(rules: readonly CachedRule[]): number {
  return rules.reduce((sum, { evaluations }) => sum + evaluations, 0)
}

/** Returns the servers and events as a guarantee sees them. */
export function serversWorld({ cluster, cache }: RuleHost): World {
  const { program, ids, nodes, settings } = cache.setup
  const addClocks = clocksFrom((id, clock) => readClock({ cluster, cache }, id, clock))
  const views = cluster.processes.map(({ index, isUp, hasLied, state }) => {
    return addClocks({ id: ids[index] as Id, up: isUp, hasLied, disk: state.items[DISK].plain, memory: state.items[MEMORY].plain })
  })
  const servers = views.filter(({ id }) => !isClientId(id))
  return toWorld(program, { nodes, settings, processes: () => servers, events: (type) => eventsOf(cluster, type) })
}

function readClock({ cluster, cache }: RuleHost, id: Id, clock: keyof Clocks): number {
  return (cluster.processes[cache.setup.ids.indexOf(id)] as Process).clock.readMs(clock, cluster.nowUs)
}

function eventsOf({ lastEvent }: ClusterState, type: string): EmittedEvent[] {
  const events: EmittedEvent[] = []
  for (let entry = lastEvent; entry !== null; entry = entry.previous) {
    const event = entry.event.plain as EmittedEvent
    if (entry.isDistinct && event.type === type) events.push(event)
  }
  return events.reverse()
}

/** Results are found by a hash. A collision can hide a violation in one state, or give a candidate that the simulator refuses. */
class CachedRule {
  readonly name: string
  evaluations = 0
  clockReads = 0
  readonly #host: RuleHost
  readonly #rule: Rule<World>
  readonly #world: World
  readonly #results = new Map<number, boolean>()
  /** Empty until the rule asks for the processes. */
  #watches: readonly ProcessWatch[] = []
  #readsEvents = false

  constructor(host: RuleHost, name: string, rule: Rule<World>) {
    const { program, ids, nodes, settings } = host.cache.setup
    const watches = ids.map((_, index) => new ProcessWatch(host, index))
    const addClocks = clocksFrom((id, clock) => {
      this.clockReads++
      return readClock(host, id, clock)
    })
    this.name = name
    this.#host = host
    this.#rule = rule
    this.#world = toWorld(program, {
      nodes,
      settings,
      processes: () => {
        this.#watches = watches
        return watches.map((watch) => addClocks(watch.view()))
      },
      events: (type) => {
        this.#readsEvents = true
        return eventsOf(host.cluster, type)
      },
    })
  }

  holds(): boolean {
    const known = this.#results.get(this.#key())
    if (known !== undefined) return known
    const { clockReads } = this
    const result = this.#evaluate()
    // The key has no time, and a time would seldom recur.
    if (this.clockReads === clockReads) this.#results.set(this.#key(), result)
    return result
  }

  #evaluate(): boolean {
    this.evaluations++
    try {
      return this.#rule(this.#world) === true
    } catch {
      return false
    }
  }

  #key(): number {
    let key = this.#readsEvents ? mixHash(1, this.#host.cluster.lastEvent?.hash ?? 0) : 0
    for (const watch of this.#watches) key = mixHash(key, watch.hash())
    return key
  }
}

/** Shows one process to one rule, and remembers the fields that the rule has read. */
class ProcessWatch {
  readonly #host: RuleHost
  readonly #index: number
  readonly #fields: { readonly part: Part; readonly key: string }[] = []
  readonly #diskTraps = this.#trapsOf(DISK)
  readonly #memoryTraps = this.#trapsOf(MEMORY)
  /** The state for which `#hash` was computed. */
  #hashed: InternedState | null = null
  #hash = 0

  constructor(host: RuleHost, index: number) {
    this.#host = host
    this.#index = index
  }

  view(): Omit<ProcessView, keyof Clocks> {
    const { isUp, hasLied, state } = this.#host.cluster.processes[this.#index] as Process
    const disk = new Proxy(state.items[DISK].plain, this.#diskTraps)
    const memory = new Proxy(state.items[MEMORY].plain, this.#memoryTraps)
    return { id: this.#host.cache.setup.ids[this.#index] as Id, up: isUp, hasLied, disk, memory }
  }

  hash(): number {
    const { isUp, hasLied, state } = this.#host.cluster.processes[this.#index] as Process
    if (state !== this.#hashed) {
      const { table } = this.#host.cache
      this.#hashed = state
      this.#hash = mixHash(state.items[DISK].shape.id, state.items[MEMORY].shape.id)
      for (const { part, key } of this.#fields) this.#hash = mixHash(this.#hash, table.hashOf(state.items[part].get(key)))
    }
    return this.#hash ^ (isUp ? 1 : 0) ^ (hasLied ? 2 : 0)
  }

  #trapsOf(part: Part): ProxyHandler<object> {
    const read = new Set<string>()
    return {
      get: (fields, key: string) => {
        if (!read.has(key)) {
          read.add(key)
          this.#fields.push({ part, key })
          this.#hashed = null
        }
        return fields[key as never]
      },
    }
  }
}
