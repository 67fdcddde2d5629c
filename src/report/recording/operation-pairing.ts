/** Turns the lines of a history, which may be damaged, into operations with their display text. */

import { isServedBy } from '../../checkers/availability.ts'
import { clientNameOf, formatHistoryValue, formatReadResult } from '../../checkers/explain/value-format.ts'
import { formatCompletion, formatInvocation } from '../../checkers/explain/verdict-format.ts'
import { writtenValueOf } from '../../events/causality/operation-messages.ts'
import type { HistoryEvent } from '../../history/event-types.ts'
import { isFinalRead } from '../../history/final-reads.ts'
import { type HistoryOperation, OperationPairer, pairOperations } from '../../history/operation-pairing.ts'
import { asFiniteNumber, asString, type JsonObject } from '../../util/io/json-lines.ts'
import { quotation } from '../../util/quotation.ts'
import type { ShownOperation } from './model.ts'

/** Limit on operations that await completion, to bound memory for a malformed history. Real runs never have this many. */
const MAX_PENDING = 100_000
const TYPES = ['invoke', 'ok', 'fail', 'info'] as const

/** Returns a function that takes the next lines of a history, or null at its end, and returns the operations that they end. */
export function shownOperationReader(): (lines: readonly JsonObject[] | null) => ShownOperation[] {
  const ended: ShownOperation[] = []
  const pairer = new OperationPairer((operation) => ended.push(shownOperation(operation)), true)
  return (lines) => {
    if (lines === null) pairer.finish()
    for (const fields of lines ?? []) {
      const event = parseHistoryEvent(fields)
      if (event !== null && (event.type !== 'invoke' || pairer.size < MAX_PENDING)) pairer.add(event)
    }
    return ended.splice(0)
  }
}

export function toShownOperations(events: readonly HistoryEvent[]): readonly ShownOperation[] {
  const operations = pairOperations(events, true).map((operation) => ({ ...shownOperation(operation), ...confirmedBy(operation) }))
  return operations.sort((a, b) => a.beginNs - b.beginNs)
}

function shownOperation({ invoke, completion, outcome }: HistoryOperation): ShownOperation {
  return {
    client: clientNameOf(invoke),
    process: invoke.process,
    beginNs: invoke.time,
    endNs: completion?.time ?? null,
    outcome,
    asked: formatInvocation(invoke),
    answered: completion === null ? 'no answer' : answerOf(completion),
    key: invoke.key,
    ...writtenValueOf(invoke),
    ...((invoke.f === 'get' || invoke.f === 'read') && { isRead: true }),
    ...(completion !== null && !isServedBy(completion) && { isUnserved: true }),
    ...(isFinalRead(invoke) && { isFinalRead: true }),
    node: completion?.node ?? null,
  }
}

function confirmedBy({ invoke: { f, key, value }, completion, outcome }: HistoryOperation): Pick<ShownOperation, 'confirmed'> {
  if (outcome !== 'ok' || completion === null || key === null) return {}
  if (f === 'get') return { confirmed: formatReadResult(completion.value) }
  if (f === 'put') return { confirmed: formatHistoryValue(value) }
  return f === 'del' ? { confirmed: formatReadResult(null) } : {}
}

function answerOf(completion: HistoryEvent): string {
  const answer = formatCompletion(completion)
  return completion.errorText === undefined ? answer : `${answer} (${quotation(completion.errorText)})`
}

/** Returns an identifier for an operation. It is the same in the history and in a checker's evidence, so the two can be matched. */
export function operationIdentity({ process, beginNs }: Pick<ShownOperation, 'process' | 'beginNs'>): string {
  return `${process}@${beginNs}`
}

/** Parses one history line; null if it is not a client event. `value` is not validated, because it is only displayed. */
export function parseHistoryEvent(fields: JsonObject | null): HistoryEvent | null {
  if (fields === null || asFiniteNumber(fields.process) === null || asFiniteNumber(fields.time) === null || asString(fields.f) === null)
    return null
  const { type, key, client, node, error, errorText, shownAs, was } = fields
  if (!TYPES.some((one) => one === type) || !(key === null || typeof key === 'string')) return null
  if ([client, node, error, errorText, shownAs].some((one) => one !== undefined && typeof one !== 'string')) return null
  if (!(was === undefined || was === null || typeof was === 'string')) return null
  return fields as unknown as HistoryEvent
}
