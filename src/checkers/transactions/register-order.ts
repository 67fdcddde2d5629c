/** Infers a partial order of each register's versions. A register does not show its past, so most of the order rests on assumptions. */

import { IntColumn, NONE } from '../int-column.ts'
import type { Assumption } from './consistency-models.ts'
import type { Findings } from './findings.ts'
import type { VersionOrder } from './graph/dependencies.ts'
import { ALL_KINDS, CycleFinder, Digraph, WW } from './graph/digraph.ts'
import { FINAL_WRITE, OK, READ, type TransactionTable } from './transaction-table.ts'
import { keyText, nameOf, stepsOf, valueText } from './transaction-text.ts'

/** Says that the version of the step `earlier` is not newer than that of the step `later`. */
type Precedes = (earlier: number, later: number) => void

/** `linearizable-keys` gives a pair for each concurrent transaction on a key. This many pairs take about 1 GB. */
const MAX_VERSION_PAIRS = 20_000_000

export class TooManyVersionPairs extends Error {
  static override readonly name = 'TooManyVersionPairs'
}

const SOURCES: Readonly<Record<Assumption, (table: TransactionTable, precedes: Precedes) => void>> = {
  'wfr-keys': readsBeforeWrites,
  'sequential-keys': processOrder,
  'linearizable-keys': realTimeOrder,
}

/** An assumption that contradicts the order so far is reported as `cyclic-versions` and left out. Throws TooManyVersionPairs. */
export function inferRegisterOrder(table: TransactionTable, assumptions: readonly Assumption[], findings: Findings): VersionOrder {
  // Where reads must repeat, a later read of another write is an anomaly by itself.
  const showsWriter = !findings.forbidden.has('internal') && !findings.matchesElle
  const accepted: Assumption[] = []
  for (const assumption of assumptions) {
    const order = new RegisterOrder(table, [...accepted, assumption], showsWriter)
    const cycle = order.findCycle()
    if (cycle === null && assumption === assumptions.at(-1)) return order
    if (cycle === null) accepted.push(assumption)
    else findings.add('cyclic-versions', () => order.describeCycle(cycle))
  }
  return new RegisterOrder(table, accepted, showsWriter)
}

class RegisterOrder implements VersionOrder {
  /** Each edge's label is the index of its assumption, or NONE for an edge from the initial version. */
  readonly graph: Digraph
  readonly showsWriter: boolean
  readonly #table: TransactionTable
  readonly #assumptions: readonly Assumption[]
  /** By edge: the two steps that show it. */
  readonly #earlier = new IntColumn()
  readonly #later = new IntColumn()

  constructor(table: TransactionTable, assumptions: readonly Assumption[], showsWriter: boolean) {
    this.showsWriter = showsWriter
    const { versions } = table
    this.#table = table
    this.#assumptions = assumptions
    this.graph = new Digraph(versions.keyOf.length)
    for (let version = 0; version < versions.keyOf.length; version++)
      this.#add(versions.initialVersion.get(versions.keyOf.get(version)), version, NONE, NONE, NONE)
    for (const [index, assumption] of assumptions.entries())
      SOURCES[assumption](table, (earlier, later) => {
        if (!versions.isInitial(table.version.get(earlier)))
          this.#add(table.version.get(earlier), table.version.get(later), index, earlier, later)
      })
  }

  countsRead(step: number): boolean {
    return this.#table.isExternalRead(step)
  }

  installerOf(version: number): number {
    const table = this.#table
    return table.role.get(table.versions.writeStep.get(version)) === FINAL_WRITE ? table.liveWriterOf(version) : NONE
  }

  reasonFor(edge: number): string {
    const table = this.#table
    const assumption = this.#assumptions[this.graph.label.get(edge)]
    if (assumption === undefined) return 'every key begins as null'
    const steps = [this.#earlier.get(edge), this.#later.get(edge)]
    const [first, second] = steps.map((step) => nameOf(table, table.transactionOf.get(step)))
    const [did, thenDid] = steps.map(
      (step) => `${table.role.get(step) === READ ? 'read' : 'wrote'} ${valueText(table, table.version.get(step))}`,
    )
    if (first === second) return `${first} ${did} and then ${thenDid} (${assumption})`
    const link = assumption === 'sequential-keys' ? `the same process then ran ${second}` : `ended before the start of ${second}`
    return `${first} ${did} and ${link}, which ${thenDid} (${assumption})`
  }

  proofOf(edge: number): number[] {
    return [this.#earlier.get(edge), this.#later.get(edge)].flatMap((step) => (step === NONE ? [] : [this.#table.transactionOf.get(step)]))
  }

  findCycle(): number[] | null {
    const component = this.graph.components(ALL_KINDS)
    for (let edge = this.graph.edges - 1; edge >= 0; edge--)
      if (this.graph.isInside(edge, component)) return new CycleFinder(this.graph).cycleThrough(edge, ALL_KINDS, () => true)
    return null
  }

  describeCycle(edges: readonly number[]): { readonly explanation: string; readonly transactions: readonly number[] } {
    const [table, { from, to }] = [this.#table, this.graph]
    const clauses = edges
      .slice(0, MAX_EXPLAINED_PAIRS)
      .map((edge) => `${valueText(table, from.get(edge))} precedes ${valueText(table, to.get(edge))}, because ${this.reasonFor(edge)}`)
    if (edges.length > clauses.length) clauses.push(`${edges.length - clauses.length} more such pairs close the cycle`)
    return {
      explanation: `the values of key ${keyText(table, from.get(edges[0] ?? NONE))} cannot be put in any consistent order: ${clauses.join('; ')}`,
      transactions: edges.flatMap((edge) => this.proofOf(edge)),
    }
  }

  #add(from: number, to: number, assumption: number, earlier: number, later: number): void {
    if (from === NONE || from === to) return
    if (this.graph.edges >= MAX_VERSION_PAIRS)
      throw new TooManyVersionPairs(
        `the history is too large to check: the chosen assumptions produce more than ${MAX_VERSION_PAIRS} ordered pairs of versions. Use fewer assumptions, or check a shorter history`,
      )
    this.graph.addEdge(from, to, WW, assumption)
    this.#earlier.push(earlier)
    this.#later.push(later)
  }
}

const MAX_EXPLAINED_PAIRS = 8

function readsBeforeWrites(table: TransactionTable, precedes: Precedes): void {
  for (let step = 0; step < table.role.length; step++)
    if (table.isExternalRead(step) && table.finalWrite.get(step) !== NONE) precedes(step, table.finalWrite.get(step))
}

/**
 * Calls `visit` for each key of a committed transaction, with the steps whose versions it began and ended with: its external read or else
 * its final write, and its final write or else that read.
 */
function forEachKey(table: TransactionTable, transaction: number, visit: (key: number, first: number, last: number) => void): void {
  if (table.outcome.get(transaction) !== OK) return
  for (const step of stepsOf(table, transaction)) {
    if (table.previousStep.get(step) !== NONE) continue
    const write = table.finalWrite.get(step)
    visit(table.versions.keyOf.get(table.version.get(step)), table.role.get(step) === READ ? step : write, write === NONE ? step : write)
  }
}

function processOrder(table: TransactionTable, precedes: Precedes): void {
  const lastSteps = new Map<number, Map<number, number>>()
  for (const [transaction, process] of table.process.entries()) {
    const byKey = lastSteps.getOrInsertComputed(process, () => new Map())
    forEachKey(table, transaction, (key, first, last) => {
      precedes(byKey.get(key) ?? NONE, first)
      precedes(first, last)
      byKey.set(key, last)
    })
  }
}

function realTimeOrder(table: TransactionTable, precedes: Precedes): void {
  // By key and version: the last step of each ended transaction that no other ended transaction on that key follows.
  const frontiers = table.versions.keys.map(() => new Map<number, number>())
  table.replay(
    (transaction) =>
      forEachKey(table, transaction, (key, first, last) => {
        for (const step of frontiers[key]?.values() ?? []) precedes(step, first)
        precedes(first, last)
      }),
    (transaction) =>
      forEachKey(table, transaction, (key, _first, last) => {
        const frontier = frontiers[key] ?? new Map<number, number>()
        // The map is in the order of the transactions' ends, so those that this one follows come first.
        for (const [version, step] of frontier) {
          if (table.endOf(table.transactionOf.get(step)) >= table.beginOf(transaction)) break
          frontier.delete(version)
        }
        if (!frontier.has(table.version.get(last))) frontier.set(table.version.get(last), last)
      }),
  )
}
