/** Evaluates a protocol's rules on global states. Each rule's results are cached, keyed by the parts of the state that it reads. */

import type { World } from '../../protocol/public/types.ts'
import { frozenCopy } from '../../user-protocol/frozen-data.ts'
import { clocksFrom } from '../../user-protocol/process-clocks.ts'
import type { Program } from '../../user-protocol/resolved-definition.ts'
import { type ObservedProcess, toWorld } from '../../user-protocol/rules-and-workload.ts'
import type { Features } from './optional-state-parts.ts'
import type { StateSpace } from './state-space.ts'
import { diskAndMemoryOf } from './transition-types.ts'
import { TupleTable } from './tuple-table.ts'

/** A rule's result cache is emptied at this size, since a rule that reads every process gains little from caching. */
const MAX_MEMO_ROWS = 250_000
const MAX_COPIED_STATES = 20_000

/** Builds the `World` object through which rules read a global state, and records which parts of that state they read. */
export class Worlds {
  readonly #program: Program
  readonly #space: StateSpace
  readonly #features: Features
  readonly #copies = new Map<number, ObservedProcess>()
  /** The arguments of the latest call of `of`. */
  #shown: { readonly tuple: Int32Array; readonly reads: Set<number> } = { tuple: new Int32Array(), reads: new Set() }
  readonly #addClocks = clocksFrom((id, clock) => {
    const { processes } = this.#space
    const at = processes.ids.indexOf(id)
    this.#features.use('clock')
    this.#shown.reads.add(at)
    const { nowMs } = processes.local(this.#shown.tuple[at] ?? 0)
    return clock === 'now' ? nowMs : processes.wallMs(at, nowMs)
  })

  constructor(program: Program, space: StateSpace, features: Features) {
    this.#program = program
    this.#space = space
    this.#features = features
  }

  of(tuple: Int32Array, reads: Set<number>): World {
    const { processes, eventsAt } = this.#space
    const { ids, nodes, settings } = processes
    const events = (type: string): ReturnType<World['events']> => {
      this.#features.use(`event:${type}`)
      reads.add(eventsAt)
      return this.#space.events(tuple).flatMap((event) => (event.type === type ? frozenCopy(event) : []))
    }
    // A process counts as read only once a rule touches its state.
    const observe = (at: number): ObservedProcess => {
      reads.add(at)
      return this.#observe(tuple[at] ?? 0)
    }
    this.#shown = { tuple, reads }
    const lazy = ids.map((id, at) => ({
      id,
      hasLied: false,
      get up(): boolean {
        return observe(at).up
      },
      get disk(): object {
        return observe(at).disk
      },
      get memory(): object {
        return observe(at).memory
      },
    }))
    const views = lazy.map(this.#addClocks)
    return toWorld(this.#program, { nodes, settings, events, processes: () => views })
  }

  #observe(localId: number): ObservedProcess {
    let observed = this.#copies.get(localId)
    if (observed === undefined) {
      const { processes } = this.#space
      const local = processes.local(localId)
      observed = { id: processes.ids[local.process] ?? '', up: local.status === 'up', ...frozenCopy(diskAndMemoryOf(local)) }
      if (this.#copies.size >= MAX_COPIED_STATES) this.#copies.clear()
      this.#copies.set(localId, observed)
    }
    return observed
  }
}

export class MemoisedRule {
  readonly #worlds: Worlds
  readonly #test: (world: World) => boolean
  readonly #reads = new Set<number>()
  #words: number[] = []
  /** A reusable buffer for one cache row: the state tuple's elements that the rule reads, followed by the rule's result. */
  #row = new Int32Array(1)
  #memo = new TupleTable(0, 1)

  constructor(worlds: Worlds, test: (world: World) => boolean) {
    this.#worlds = worlds
    this.#test = test
  }

  test(tuple: Int32Array): boolean {
    const known = this.#memo.find(this.#project(tuple))
    if (known >= 0) return this.#memo.word(known, this.#words.length) === 1
    const result = this.#test(this.#worlds.of(tuple, this.#reads))
    if (this.#reads.size > this.#words.length || this.#memo.size >= MAX_MEMO_ROWS) {
      this.#words = [...this.#reads]
      this.#row = new Int32Array(this.#words.length + 1)
      this.#memo = new TupleTable(this.#words.length, 1)
    }
    this.#row[this.#words.length] = Number(result)
    this.#memo.add(this.#project(tuple))
    return result
  }

  #project(tuple: Int32Array): Int32Array {
    const words = this.#words
    for (let at = 0; at < words.length; at++) this.#row[at] = tuple[words[at] ?? 0] ?? 0
    return this.#row
  }
}
