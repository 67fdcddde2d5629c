/** Converts a run's history to the operations that a mode's own checks read. */
import type { EventColumns } from '../../history/event-columns.ts'
import { type HistoryOperation, pairOperations } from '../../history/operation-pairing.ts'
import type { ModeOperation, ModeRequest } from '../../protocol/mode.ts'

/** An operation that ends at or after the position `outcomesBefore` in the history is returned with an unknown outcome. */
export function modeOperationsOf(history: EventColumns, outcomesBefore = history.length): readonly ModeOperation[] {
  const events = Array.from({ length: history.length }, (_, at) => history.eventAt(at))
  const positions = new Map(events.map((event, at) => [event, at]))
  return pairOperations(events).map((paired) => {
    const operation = toModeOperation(paired, paired.completion === null ? undefined : positions.get(paired.completion))
    const { request, client, begin, completedAt = Number.POSITIVE_INFINITY } = operation
    if (completedAt < outcomesBefore) return operation
    return { request, client, outcome: 'info', result: undefined, begin, end: Number.POSITIVE_INFINITY }
  })
}

function toModeOperation({ f, key, invoke, completion, outcome, begin, end }: HistoryOperation, completedAt?: number): ModeOperation {
  const request = { f, key: key ?? '', value: invoke.value as ModeRequest['value'] }
  const details = { result: completion?.value, note: completion?.facts?.note?.toString(), code: completion?.error }
  return { request, client: invoke.client ?? '', outcome, ...details, facts: completion?.facts, begin, end, completedAt }
}
