import Big from 'big.js'
import { BadHistory } from '../history/bad-history.ts'
import { isClosingRead } from '../history/closing-reads.ts'
import { canonicalText } from '../history/file/values.ts'
import { type Operation, pairOperations } from '../history/operations.ts'
import type { HistoryEvent } from '../history/types.ts'
import { parseDecimal } from '../machine/decimal.ts'
import type { Verdict } from './types.ts'
import { linesInOrder, showValue } from './words.ts'

/** Pairs, but for what was asked of the cluster and not of its data, and the counts that every verdict carries. */
export function countedOperations(history: readonly HistoryEvent[]): {
  operations: Operation[]
  counts: Pick<Verdict, 'operations' | 'open'>
} {
  const operations = pairOperations(history).filter(({ invoke }) => invoke.about === undefined)
  return { operations, counts: countsOf(operations) }
}

/** The same of what people and loads asked: for checks of how they were served, which the lab's own closing reads say nothing of. */
export function askedOperations(history: readonly HistoryEvent[]): ReturnType<typeof countedOperations> {
  const { operations: all } = countedOperations(history)
  const operations = all.filter(({ invoke }) => !isClosingRead(invoke))
  return { operations, counts: countsOf(operations) }
}

function countsOf(operations: readonly Operation[]): Pick<Verdict, 'operations' | 'open'> {
  return { operations: operations.length, open: operations.filter(({ outcome }) => outcome === 'info').length }
}

/** Elements as text. Strings that would then equal another value are told apart before, in `comparable.ts`. */
export function elementOf(value: unknown): string {
  return typeof value === 'string' ? value : canonicalText(value)
}

/** What a read of a collection answered. */
export function elementsOf(read: Operation): string[] {
  const value = read.completion?.value
  if (!Array.isArray(value)) throw new BadHistory(answerLine(read), 'a read of a set must answer a list')
  return value.map(elementOf)
}

/** Of its question. Digits may stand in quotes: a number beyond 2^53 does. */
export function askedNumber(operation: Operation): Big {
  return bigOf(operation.invoke.value, operation.f, operation.begin + 1)
}

export function answeredNumber(operation: Operation): Big {
  return bigOf(operation.completion?.value, operation.f, answerLine(operation))
}

export function bigOf(value: unknown, what: string, line: number): Big {
  const number = typeof value === 'number' ? new Big(value) : typeof value === 'string' ? parseDecimal(value) : null
  if (number === null) throw new BadHistory(line, `a value of ${what} must be a number`)
  return number
}

/** Where the history says what was answered. */
export function answerLine({ begin, end }: Operation): number {
  return (Number.isFinite(end) ? end : begin) + 1
}

/** A value as the store's text: numbers are written as their digits. Null for what is neither. */
export function textOf(value: unknown): string | null {
  return typeof value === 'string' ? value : typeof value === 'number' ? String(value) : null
}

/** `1, 2 and 7 more`. */
export function someOf(elements: readonly string[]): string {
  const shown = elements.slice(0, 5).map(showValue).join(', ')
  return elements.length > 5 ? `${shown} and ${elements.length - 5} more` : shown
}

export function linesOfOperations(operations: readonly (Operation | null | undefined)[]): HistoryEvent[] {
  return linesInOrder(operations.filter((operation) => operation != null))
}
