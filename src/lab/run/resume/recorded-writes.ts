/** Streams the writes of a recorded history of any length, in one pass. */
import { createReadStream } from 'node:fs'
import { BadHistory } from '../../../history/bad-history-error.ts'
import type { HistoryEvent } from '../../../history/event-types.ts'
import { parseHistoryLine } from '../../../history/history-loader.ts'
import { keysWrittenByWhole } from '../../../models/transactions.ts'
import { LineSplitter } from '../../../util/io/line-splitter.ts'

export interface RecordedWrite {
  readonly invoke: HistoryEvent
  /** The key, or the name of the queue or lock. */
  readonly key: string
  readonly completion: HistoryEvent | null
}

const WRITES: ReadonlySet<string> = new Set(['put', 'del', 'cas', 'add', 'mul', 'append', 'resolve', 'push', 'lock'])

/** Yields every write that took effect or may have, in completion order, with pending ones last. Partial lines are skipped. */
export async function* recordedWrites(file: string): AsyncGenerator<RecordedWrite, void> {
  const pending = new Map<number, readonly RecordedWrite[]>()
  const lines = new LineSplitter()
  for await (const chunk of createReadStream(file) as AsyncIterable<Buffer>) {
    for (const { text } of lines.feed(chunk)) {
      const event = text === null ? null : parseEvent(text)
      if (event === null) continue
      if (event.type === 'invoke') {
        pending.set(
          event.process,
          keysWrittenBy(event).map((key) => ({ invoke: event, key, completion: null })),
        )
        continue
      }
      const writes = pending.get(event.process) ?? []
      pending.delete(event.process)
      if (event.type !== 'fail') for (const write of writes) yield { ...write, completion: event }
    }
  }
  yield* [...pending.values()].flat()
}

function keysWrittenBy({ f, key, value, about }: HistoryEvent): readonly string[] {
  if (key !== null) return WRITES.has(f) ? [key] : []
  return about === undefined ? keysWrittenByWhole(f, value) : []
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
