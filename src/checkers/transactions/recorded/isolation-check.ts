/** Judges the transactions of a lab's history against consistency models, and explains an anomaly with the user's own commands. */
import type { HistoryEvent } from '../../../history/event-types.ts'
import { pairOperations } from '../../../history/operation-pairing.ts'
import { plural } from '../../../util/plural.ts'
import type { CheckLimits, Verdict } from '../../checker.ts'
import { vacuous, valid } from '../../judgement.ts'
import { dataOperations } from '../../operation-helpers.ts'
import { withLeftOut } from '../../scope.ts'
import { ANOMALIES_BY_SEVERITY, forbiddenBy } from '../consistency-models.ts'
import { Findings } from '../findings.ts'
import { describeHiddenOrder } from '../hidden-order.ts'
import { searchRegisters } from './ambiguous-reads.ts'
import { findAnomalies } from './anomaly-search.ts'
import type { KeyAccess } from './key-accesses.ts'
import { indexVersions } from './key-versions.ts'
import { listStepsOf, listTable, type RecordedList, recordedLists } from './recorded-lists.ts'
import { type RecordedTransaction, recordedTransactions } from './recorded-transactions.ts'
import { ROW_OPERATIONS, withRows } from './row-transactions.ts'
import { judgeTotals } from './total-check.ts'
import { unjudgedSteps } from './unjudged-steps.ts'

const MAX_LISTED_FLAWS = 3

/** `chooseModels` returns the consistency models that the transactions must satisfy. Throws BadHistory. */
export function checkIsolation(
  history: readonly HistoryEvent[],
  limits: CheckLimits,
  chooseModels: (transactions: readonly RecordedTransaction[]) => readonly string[],
): Verdict {
  const deadlineMs = performance.now() + limits.timeMs
  const { operations, counts } = dataOperations(history)
  const onKeys = recordedTransactions(operations)
  const hasInternalKeys = history.some(({ about, f }) => about === 'cluster' && f === 'get')
  const transactions = withRows(onKeys, hasInternalKeys ? pairOperations(history).filter(({ invoke }) => invoke.about === 'cluster') : [])
  const models = chooseModels(transactions)
  const forbidden = forbiddenBy(models)
  const lists = recordedLists(transactions)
  const listFindings = new Findings(forbidden)
  const allowsPhantoms = models.every((model) => model === 'repeatable-read')
  const isJudged = ({ key, wouldMatch }: KeyAccess): boolean => !lists.has(key) && !(allowsPhantoms && wouldMatch !== undefined)
  // Lists and ordinary keys are judged apart. That misses a cycle only if a transaction uses both, which `unjudgedLists` reports.
  const registers = searchRegisters({ transactions, isJudged, versionsOf: indexVersions(transactions) }, forbidden, deadlineMs)
  const searches = [findAnomalies(listTable(transactions, lists, listFindings), listFindings, deadlineMs), registers]
  const found = searches.flatMap(({ anomalies }) => anomalies)
  found.sort((a, b) => ANOMALIES_BY_SEVERITY.indexOf(a.type) - ANOMALIES_BY_SEVERITY.indexOf(b.type))
  const anomalies = [...new Set(found.map(({ type }) => type))]

  const notes = [...registers.notes]
  const open = transactions.filter(({ isOpen }) => isOpen).length
  if (open > 0) notes.push(`${plural(open, 'transaction is', 'transactions are')} still open, and will be checked only after a commit`)
  if (anomalies.length > 1) notes.push(`anomalies found: ${anomalies.join(', ')}`)
  const leftOut = [...unjudgedSteps(transactions), ...unjudgedLists(transactions, lists), ...registers.leftOut]
  const conclude = (verdict: Pick<Verdict, 'verdict' | 'why'> & Partial<Verdict>): Verdict =>
    withLeftOut({ ...counts, anomalies, witness: [], ...(notes.length > 0 && { notes }), ...verdict }, leftOut)

  const [worst] = found
  if (worst !== undefined) {
    const { type, summary, witness, cycle } = worst
    const broken = models.filter((model) => forbiddenBy([model]).has(type)).join(' or ')
    return conclude({ verdict: 'invalid', kind: type, why: `not ${broken}: ${summary}`, witness, ...(cycle !== undefined && { cycle }) })
  }
  // A wrong sum proves a lost update or a read skew, even if the history does not tell which versions the transfers read.
  const totals = forbidden.has('G-single-item') ? judgeTotals(onKeys, deadlineMs) : null
  if (totals?.verdict === 'invalid') return conclude({ ...totals, why: `not ${models.join(' or ')}: ${totals.why}` })
  const committed = transactions.filter(hasCommittedSteps).length
  if (committed === 0) return conclude(vacuous('no transaction that can be judged has committed'))
  if (searches.some(({ isComplete }) => !isComplete))
    return conclude({ verdict: 'unknown', why: 'the check timed out while searching for a dependency cycle between transactions' })
  if (!transactions.some(hasCommittedRead))
    return conclude({ verdict: 'unknown', why: 'no read was answered, so no write could be checked' })
  const hiddenOrder = describeHiddenOrder(searches.reduce((sum, { unorderedKeys }) => sum + unorderedKeys, 0))
  return conclude(valid(`${plural(committed, 'committed transaction')}, no anomaly that ${models.join(' or ')} forbids`, hiddenOrder))
}

function hasCommittedRead(transaction: RecordedTransaction): boolean {
  const { outcome, accesses, operations } = transaction
  if (outcome !== 'ok') return false
  const readsRows = operations.some(({ f }) => ROW_OPERATIONS.includes(f))
  return readsRows || accesses.some(({ isWrite }) => !isWrite) || listStepsOf(transaction).some(([name]) => name === 'r')
}

function hasCommittedSteps(transaction: RecordedTransaction): boolean {
  const { kind, outcome, accesses, operations } = transaction
  if (kind === 'plain' || outcome !== 'ok' || operations[0]?.outcome !== 'ok') return false
  return accesses.length > 0 || listStepsOf(transaction).length > 0 || operations.some(({ f }) => ROW_OPERATIONS.includes(f))
}

function unjudgedLists(transactions: readonly RecordedTransaction[], lists: ReadonlyMap<string, RecordedList>): string[] {
  const flawed = [...lists].filter(([, { flaw }]) => flaw !== null)
  const clauses = flawed.slice(0, MAX_LISTED_FLAWS).map(([key, { flaw }]) => `${key} is not judged: ${flaw}`)
  if (flawed.length > clauses.length) clauses.push(`${plural(flawed.length - clauses.length, 'more list is', 'more lists are')} not judged`)
  const mixed = transactions.find(
    ({ outcome, accesses }) =>
      outcome !== 'fail' && accesses.some(({ key }) => lists.has(key)) && accesses.some(({ key }) => !lists.has(key)),
  )
  if (mixed !== undefined)
    clauses.push(
      `cannot fully check transaction ${mixed.name}, because it uses both a list (a key that "txn" appends to) and an ordinary key`,
    )
  return clauses
}
