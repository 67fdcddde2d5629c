/** Guesses the configuration of each node in a protocol whose membership changes: the last list of node ids on its disk. */
import type { Id } from '../../protocol/public/types.ts'
import type { Random } from '../../protocol/random.ts'
import { DISK } from '../../user-protocol/interned/state.ts'
import { type Composite, isComposite } from '../../user-protocol/interned/values.ts'
import { isKeyValue } from '../../user-protocol/resolved-definition.ts'
import { mixHash } from '../../util/mix-hash.ts'
import { NONE } from '../engine/types.ts'
import type { Scope } from './scope.ts'

export class Memberships {
  readonly #scope: Scope
  /** Only an operation of the protocol's own, or a helper, is taken to change the membership. Other lists of nodes are mostly votes. */
  readonly #mayChange: boolean
  readonly #known = new Map<Composite, readonly number[]>()

  constructor(scope: Scope) {
    const { program } = scope.engine.setup
    this.#scope = scope
    this.#mayChange = program.helpers.length > 0 || Object.keys(program.operations).some((f) => !isKeyValue(program, f))
  }

  /** Returns the members as this process knows them; none if its disk lists none. */
  of(process: number): readonly number[] {
    return this.#mayChange ? this.#lastListIn(this.#scope.engine.process(process).state.items[DISK]) : NONE
  }

  /** Hashes the sizes of the servers' configurations, and how much they overlap. Returns 0 if no server has one. */
  hash(): number {
    if (!this.#mayChange) return 0
    const all = this.#scope.servers.map((server) => this.of(server))
    const overlaps = new Set<number>()
    for (const own of all.filter(({ length }) => length > 0))
      for (const other of all) overlaps.add(mixHash(mixHash(own.length, other.length), own.filter((node) => other.includes(node)).length))
    return [...overlaps].reduce((hash, overlap) => hash ^ overlap, 0)
  }

  /** Returns two disjoint sets of nodes, of which each is a majority in the configuration of its first node. Null if there are none. */
  findDisjointQuorums(random: Random): readonly (readonly number[])[] | null {
    const nodes = this.#mayChange ? random.shuffle(this.#scope.nodes) : []
    // Majorities of all nodes always overlap, and trying each pair is slow in a large cluster.
    if (nodes.every((node) => this.of(node).length === 0)) return null
    for (const first of nodes)
      for (const second of nodes.filter((node) => node !== first)) {
        const rivals = this.of(second)
        const others = nodes.filter((node) => node !== first && node !== second)
        const own = this.quorumOf(
          first,
          others.toSorted((a, b) => Number(rivals.includes(a)) - Number(rivals.includes(b))),
        )
        const rest = others.filter((node) => own?.includes(node) === false)
        if (own !== null && this.quorumOf(second, rest) !== null) return [own, [second, ...rest]]
      }
    return null
  }

  /** Returns the node and the first of the others that give it a majority, or null if they are too few. */
  quorumOf(node: number, others: readonly number[]): readonly number[] | null {
    const voters = this.of(node).length > 0 ? this.of(node) : this.#scope.nodes
    const needed = Math.floor(voters.length / 2) + Number(!voters.includes(node))
    const found = others.filter((other) => other !== node && voters.includes(other)).slice(0, needed)
    return found.length < needed ? null : [node, ...found]
  }

  #lastListIn(value: Composite): readonly number[] {
    let members = this.#known.get(value)
    if (members !== undefined) return members
    const { nodes } = this.#scope.engine.setup
    const isList = value.shape.kind === 'array' && value.items.every((item) => nodes.includes(item as Id))
    members = isList ? value.items.map((item) => nodes.indexOf(item as Id)) : NONE
    for (let at = value.items.length - 1; at >= 0 && members.length === 0; at--) {
      const item = value.items[at]
      if (isComposite(item)) members = this.#lastListIn(item)
    }
    this.#known.set(value, members)
    return members
  }
}
