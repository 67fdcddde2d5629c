/** Infers the order of each list's versions from its longest read, and finds the anomalies that show in the elements of a list. */

import { IntColumn, NONE } from '../int-column.ts'
import type { Findings } from './findings.ts'
import type { VersionOrder } from './graph/dependencies.ts'
import { Digraph, WW } from './graph/digraph.ts'
import { checkOrigin, type ReadReporter, readReporter } from './read-anomalies.ts'
import { FAIL, OK, READ, type TransactionTable } from './transaction-table.ts'
import { nameOf, resultText, valueText } from './transaction-text.ts'

export function inferListOrder(table: TransactionTable, findings: Findings): VersionOrder {
  const { versions } = table
  const count = versions.keyOf.length
  /** By version: the latest read found to contain it. */
  const seenBy = new IntColumn(count)
  const longestRead = new IntColumn(versions.keys.length)
  const longestLength = new IntColumn(versions.keys.length)
  const reads = maximalReads(table)
  const report = readReporter(table, findings)
  for (const step of reads) {
    const elements = versions.elementsOf(table.list.get(step))
    checkElements(table, report, step, elements, seenBy)
    if (!findings.matchesElle) for (const version of elements) checkEarlierAppend(table, report, step, version, seenBy)
    const key = versions.keyOf.get(table.version.get(step))
    if (elements.length <= longestLength.get(key)) continue
    longestRead.set(key, step)
    longestLength.set(key, elements.length)
  }
  const longestOf = (version: number): number => longestRead.get(versions.keyOf.get(version))
  for (const step of reads)
    if (longestOf(table.version.get(step)) !== step) reportDivergence(table, report, step, longestOf(table.version.get(step)))

  // Where a read may show a write that is never committed, it does not prove that the writer was.
  const allowsDirtyReads = !findings.forbidden.has('G1a') && !findings.matchesElle
  const graph = new Digraph(count)
  const lastKnown = new IntColumn()
  for (let key = 0; key < versions.keys.length; key++) {
    let previous = versions.initialVersion.get(key)
    for (const version of new Set(versions.elementsOf(table.list.get(longestRead.get(key))))) {
      if (allowsDirtyReads && table.outcome.get(table.writerOf(version)) !== OK) continue
      graph.addEdge(previous, version, WW)
      previous = version
    }
    lastKnown.push(previous)
  }
  // An append that nobody read comes after all that were read, in an unknown order among its like.
  for (let version = 0; version < count; version++)
    if (seenBy.get(version) === NONE && !versions.isInitial(version)) graph.addEdge(lastKnown.get(versions.keyOf.get(version)), version, WW)

  return {
    graph,
    countsRead: (step) => table.isCommittedRead(step),
    installerOf: (version) => table.liveWriterOf(version),
    proofOf: (edge) => (longestOf(graph.to.get(edge)) === NONE ? [] : [table.transactionOf.get(longestOf(graph.to.get(edge)))]),
    longestReadOf: longestOf,
    lossOf: (version) => (seenBy.get(version) === NONE ? laterReadOf(table, version) : NONE),
    reasonFor(edge) {
      const later = graph.to.get(edge)
      if (seenBy.get(later) === NONE) return `no read contains ${valueText(table, later)}`
      return `${nameOf(table, table.transactionOf.get(longestOf(later)))} read them in that order`
    },
  }
}

function laterReadOf(table: TransactionTable, version: number): number {
  const { keyOf } = table.versions
  const writer = table.writerOf(version)
  for (let step = table.role.length - 1; step >= 0 && table.outcome.get(writer) === OK; step--) {
    const isOfKey = table.isCommittedRead(step) && keyOf.get(table.version.get(step)) === keyOf.get(version)
    if (isOfKey && table.beginOf(table.transactionOf.get(step)) > table.endOf(writer)) return step
  }
  return NONE
}

/** Returns one read of each list that is no prefix of another. The other reads contain no further elements or orders. */
function maximalReads(table: TransactionTable): number[] {
  const reads = new Map<number, number>()
  for (let step = 0; step < table.role.length; step++) {
    const list = table.list.get(step)
    if (table.isCommittedRead(step) && table.versions.firstExtension.get(list) === NONE && !reads.has(list)) reads.set(list, step)
  }
  return [...reads.values()]
}

function checkElements(table: TransactionTable, report: ReadReporter, step: number, elements: readonly number[], seenBy: IntColumn): void {
  const text = (version: number): string => valueText(table, version)
  const name = (transaction: number): string => nameOf(table, transaction)
  let aborted = NONE
  for (const version of elements) {
    checkOrigin(table, report, step, version)
    const writer = table.writerOf(version)
    const next = nextAppend(table, version)
    if (seenBy.get(version) === step)
      report('duplicate-elements', step, writer === NONE ? [] : [writer], () => `which contains ${text(version)} twice`)
    else if (seenBy.get(next) === step) {
      const rest = (): string => `where ${text(next)} precedes ${text(version)}, but ${name(writer)} appended them the other way round`
      report('incompatible-order', step, [writer], rest)
    }
    seenBy.set(version, step)
    if (table.outcome.get(writer) === FAIL) aborted = version
    if (table.outcome.get(writer) !== OK || aborted === NONE) continue
    const failed = table.writerOf(aborted)
    const rest = (): string =>
      `so ${name(writer)} committed ${text(version)} on top of ${text(aborted)}, although ${name(failed)}, which appended the earlier value, failed`
    report('dirty-update', step, [failed, writer], rest)
    aborted = NONE
  }
}

/** A list that has an element has the earlier appends of its transaction too. */
function checkEarlierAppend(table: TransactionTable, report: ReadReporter, step: number, version: number, seenBy: IntColumn): void {
  let earlier = table.previousStep.get(table.versions.writeStep.get(version))
  while (table.role.get(earlier) === READ) earlier = table.previousStep.get(earlier)
  if (earlier === NONE || seenBy.get(table.version.get(earlier)) === step) return
  const writer = table.writerOf(version)
  const rest = (): string =>
    `without ${resultText(table, earlier)}, which ${nameOf(table, writer)} appended before ${valueText(table, version)}`
  report('incompatible-order', step, [writer], rest)
}

/** Returns the version that the writer of `version` appended to the same key next, or NONE. */
function nextAppend(table: TransactionTable, version: number): number {
  let step = table.nextStep.get(table.versions.writeStep.get(version))
  while (table.role.get(step) === READ) step = table.nextStep.get(step)
  return table.version.get(step)
}

function reportDivergence(table: TransactionTable, report: ReadReporter, step: number, longest: number): void {
  const other = table.transactionOf.get(longest)
  report('incompatible-order', step, [other], () => {
    const [mine = [], theirs = []] = [step, longest].map((read) => table.versions.elementsOf(table.list.get(read)))
    const at = mine.findIndex((version, i) => version !== theirs[i])
    const [a, b] = [mine, theirs].map((elements) => valueText(table, elements[at] ?? NONE))
    return `and ${nameOf(table, other)} as ${resultText(table, longest)}. Neither is a prefix of the other: element ${at + 1} is ${a} in one and ${b} in the other`
  })
}
