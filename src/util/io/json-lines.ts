/** Streams a JSON Lines file one object at a time, and checks the types of parsed JSON values. */
import { createReadStream, existsSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { type Line, LineSplitter } from './line-splitter.ts'

export type JsonObject = Readonly<Record<string, unknown>>

/** Counts the lines that could not be parsed, such as the truncated last line that a killed run leaves. */
export interface SkippedLines {
  lines: number
}

const TAIL_BYTES = 1_000_000

/** Yields the objects in file order, or nothing if the file is missing. Lines that are not JSON objects are skipped and counted. */
export async function* readJsonLines(path: string, skipped: SkippedLines): AsyncGenerator<JsonObject, undefined> {
  for await (const batch of readJsonLineBatches(path, skipped)) yield* batch
  return undefined
}

/** Like `readJsonLines`, but yields the objects of each chunk of the file together. On a long file, that saves a promise for each line. */
export async function* readJsonLineBatches(path: string, skipped: SkippedLines): AsyncGenerator<readonly JsonObject[], undefined> {
  if (!existsSync(path)) return undefined
  const lines = new LineSplitter()
  const parse = (batch: Iterable<Line>): JsonObject[] => {
    const objects: JsonObject[] = []
    for (const { text } of batch) {
      if (text?.trim() === '') continue
      const fields = text === null ? null : parseJsonObject(text)
      if (fields === null) skipped.lines += 1
      else objects.push(fields)
    }
    return objects
  }
  // The stream decodes whole chunks, which is faster than decoding each line.
  for await (const chunk of createReadStream(path, { encoding: 'utf8' })) yield parse(lines.feed(chunk))
  const rest = lines.rest()
  if (rest !== null) yield parse([rest])
  return undefined
}

/** Returns the `time` field of the last complete line, or 0 if there is none. */
export async function lastTimeNs(path: string): Promise<number> {
  await using file = await open(path, 'r').catch(() => null)
  if (file === null) return 0
  const { size } = await file.stat()
  const length = Math.min(size, TAIL_BYTES)
  const { buffer } = await file.read(Buffer.alloc(length), 0, length, size - length)
  const lines = buffer.toString('utf8').split('\n').reverse()
  for (const line of lines) {
    const time = asFiniteNumber(parseJsonObject(line)?.time)
    if (time !== null) return time
  }
  return 0
}

export function parseJsonObject(line: string): JsonObject | null {
  try {
    return asJsonObject(JSON.parse(line))
  } catch {
    return null
  }
}

export function asJsonObject(value: unknown): JsonObject | null {
  return typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as JsonObject) : null
}

export function asString(value: unknown): string | null {
  return typeof value === 'string' ? value : null
}

export function asFiniteNumber(value: unknown): number | null {
  return typeof value === 'number' && Number.isFinite(value) ? value : null
}

export function asArray(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : []
}
