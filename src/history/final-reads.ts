/** Identifies final reads, which the lab performs on every key and queue before a check and records under reserved client ids. */

import { READ } from '../models/id-workload.ts'
import { modeStores } from '../models/mode-stores.ts'
import type { EventColumns } from './event-columns.ts'
import type { HistoryEvent } from './event-types.ts'
import { finalReadClients } from './final-read-clients.ts'

/** The operations that read a key, an application's ids or an object in a mode-specific store, or that count or drain a queue. */
const FINAL_READ_OPERATIONS: readonly string[] = [
  'get',
  'queue',
  'take',
  'done',
  READ,
  ...modeStores.map(({ readAllOperation: look }) => look),
]

export function isFinalRead({ client, f }: { readonly client?: string | undefined; readonly f: string }): boolean {
  return FINAL_READ_OPERATIONS.includes(f) && client !== undefined && finalReadClients.includes(client)
}

export function isFinalReadAt(history: EventColumns, at: number): boolean {
  return isFinalRead({ client: history.clientAt(at), f: history.fAt(at) })
}

export function countFinalReads(history: EventColumns, type: HistoryEvent['type'], f?: string): number {
  return history.count(type, (at) => isFinalReadAt(history, at) && (f === undefined || history.fAt(at) === f))
}

/** Whether a check has anything to judge: an acknowledged operation that is neither a final read nor cluster administration. */
export function hasAcknowledgedOperation(history: EventColumns): boolean {
  for (let at = 0; at < history.length; at++) {
    if (history.typeAt(at) === 'ok' && !isFinalReadAt(history, at) && !history.isAdministrationAt(at)) return true
  }
  return false
}
