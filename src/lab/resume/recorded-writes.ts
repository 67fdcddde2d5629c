/** Streams the writes of a recorded history of any length, in one pass. */
import { createReadStream } from 'node:fs'
import { BadHistory } from '../../history/bad-history-error.ts'
import type { HistoryEvent } from '../../history/event-types.ts'
import { parseHistoryLine } from '../../history/history-loader.ts'
import { LineSplitter } from '../../util/io/line-splitter.ts'

export interface RecordedWrite {
  readonly invoke: HistoryEvent
  /** The key, or the queue name for a `push`. */
  readonly key: string
  readonly completion: HistoryEvent | null
}

const WRITES: ReadonlySet<string> = new Set(['put', 'del', 'cas', 'add', 'mul', 'append', 'resolve', 'push'])

/** Yields every write that took effect or may have, in completion order, with pending ones last. Partial lines are skipped. */
export async function* recordedWrites(file: string): AsyncGenerator<RecordedWrite, void> {
  const pending = new Map<number, RecordedWrite>()
  const lines = new LineSplitter()
  for await (const chunk of createReadStream(file) as AsyncIterable<Buffer>) {
    for (const { text } of lines.feed(chunk)) {
      const event = text === null ? null : parseEvent(text)
      if (event === null) continue
      if (event.type === 'invoke') {
        if (event.key !== null && WRITES.has(event.f)) pending.set(event.process, { invoke: event, key: event.key, completion: null })
        continue
      }
      const write = pending.get(event.process)
      pending.delete(event.process)
      if (write !== undefined && event.type !== 'fail') yield { ...write, completion: event }
    }
  }
  yield* pending.values()
}

function parseEvent(text: string): HistoryEvent | null {
  try {
    const entry = parseHistoryLine(text, 1)
    return entry?.type === 'fault' ? null : entry
  } catch (error) {
    if (error instanceof BadHistory) return null
    throw error
  }
}
