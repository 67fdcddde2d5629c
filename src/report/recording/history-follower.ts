/** Reads the history of a run while it is being written, so that the report need not parse it after the run. */
import { createReadStream } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import type { ShownOperation } from './model.ts'
import { shownOperationReader } from './operation-pairing.ts'

/** A history with up to this many operations is kept in memory, instead of being read again. */
export const MAX_KEPT_OPERATIONS = 50_000
const POLL_MS = 250
const NEWLINE = 0x0a

/**
 * Returns the operations of the folder's history once `ended` resolves. Returns null if the history is too long to keep, or is damaged or
 * missing: the caller then reads the file in the ordinary way, which reports damage.
 */
export async function followHistory(folder: string, ended: Promise<unknown>): Promise<ShownOperation[] | null> {
  const operationsOf = shownOperationReader()
  const operations: ShownOperation[] = []
  let start = 0
  let unfinishedLine = Buffer.alloc(0)
  try {
    for (let isLastRead = false; !isLastRead;) {
      isLastRead = await Promise.race([ended.then(() => true), pause(POLL_MS, false, { ref: false })])
      for await (const chunk of createReadStream(join(folder, 'history.jsonl'), { start }) as AsyncIterable<Buffer>) {
        start += chunk.length
        const bytes = Buffer.concat([unfinishedLine, chunk])
        const end = bytes.lastIndexOf(NEWLINE) + 1
        unfinishedLine = bytes.subarray(end)
        const lines = bytes.toString('utf8', 0, end).split('\n').slice(0, -1)
        operations.push(...operationsOf(lines.map((line) => JSON.parse(line))))
        if (operations.length > MAX_KEPT_OPERATIONS) throw new RangeError('the history is too long to keep')
      }
    }
    return unfinishedLine.length > 0 ? null : [...operations, ...operationsOf(null)]
  } catch {
    await ended
    return null
  }
}
