/** Explains an anomaly with the commands that the user's clients ran. */
import type { HistoryEvent } from '../../../history/event-types.ts'
import type { HistoryOperation } from '../../../history/operation-pairing.ts'
import { isTransactionControl } from '../../../history/transaction-numbering.ts'
import { plural } from '../../../util/plural.ts'
import type { DependencyCycle } from '../../checker.ts'
import { formatHistoryValue } from '../../explain/value-format.ts'
import { formatCompletion, formatInvocation } from '../../explain/verdict-format.ts'
import { witnessOf } from '../../operation-helpers.ts'
import { everydayNameOf } from '../consistency-models.ts'
import { formatCyclePath } from '../cycle-explanation.ts'
import type { Finding } from '../findings.ts'
import { keyText, nameOf, readClause, resultText, stepsOf, stepText, wroteVerb } from '../transaction-text.ts'
import { transferOf } from './key-accesses.ts'
import type { RecordedTable } from './recorded-table.ts'
import type { RecordedTransaction } from './recorded-transactions.ts'
import { ROW_OPERATIONS } from './row-transactions.ts'

export interface ExplainedAnomaly {
  /** Elle's name. */
  readonly type: string
  /** The anomaly's names, and then its cycle or the read that shows it. */
  readonly summary: string
  readonly transactions: readonly RecordedTransaction[]
  readonly witness: readonly HistoryEvent[]
  readonly cycle?: DependencyCycle
}

const MAX_SHOWN_STEPS = 12

export function explainAnomaly(recorded: RecordedTable, type: string, finding: Finding): ExplainedAnomaly {
  const { table, rows } = recorded
  const involved = finding.transactions.flatMap((index) => rows[index]?.transaction ?? [])
  const others = [...(finding.orderShownBy ?? []), ...finding.transactions.flatMap((index) => earlyReadersOf(recorded, index))]
  const shown = [...involved, ...others.flatMap((index) => rows[index]?.transaction ?? [])]
  const witness = witnessOf(shown.flatMap(({ operations }) => operations))
  const edges = finding.cycle?.edges ?? lostUpdateEdges(recorded, finding.conflictingReads ?? [])
  const everydayName = finding.isPhantom ? 'phantom' : isCausalReverse(type, edges) ? 'causal reverse' : everydayNameOf(type)
  // Adya's suffix -item means that no edge of the cycle comes from a predicate.
  const name = finding.isPhantom ? type.replace('-item', '') : type
  const names = everydayName === type.replace('-', ' ') ? type : `${name} (${everydayName})`
  if (edges.length === 0) return { type, summary: `${names}: ${finding.explanation}`, transactions: involved, witness }
  const transactions = finding.transactions.map((index) => ({
    name: nameOf(table, index),
    process: rows[index]?.transaction?.operations[0]?.invoke.process ?? 0,
    steps: abridge(commandsOf(recorded, index)),
  }))
  const summary = `${names}: ${formatCyclePath(edges)}`
  return { type, summary, transactions: involved, witness, cycle: { anomaly: name, everydayName, transactions, edges } }
}

/** Returns the first readers of each write that was read before its commit was answered. They show that it had committed, and by when. */
function earlyReadersOf({ table, rows }: RecordedTable, writer: number): number[] {
  const readers: number[] = []
  const knownBy = new Map<number, number>()
  for (let step = 0; step < table.role.length; step++) {
    const [reader, version] = [table.transactionOf.get(step), table.version.get(step)]
    if (reader === writer || !table.isCommittedRead(step) || table.writerOf(version) !== writer) continue
    const transaction = rows[reader]?.transaction
    const known = knownBy.get(version) ?? rows[writer]?.transaction?.end ?? -1
    if (transaction == null || (transaction.operations[0]?.begin ?? known) >= known) continue
    readers.push(reader)
    knownBy.set(version, Math.min(known, transaction.end))
  }
  return readers
}

/** Whether a reader saw the later of two writes that ran one after the other, and missed the earlier one. */
function isCausalReverse(type: string, edges: DependencyCycle['edges']): boolean {
  const isOrderEdge = (kind: string | undefined): boolean => kind === 'realtime' || kind === 'process'
  return type.startsWith('G-single-item-') && edges.some(({ kind }, at) => kind === 'wr' && isOrderEdge(edges.at(at - 1)?.kind))
}

/** Returns the cycle of a lost update: each transaction read the key before the other one wrote it. */
function lostUpdateEdges({ table }: RecordedTable, reads: readonly number[]): DependencyCycle['edges'] {
  return reads.map((read, at) => {
    const other = reads.at(at - 1) ?? read
    const [from = '', to = ''] = [read, other].map((step) => nameOf(table, table.transactionOf.get(step)))
    const explanation = `${readClause(table, read)}, before ${to} ${wroteVerb(table)} ${resultText(table, table.finalWrite.get(other))}`
    return { from, to, kind: 'rw', key: keyText(table, table.version.get(read)), explanation }
  })
}

function commandsOf({ table, rows }: RecordedTable, index: number): string[] {
  const operations = rows[index]?.transaction?.operations ?? []
  if (operations[0]?.f === 'txn') return stepsOf(table, index).map((step) => stepText(table, step))
  return operations.filter(({ invoke }) => !isTransactionControl(invoke)).map(describeCommand)
}

function describeCommand({ f, key, outcome, invoke, completion }: HistoryOperation): string {
  if (ROW_OPERATIONS.includes(f)) {
    const count = completion?.facts?.count
    const result = outcome === 'fail' ? ` = fail ${completion?.error}` : count === undefined ? '' : ` = ${plural(Number(count), 'row')}`
    return `${`${f} ${key} ${invoke.value ?? ''}`.trimEnd()}${result}`
  }
  const transfer = f === 'pay' ? transferOf(invoke.value) : null
  const asked = formatInvocation(transfer === null ? invoke : { ...invoke, value: [transfer.from, transfer.to, transfer.amount] })
  if (f === 'total' && outcome === 'ok') {
    const { balances = {} } = (completion?.value ?? {}) as { balances?: object }
    return `total ${abridge(Object.entries(balances).map(([key, balance]) => `${formatHistoryValue(key)}=${formatHistoryValue(balance)}`)).join(' ')}`
  }
  const answer = completion === null || (transfer !== null && outcome === 'ok') ? 'ok' : formatCompletion(completion)
  return answer === 'ok' ? asked : `${asked} = ${answer}`
}

function abridge(steps: string[]): string[] {
  return steps.length > MAX_SHOWN_STEPS ? [...steps.slice(0, MAX_SHOWN_STEPS), `and ${steps.length - MAX_SHOWN_STEPS} more`] : steps
}
