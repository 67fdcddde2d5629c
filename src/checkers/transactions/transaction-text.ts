/** Turns the integers of a TransactionTable back into text for explanations, and into events for witnesses. */
import type { HistoryEvent } from '../../history/event-types.ts'
import { canonicalText, toPlainJson } from '../../history/formats/syntax/edn-values.ts'
import { NONE } from '../int-column.ts'
import { OK, OUTCOMES, READ, type TransactionTable } from './transaction-table.ts'

const MAX_VALUE_CHARS = 60
const MAX_SHOWN_ELEMENTS = 8

/** Names a transaction by the line of its invocation, or by that event's number if transactions share lines. */
export function nameOf(table: TransactionTable, transaction: number): string {
  if (table.wording !== null) return table.wording.name(transaction)
  return `T${table.sharesLines ? table.invokePosition.get(transaction) + 1 : table.line.get(transaction)}`
}

export function shortText(value: unknown): string {
  const text = canonicalText(value)
  return text.length <= MAX_VALUE_CHARS ? text : `${text.slice(0, MAX_VALUE_CHARS - 1)}…`
}

export function keyText({ versions, wording }: TransactionTable, version: number): string {
  const key = versions.keys[versions.keyOf.get(version)]
  if (wording !== null) return wording.key(key)
  return typeof key === 'string' && /^[a-z][\w-]{0,40}$/i.test(key) ? key : shortText(key)
}

export function valueText({ versions, wording }: TransactionTable, version: number): string {
  return (wording?.value ?? shortText)(versions.values[version])
}

/** Formats what a step read or wrote. Of a long list it shows the end. */
export function resultText(table: TransactionTable, step: number): string {
  if (table.list.get(step) === NONE) return valueText(table, table.version.get(step))
  const elements = table.versions.elementsOf(table.list.get(step))
  const shown = elements.slice(-MAX_SHOWN_ELEMENTS).map((version) => valueText(table, version))
  return `[${elements.length > shown.length ? '…,' : ''}${shown.join(',')}]`
}

/** Formats a read as a clause: `T3 read key x as [1,2]`. */
export function readClause(table: TransactionTable, step: number): string {
  return `${nameOf(table, table.transactionOf.get(step))} read key ${keyText(table, table.version.get(step))} as ${resultText(table, step)}`
}

export function wroteVerb({ kind }: TransactionTable): string {
  return kind === 'list-append' ? 'appended' : 'wrote'
}

export function stepsOf(table: TransactionTable, transaction: number): number[] {
  const first = table.firstStep.get(transaction)
  return Array.from({ length: table.endStep.get(transaction) - first }, (_, offset) => first + offset)
}

export function stepText(table: TransactionTable, step: number): string {
  const isUnanswered = table.role.get(step) === READ && !table.isCommittedRead(step)
  return `${stepName(table, step)} ${keyText(table, table.version.get(step))} ${isUnanswered ? '?' : resultText(table, step)}`
}

function stepName(table: TransactionTable, step: number): string {
  return table.role.get(step) === READ ? 'r' : table.kind === 'list-append' ? 'append' : 'w'
}

/** Rebuilds a transaction's invocation or completion, for a history whose events were not kept. */
export function rebuildEvent(table: TransactionTable, transaction: number, isInvoke: boolean): HistoryEvent {
  const { versions } = table
  const hasResults = !isInvoke && table.outcome.get(transaction) === OK
  const valueOfStep = (step: number): unknown => {
    if (table.role.get(step) === READ && !hasResults) return null
    if (table.list.get(step) === NONE) return versions.values[table.version.get(step)]
    return versions.elementsOf(table.list.get(step)).map((version) => versions.values[version])
  }
  const keyOfStep = (step: number): unknown => versions.keys[versions.keyOf.get(table.version.get(step))]
  return {
    process: table.process[transaction] ?? 0,
    type: isInvoke ? 'invoke' : (OUTCOMES[table.outcome.get(transaction)] ?? 'info'),
    f: 'txn',
    key: null,
    value: toPlainJson(stepsOf(table, transaction).map((step) => [stepName(table, step), keyOfStep(step), valueOfStep(step)])),
    time: (isInvoke ? table.invokeTime : table.completionTime)[transaction] ?? 0,
  }
}
