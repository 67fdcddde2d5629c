/**
 * Checks a history of transactions by the method of Elle (Kingsbury and Alvaro, 2020): infer the order of each key's versions, derive the
 * dependencies between transactions, and look for cycles.
 */

import type { HistoryEvent } from '../../history/event-types.ts'
import { plural } from '../../util/plural.ts'
import type { Verdict } from '../checker.ts'
import { evidenceOf } from '../evidence.ts'
import { NONE } from '../int-column.ts'
import { valid } from '../judgement.ts'
import { nothingJudged } from '../scope.ts'
import {
  ANOMALIES_BY_SEVERITY,
  ASSUMPTIONS,
  type Assumption,
  assumptionsJustifiedBy,
  DEFAULT_CONSISTENCY_MODEL,
  everydayNameOf,
  forbiddenBy,
  modelsRuledOut,
  validateCheckOptions,
} from './consistency-models.ts'
import { explainCycle } from './cycle-explanation.ts'
import { type Finding, Findings } from './findings.ts'
import { findCycles } from './graph/cycle-search.ts'
import { addDataEdges, addProcessEdges, addRealTimeEdges, type VersionOrder } from './graph/dependencies.ts'
import { Digraph } from './graph/digraph.ts'
import { countUnorderedKeys, describeHiddenOrder } from './hidden-order.ts'
import { inferListOrder } from './list-order.ts'
import { findPartialViews } from './partial-views.ts'
import { findReadAnomalies } from './read-anomalies.ts'
import { inferRegisterOrder, TooManyVersionPairs } from './register-order.ts'
import { TableBuilder } from './table-builder.ts'
import { FAIL, INFO, OK, type TransactionTable } from './transaction-table.ts'
import type { Anomaly, TransactionCheckOptions, TransactionResult } from './types.ts'

/** Returns a transaction's invocation or completion. */
type EventSource = (transaction: number, isInvoke: boolean) => HistoryEvent | undefined

/** The anomalies that follow from the order of versions. */
interface OrderCheck {
  readonly findings: Findings
  readonly assumptions: readonly Assumption[]
  /** Why the check is incomplete; null if it is complete. */
  readonly gaveUp: string | null
  /** Absent if the order could not be inferred. */
  readonly order?: VersionOrder
}

/** Throws UnknownCheckOption, or BadHistory with the 1-based position of a malformed event or a repeated write. */
export function checkTransactions(history: readonly HistoryEvent[], options: TransactionCheckOptions): TransactionResult {
  validateCheckOptions(options.kind, options.models, options.assume)
  const builder = new TableBuilder(options.kind)
  for (const [position, event] of history.entries()) builder.add(event, position + 1)
  const table = builder.finish()
  return checkTable(table, options, (one, isInvoke) => history[(isInvoke ? table.invokePosition : table.completionPosition).get(one)])
}

/** Checks a table. The options must have passed `validateCheckOptions`. */
export function checkTable(table: TransactionTable, options: TransactionCheckOptions, eventOf: EventSource): TransactionResult {
  const models = options.models.length === 0 ? [DEFAULT_CONSISTENCY_MODEL] : options.models
  const direct = new Findings(forbiddenBy(models))
  findReadAnomalies(table, direct)
  if (options.matchesElle === true && table.kind === 'rw-register') direct.byType.delete('garbage-read')
  const deadlineMs = performance.now() + options.limits.timeMs
  const ordered =
    table.kind === 'list-append'
      ? checkLists(table, new Findings(direct.forbidden, options.matchesElle), deadlineMs)
      : checkRegisters(table, models, options, deadlineMs)

  const anomalies: Record<string, Anomaly[]> = {}
  for (const type of ANOMALIES_BY_SEVERITY) {
    const examples = direct.byType.get(type) ?? ordered.findings.byType.get(type)
    if (examples !== undefined) anomalies[type] = examples.map((finding) => toAnomaly(table, type, finding, eventOf))
  }
  // An assumption that only the requested model justified says nothing about weaker models.
  const needed = options.assume === undefined ? ordered.assumptions : []
  const ruledOut = modelsRuledOut((model) => {
    const isJustified = needed.every((assumption) => assumptionsJustifiedBy([model]).includes(assumption))
    return [...forbiddenBy([model])].some((type) => direct.byType.has(type) || (isJustified && ordered.findings.byType.has(type)))
  })
  const verdict = verdictOf(table, models, Object.values(anomalies).flat(), ordered)
  return { verdict, anomalyTypes: Object.keys(anomalies).sort(), anomalies, ...ruledOut }
}

function checkLists(table: TransactionTable, findings: Findings, deadlineMs: number): OrderCheck {
  const order = inferListOrder(table, findings)
  return { findings, assumptions: [], order, gaveUp: checkCycles(table, order, findings, deadlineMs) }
}

/** Without `assume`, uses what the models justify, and explains a violation with as few of those assumptions as possible. */
function checkRegisters(
  table: TransactionTable,
  models: readonly string[],
  { assume, matchesElle }: TransactionCheckOptions,
  deadlineMs: number,
): OrderCheck {
  const checkWith = (assumptions: readonly Assumption[]): OrderCheck => {
    const findings = new Findings(forbiddenBy(models), matchesElle)
    try {
      const order = inferRegisterOrder(table, assumptions, findings)
      return { findings, assumptions, order, gaveUp: checkCycles(table, order, findings, deadlineMs) }
    } catch (error) {
      if (error instanceof TooManyVersionPairs) return { findings, assumptions, gaveUp: error.message }
      throw error
    }
  }
  if (assume !== undefined) return checkWith(ASSUMPTIONS.filter((assumption) => assume.includes(assumption)))
  const full = checkWith(assumptionsJustifiedBy(models))
  if (full.findings.byType.size === 0 && full.gaveUp === null) return full
  for (let count = 0; count < full.assumptions.length; count++) {
    const weaker = checkWith(full.assumptions.slice(0, count))
    if (weaker.findings.byType.size > 0) return weaker
  }
  return full
}

/** Returns the graph of the dependencies between the transactions, with those kinds of edges that a forbidden cycle may have. */
export function dependencyGraph(table: TransactionTable, order: VersionOrder, forbidden: ReadonlySet<string>): Digraph {
  const graph = new Digraph(table.size)
  addDataEdges(graph, table, order)
  if (forbidden.has('G0-process')) addProcessEdges(graph, table)
  if (forbidden.has('G0-realtime')) addRealTimeEdges(graph, table)
  return graph
}

/** Adds the forbidden cycles to `findings`. Returns why the search is incomplete, or null. */
function checkCycles(table: TransactionTable, order: VersionOrder, findings: Findings, deadlineMs: number): string | null {
  if (!findings.matchesElle) findPartialViews(table, order, findings)
  const { cycles, isComplete } = findCycles(dependencyGraph(table, order, findings.forbidden), findings.forbidden, deadlineMs)
  for (const { type, hops } of cycles) findings.add(type, () => explainCycle(table, order, type, hops))
  return isComplete
    ? null
    : 'the check timed out while searching for a cycle with one read-write (rw) dependency. Check a shorter history, or check for snapshot-isolation instead'
}

function toAnomaly(
  table: TransactionTable,
  type: string,
  { transactions, orderShownBy = [], conflictingReads: _, ...finding }: Finding,
  eventOf: EventSource,
): Anomaly {
  const events = [...new Set([...transactions, ...orderShownBy])].flatMap((one) => [
    { at: table.beginOf(one), event: eventOf(one, true) },
    ...(table.completionPosition.get(one) === NONE ? [] : [{ at: table.endOf(one), event: eventOf(one, false) }]),
  ])
  return { type, ...finding, witness: events.sort((a, b) => a.at - b.at).flatMap(({ event }) => event ?? []) }
}

function verdictOf(table: TransactionTable, models: readonly string[], anomalies: readonly Anomaly[], ordered: OrderCheck): Verdict {
  const countOf = (outcome: number): number => table.process.reduce((sum, _, one) => sum + Number(table.outcome.get(one) === outcome), 0)
  const operations = table.size - countOf(FAIL)
  const { lastNs } = evidenceOf(
    table.invokeTime.map((invokeNs, one) => Math.max(invokeNs, table.completionTime[one] ?? 0)).filter(Number.isFinite),
  )
  const counts = { operations, open: countOf(INFO), evidence: { observations: operations, lastNs } }
  const assuming = ordered.assumptions.length === 0 ? '' : `, assuming ${ordered.assumptions.join(', ')}`
  const [worst] = anomalies
  if (worst !== undefined) {
    const { type, explanation, witness, cycle } = worst
    const broken = models.filter((model) => forbiddenBy([model]).has(type)).join(' or ')
    const name = everydayNameOf(type) === type.replace('-', ' ') ? type : `${type} (${everydayNameOf(type)})`
    const why = `not ${broken}${ordered.findings.byType.has(type) ? assuming : ''}: ${name}: ${explanation}`
    return { verdict: 'invalid', kind: type, why, witness, ...counts, ...(cycle !== undefined && { cycle }) }
  }
  const committed = countOf(OK)
  const gaveUp = committed === 0 ? 'no transaction committed, so there is nothing to check' : ordered.gaveUp
  if (gaveUp !== null) return { verdict: 'unknown', why: gaveUp, witness: [], ...counts }
  if (!ordered.findings.matchesElle && !hasCommittedRead(table))
    return { ...nothingJudged('no read was answered, so no write could be checked'), ...counts }
  const why = `${plural(committed, 'committed transaction')}, and no anomaly that ${models.join(' or ')} forbids${assuming}`
  return { ...valid(why, ordered.order && describeHiddenOrder(countUnorderedKeys(table, ordered.order))), ...counts }
}

export function hasCommittedRead(table: TransactionTable): boolean {
  for (let step = 0; step < table.role.length; step++) if (table.isCommittedRead(step)) return true
  return false
}
