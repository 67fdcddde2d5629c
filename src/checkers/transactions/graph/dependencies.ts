/** Adds the edges that lists and registers have in common to a graph whose first vertices are the transactions. */
import { IntColumn, NONE } from '../../int-column.ts'
import { FAIL, OK, type TransactionTable } from '../transaction-table.ts'
import { type Digraph, ONWARD, PROCESS, REALTIME, RW, WR, WW } from './digraph.ts'

/** What is known about the order of each key's versions. */
export interface VersionOrder {
  /** A graph of versions. An edge says that its target was installed after its source. */
  readonly graph: Digraph
  /** Whether a read gives dependencies. */
  countsRead(step: number): boolean
  /** Whether every other committed read gives a wr edge too. */
  readonly showsWriter?: boolean
  /** Returns the transaction that installed a version, or NONE. */
  installerOf(version: number): number
  /** Explains an edge of `graph` in a clause that follows "because". */
  reasonFor(edge: number): string
  /** Returns the transactions without which a history would not show an edge of `graph`. */
  proofOf?(edge: number): readonly number[]
  /** For a list: returns the step that read the longest list of a version's key, or NONE. */
  longestReadOf?(version: number): number
  /** For a list: returns a read that began after a version's append had committed, if no read contains that version. Otherwise NONE. */
  lossOf?(version: number): number
  /** The dependencies of predicate reads, which are no steps of the table. */
  readonly predicateEdges?: readonly PredicateEdge[]
}

export interface PredicateEdge {
  readonly from: number
  readonly to: number
  readonly kind: 'wr' | 'rw'
  /** The version whose write changed what the predicate matches. */
  readonly version: number
  explain(): string
}

/** Returns the predicate edge that has this label, if it is one. Their labels follow the numbers of the steps. */
export function predicateEdgeOf(table: TransactionTable, order: VersionOrder, kind: number, label: number): PredicateEdge | undefined {
  return kind === WR || kind === RW ? order.predicateEdges?.[label - table.role.length] : undefined
}

/** Up to this many readers, or writers, each reader gets its own edge to each writer. */
const MAX_DIRECT_LINKS = 4

/** Adds the ww, wr and rw edges. The label of a ww edge is the earlier version; that of the others is the reading step. */
export function addDataEdges(graph: Digraph, table: TransactionTable, order: VersionOrder): void {
  for (const [index, { from, to, kind }] of (order.predicateEdges ?? []).entries())
    graph.addEdge(from, to, kind === 'wr' ? WR : RW, table.role.length + index)
  const firstRead = new IntColumn(table.versions.keyOf.length)
  const nextRead = new IntColumn(table.role.length)
  for (let step = 0; step < table.role.length; step++) {
    if (!table.isCommittedRead(step)) continue
    const version = table.version.get(step)
    if (order.countsRead(step) || order.showsWriter === true)
      graph.addEdge(order.installerOf(version), table.transactionOf.get(step), WR, step)
    if (!order.countsRead(step)) continue
    nextRead.set(step, firstRead.get(version))
    firstRead.set(version, step)
  }
  const listedFor = new IntColumn(table.size)
  for (let version = 0; version < firstRead.length; version++) {
    const writers: number[] = []
    for (let edge = order.graph.firstEdge(version); edge !== NONE; edge = order.graph.nextEdge(edge)) {
      const writer = order.installerOf(order.graph.to.get(edge))
      if (writer === NONE || listedFor.get(writer) === version) continue
      listedFor.set(writer, version)
      writers.push(writer)
      graph.addEdge(order.installerOf(version), writer, WW, version)
    }
    const reads: number[] = []
    for (let step = firstRead.get(version); step !== NONE; step = nextRead.get(step)) reads.push(step)
    if (Math.min(reads.length, writers.length) > MAX_DIRECT_LINKS) linkThroughJunctions(graph, table, reads, writers)
    else for (const step of reads) for (const writer of writers) graph.addEdge(table.transactionOf.get(step), writer, RW, step)
  }
}

/**
 * Links every reader to every writer but itself with a linear number of edges. Junction `upTo[i]` reaches writers 0 to i, and junction
 * `onFrom[i]` reaches writer i and all later ones, so a reader that is writer i enters at `upTo[i - 1]` and `onFrom[i + 1]`.
 */
function linkThroughJunctions(graph: Digraph, table: TransactionTable, reads: readonly number[], writers: readonly number[]): void {
  const upTo = writers.map(() => graph.addVertex())
  const onFrom = writers.map(() => graph.addVertex())
  for (const [i, writer] of writers.entries()) {
    for (const next of [writer, upTo[i - 1]]) graph.addEdge(upTo[i] ?? NONE, next ?? NONE, ONWARD)
    for (const next of [writer, onFrom[i + 1]]) graph.addEdge(onFrom[i] ?? NONE, next ?? NONE, ONWARD)
  }
  const places = new Map(writers.map((writer, i) => [writer, i]))
  for (const step of reads) {
    const reader = table.transactionOf.get(step)
    const place = places.get(reader) ?? writers.length
    for (const junction of [upTo[place - 1], onFrom[place + 1]]) graph.addEdge(reader, junction ?? NONE, RW, step)
  }
}

/** Links each committed transaction to the next ones of its process. A transaction with an unknown outcome may take effect at any later time. */
export function addProcessEdges(graph: Digraph, table: TransactionTable): void {
  const lastCommitted = new Map<number, number>()
  for (const [transaction, process] of table.process.entries()) {
    if (table.outcome.get(transaction) === FAIL) continue
    graph.addEdge(lastCommitted.get(process) ?? NONE, transaction, PROCESS)
    if (table.outcome.get(transaction) === OK) lastCommitted.set(process, transaction)
  }
}

/** Links each committed transaction to all that began after it, through a chain of junctions: at most three edges a transaction. */
export function addRealTimeEdges(graph: Digraph, table: TransactionTable): void {
  let junction = NONE
  let hasTargets = true
  table.replay(
    (transaction) => {
      graph.addEdge(junction, transaction, ONWARD)
      hasTargets = true
    },
    (transaction) => {
      if (hasTargets) {
        const next = graph.addVertex()
        graph.addEdge(junction, next, ONWARD)
        junction = next
        hasTargets = false
      }
      graph.addEdge(transaction, junction, REALTIME)
    },
  )
}
