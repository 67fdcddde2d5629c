/** Converts a run's history to the operations that a mode's own checks read. */
import type { EventColumns } from '../../../history/event-columns.ts'
import { type HistoryOperation, pairOperations } from '../../../history/operation-pairing.ts'
import type { ModeOperation, ModeRequest } from '../../../protocol/mode.ts'

/** An operation that ends at or after the position `outcomesBefore` in the history is returned with an unknown outcome. */
export function modeOperationsOf(history: EventColumns, outcomesBefore = history.length): readonly ModeOperation[] {
  const events = Array.from({ length: history.length }, (_, at) => history.eventAt(at))
  return pairOperations(events)
    .map(toModeOperation)
    .map((operation) => {
      const { request, client, begin, end } = operation
      return end < outcomesBefore || operation.outcome === 'info'
        ? operation
        : { request, client, outcome: 'info', result: undefined, begin, end: Number.POSITIVE_INFINITY }
    })
}

function toModeOperation({ f, key, invoke, completion, outcome, begin, end }: HistoryOperation): ModeOperation {
  const request = { f, key: key ?? '', value: invoke.value as ModeRequest['value'] }
  const details = { result: completion?.value, note: completion?.facts?.note?.toString(), code: completion?.error }
  return { request, client: invoke.client ?? '', outcome, ...details, facts: completion?.facts, begin, end }
}
