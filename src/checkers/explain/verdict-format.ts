import type { HistoryEvent } from '../../history/event-types.ts'
import { type HistoryOperation, pairOperations } from '../../history/operation-pairing.ts'
import { isTransactionControl } from '../../history/transaction-numbering.ts'
import type { ListStep } from '../../models/transactions.ts'
import { UPDATE_COMMANDS } from '../../protocol/mode-commands.ts'
import { alignColumns } from '../../util/aligned-columns.ts'
import type { Verdict } from '../checker.ts'
import { storeOfOperation } from '../subhistory-check.ts'
import { clientNameOf, formatHistoryValue, formatReadResult } from './value-format.ts'

const MAX_SHOWN_EDGES = 20
const MAX_SHOWN_STEPS = 12
const MAX_SHOWN_ELEMENTS = 8
const CONTROL_RESULTS: Readonly<Record<string, string>> = { commit: 'committed', go: 'committed', abort: 'aborted' }

export function formatVerdict(verdict: Verdict, { namesNodes = false } = {}): string[] {
  // The cycle of a lab's transactions lists their commands, so a table of the same commands would add nothing.
  const witness = verdict.anomalies !== undefined && verdict.cycle !== undefined ? [] : verdict.witness
  return [
    `${verdict.verdict}: ${verdict.why}`,
    ...formatMeasurements(verdict),
    ...formatCycle(verdict),
    ...witnessTable(witness, namesNodes),
  ]
}

export function witnessTable(witness: readonly HistoryEvent[], namesNodes = false): string[] {
  if (witness.length === 0) return []
  const withNode = (row: readonly string[], node: string): readonly string[] => (namesNodes ? row.toSpliced(-1, 0, node) : row)
  const rows = [
    withNode(['who', 'asked', 'from ms', 'to ms', 'answer'], 'node'),
    ...pairOperations(witness, true).map((operation) => withNode(witnessRow(operation), operation.completion?.node ?? '?')),
  ]
  return abridgeProof(alignColumns(rows, (column) => column === 2 || column === 3)).map((line) => `  ${line}`)
}

/** A proof about a counter or a queue may need thousands of operations. This many of its first and of its last lines are shown. */
const SHOWN_PROOF_LINES = 50

export function abridgeProof(lines: readonly string[]): readonly string[] {
  const omitted = lines.length - 2 * SHOWN_PROOF_LINES
  return omitted <= 1 ? lines : lines.toSpliced(SHOWN_PROOF_LINES, omitted, `… ${omitted} more lines`)
}

export function formatMeasurements({ rows = [] }: Verdict): string[] {
  return alignColumns(rows, (column) => column > 0).map((line) => `  ${line}`)
}

/** Lists the transactions of a verdict's dependency cycle, and then explains each edge. */
export function formatCycle({ cycle, anomalies }: Verdict): string[] {
  if (cycle === undefined) return []
  const omitted = cycle.edges.length - MAX_SHOWN_EDGES
  return [
    ...cycle.transactions
      .slice(0, MAX_SHOWN_EDGES)
      .map(({ name, process, steps }) => `  ${name}${anomalies === undefined ? ` (process ${process})` : ''}: ${steps.join(', ')}`),
    ...cycle.edges.slice(0, MAX_SHOWN_EDGES).map(({ from, to, kind, explanation }) => `  ${from} before ${to} (${kind}): ${explanation}`),
    ...(omitted > 0 ? [`  and ${omitted} more, back to ${cycle.edges[0]?.from}`] : []),
  ]
}

/** Formats a witness as JSON Lines. That of a cycle which `formatCycle` cuts short is cut too. */
export function formatWitnessEvents({ cycle, witness }: Pick<Verdict, 'cycle' | 'witness'>): string[] {
  const shown = (cycle?.edges.length ?? 0) > MAX_SHOWN_EDGES ? witness.slice(0, 2 * MAX_SHOWN_EDGES) : witness
  const rest = `and ${witness.length - shown.length} more events; --report writes a page about the cycle`
  return [...shown.map((event) => JSON.stringify(event)), ...(shown.length < witness.length ? [rest] : [])]
}

function witnessRow({ invoke, completion, outcome }: HistoryOperation): readonly string[] {
  const until = completion === null || outcome === 'info' ? '…' : formatMs(completion.time)
  const answer = completion === null ? 'no answer' : formatCompletion(completion)
  return [clientNameOf(invoke), formatInvocation(invoke), formatMs(invoke.time), until, answer]
}

/** Words a request as it is typed at the prompt. */
export function formatInvocation({
  f,
  key,
  value,
  about,
  shownAs,
}: Pick<HistoryEvent, 'f' | 'key' | 'value' | 'about' | 'shownAs'>): string {
  if (shownAs !== undefined) return shownAs
  if (about === undefined && key === null && (f === 'pay' || f === 'total') && typeof value === 'object' && value !== null)
    return [f, ...(f === 'pay' ? Object.values(value).map(formatHistoryValue) : [])].join(' ')
  if (f === 'txn' && about === undefined && isListSteps(value)) return formatSteps(value)
  const parts = [f, ...(key === null || (key === '' && about === 'own') ? [] : [formatHistoryValue(key)])]
  if (Array.isArray(value)) parts.push(...value.map(formatHistoryValue))
  else if (value !== null && value !== undefined) parts.push(formatHistoryValue(value))
  return parts.join(' ')
}

/** Words an answer as the prompt does, in one short line. */
export function formatCompletion({ type, f, key, value, error, was, facts, about, txn, shownAs }: HistoryEvent): string {
  switch (type) {
    case 'fail':
      return was === undefined ? `fail ${error ?? ''}` : `fail ${error ?? 'differs'}: it was ${formatHistoryValue(was)}`
    case 'info':
      return `unknown ${error ?? ''}`
    default:
      if (shownAs !== undefined) return shownAs
      if (f === 'txn' && about === undefined && isListSteps(value)) return formatSteps(value.filter(([kind]) => kind === 'r')) || 'ok'
      if (txn !== undefined && isTransactionControl({ f, ...(about && { about }) }))
        return facts?.held !== undefined ? `held at ${facts.held}` : (CONTROL_RESULTS[f] ?? 'ok')
      if (about === 'cluster' || ['put', 'del', 'cas', 'write'].includes(f)) return 'ok'
      if (about === undefined && typeof value === 'object' && value !== null && (f === 'pay' || 'balances' in value))
        return 'balances' in value ? `sum ${Object.values(value.balances ?? {}).reduce((sum: number, one) => sum + Number(one), 0)}` : 'ok'
      if (about === undefined && key !== null && UPDATE_COMMANDS.includes(f)) return formatUpdate({ value, facts })
      if (typeof facts?.abridged === 'string') return `${formatHistoryValue(value)} (${facts.abridged})`
      // Lock and queue operations return a message such as `token 1`, which may have many lines. Show only the first.
      if (facts !== undefined && storeOfOperation(f) !== 'keys') return typeof value === 'string' ? firstLine(value) : 'ok'
      return f === 'get' ? formatReadResult(value) : formatHistoryValue(value)
  }
}

function formatUpdate({ value, facts }: { readonly value: unknown; readonly facts: HistoryEvent['facts'] }): string {
  if (value === null) return 'ok'
  const answer = `ok ${formatHistoryValue(value)}`
  return typeof facts?.abridged === 'string' ? `${answer} (${facts.abridged})` : answer
}

function isListSteps(value: unknown): value is readonly ListStep[] {
  const isStep = (step: unknown): boolean =>
    Array.isArray(step) && (step[0] === 'append' || (step[0] === 'r' && (step[2] === null || Array.isArray(step[2]))))
  return Array.isArray(value) && value.length > 0 && value.every(isStep)
}

/** Returns a text such as `r 1 [4 5], append 2 7`. A long list keeps its end, where the newest appends are. */
function formatSteps(steps: readonly ListStep[]): string {
  const shown = steps.slice(0, MAX_SHOWN_STEPS).map(([kind, key, operand]) => {
    const step = `${kind} ${formatHistoryValue(key)}`
    if (kind === 'append') return `${step} ${formatHistoryValue(operand)}`
    if (operand === null) return step
    return `${step} [${operand.length > MAX_SHOWN_ELEMENTS ? '… ' : ''}${operand.slice(-MAX_SHOWN_ELEMENTS).map(formatHistoryValue).join(' ')}]`
  })
  return `${shown.join(', ')}${steps.length > shown.length ? ', …' : ''}`
}

function firstLine(text: string): string {
  const [line = ''] = text.split('\n')
  return line.length > 40 ? `${line.slice(0, 39)}…` : line
}

function formatMs(timeNs: number): string {
  return (timeNs / 1e6).toFixed(1)
}
