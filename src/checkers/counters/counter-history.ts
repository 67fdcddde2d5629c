/** Interprets a history as adds and reads on counters. */
import Big from 'big.js'
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import { computeDecimal, parseDecimal } from '../../util/decimal.ts'
import { invokedNumber, returnedNumber, textsOf, valueTextOf } from '../operation-helpers.ts'
import { type VersionGraph, valueOfVersion, versionGraphs } from '../versions/version-graph.ts'

export interface CounterHistory {
  /** The counter's key; empty if the history has no keys. */
  readonly key: string
  /** The adds that may have taken effect: those acknowledged and those with unknown outcome. */
  readonly additions: readonly { readonly operation: HistoryOperation; readonly amount: Big }[]
  readonly reads: readonly { readonly operation: HistoryOperation; readonly value: Big }[]
}

export function counterHistoriesOf(operations: readonly HistoryOperation[]): CounterHistory[] {
  if (isAddAndRead(operations)) return [fromAddAndRead(operations)]
  const graphs = versionGraphs(operations)
  return [...Map.groupBy(operations, ({ key }) => key)].flatMap(([key, keyOperations]) =>
    key === null ? [] : (fromTextValues(key, keyOperations, graphs.get(key)) ?? []),
  )
}

function isAddAndRead(operations: readonly HistoryOperation[]): boolean {
  return (
    operations.some(({ f }) => f === 'read') || (operations.length > 0 && operations.every(({ f, key }) => f === 'add' && key === null))
  )
}

function fromAddAndRead(operations: readonly HistoryOperation[]): CounterHistory {
  const adds = operations.filter(({ f, outcome }) => f === 'add' && outcome !== 'fail')
  const reads = operations.filter(({ f, outcome }) => f === 'read' && outcome === 'ok')
  return {
    key: '',
    additions: adds.map((operation) => ({ operation, amount: invokedNumber(operation) })),
    reads: reads.map((operation) => ({ operation, value: returnedNumber(operation) })),
  }
}

const REPLACES: ReadonlySet<string> = new Set(['put', 'resolve'])

/**
 * Interprets one key of the key-value store as a counter. Returns null if a value is not a number, or if the history does not show which
 * value a put replaced.
 */
function fromTextValues(key: string, operations: readonly HistoryOperation[], graph: VersionGraph | undefined): CounterHistory | null {
  const additions: { operation: HistoryOperation; amount: Big }[] = []
  const reads: { operation: HistoryOperation; value: Big }[] = []
  const initialPut = firstPut(operations)
  for (const operation of operations) {
    if (operation.outcome === 'fail') continue
    if (operation.f === 'get') {
      if (operation.outcome !== 'ok') continue
      const value = highest(textsOf(operation.completion?.value))
      if (value === null) return null
      reads.push({ operation, value })
      continue
    }
    const amount = operation === initialPut ? parseNumber(operation.invoke.value) : amountOf(operation, graph)
    if (amount === null) return null
    additions.push({ operation, amount })
  }
  return additions.length === 0 ? null : { key, additions, reads }
}

/** Returns the put that initializes the counter (`put votes 0`), if it completed before any other write began. */
function firstPut(operations: readonly HistoryOperation[]): HistoryOperation | null {
  const [first, second] = operations.filter(({ f, outcome }) => f !== 'get' && outcome !== 'fail')
  return first?.f === 'put' && first.end < (second?.begin ?? Number.POSITIVE_INFINITY) ? first : null
}

function amountOf(operation: HistoryOperation, graph: VersionGraph | undefined): Big | null {
  const { value } = operation.invoke
  // Round the amount as the store does.
  if (operation.f === 'add') return parseNumber(computeDecimal('0', 'add', valueTextOf(value) ?? ''))
  return REPLACES.has(operation.f) ? difference(operation, graph) : null
}

/** Returns the amount that a put added to the counter: its value minus the highest of the versions that it replaced. */
function difference({ invoke, completion }: HistoryOperation, graph: VersionGraph | undefined): Big | null {
  const value = parseNumber(invoke.value)
  const over = completion?.lineage?.over
  if (value === null || graph === undefined || over === undefined) return null
  const overwritten = over
    .map((name) => graph.versions.get(name))
    .map((version) => (version === undefined ? undefined : valueOfVersion(version)))
  const before = highest(overwritten.map((text) => text ?? null))
  return before === null ? null : value.minus(before)
}

/** Merges the siblings of a grow-only counter by taking the maximum. An absent value counts as 0. */
function highest(texts: readonly (string | null)[]): Big | null {
  let max = new Big(0)
  for (const text of texts) {
    if (text === null) continue
    const value = parseNumber(text)
    if (value === null) return null
    if (value.gt(max)) max = value
  }
  return max
}

function parseNumber(value: unknown): Big | null {
  const text = valueTextOf(value)
  return text === null ? null : parseDecimal(text)
}
