/** Checks a file of transactions while it is read. It keeps the events only of a history that a lab recorded. */

import { BadHistory } from '../../history/bad-history-error.ts'
import type { HistoryEvent } from '../../history/event-types.ts'
import { ORDER_ONLY } from '../../history/formats/fields/stand-ins.ts'
import { type StreamedHistory, streamHistory } from '../../history/formats/history-importer.ts'
import type { DraftEvent } from '../../history/formats/normalization/event-order.ts'
import { isProcessLabel } from '../../history/process-label.ts'
import { checkTable } from './check-transactions.ts'
import { DEFAULT_CONSISTENCY_MODEL, forbiddenBy, modelsRuledOut, validateCheckOptions } from './consistency-models.ts'
import { checkIsolation } from './recorded/isolation-check.ts'
import { isWholeTransaction } from './recorded/recorded-transactions.ts'
import { TableBuilder } from './table-builder.ts'
import { rebuildEvent } from './transaction-text.ts'
import type { TransactionCheckOptions, TransactionResult } from './types.ts'

/** `file` is only the history's name in error messages. Rejects with UnknownCheckOption or BadHistory. */
export async function checkTransactionBytes(
  bytes: AsyncIterable<Buffer | string>,
  file: string,
  options: TransactionCheckOptions & { onEvent?(event: DraftEvent): void },
): Promise<TransactionResult & Pick<StreamedHistory, 'cutOffLine'>> {
  validateCheckOptions(options.kind, options.models, options.assume)
  const builder = new TableBuilder(options.kind, file)
  const clients = new Map<number, string>()
  /** A lab names the client of each event. Its history is kept, since it may mix transactions with other operations. */
  const recorded: { readonly event: HistoryEvent; readonly line: number; readonly hasTime: boolean }[] = []
  let isFromLab: boolean | undefined
  // A transaction has its keys in its steps, and the reader demands those in every model.
  const stream = await streamHistory(bytes, file, ORDER_ONLY, (event, line, hasTime) => {
    options.onEvent?.(event)
    if (event.client !== undefined) clients.set(event.process, event.client)
    isFromLab ??= event.client !== undefined && !isProcessLabel(event.client)
    if (isFromLab) recorded.push({ event: event as HistoryEvent, line, hasTime })
    else builder.add(event, line, hasTime)
  })
  const { cutOffLine } = stream
  const events = recorded.map(({ event }) => event)
  if (
    events.some(({ f, about }) => about === undefined && f !== 'txn') &&
    events.some((one) => one.txn !== undefined || isWholeTransaction(one))
  ) {
    try {
      return { ...checkLabHistory(events, options, stream.notes), cutOffLine }
    } catch (error) {
      throw error instanceof BadHistory ? new BadHistory(recorded[error.line - 1]?.line ?? error.line, error.why, file) : error
    }
  }
  for (const { event, line, hasTime } of recorded) builder.add(event, line, hasTime)
  const table = builder.finish()
  if (!isFromLab) builder.orderEqualTimes()
  const clientOf = new Map([...clients].map(([process, client]) => [stream.finalProcess(process), client]))
  for (const [transaction, process] of table.process.entries()) table.process[transaction] = stream.finalProcess(process)
  const result = checkTable(table, options, (transaction, isInvoke): HistoryEvent => {
    const event = rebuildEvent(table, transaction, isInvoke)
    const client = clientOf.get(event.process)
    return client === undefined ? event : { ...event, client }
  })
  const notes = [...stream.notes]
  if (table.isOrderedByTime) notes.push('the lines of the history were not in time order, so the check sorted them by time')
  if (result.anomalyTypes.length > 1) notes.push(`anomalies found: ${result.anomalyTypes.join(', ')}`)
  if (result.not.length > 0) notes.push(`the weakest consistency models that this history violates: ${result.not.join(', ')}`)
  return { ...result, verdict: notes.length === 0 ? result.verdict : { ...result.verdict, notes }, cutOffLine }
}

/** Judges the history of a lab, in which final reads and other plain operations stand between the transactions. */
function checkLabHistory(
  events: readonly HistoryEvent[],
  { models, limits }: TransactionCheckOptions,
  notes: readonly string[],
): TransactionResult {
  const verdict = checkIsolation(events, limits, () => (models.length === 0 ? [DEFAULT_CONSISTENCY_MODEL] : models))
  const found = verdict.anomalies ?? []
  return {
    verdict: { ...verdict, notes: [...notes, ...(verdict.notes ?? [])] },
    anomalyTypes: found.toSorted(),
    anomalies: {},
    ...modelsRuledOut((model) => found.some((type) => forbiddenBy([model]).has(type))),
  }
}
