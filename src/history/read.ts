import { createReadStream } from 'node:fs'
import { BadHistory, unreadable } from './bad-history.ts'
import { eventOf, faultOf } from './event-of.ts'
import { Lines } from './file/lines.ts'
import { textOf } from './file/text.ts'
import type { FaultEvent, HistoryEvent } from './types.ts'

/** A history as a file tells it. */
export interface LoadedHistory {
  readonly events: readonly HistoryEvent[]
  readonly faults: readonly FaultEvent[]
  /** The file's line of each event, from 1. */
  readonly lines: readonly number[]
}

const MAX_LINES = 20_000_000
const NS_PER_MS = 1_000_000

/**
 * Reads the history of a run, as the recorder writes it, as a stream. Lines of a process that is no number (a nemesis) are left out. A history without
 * times gets its line numbers as milliseconds. `bytes`: only so many, one at least, of a file that grows. Rejects with BadHistory, which names file and line.
 * Histories that others wrote: `file/any-history.ts`.
 */
export async function loadHistory(path: string, bytes = Number.POSITIVE_INFINITY): Promise<LoadedHistory> {
  const events: HistoryEvent[] = []
  const faults: FaultEvent[] = []
  const lines: number[] = []
  const split = new Lines(path, (text, line) => {
    if (line > MAX_LINES) throw new BadHistory(line, `more than ${MAX_LINES} lines`, path)
    const entry = parseHistoryLine(text, line, path)
    if (entry === null) return
    if (entry.type === 'fault') {
      faults.push(entry)
      return
    }
    events.push(entry)
    lines.push(line)
  })
  for await (const piece of textOf(bytesOf(path, bytes), path)) split.push(piece)
  split.end()
  return { events, faults, lines }
}

/** The bytes of a file. Rejects with BadHistory where there is none. */
export async function* bytesOf(path: string, bytes = Number.POSITIVE_INFINITY): AsyncGenerator<Buffer, void> {
  try {
    yield* createReadStream(path, { end: bytes - 1 })
  } catch (cause) {
    throw unreadable(path, cause)
  }
}

/** One line; null for an empty line or one that is no client's. Throws BadHistory. */
export function parseHistoryLine(text: string, line: number, file?: string): HistoryEvent | FaultEvent | null {
  if (text.trim() === '') return null
  const bad = (why: string) => new BadHistory(line, why, file)
  const fields = parseObject(text, bad)
  const { process, type, time = timeOfLine(line) } = fields
  if (typeof time !== 'number' || !Number.isFinite(time)) throw bad('time must be a number of nanoseconds')
  if (type === 'fault') return faultOf(fields, time)
  if (typeof process === 'string' || (typeof process === 'number' && process < 0)) return null
  if (typeof process !== 'number' || !Number.isSafeInteger(process)) throw bad('process must be an integer')
  return eventOf(fields, process, time, bad)
}

/** Nanoseconds: what stands in for the time of a line that has none. */
export function timeOfLine(line: number): number {
  return line * NS_PER_MS
}

function parseObject(text: string, bad: (why: string) => BadHistory): Record<string, unknown> {
  let parsed: unknown
  try {
    parsed = JSON.parse(text)
  } catch {
    throw bad('not JSON')
  }
  if (typeof parsed !== 'object' || parsed === null || Array.isArray(parsed)) throw bad('not a JSON object')
  return parsed as Record<string, unknown>
}
