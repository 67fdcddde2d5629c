import { partitionPoint } from '../../util/binary-search.ts'
import { IntColumn, NONE } from '../int-column.ts'
import type { Rows, StepTable } from './step-table.ts'
import { findUniqueWrites, WriteClusters } from './write-read-groups.ts'

/** Rows, in no particular order. */
type ZoneWitness = readonly number[]

const MAX_CYCLE_WITNESS = 6

/**
 * The zone test of Gibbons and Korach (1997, section 4), for a key whose written values are unique. Each write forms a cluster with its
 * reads, and cas operations link clusters into chains. A chain precedes another if one of its completions precedes one of the other's
 * invocations; the history is linearizable unless two chains precede each other. The cost is near-linear, regardless of concurrency and
 * indeterminate operations.
 *
 * Returns a small witness, null if the history is linearizable, or undefined if the test does not apply.
 */
export function checkZones(table: StepTable, rows: Rows): ZoneWitness | null | undefined {
  const unique = findUniqueWrites(table, rows)
  return unique === null ? undefined : new ZoneTest(table, rows, new WriteClusters(table, rows, unique)).run()
}

/**
 * A chain is a sequence of clusters in which a cas replaced each value with the next; without cas, it has one cluster. It is named by the
 * cluster that contains its earliest completion.
 */
class ZoneTest {
  readonly #table: StepTable
  readonly #rows: Rows
  readonly #clusters: WriteClusters
  /** For each chain, the cluster that contains its latest invocation. */
  readonly #last: IntColumn

  constructor(table: StepTable, rows: Rows, clusters: WriteClusters) {
    this.#table = table
    this.#rows = rows
    this.#clusters = clusters
    this.#last = new IntColumn(clusters.count)
  }

  run(): ZoneWitness | null {
    const witness = this.#addReads() ?? this.#linkCasChains() ?? this.#checkChains()
    return witness === null ? null : this.#withEvidence(witness.filter((row) => row !== NONE))
  }

  #addReads(): ZoneWitness | null {
    const [table, clusters] = [this.#table, this.#clusters]
    for (const row of this.#rows) {
      if (table.kind(row) !== 'see') continue
      const cluster = clusters.of(table.required(row))
      const writer = clusters.writer.get(cluster)
      // The value was never written, or written only after the read.
      if (cluster === NONE || table.end(row) < table.begin(writer)) return [row, writer]
      clusters.addObservation(cluster, row)
    }
    return null
  }

  #linkCasChains(): ZoneWitness | null {
    const clusters = this.#clusters
    const { writer, next } = clusters
    for (let cluster = 0; cluster < clusters.valueCount; cluster++) {
      if (this.#isRoot(cluster)) continue
      const from = clusters.of(this.#table.required(writer.get(cluster)))
      if (from === NONE) return [writer.get(cluster)]
      // Two cas operations succeeded from a value that was written once.
      if (next.get(from) !== NONE) return [writer.get(from), writer.get(next.get(from)), writer.get(cluster)]
      next.set(from, cluster)
    }
    return null
  }

  /** Whether the cluster starts a chain, because no cas wrote its value. */
  #isRoot(cluster: number): boolean {
    return cluster === 0 || this.#table.kind(this.#clusters.writer.get(cluster)) !== 'swap'
  }

  /** Checks that real-time order within each chain agrees with the order of its cas operations, and then compares the chains. */
  #checkChains(): ZoneWitness | null {
    const clusters = this.#clusters
    const chains = new Int32Array(clusters.count)
    const isChained = new Uint8Array(clusters.valueCount)
    let count = 0
    for (let deletion = clusters.valueCount; deletion < clusters.count; deletion++) {
      chains[count++] = deletion
      this.#last.set(deletion, deletion)
    }
    for (let root = 0; root < clusters.valueCount; root++) {
      if (!this.#isRoot(root)) continue
      let first = root
      let last = root
      isChained[root] = 1
      for (let cluster = clusters.next.get(root); cluster !== NONE; cluster = clusters.next.get(cluster)) {
        if (clusters.firstEnd(cluster) < clusters.lastBegin(last))
          return [...this.#writersBetween(last, cluster), clusters.lastBegun.get(last), clusters.firstEnded.get(cluster)]
        if (clusters.firstEnd(cluster) < clusters.firstEnd(first)) first = cluster
        if (clusters.lastBegin(cluster) > clusters.lastBegin(last)) last = cluster
        isChained[cluster] = 1
      }
      chains[count++] = first
      this.#last.set(first, last)
    }
    const inCycle = isChained.indexOf(0)
    return inCycle === -1 ? this.#findZoneConflict(chains.subarray(0, count)) : this.#casCycleWitness(inCycle)
  }

  #casCycleWitness(start: number): ZoneWitness {
    const { writer, next } = this.#clusters
    const witness = [writer.get(start)]
    for (let at = next.get(start); at !== start && witness.length < MAX_CYCLE_WITNESS; at = next.get(at)) witness.push(writer.get(at))
    return witness
  }

  /**
   * Finds two chains that must each come before the other. In Gibbons and Korach's terms, two forward zones (spans in which a value must be
   * current) overlap, or a backward zone lies inside a forward zone.
   */
  #findZoneConflict(chains: Int32Array): ZoneWitness | null {
    const clusters = this.#clusters
    const isForward = (chain: number): boolean => clusters.firstEnd(chain) < this.#lastBegin(chain)
    // One number holds a forward zone's start and its chain, because sorting with a comparison function would copy the array to the heap.
    const sortKeys = new Float64Array(chains.length)
    let count = 0
    for (const chain of chains) if (isForward(chain)) sortKeys[count++] = (clusters.firstEnd(chain) + 1) * clusters.count + chain
    sortKeys.subarray(0, count).sort()
    // The remainder is computed by hand, because `%` is slow on numbers beyond 32 bits.
    const forward = (at: number): number =>
      (sortKeys[at] as number) - Math.floor((sortKeys[at] as number) / clusters.count) * clusters.count
    for (let at = 1; at < count; at++) {
      if (clusters.firstEnd(forward(at)) < this.#lastBegin(forward(at - 1))) return this.#conflict(forward(at - 1), forward(at))
    }
    for (const chain of chains) {
      if (isForward(chain)) continue
      const sortKey = (this.#lastBegin(chain) + 1) * clusters.count
      const zone = partitionPoint(count, (at) => (sortKeys[at] as number) < sortKey) - 1
      if (zone >= 0 && clusters.firstEnd(chain) < this.#lastBegin(forward(zone))) return this.#conflict(forward(zone), chain)
    }
    return null
  }

  #lastBegin(chain: number): number {
    return this.#clusters.lastBegin(this.#last.get(chain))
  }

  #conflict(a: number, b: number): ZoneWitness {
    const { firstEnded, lastBegun } = this.#clusters
    const isAOlder = firstEnded.get(b) !== NONE && (firstEnded.get(a) === NONE || this.#lastBegin(a) > this.#lastBegin(b))
    const [old, fresh] = isAOlder ? [a, b] : [b, a]
    const writers = [old, fresh].flatMap((chain) => this.#writersBetween(chain, this.#last.get(chain)))
    const rows = [...writers, lastBegun.get(this.#last.get(old)), firstEnded.get(fresh)]
    return firstEnded.get(old) === NONE ? rows : [...rows, firstEnded.get(old), lastBegun.get(this.#last.get(fresh))]
  }

  /** Returns the writes along a chain between two clusters, including both ends. */
  #writersBetween(a: number, b: number): number[] {
    const { writer, next } = this.#clusters
    const writers: number[] = []
    for (let at = a; at !== NONE; at = next.get(at)) {
      writers.push(writer.get(at))
      if (at === b) return writers
    }
    return this.#writersBetween(b, a)
  }

  /** Extends a violation's evidence: for each write with unknown outcome, adds an operation that saw it and so proves it took effect. */
  #withEvidence(witness: ZoneWitness): ZoneWitness {
    const [table, clusters] = [this.#table, this.#clusters]
    const all = new Set(witness)
    for (const row of all) {
      if (!table.isOpen(row)) continue
      const cluster = clusters.of(table.after(row))
      const reader = clusters.seenBy.get(cluster)
      const proof = reader === NONE ? clusters.writer.get(clusters.next.get(cluster)) : reader
      if (proof !== NONE) all.add(proof)
    }
    return [...all]
  }
}
