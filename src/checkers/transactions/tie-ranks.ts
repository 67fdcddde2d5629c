/** Ranks the events of a file of transactions by time, with the order of equal times that the other models have. */

import { orderTies } from '../../history/formats/normalization/equal-times.ts'
import type { TransactionTable } from './transaction-table.ts'

/** Returns the rank of each event, by its position. `count` is the number of positions. */
export function ranksByTime(table: TransactionTable, count: number): Uint32Array {
  const events = new Array<{ type: 'invoke' | 'ok'; time: number; process: number }>(count)
  for (const [transaction, process] of table.process.entries()) {
    events[table.invokePosition.get(transaction)] = { type: 'invoke', time: table.invokeTime[transaction] ?? 0, process }
    const completion = table.completionPosition.get(transaction)
    if (completion >= 0) events[completion] = { type: 'ok', time: table.completionTime[transaction] ?? 0, process }
  }
  const timeAt = (at: number): number => events[at]?.time ?? 0
  const order = Uint32Array.from(events.keys().filter((at) => at in events)).sort((a, b) => timeAt(a) - timeAt(b) || a - b)
  // The events are copies, so the new process numbers have no effect but on the order.
  orderTies(
    events,
    order,
    new Set(),
    table.isOrderedByTime ? table.process.reduce((most, process) => Math.max(most, process), 0) + 1 : null,
  )
  const ranks = new Uint32Array(count)
  for (const [rank, at] of order.entries()) ranks[at] = rank
  return ranks
}
