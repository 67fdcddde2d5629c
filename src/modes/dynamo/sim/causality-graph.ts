/** Records which writes superseded which. The graph is built from clients' reports, independently of the vector clocks under test. */

export interface GraphWrite {
  readonly op: string
  readonly key: string
  /** The value written: null for a delete, undefined if the client computed the value and did not report it. */
  readonly value: string | null | undefined
  /** The write's outcome. With `info`, it may have taken effect or may still do so. */
  readonly outcome: 'ok' | 'info' | 'fail'
  /** The ids of the writes that this write directly supersedes: those in its causal context. */
  readonly over: readonly string[]
}

export class CausalityGraph {
  readonly #writes = new Map<string, GraphWrite>()
  /** For each write, all writes that it superseded directly or transitively. Cached once all of them are known. */
  readonly #ancestorCache = new Map<string, ReadonlySet<string>>()
  readonly #byKey = new Map<string, GraphWrite[]>()
  /** The acknowledged writes of each key that no other acknowledged write is known to supersede. */
  readonly #frontiers = new Map<string, readonly GraphWrite[]>()

  add(write: GraphWrite): void {
    this.#writes.set(write.op, write)
    const ofKey = this.#byKey.getOrInsert(write.key, [])
    ofKey.push(write)
    // Cache the ancestors now, because the cache entries of later writes build on this one.
    this.#ancestors(write.op)
    const candidates = [...this.frontier(write.key), ...(write.outcome === 'ok' ? [write] : [])]
    this.#frontiers.set(
      write.key,
      candidates.filter(({ op }) => !candidates.some((other) => this.isSupersededBy(op, other.op))),
    )
  }

  get(op: string): GraphWrite | undefined {
    return this.#writes.get(op)
  }

  keys(): readonly string[] {
    return [...this.#byKey.keys()]
  }

  writesOf(key: string): readonly GraphWrite[] {
    return this.#byKey.get(key) ?? []
  }

  /** Whether `newer` superseded `older`, directly or transitively. A write does not supersede itself. */
  isSupersededBy(older: string, newer: string): boolean {
    return older !== newer && this.#walk([newer], older) === 'covered'
  }

  isDirectlySupersededBy(older: string, newer: string): boolean {
    return this.#writes.get(newer)?.over.includes(older) ?? false
  }

  /** Whether the write `older` is among the writes `ops`, or was superseded by one of them. */
  covers(ops: Iterable<string>, older: string): boolean {
    return this.#walk(ops, older) === 'covered'
  }

  /** Whether the writes `ops` include or supersede the write `older`; `unknown` if that depends on a write still in progress. */
  coverage(ops: Iterable<string>, older: string): 'covered' | 'uncovered' | 'unknown' {
    return this.#walk(ops, older)
  }

  #walk(ops: Iterable<string>, older: string): 'covered' | 'uncovered' | 'unknown' {
    if (Array.isArray(ops)) {
      if (ops.includes(older) || ops.some((op) => this.#ancestorCache.get(op)?.has(older) === true)) return 'covered'
      if (ops.every((op) => this.#ancestorCache.has(op))) return 'uncovered'
    }
    const visited = new Set<string>(ops)
    if (visited.has(older)) return 'covered'
    const stack = [...visited]
    let unknown = false
    for (let op = stack.pop(); op !== undefined; op = stack.pop()) {
      const all = this.#ancestors(op)
      if (all?.has(older) === true) return 'covered'
      if (all !== null) continue
      const write = this.#writes.get(op)
      if (write === undefined) unknown = true
      for (const parent of write?.over ?? []) {
        if (parent === older) return 'covered'
        if (!visited.has(parent)) {
          visited.add(parent)
          stack.push(parent)
        }
      }
    }
    return unknown ? 'unknown' : 'uncovered'
  }

  /** Returns all writes that `op` superseded, or null if some of them are not known yet. */
  #ancestors(op: string): ReadonlySet<string> | null {
    const cached = this.#ancestorCache.get(op)
    if (cached !== undefined) return cached
    const write = this.#writes.get(op)
    if (write === undefined) return null
    const all = new Set<string>(write.over)
    for (const parent of write.over) {
      const parentAncestors = this.#ancestorCache.get(parent)
      // Use only the parents' cached ancestors, without recursion. This suffices because writes are cached oldest first, as their results
      // arrive.
      if (parentAncestors === undefined) return null
      for (const ancestor of parentAncestors) all.add(ancestor)
    }
    this.#ancestorCache.set(op, all)
    return all
  }

  /** Returns the writes that must survive: the acknowledged ones that no acknowledged write superseded. */
  frontier(key: string): readonly GraphWrite[] {
    return this.#frontiers.get(key) ?? []
  }
}
