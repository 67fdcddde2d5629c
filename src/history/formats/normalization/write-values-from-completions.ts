import { BadHistory } from '../../bad-history-error.ts'
import type { HistoryEvent } from '../../event-types.ts'
import { pairOperations } from '../../operation-pairing.ts'
import type { DraftEvent, DraftHistory } from './event-order.ts'

const WRITES: ReadonlySet<string> = new Set(['write', 'enqueue', 'add', 'cas'])

/**
 * Copies a write's value from its completion to its invocation, for Jepsen clients that choose the value only while executing. Rejects the
 * history if a write never reports its value, because a read of that value would look like a read of something never written.
 */
export function copyWriteValuesToInvokes({ events, lines }: DraftHistory, file: string): void {
  if (!events.some(({ type, f, value }) => value === null && type === 'invoke' && WRITES.has(f))) return
  let first: number | undefined
  let chosenLate = false
  for (const { f, invoke, completion, outcome, begin } of pairOperations(events as HistoryEvent[], true)) {
    if (!WRITES.has(f) || invoke.value !== null || outcome === 'fail') continue
    if (completion !== null && hasWrittenValue(completion)) {
      Object.assign(invoke, { value: completion.value })
      chosenLate ||= completion.value !== null
    } else first ??= begin
  }
  if (!chosenLate || first === undefined) return
  throw new BadHistory(lines[first] ?? 0, 'this write has no value in either its invoke or its answer', file)
}

/** Whether a completion reports the written value. A string in an `info` completion does not count: it may be an error (`:timeout`). */
function hasWrittenValue({ type, value }: DraftEvent): boolean {
  return type === 'ok' || typeof value === 'number' || Array.isArray(value)
}
