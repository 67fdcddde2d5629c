import { createReadStream } from 'node:fs'
import { BadHistory, unreadableHistoryError } from './bad-history-error.ts'
import { parseEventFields, parseFaultEvent } from './event-parser.ts'
import type { FaultEvent, HistoryEvent } from './event-types.ts'
import { decodeHistoryText, lineParser } from './formats/chunk-parser.ts'
import { isLongValue, LongValues } from './long-values.ts'

export interface LoadedHistory {
  readonly events: readonly HistoryEvent[]
  readonly faults: readonly FaultEvent[]
  /** The 1-based line number of each event. */
  readonly lines: readonly number[]
}

const MAX_LINES = 20_000_000
const NS_PER_MS = 1_000_000

/**
 * Reads a history written by this tool (for other tools, see `importHistory`), up to `bytes` bytes (at least 1). Skips fault-injector
 * lines. A missing time defaults to the line number in milliseconds. Rejects with BadHistory.
 */
export async function loadHistory(path: string, bytes = Number.POSITIVE_INFINITY): Promise<LoadedHistory> {
  const events: HistoryEvent[] = []
  const faults: FaultEvent[] = []
  const lines: number[] = []
  const longValues = new LongValues()
  const splitter = lineParser(path, (text, line) => {
    if (line > MAX_LINES) throw new BadHistory(line, `more than ${MAX_LINES} lines`, path)
    const entry = parseHistoryLine(text, line, path)
    if (entry === null) return
    if (entry.type === 'fault') {
      faults.push(entry)
      return
    }
    events.push(isLongValue(entry.value) ? { ...entry, value: longValues.share(entry.value) } : entry)
    lines.push(line)
  })
  for await (const chunk of decodeHistoryText(readHistoryBytes(path, bytes), path)) splitter.push(chunk)
  splitter.end()
  return { events, faults, lines }
}

export async function* readHistoryBytes(path: string, bytes = Number.POSITIVE_INFINITY): AsyncGenerator<Buffer, void> {
  try {
    yield* createReadStream(path, { end: bytes - 1 })
  } catch (cause) {
    throw unreadableHistoryError(path, cause)
  }
}

/** Parses one line of a history. Returns null for an empty line or a nemesis (fault injector) line. Throws BadHistory. */
export function parseHistoryLine(text: string, line: number, file?: string): HistoryEvent | FaultEvent | null {
  if (text.trim() === '') return null
  const makeError = (why: string) => new BadHistory(line, why, file)
  const fields = parseObject(text, makeError)
  const { process, type, time = defaultTimeOfLine(line) } = fields
  if (typeof time !== 'number' || !Number.isFinite(time)) throw makeError('the field "time" must be a number of nanoseconds')
  if (type === 'fault') return parseFaultEvent(fields, time)
  if (typeof process === 'string' || (typeof process === 'number' && process < 0)) return null
  if (typeof process !== 'number' || !Number.isSafeInteger(process)) throw makeError('the field "process" must be an integer')
  return parseEventFields(fields, process, time, makeError)
}

export function defaultTimeOfLine(line: number): number {
  return line * NS_PER_MS
}

function parseObject(text: string, makeError: (why: string) => BadHistory): Record<string, unknown> {
  let parsed: unknown
  try {
    parsed = JSON.parse(text)
  } catch {
    throw makeError('not JSON')
  }
  if (typeof parsed !== 'object' || parsed === null || Array.isArray(parsed)) throw makeError('not a JSON object')
  return parsed as Record<string, unknown>
}
