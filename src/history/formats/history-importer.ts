/** Reads a history in any supported format: JSON Lines, a JSON array, EDN, or Jepsen's text log. */

import { BadHistory } from '../bad-history-error.ts'
import { type ChunkParser, decodeHistoryText } from './chunk-parser.ts'
import type { FieldNeeds } from './fields/stand-ins.ts'
import { type EventSink, HistoryBuilder, type ImportedHistory } from './history-builder.ts'
import { jepsenLogParser } from './jepsen-log.ts'
import { jsonLinesParser } from './json-lines.ts'
import { mayStartInTie } from './normalization/equal-times.ts'
import type { DraftEvent } from './normalization/event-order.ts'
import { PackedEvents } from './packed-events.ts'
import { EntryStream } from './syntax/entry-stream.ts'
import type { HistoryDialect } from './syntax/json-edn-reader.ts'

const DETECTION_CHARS = 4096
const MAX_LEADING_WHITESPACE = 1_000_000

/** Parses a stream; `file` is its name in error messages. Rejects with BadHistory instead of skipping an entry that it cannot parse. */
export async function importHistory(bytes: AsyncIterable<Buffer | string>, file: string, needs?: FieldNeeds): Promise<ImportedHistory> {
  const builder = new HistoryBuilder(file, needs)
  await parseInto(builder, bytes, file)
  return builder.finish()
}

export interface StreamedHistory extends Pick<ImportedHistory, 'notes' | 'cutOffLine'> {
  /** Replaces the temporary number that the sink saw for a named process with its final one. */
  finalProcess(process: number): number
}

/** Like `importHistory`, but passes each event to `sink` in the file's order and keeps none. */
export async function streamHistory(
  bytes: AsyncIterable<Buffer | string>,
  file: string,
  needs: FieldNeeds,
  sink: EventSink,
): Promise<StreamedHistory> {
  const builder = new HistoryBuilder(file, needs, sink)
  await parseInto(builder, bytes, file)
  const { notes, cutOffLine } = builder.finish()
  return { notes, cutOffLine, finalProcess: (process) => builder.finalProcess(process) }
}

/**
 * Collects what a checker needs in one pass over the events. It sees them as they are written, before `HistoryBuilder.finish`, so it must
 * give up on values of the form `[key, value]`, on writes that are invoked without a value, and on drains.
 */
export interface EventReader<Result> {
  /** Returns false to give up. Must not change the event. */
  add(event: DraftEvent): boolean
  /** Returns null to give up. */
  finish(): Result | null
}

export interface PackedHistory<Result> extends Pick<ImportedHistory, 'notes' | 'cutOffLine' | 'keyedReadings'> {
  readonly result: Result
  /** Returns the events as `importHistory` does. `eventAt` no longer works afterwards. */
  unpack(): readonly DraftEvent[]
}

/**
 * Passes the events to a reader and holds them packed, which takes a tenth of the memory. They cannot be read again instead, because the
 * input may be a pipe. After the import, `eventAt` unpacks an event as `importHistory` would return it, except that a completion may lack
 * its key. If the reader gives up, or the times are out of order, equal, or only on some lines, the result is that of `importHistory`.
 */
export async function importPacked<Result>(
  bytes: AsyncIterable<Buffer | string>,
  file: string,
  createReader: (eventAt: (position: number) => DraftEvent) => EventReader<Result>,
  needs?: FieldNeeds,
): Promise<PackedHistory<Result> | ImportedHistory> {
  let packed = new PackedEvents()
  let finalize: ((event: DraftEvent) => DraftEvent) | undefined
  let reader: EventReader<Result> | null = createReader((position) => {
    finalize ??= builder.finalizer(packed.at(0), keys)
    return finalize(packed.at(position))
  })
  const keys = new Set<string>()
  let latest: Pick<DraftEvent, 'type' | 'time'> | undefined
  let hasTimes: boolean | undefined
  const giveUp = (): void => {
    reader = null
    for (const { event, line, hasTime } of packed) builder.keep(event, line, hasTime)
    packed = new PackedEvents()
  }
  const builder: HistoryBuilder = new HistoryBuilder(file, needs, (event, line, hasTime) => {
    hasTimes ??= hasTime
    const needsOrdering = hasTime !== hasTimes || event.time < (latest ?? event).time || mayStartInTie(event, latest)
    if (reader !== null && (needsOrdering || !reader.add(event))) giveUp()
    if (reader === null) return builder.keep(event, line, hasTime)
    latest = event
    if (event.key !== null && event.type === 'invoke') keys.add(event.key)
    packed.push(event, line, hasTime)
  })
  await parseInto(builder, bytes, file)
  const result = reader?.finish() ?? null
  const importWhole = (): ImportedHistory => {
    giveUp()
    return builder.finish()
  }
  if (result === null) return importWhole()
  const { notes, cutOffLine, keyedReadings } = builder.finish(eventsOf(packed))
  return { result, notes, cutOffLine, keyedReadings, unpack: () => importWhole().events }
}

function* eventsOf(packed: PackedEvents): Generator<DraftEvent, void> {
  for (const { event } of packed) yield event
}

async function parseInto(builder: HistoryBuilder, bytes: AsyncIterable<Buffer | string>, file: string): Promise<void> {
  let parser: ChunkParser | undefined
  let head = ''
  const start = (): ChunkParser => {
    const detected = detectParser(head, builder, file)
    detected.push(head)
    return detected
  }
  for await (const chunk of decodeHistoryText(bytes, file)) {
    if (parser !== undefined) parser.push(chunk)
    else {
      head += chunk
      if (head.length >= MAX_LEADING_WHITESPACE || head.trim().length >= DETECTION_CHARS) parser = start()
    }
  }
  parser ??= start()
  parser.end()
}

function detectParser(head: string, builder: HistoryBuilder, file: string): ChunkParser {
  const text = head.trimStart()
  if (/^[^[({#;]/.test(text)) return jepsenLogParser(builder, file)
  if (/^(?:[[(]\s*)?\{\s*(?:"(?:[^"\\]|\\.)*"\s*:|\}\s*(?:$|[,\]]))/.test(text)) {
    return text.startsWith('{') && isObject(text.split(/[\r\n]/, 1)[0] ?? '')
      ? jsonLinesParser(builder, file)
      : documentParser('json', builder, file)
  }
  return documentParser('edn', builder, file)
}

function isObject(text: string): boolean {
  try {
    return typeof JSON.parse(text) === 'object'
  } catch {
    // If the first line fills the whole sample read for format detection, the file is not pretty-printed JSON, so assume JSON Lines.
    return text.length >= DETECTION_CHARS
  }
}

/** Parses JSON or EDN entries regardless of line breaks, in a list or one after another. */
function documentParser(dialect: HistoryDialect, builder: HistoryBuilder, file: string): ChunkParser {
  let lastLine = 1
  const entries = new EntryStream(dialect, file, (value, line) => {
    lastLine = line
    builder.add(value, line)
  })
  return {
    push: (chunk) => entries.push(chunk),
    end() {
      const { cut, open } = entries.end()
      if (cut === null) {
        if (open) builder.markCutOff(lastLine)
        return
      }
      // If the unfinished entry contains further entries, a closing bracket is missing. Reject the file, or all those entries would be
      // dropped.
      if ([...cut.text.matchAll(/\bprocess\b/gi)].length > 1)
        throw new BadHistory(cut.line, 'the entry that begins here is not closed', file)
      builder.addTruncated(cut.text, cut.line)
    },
  }
}
