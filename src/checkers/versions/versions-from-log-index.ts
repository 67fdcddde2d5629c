/**
 * Derives which write superseded which, for stores that order all writes in one log, from each acknowledged write's log position. A read is
 * matched to a write by value alone, since a stale or faulty server may report the wrong version.
 */
import type { HistoryEvent } from '../../history/event-types.ts'
import { type HistoryOperation, pairOperations } from '../../history/operation-pairing.ts'
import type { VersionLineage } from '../../protocol/machine.ts'
import { parseDecimal } from '../../util/decimal.ts'
import { hasLineage } from './version-graph.ts'

interface LoggedWrite {
  readonly name: string
  readonly operation: HistoryOperation
  readonly epoch: number
  readonly entry: number
  readonly value: unknown
}

/**
 * Adds to the history which write superseded which (`lineage`), derived from log positions. A history that already has lineage, or has no
 * log positions, is returned unchanged.
 */
export function withLogIndexLineage(history: readonly HistoryEvent[]): readonly HistoryEvent[] {
  if (hasLineage(history) || !history.some(({ facts }) => facts?.entry !== undefined)) return history
  const keyed = pairOperations(history).filter(({ invoke, key }) => invoke.about === undefined && key !== null)
  const keys = Map.groupBy(keyed, ({ key }) => key)
  const lineages = new Map<HistoryEvent, VersionLineage>()
  for (const operations of keys.values()) deriveKeyLineage(operations, lineages)
  return history.map((event) => {
    const lineage = lineages.get(event)
    return lineage === undefined ? event : { ...event, lineage }
  })
}

function deriveKeyLineage(operations: readonly HistoryOperation[], lineages: Map<HistoryEvent, VersionLineage>): void {
  const logged = operations.flatMap((operation) => loggedWriteOf(operation) ?? []).sort((a, b) => a.epoch - b.epoch || a.entry - b.entry)
  for (const [at, { name, operation }] of logged.entries()) {
    const before = logged[at - 1]
    if (operation.completion !== null) lineages.set(operation.completion, { made: name, over: before === undefined ? [] : [before.name] })
  }
  const positioned = new Set(logged.map(({ operation }) => operation))
  const unpositioned = operations.filter((write) => write.f !== 'get' && write.outcome !== 'fail' && !positioned.has(write))
  const byValue = Map.groupBy(
    logged.toSorted((a, b) => a.operation.begin - b.operation.begin),
    (write) => write.value,
  )
  for (const read of operations) {
    if (read.f !== 'get' || read.outcome !== 'ok' || read.completion === null) continue
    const { value } = read.completion
    // A read is matched to a write only if no other write could have produced its value, so looking at two candidates is enough.
    const producers = (byValue.get(value) ?? []).slice(0, 2).filter((write) => write.operation.begin < read.end)
    const choices = producers.length + (value === null ? 1 : 0)
    if (choices !== 1 || unpositioned.some((write) => write.begin < read.end && mayProduce(write, value))) continue
    lineages.set(read.completion, { seen: producers.map(({ name }) => name) })
  }
}

function loggedWriteOf(operation: HistoryOperation): LoggedWrite | null {
  const { completion, outcome, invoke, f } = operation
  const { epoch, entry } = completion?.facts ?? {}
  if (outcome !== 'ok' || typeof epoch !== 'number' || typeof entry !== 'number') return null
  return {
    name: `${invoke.client}.${epoch}.${entry}`,
    operation,
    epoch,
    entry,
    value: f === 'cas' ? casNewValue(invoke) : completion?.value,
  }
}

function casNewValue({ value }: HistoryEvent): unknown {
  return Array.isArray(value) ? value[1] : undefined
}

/** Whether a write with unknown log position may have produced `value`. */
function mayProduce({ f, invoke }: HistoryOperation, value: unknown): boolean {
  if (f === 'put') return invoke.value === value
  if (f === 'cas') return casNewValue(invoke) === value
  if (f === 'del') return value === null
  if (typeof value !== 'string') return false
  return f === 'append' ? value.endsWith(String(invoke.value)) : parseDecimal(value) !== null
}
