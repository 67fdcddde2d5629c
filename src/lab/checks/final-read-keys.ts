/** Finds the keys, queues and other objects to read just before a check, so that the checker can see lost writes. */
import { storeOfOperation } from '../../checkers/subhistory-check.ts'
import type { EventColumns } from '../../history/event-columns.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { ModeStore } from '../../protocol/mode-specific-store.ts'
import { WriteTracker } from './transaction-writes.ts'

/** Returns every key that was or may have been written, in order of first write. */
export function writtenKeys(history: EventColumns): readonly string[] {
  const written = new Set<string>()
  const tracker = new WriteTracker(history)
  for (let at = 0; at < history.length; at++) for (const key of tracker.keysWrittenAt(at)) written.add(key)
  return [...written]
}

/** Restricts the reads that count to those that one node has answered since some time. */
export interface ReadFilter {
  readonly node: EndpointId
  readonly sinceNs: number
}

/** Returns the keys that no successful read has covered since they were last written. */
export function unreadKeys(history: EventColumns, only?: ReadFilter): readonly string[] {
  const unread = new Set<string>()
  /** For each process with a pending read, the key being read. A read is left out once a write to its key overlaps it. */
  const reading = new Map<number, string>()
  const tracker = new WriteTracker(history)
  for (let at = 0; at < history.length; at++) {
    for (const key of tracker.keysWrittenAt(at)) {
      unread.add(key)
      for (const [reader, read] of reading) if (read === key) reading.delete(reader)
    }
    const [key, type, process] = [history.dataKeyAt(at), history.typeAt(at), history.processAt(at)]
    if (key === null || history.fAt(at) !== 'get' || history.isInTransactionAt(at)) continue
    if (type === 'invoke') {
      if (only === undefined || history.timeAt(at) >= only.sinceNs) reading.set(process, key)
    } else {
      if (type === 'ok' && reading.get(process) === key && unread.has(key)) {
        const { facts, node } = history.eventAt(at)
        // A read at a timestamp does not show the key's latest value.
        if (facts?.at === undefined && (only === undefined || node === only.node)) unread.delete(key)
      }
      reading.delete(process)
    }
  }
  return [...unread]
}

export function usedQueues(history: EventColumns): readonly string[] {
  const names = new Set<string>()
  for (let at = 0; at < history.length; at++)
    if (storeOfOperation(history.fAt(at)) === 'queues' && history.dataKeyAt(at) !== null) names.add(history.keyAt(at) ?? '')
  return [...names]
}

/** Returns the names of the objects (such as queues) of one store that the history uses, except those reported as not found. */
export function usedObjects(history: EventColumns, { operations, notFoundCode: absent }: ModeStore): readonly string[] {
  const names = new Set<string>()
  for (let at = 0; at < history.length; at++) {
    if (!operations.includes(history.fAt(at)) || history.typeAt(at) === 'invoke') continue
    if (history.eventAt(at).error !== absent) names.add(history.keyAt(at) ?? '')
  }
  return [...names]
}
