/** The checkers of txn-list-append and txn-rw-register: the transaction checker, set to assume what Maelstrom assumes. */
import { BadHistory } from '../../history/bad-history-error.ts'
import type { HistoryEvent } from '../../history/event-types.ts'
import { type EdnValue, keyword } from '../../history/formats/syntax/edn-writer.ts'
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import { checkTransactions } from '../transactions/check-transactions.ts'
import { DEFAULT_CONSISTENCY_MODEL, forbiddenBy } from '../transactions/consistency-models.ts'
import type { Anomaly, TransactionCheckOptions, TransactionKind, TransactionResult } from '../transactions/types.ts'
import { findTransactionGaps } from './transaction-gaps.ts'
import type { Gap, WorkloadChecker } from './types.ts'
import { eventAsEdn, workloadOperations } from './workload-operations.ts'

/** About the order of a register's versions, Maelstrom assumes only that what a transaction read precedes what it then wrote. */
const REGISTER_OPTIONS = { assume: ['wfr-keys'] }

function transactionChecker(kind: TransactionKind): WorkloadChecker {
  return (history, checkOptions) => {
    const { consistencyModels, limits } = checkOptions
    const { operations, judge } = workloadOperations(history)
    const { gaps, leftOut } = findTransactionGaps(operations, kind, checkOptions)
    const options = { kind, models: consistencyModels, limits, matchesElle: true }
    try {
      const result =
        kind === 'list-append'
          ? checkTransactions(history, options)
          : checkRegisters(history, operations, { ...options, ...REGISTER_OPTIONS }, gaps)
      if (result.verdict.verdict !== 'invalid' && gaps.length === 0) gaps.push(...findBeyondElle(history, options))
      return { verdict: result.verdict, gaps, leftOut, results: resultsOf(result, history) }
    } catch (error) {
      // A node's reply, or a transaction typed at the prompt, can repeat a write or lack a key.
      if (!(error instanceof BadHistory)) throw error
      return { verdict: judge('unknown', `the transactions cannot be judged: ${error.message}`), gaps, results: {} }
    }
  }
}

/** Elle's rules for the levels below consistent-view are incomplete. */
function findBeyondElle(history: readonly HistoryEvent[], options: TransactionCheckOptions): Gap[] {
  if (forbiddenBy(options.models.length === 0 ? [DEFAULT_CONSISTENCY_MODEL] : options.models).has('G-single-item')) return []
  const { verdict, why, witness } = checkTransactions(history, { ...options, matchesElle: false }).verdict
  return verdict === 'invalid' ? [{ why, witness }] : []
}

export const checkListAppend: WorkloadChecker = transactionChecker('list-append')
export const checkRwRegister: WorkloadChecker = transactionChecker('rw-register')

/** Maelstrom draws no dependencies for a register transaction of unknown outcome. A cycle that needs one is added to `gaps` instead. */
function checkRegisters(
  history: readonly HistoryEvent[],
  operations: readonly HistoryOperation[],
  options: TransactionCheckOptions,
  gaps: Gap[],
): TransactionResult {
  const full = checkTransactions(history, options)
  const uncertain = new Set(operations.flatMap(({ outcome, invoke, completion }) => (outcome === 'info' ? [invoke, completion] : [])))
  // Maelstrom finds an intermediate read (G1b) without dependencies, whatever the writer's outcome.
  if (full.verdict.verdict !== 'invalid' || uncertain.size === 0 || full.anomalyTypes.includes('G1b')) return full
  const certain = checkTransactions(
    history.filter((event) => !uncertain.has(event)),
    options,
  )
  if (certain.verdict.verdict !== 'invalid') gaps.push({ why: full.verdict.why, witness: full.verdict.witness })
  return certain
}

function resultsOf(
  { anomalyTypes, anomalies, not, alsoNot }: TransactionResult,
  history: readonly HistoryEvent[],
): Record<string, EdnValue> {
  if (anomalyTypes.length === 0) return {}
  const positions = new Map(history.map((event, position) => [event, position]))
  const toEdn = ({ explanation, witness }: Anomaly): EdnValue => ({
    explanation,
    ops: witness.filter(({ type }) => type !== 'invoke').map((event) => eventAsEdn(event, positions.get(event) ?? -1)),
  })
  return {
    'anomaly-types': anomalyTypes.map(keyword),
    anomalies: Object.fromEntries(Object.entries(anomalies).map(([type, examples]) => [type, examples.map(toEdn)])),
    not: new Set(not.map(keyword)),
    'also-not': new Set(alsoNot.map(keyword)),
  }
}
