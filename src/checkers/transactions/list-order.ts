/** Infers the order of each list's versions from its longest read, and finds the anomalies that show in the elements of a list. */

import { IntColumn, NONE } from '../int-column.ts'
import type { Findings } from './findings.ts'
import type { VersionOrder } from './graph/dependencies.ts'
import { Digraph, WW } from './graph/digraph.ts'
import { checkOrigin, type ReadReporter, readReporter } from './read-anomalies.ts'
import { FAIL, OK, READ, type TransactionTable } from './transaction-table.ts'
import { nameOf, resultText, valueText } from './transaction-text.ts'

type DisorderReporter = (step: number, others: readonly number[], rest: () => string) => void

/** A read, and those of its elements whose order counts. */
type ShownOrder = readonly [step: number, elements: readonly number[]]

export function inferListOrder(table: TransactionTable, findings: Findings): VersionOrder {
  const { versions } = table
  const count = versions.keyOf.length
  /** By version: the latest read found to contain it. */
  const seenBy = new IntColumn(count)
  const longestRead = new IntColumn(versions.keys.length)
  const longestLength = new IntColumn(versions.keys.length)
  const reads = maximalReads(table)
  const report = readReporter(table, findings)
  // Where a read may show appends that never commit, only the acknowledged ones have to fit one order.
  const allowsDirtyReads = !findings.forbidden.has('G1a') && !findings.matchesElle
  const isOrdered = (version: number): boolean => !allowsDirtyReads || table.outcome.get(table.writerOf(version)) === OK
  const orderShownBy = (step: number): number[] => versions.elementsOf(table.list.get(step)).filter(isOrdered)
  // Elle lets read-uncommitted have an `incompatible-order`, which a dirty read can cause.
  const reportDisorder: DisorderReporter = (...finding) => report(allowsDirtyReads ? 'cyclic-versions' : 'incompatible-order', ...finding)
  for (const step of reads) {
    const ordered = orderShownBy(step)
    checkElements(table, report, step, seenBy)
    checkAppendOrder(table, reportDisorder, step, ordered, findings.matchesElle)
    const key = versions.keyOf.get(table.version.get(step))
    if (ordered.length <= longestLength.get(key)) continue
    longestRead.set(key, step)
    longestLength.set(key, ordered.length)
  }
  const longestOf = (version: number): number => longestRead.get(versions.keyOf.get(version))
  const longestOrders = versions.keys.map((_, key) => orderShownBy(longestRead.get(key)))
  for (const step of reads) {
    const key = versions.keyOf.get(table.version.get(step))
    if (longestRead.get(key) !== step)
      checkPrefix(table, reportDisorder, [step, orderShownBy(step)], [longestRead.get(key), longestOrders[key] ?? []])
  }

  const graph = new Digraph(count)
  const lastKnown = new IntColumn()
  for (let key = 0; key < versions.keys.length; key++) {
    let previous = versions.initialVersion.get(key)
    for (const version of new Set(longestOrders[key])) {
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

function checkElements(table: TransactionTable, report: ReadReporter, step: number, seenBy: IntColumn): void {
  const text = (version: number): string => valueText(table, version)
  const name = (transaction: number): string => nameOf(table, transaction)
  let aborted = NONE
  for (const version of table.versions.elementsOf(table.list.get(step))) {
    checkOrigin(table, report, step, version)
    const writer = table.writerOf(version)
    if (seenBy.get(version) === step)
      report('duplicate-elements', step, writer === NONE ? [] : [writer], () => `which contains ${text(version)} twice`)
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

/** A list that has an element has the earlier appends of its transaction before it. Elle finds only those that come after it. */
function checkAppendOrder(
  table: TransactionTable,
  report: DisorderReporter,
  step: number,
  elements: readonly number[],
  matchesElle: boolean,
): void {
  const text = (version: number): string => valueText(table, version)
  let places: ReadonlyMap<number, number> | undefined
  for (const [place, version] of elements.entries()) {
    const earlier = previousAppend(table, version)
    if (earlier === NONE || earlier === elements[place - 1]) continue
    places ??= new Map([...elements.entries()].reverse().map(([at, element]) => [element, at]))
    const earlierPlace = places.get(earlier)
    const writer = table.writerOf(version)
    if (earlierPlace === undefined && !matchesElle)
      report(step, [writer], () => `without ${text(earlier)}, which ${nameOf(table, writer)} appended before ${text(version)}`)
    if (earlierPlace !== undefined && earlierPlace > place)
      report(
        step,
        [writer],
        () => `where ${text(version)} precedes ${text(earlier)}, but ${nameOf(table, writer)} appended them the other way round`,
      )
  }
}

/** Returns the version that the writer of `version` appended to the same key before it, or NONE. */
function previousAppend(table: TransactionTable, version: number): number {
  let step = table.previousStep.get(table.versions.writeStep.get(version))
  while (table.role.get(step) === READ) step = table.previousStep.get(step)
  return table.version.get(step)
}

function checkPrefix(table: TransactionTable, report: DisorderReporter, [step, mine]: ShownOrder, [longest, theirs]: ShownOrder): void {
  const at = mine.findIndex((version, i) => version !== theirs[i])
  if (at === -1) return
  const other = table.transactionOf.get(longest)
  const differing = [mine, theirs].map((elements) => elements[at] ?? NONE)
  const writers = differing.map((version) => table.writerOf(version)).filter((writer) => writer !== NONE)
  report(step, [other, ...writers], () => {
    const [a, b] = differing.map((version) => valueText(table, version))
    const isWhole = ([read, { length }]: ShownOrder): boolean => length === table.versions.elementsOf(table.list.get(read)).length
    const element = isWhole([step, mine]) && isWhole([longest, theirs]) ? 'element' : 'committed element'
    return `and ${nameOf(table, other)} as ${resultText(table, longest)}. Neither is a prefix of the other: ${element} ${at + 1} is ${a} in one and ${b} in the other`
  })
}
