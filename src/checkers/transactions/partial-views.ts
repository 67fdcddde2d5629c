/**
 * Finds the anomalies of the levels between read-committed and consistent-view, in which a transaction sees only a part of another. Each is
 * also a cycle with one rw edge, so the stronger levels need no search for them.
 */
import { NONE } from '../int-column.ts'
import type { Findings } from './findings.ts'
import { addDataEdges, type VersionOrder } from './graph/dependencies.ts'
import { CycleFinder, Digraph, PROCESS, WR, WW } from './graph/digraph.ts'
import { FINAL_WRITE, OK, READ, type TransactionTable } from './transaction-table.ts'
import { keyText, nameOf, readClause, stepsOf, valueText, wroteVerb } from './transaction-text.ts'

/** The read `step` must show the write `missed` or a later one, because its transaction has seen that writer at the step `seenAt`. */
interface Obligation {
  readonly step: number
  readonly missed: number
  readonly seenAt: number
}

/** The kind of an edge that an obligation adds. This graph has no process edges of its own. */
const OBLIGED = PROCESS

export function findPartialViews(table: TransactionTable, order: VersionOrder, findings: Findings): void {
  const { forbidden } = findings
  if (forbidden.has('G-single-item')) return
  if (forbidden.has('lost-update') && table.kind === 'list-append') findOvertakenAppends(table, order, findings)
  // Where reads must repeat, two values of a register are already an `internal` anomaly.
  else if (forbidden.has('lost-update') && !forbidden.has('internal')) findOvertakenReads(table, findings)
  // Under monotonic atomic view only the reads after the first sight are bound (Bailis et al., 2013: "observed transaction vanishes").
  const type = ['fractured-read', 'OTV'].find((name) => forbidden.has(name))
  if (type === undefined) return
  const report = (obligation: Obligation, others: readonly number[]): void =>
    findings.add(type, () => ({ explanation: explain(table, obligation), transactions: [...proofOf(table, order, obligation), ...others] }))
  const open: Obligation[] = []
  for (let transaction = 0; transaction < table.size; transaction++)
    for (const obligation of obligationsOf(table, order, transaction, type === 'OTV', forbidden.has('lost-update'))) {
      if (table.kind === 'list-append' || table.versions.isInitial(table.version.get(obligation.step))) report(obligation, [])
      else open.push(obligation)
    }
  if (open.length > 0) findUnmetObligation(table, order, open, report)
}

/** Yields the reads of a committed transaction that do not show the write of another one which it has seen. */
function* obligationsOf(
  table: TransactionTable,
  order: VersionOrder,
  transaction: number,
  isMonotonic: boolean,
  seesOverwritten: boolean,
): Iterable<Obligation> {
  if (table.outcome.get(transaction) !== OK) return
  const steps = stepsOf(table, transaction)
  const reads = new Map(steps.filter((step) => table.role.get(step) === READ).map((step) => [step, new Set(versionsAt(table, step))]))
  if (reads.size === 0) return
  const seenAt = new Map<number, number>()
  for (const step of steps) {
    const versions = reads.get(step) ?? (seesOverwritten ? appendedAfter(table, order, step) : [])
    for (const writer of [...versions].map((version) => table.liveWriterOf(version)))
      if (writer !== NONE && writer !== transaction && !seenAt.has(writer)) seenAt.set(writer, step)
  }
  const readsByKey = Map.groupBy(reads.keys(), (step) => keyAt(table, step))
  for (const [writer, first] of seenAt)
    for (const missed of stepsOf(table, writer))
      for (const step of table.role.get(missed) === FINAL_WRITE ? (readsByKey.get(keyAt(table, missed)) ?? []) : []) {
        const isOwn = table.kind === 'rw-register' && table.writerOf(table.version.get(step)) === transaction
        if (!isOwn && (!isMonotonic || step >= first) && !reads.get(step)?.has(table.version.get(missed)))
          yield { step, missed, seenAt: first }
      }
}

function keyAt(table: TransactionTable, step: number): number {
  return table.versions.keyOf.get(table.version.get(step))
}

function versionsAt(table: TransactionTable, read: number): number[] {
  return table.kind === 'list-append' ? table.versions.elementsOf(table.list.get(read)) : [table.version.get(read)]
}

/** Returns the elements that an append follows. Under update atomicity, the writers of a key see each other (Cerone et al., 2015). */
function appendedAfter(table: TransactionTable, order: VersionOrder, append: number): number[] {
  const longest = order.longestReadOf?.(table.version.get(append)) ?? NONE
  const elements = longest === NONE ? [] : versionsAt(table, longest)
  const at = elements.indexOf(table.version.get(append))
  return at === -1 ? elements : elements.slice(0, at)
}

/** A register's read meets its obligation if its writer commits after the missed one. Finds one that contradicts the order of the others. */
function findUnmetObligation(
  table: TransactionTable,
  order: VersionOrder,
  obligations: readonly Obligation[],
  report: (obligation: Obligation, others: readonly number[]) => void,
): void {
  const graph = new Digraph(table.size)
  addDataEdges(graph, table, order)
  const firstObliged = graph.edges
  for (const [index, { step, missed }] of obligations.entries())
    graph.addEdge(table.transactionOf.get(missed), table.liveWriterOf(table.version.get(step)), OBLIGED, index)
  const mask = WW | WR | OBLIGED
  const component = graph.components(mask)
  const obligationOf = (edge: number): Obligation => obligations[graph.label.get(edge)] as Obligation
  for (let seed = firstObliged; seed < graph.edges; seed++) {
    if (!graph.isInside(seed, component)) continue
    const cycle = new CycleFinder(graph).cycleThrough(seed, mask, () => true) ?? []
    const others = cycle.flatMap((edge) => (edge >= firstObliged ? proofOf(table, order, obligationOf(edge)) : [graph.from.get(edge)]))
    report(obligationOf(seed), [...others, ...cycle.map((edge) => graph.to.get(edge))])
    return
  }
}

function proofOf(table: TransactionTable, order: VersionOrder, { step, missed, seenAt }: Obligation): number[] {
  const longest = table.role.get(seenAt) === READ ? NONE : (order.longestReadOf?.(table.version.get(seenAt)) ?? NONE)
  return [step, missed, longest].flatMap((shown) => (shown === NONE ? [] : [table.transactionOf.get(shown)]))
}

function explain(table: TransactionTable, { step, missed, seenAt }: Obligation): string {
  const writer = nameOf(table, table.transactionOf.get(missed))
  const without = `without the ${valueText(table, table.version.get(missed))} that ${writer} ${wroteVerb(table)}`
  const how = table.role.get(seenAt) === READ ? 'saw' : 'appended after'
  return `${readClause(table, step)}, ${without}, although it ${how} ${writer}'s write to key ${keyText(table, table.version.get(seenAt))}`
}

/** Finds a transaction that read a list and appended to it, while another one's element came between (Adya's G-cursor). */
function findOvertakenAppends(table: TransactionTable, order: VersionOrder, findings: Findings): void {
  const { versions } = table
  for (let step = 0; step < table.role.length; step++) {
    if (!table.isCommittedRead(step) || table.finalWrite.get(step) < step) continue
    const next = versions.lastVersion.get(versions.firstExtension.get(table.list.get(step)))
    const [reader, other] = [table.transactionOf.get(step), table.liveWriterOf(next)]
    if (other === NONE || other === reader) continue
    findings.add('lost-update', () => ({
      explanation: `${readClause(table, step)}, and then appended to it, but ${nameOf(table, other)} appended ${valueText(table, next)} between the two`,
      transactions: [reader, other, table.transactionOf.get(order.longestReadOf?.(next) ?? step)],
    }))
  }
}

/** Finds a transaction that read two other writers' versions of a register and then wrote it. Only one can be the newest (G-cursor). */
function findOvertakenReads(table: TransactionTable, findings: Findings): void {
  const writerAt = (step: number): number => table.writerOf(table.version.get(step))
  for (let step = 0; step < table.role.length; step++) {
    const reader = table.transactionOf.get(step)
    if (!table.isCommittedRead(step) || table.finalWrite.get(step) < step || writerAt(step) === reader) continue
    let earlier = table.previousStep.get(step)
    while (earlier !== NONE && writerAt(earlier) === reader) earlier = table.previousStep.get(earlier)
    if (earlier === NONE || table.version.get(earlier) === table.version.get(step)) continue
    findings.add('lost-update', () => ({
      explanation: `${readClause(table, earlier)}, then read ${valueText(table, table.version.get(step))} and wrote the key, so another write came between a read and its own write`,
      transactions: [reader, writerAt(earlier), writerAt(step)].filter((transaction) => transaction !== NONE),
    }))
  }
}
