/**
 * What Dynamo may lose, and what not: an acknowledged write is somewhere until something replaced it, or until every disk that had it is
 * gone. Whether one write replaced another the oracle graph decides.
 */
import type { EndpointId } from '../machine/contract.ts'
import { SECOND } from '../machine/time.ts'
import type { Ring } from '../modes/dynamo/ring/ring.ts'
import type { DynamoOptions } from '../modes/dynamo/settings.ts'
import type { Copy } from '../modes/dynamo/versions.ts'
import { Awake } from './dynamo-awake.ts'
import { Disks } from './dynamo-disks.ts'
import type { Graph, GraphWrite } from './dynamo-graph.ts'
import { opsOf, type Records } from './dynamo-records.ts'
import type { Rings } from './dynamo-rings.ts'
import { Violation } from './monitor.ts'

/**
 * So long a node may go by what a home confirmed, though that home has lost its disk since: ten seconds by its own rule, and a session that was
 * under way when the disk was lost.
 */
const WORD_HOLDS_US = 20 * SECOND
/** The same for a hint: its holder hears an answer for a second after it asked, and may take its turn late. */
const HANDED_HOLDS_US = 2 * SECOND

/** A copy that no longer has an acknowledged write, and whose writes are not all answered yet: it is judged once they are. */
interface Suspicion {
  readonly node: EndpointId
  readonly old: string
  readonly ops: readonly string[]
  readonly how: string
}

/** How many nodes an acknowledged write was to reach, and the monitor's era when it was asked. */
export interface Answered {
  readonly needed: number
  readonly era: number
}

export class Losses {
  readonly #nodes: ReadonlyMap<EndpointId, Records>
  readonly #options: DynamoOptions
  readonly #graph: Graph
  readonly #disks: Disks
  /** Deletes whose tombstone somebody dropped. */
  readonly #reaped = new Set<string>()
  readonly #suspicions = new Map<string, Suspicion[]>()
  /** By node and key: the era in which it let the key go last. */
  readonly #let = new Map<string, number>()
  /** By node and key: the writes that it had on its disk as hints, and has handed on. */
  readonly #handedOn = new Map<string, Set<string>>()
  /** By node: the writes that went with its disk. */
  readonly #wentWith = new Map<EndpointId, Set<string>>()
  readonly #rings: Rings
  readonly #awake = new Awake()
  #era = 0
  /** When a disk was lost or a process ended last. */
  #lossEra = 0

  constructor(nodes: ReadonlyMap<EndpointId, Records>, options: DynamoOptions, graph: Graph, rings: Rings) {
    this.#nodes = nodes
    this.#options = options
    this.#graph = graph
    this.#rings = rings
    this.#disks = new Disks([...nodes.values()], graph)
  }

  /** Counts disks lost, processes that ended, and keys that a node let go. */
  get era(): number {
    return this.#era
  }

  /** How many writes nobody is to blame for. */
  get excused(): number {
    return this.#disks.excused
  }

  /** Lww loses by design; the paper's clock has its hole, so only a merge may not lose: that is judged by its own checks. */
  get losesNothing(): boolean {
    return this.#options.versions === 'dotted' || this.#options.versions === 'merged'
  }

  isExcused(op: string): boolean {
    return this.#disks.isExcused(op)
  }

  wasHomeless(op: string): boolean {
    return this.#disks.wasHomeless(op)
  }

  wasReaped(op: string): boolean {
    return this.#graph.covers(this.#reaped, op)
  }

  // -- what happened

  stepped(node: EndpointId, nowUs: number): void {
    this.#awake.stepped(node, nowUs)
  }

  /** What a node only held in memory is gone: where the mode allows that, what no disk has is nobody's fault. */
  crashed(): void {
    this.#lossEra = ++this.#era
    if (this.#options.durability === 'all') return
    this.#disks.excuseWhatNoneHas(this.#graph.keys().flatMap((key) => this.#graph.frontier(key).map(({ op }) => [key, op] as const)))
  }

  wiped(node: Records): void {
    const had = this.#onDisk(node)
    this.#lossEra = ++this.#era
    node.wipe(this.#era)
    this.#awake.mark(node.node)
    const gone = this.#wentWith.get(node.node) ?? new Set()
    this.#wentWith.set(node.node, gone)
    for (const [, op] of had) gone.add(op)
    this.#disks.excuseWhatNoneHas(had)
  }

  /** Its writes, and the acknowledged ones that a write there may have replaced whose client still waits: nobody knows yet what it replaced. */
  #onDisk(node: Records): readonly (readonly [key: string, op: string])[] {
    const ops = new Map<string, string[]>()
    for (const [key, { op }] of node.everything()) ops.set(key, [...(ops.get(key) ?? []), op])
    return [...ops].flatMap(([key, own]) => {
      const under = this.#graph.frontier(key).filter(({ op }) => this.#graph.coverage(own, op) === 'unknown')
      return [...own, ...under.map(({ op }) => op)].map((op) => [key, op] as const)
    })
  }

  /** A client was told what became of its write: the graph has it now. */
  answered(write: GraphWrite, how: Answered): void {
    if (write.outcome === 'ok' && this.losesNothing) this.#isDurable(write, how)
    const waiting = this.#suspicions.get(write.key) ?? []
    this.#suspicions.delete(write.key)
    for (const suspicion of waiting) this.#lost(write.key, suspicion)
  }

  /** What a copy had it keeps, or has what replaced it. */
  keeps(node: EndpointId, key: string, before: Copy, after: Copy, what: string): void {
    if (!this.losesNothing) return
    const ops = opsOf(after)
    for (const old of new Set(opsOf(before)))
      if (!ops.includes(old)) this.#lost(key, { node, old, ops, how: `its ${what} went from ${opsOf(before)} to ${ops}` })
  }

  #lost(key: string, suspicion: Suspicion): void {
    const { node, old, ops, how } = suspicion
    const coverage = this.#graph.coverage(ops, old)
    if (this.#graph.get(old)?.outcome === 'fail' || coverage === 'covered') return
    if (coverage === 'unknown' || this.#graph.get(old) === undefined) {
      const waiting = this.#suspicions.get(key) ?? []
      waiting.push(suspicion)
      this.#suspicions.set(key, waiting)
      return
    }
    throw new Violation('no acknowledged write lost', `${node} lost ${old} of ${key}, which nothing there replaced: ${how}`)
  }

  /** Its record that it keeps the key no longer is written. */
  dropped(node: Records, key: string, before: Copy | null): void {
    this.#let.set(`${node.node} ${key}`, ++this.#era)
    if (before !== null) this.#mayDrop(node, key, before)
  }

  /** Its record that the hint is no longer needed is written. */
  hintGone(holder: Records, key: string, home: EndpointId, before: Copy): void {
    const { node } = holder
    const synced = holder.synced.hints.get(key)?.get(home)
    if (synced !== undefined)
      this.#handedOn.set(`${node} ${key}`, new Set([...(this.#handedOn.get(`${node} ${key}`) ?? []), ...opsOf(synced)]))
    const ring = this.#ringOf(holder)
    // What is for a home that is none any more went to those that are.
    const asked = [home, ...(ring?.homes(ring.partitionOf(key)) ?? [])]
    this.#excuseConfirmed(
      key,
      before,
      asked.filter((one) => this.#awake.since(one, node) <= HANDED_HOLDS_US),
    )
    this.#areElsewhere(node, key, before, `confirmed its hint for ${home}`)
  }

  // -- what must hold

  /** Of tombstones only: reaped. All else: the homes have it. */
  #mayDrop(node: Records, key: string, before: Copy): void {
    if (before.versions.every(({ value }) => value === null)) {
      for (const { op } of before.versions) this.#reaped.add(op)
      return
    }
    const ring = this.#ringOf(node)
    if (ring === null || !this.losesNothing || this.#options.durability !== 'all') return
    const homes = ring.homes(ring.partitionOf(key))
    const lost = homes.filter((home) => this.#awake.since(home, node.node) <= WORD_HOLDS_US)
    for (const home of homes) {
      const has = this.#nodes.get(home)
      if (home === node.node || has === undefined || lost.includes(home) || this.#let.has(`${home} ${key}`)) continue
      for (const op of opsOf(before)) {
        if (this.#mustBeSomewhere(key, op) && this.#disks.holds(has, key, op) === 'uncovered')
          throw new Violation('source deletes last', `${node.node} dropped ${key} before its home ${home} had ${op} on its disk`)
      }
    }
    this.#excuseConfirmed(key, before, lost)
    this.#areElsewhere(node.node, key, before, 'dropped it')
  }

  /** A home confirmed it, and then lost its disk: its word was already on the way, or had just come. */
  #excuseConfirmed(key: string, before: Copy, lost: readonly EndpointId[]): void {
    const confirmed = opsOf(before).filter((op) => lost.some((home) => this.#graph.covers(this.#wentWith.get(home) ?? new Set(), op)))
    this.#disks.excuseWhatNoneHas(confirmed.map((op) => [key, op] as const))
  }

  #areElsewhere(node: EndpointId, key: string, before: Copy, how: string): void {
    if (!this.losesNothing || this.#options.durability !== 'all') return
    for (const op of opsOf(before))
      if (this.#mustBeSomewhere(key, op) && !this.#disks.someHolds(key, op))
        throw new Violation('no acknowledged write lost', `${op} of ${key} is on no disk any more: ${node} ${how}`)
  }

  #isDurable({ op, key }: GraphWrite, { needed, era }: Answered): void {
    if (this.#options.durability !== 'all') {
      // A buffer that was lost since it was asked may have been the only one that had it.
      if (this.#lossEra > era) this.#disks.excuseWhatNoneHas([[key, op]])
      return
    }
    const having = [...this.#nodes.values()].filter(
      (node) => this.#disks.holds(node, key, op) !== 'uncovered' || this.#hadIt(node, key, era) || this.#hasHandedOn(node, key, op),
    )
    if (having.length < needed && !this.isExcused(op))
      throw new Violation(
        'durable before reply',
        `${op} of ${key} was acknowledged for ${needed} nodes, but only ${having.map(({ node }) => node).join(' ') || 'none'} had it on a disk`,
      )
  }

  /** Since it was asked the node has lost its disk, or let the key go. */
  #hadIt(node: Records, key: string, era: number): boolean {
    return Math.max(node.wipedEra, this.#let.get(`${node.node} ${key}`) ?? 0) > era
  }

  /** A stand-in may be done before the client hears of its write. One that leaves may give its hint to a node that has the write already. */
  #hasHandedOn({ node }: Records, key: string, op: string): boolean {
    return this.#graph.coverage(this.#handedOn.get(`${node} ${key}`) ?? [], op) !== 'uncovered'
  }

  #mustBeSomewhere(key: string, op: string): boolean {
    const top = this.#graph.frontier(key).some((write) => write.op === op)
    return top && !this.isExcused(op) && !this.wasReaped(op)
  }

  /** As the node's own map says; null if it never wrote one. */
  #ringOf(node: Records): Ring | null {
    const { history } = node
    return history === null ? null : this.#rings.of(history)
  }
}
