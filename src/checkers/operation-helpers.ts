/** Helpers that the checkers share to select a history's operations and read their values. */
import Big from 'big.js'
import { BadHistory } from '../history/bad-history-error.ts'
import type { HistoryEvent } from '../history/event-types.ts'
import { isFinalRead } from '../history/final-reads.ts'
import { canonicalText } from '../history/formats/syntax/edn-values.ts'
import { type HistoryOperation, pairOperations } from '../history/operation-pairing.ts'
import { parseDecimal } from '../util/decimal.ts'
import type { Verdict } from './checker.ts'
import { evidenceOf } from './evidence.ts'
import { eventsOfOperations, formatHistoryValue } from './explain/value-format.ts'

export type Counts = Required<Pick<Verdict, 'operations' | 'open' | 'evidence'>>

/** Pairs a history's events into operations, drops cluster administration, and counts the operations for the verdict. */
export function dataOperations(history: readonly HistoryEvent[]): {
  operations: HistoryOperation[]
  counts: Counts
} {
  const operations = pairOperations(history).filter(({ invoke }) => invoke.about === undefined)
  return { operations, counts: countsOf(operations.filter((operation) => !isUnansweredRead(operation))) }
}

/** Like `dataOperations`, but keeps protocol-specific operations, and drops the reads that the lab itself makes before a check. */
export function clientOperations(history: readonly HistoryEvent[]): ReturnType<typeof dataOperations> {
  const operations = pairOperations(history).filter(({ invoke }) => invoke.about !== 'cluster' && !isFinalRead(invoke))
  return { operations, counts: countsOf(operations) }
}

/** A read that failed or never ended says nothing about the data, so it is no evidence and is not counted as checked. */
export function isUnansweredRead({ f, outcome, invoke }: HistoryOperation): boolean {
  return outcome !== 'ok' && (f === 'get' || f === 'read' || isFinalRead(invoke))
}

export function countsOf(operations: readonly HistoryOperation[]): Counts {
  const real = operations.filter(({ invoke }) => !isAssumedWrite(invoke))
  const evidence = evidenceOf(real.map(({ invoke, completion }) => (completion ?? invoke).time))
  return { operations: real.length, open: real.filter(({ outcome }) => outcome === 'info').length, evidence }
}

/**
 * Converts a collection's element to text. The string "1" and the number 1 stay distinct, because `normalizeValues` has already rewritten
 * such strings.
 */
export function elementOf(value: unknown): string {
  return typeof value === 'string' ? value : canonicalText(value)
}

export function elementsOf(read: HistoryOperation): string[] {
  const value = read.completion?.value
  if (!Array.isArray(value)) throw new BadHistory(completionLine(read), 'a read of a set must return a list')
  return value.map(elementOf)
}

/** Parses the operation's argument as a number. Digits in quotes are accepted too, because numbers beyond 2^53 need them. */
export function invokedNumber(operation: HistoryOperation): Big {
  return parseBig(operation.invoke.value, operation.f, operation.begin + 1)
}

export function returnedNumber(operation: HistoryOperation): Big {
  return parseBig(operation.completion?.value, operation.f, completionLine(operation))
}

export function parseBig(value: unknown, description: string, line: number): Big {
  const number = typeof value === 'number' ? new Big(value) : typeof value === 'string' ? parseDecimal(value) : null
  if (number === null) throw new BadHistory(line, `a value of ${description} must be a number`)
  return number
}

/** Returns the line number of the completion, or of the invocation if the outcome is unknown. */
export function completionLine({ begin, end }: HistoryOperation): number {
  return (Number.isFinite(end) ? end : begin) + 1
}

export function valueTextOf(value: unknown): string | null {
  return typeof value === 'string' ? value : typeof value === 'number' ? String(value) : null
}

export function formatElementList(elements: readonly string[]): string {
  const shown = elements.slice(0, 5).map(formatHistoryValue).join(', ')
  return elements.length > 5 ? `${shown} and ${elements.length - 5} more` : shown
}

/** Returns a note on the written keys that are outside a checker's scope, because they hold no `kind` of object that it judges. */
export function describeOtherKeys(
  operations: readonly HistoryOperation[],
  judged: readonly { readonly key: string }[],
  kind: string,
): string[] {
  const known = new Set(judged.map(({ key }) => key))
  // A history of `add` and `read` is one object, whatever its key.
  if (known.has('')) return []
  const others = operations.flatMap(({ f, key, outcome }) =>
    key === null || known.has(key) || f === 'get' || outcome === 'fail' ? [] : [key],
  )
  return others.length === 0
    ? []
    : [`these keys were not checked, because they do not hold a ${kind}: ${formatElementList([...new Set(others)])}`]
}

export function witnessOf(operations: readonly (HistoryOperation | null | undefined)[]): HistoryEvent[] {
  return eventsOfOperations(operations.filter((operation) => operation != null))
}

export function textsOf(value: unknown): (string | null)[] {
  return (Array.isArray(value) ? value : [value]).map(valueTextOf)
}

/** The facts of a write that no client sent. A checker assumes it, to explain a value that a transaction wrote but the history does not tell. */
export const ASSUMED_WRITE = { assumed: 'write' } as const

export function isAssumedWrite({ facts }: HistoryEvent): boolean {
  return facts === ASSUMED_WRITE
}
