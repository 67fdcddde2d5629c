/** Explains each edge of a dependency cycle with its key and values. */
import type { DependencyCycle } from '../checker.ts'
import { NONE } from '../int-column.ts'
import { everydayNameOf } from './consistency-models.ts'
import type { Finding } from './findings.ts'
import type { Hop } from './graph/cycle-search.ts'
import { predicateEdgeOf, type VersionOrder } from './graph/dependencies.ts'
import { PROCESS, REALTIME, RW, WR, WW } from './graph/digraph.ts'
import type { TransactionTable } from './transaction-table.ts'
import { keyText, nameOf, readClause, resultText, stepsOf, stepText, valueText, wroteVerb } from './transaction-text.ts'

const MAX_NAMED_TRANSACTIONS = 8

export function explainCycle(table: TransactionTable, order: VersionOrder, anomaly: string, hops: readonly Hop[]): Finding {
  const transactions = hops.map(({ from }) => ({
    name: nameOf(table, from),
    process: table.process[from] ?? 0,
    steps: stepsOf(table, from).map((step) => stepText(table, step)),
  }))
  const edges = hops.map((hop) => explainHop(table, order, hop))
  const orderEdges = hops.map((hop) => orderEdgeOf(table, order, hop)).filter((edge) => edge !== NONE)
  const lost = orderEdges.map((edge) => order.graph.to.get(edge)).find((version) => (order.lossOf?.(version) ?? NONE) !== NONE) ?? NONE
  const laterRead = lost === NONE ? [] : [table.transactionOf.get(order.lossOf?.(lost) ?? NONE)]
  const loss = laterRead.map((reader) => {
    const append = `${nameOf(table, table.writerOf(lost))}'s append of ${valueText(table, lost)} to key ${keyText(table, lost)}`
    return `${append} may be lost: no read contains it, although ${nameOf(table, reader)} began after its commit. Then `
  })
  const orderers = hops.flatMap((hop) => (hop.kind === WW || table.kind === 'rw-register' ? proofOfHop(table, order, hop) : []))
  return {
    explanation: `${loss.join('')}each of these transactions must come before the next, so no order fits: ${formatCyclePath(edges)}`,
    transactions: hops.map(({ from }) => from),
    orderShownBy: [...orderers, ...laterRead],
    ...(hops.some(({ kind, label }) => predicateEdgeOf(table, order, kind, label) !== undefined) && { isPhantom: true }),
    cycle: { anomaly, everydayName: everydayNameOf(anomaly), transactions, edges },
  }
}

/** Returns a text such as `T1 -ww-> T2 -rw-> T1`. */
export function formatCyclePath(edges: DependencyCycle['edges']): string {
  const path = edges.slice(0, MAX_NAMED_TRANSACTIONS).map(({ from, kind }) => `${from} -${kind}-> `)
  const rest = edges.length > path.length ? `${edges.length - path.length} more -> ` : ''
  return `${path.join('')}${rest}${edges[0]?.from}`
}

/** Returns the edge between two versions that a ww or rw hop rests on, or NONE. */
function orderEdgeOf(table: TransactionTable, order: VersionOrder, { kind, label, to }: Hop): number {
  if ((kind !== WW && kind !== RW) || predicateEdgeOf(table, order, kind, label) !== undefined) return NONE
  let edge = order.graph.firstEdge(kind === WW ? label : table.version.get(label))
  while (edge !== NONE && order.installerOf(order.graph.to.get(edge)) !== to) edge = order.graph.nextEdge(edge)
  return edge
}

function proofOfHop(table: TransactionTable, order: VersionOrder, hop: Hop): readonly number[] {
  const edge = orderEdgeOf(table, order, hop)
  return edge === NONE ? [] : (order.proofOf?.(edge) ?? [])
}

function explainHop(table: TransactionTable, order: VersionOrder, hop: Hop): DependencyCycle['edges'][number] {
  const [from, to] = [nameOf(table, hop.from), nameOf(table, hop.to)]
  const client = table.wording?.client(hop.from) ?? `process ${table.process[hop.from]}`
  if (hop.kind === PROCESS) return { from, to, kind: 'process', explanation: `${client} ran ${from} before ${to}` }
  if (hop.kind === REALTIME) return { from, to, kind: 'realtime', explanation: `${from} ended before ${to} began` }
  const predicate = predicateEdgeOf(table, order, hop.kind, hop.label)
  if (predicate !== undefined)
    return { from, to, kind: predicate.kind, key: keyText(table, predicate.version), explanation: predicate.explain() }
  const version = hop.kind === WW ? hop.label : table.version.get(hop.label)
  const [key, wrote] = [keyText(table, version), wroteVerb(table)]
  const written = `${from} ${wrote} ${valueText(table, version)} to key ${key}`
  if (hop.kind === WR) return { from, to, kind: 'wr', key, explanation: `${written}, and ${to} read it as ${resultText(table, hop.label)}` }
  const edge = orderEdgeOf(table, order, hop)
  const later = valueText(table, order.graph.to.get(edge))
  if (hop.kind === WW)
    return { from, to, kind: 'ww', key, explanation: `${written}, and ${to} ${wrote} ${later} after it: ${order.reasonFor(edge)}` }
  const missed = `${readClause(table, hop.label)}, before ${to} ${wrote} ${later}`
  return { from, to, kind: 'rw', key, explanation: table.kind === 'list-append' ? missed : `${missed}: ${order.reasonFor(edge)}` }
}
