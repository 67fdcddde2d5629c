/** Reads the logs of a run's processes for a bug report: masked, and with the time of each line where that is known. */
import { readdirSync, readSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { stripVTControlCharacters } from 'node:util'
import { LOG_SIZES_FILE, LONGEST_SAMPLE_MS, type LogSizes } from '../../../lab/run/recording/log-sizes.ts'
import { attempt } from '../../../util/attempt.ts'
import { openFile } from '../../../util/io/open-file.ts'
import { readLines } from '../recording/recording.ts'
import type { Mask } from './report-text.ts'

/** For each log. `chaos` writes a report while its next round runs, and work on more lines would hold up that round's proxies. */
const MAX_BYTES = 1_000_000
/** Of a part of a longer log, this share precedes its moment. */
const SHARE_BEFORE = 0.75

export interface LogLine {
  readonly text: string
  /** The time of the first sample that had the line's end. Null in a log without samples. */
  readonly timeNs: number | null
}

export interface NodeLog {
  /** The process that wrote it. */
  readonly id: string
  readonly lines: readonly LogLine[]
  /** For each moment, the time of the last line that may precede it. */
  readonly cutsNs: readonly number[]
}

interface Sample {
  readonly timeNs: number
  readonly size: number
}

/**
 * Of a log that is too long, only the parts around the moments are read, or else its end. Empty logs are left out, and so are those
 * of the `copies` of an application, which may hold the user's secrets.
 */
export async function readLogs(folder: string, momentsNs: readonly number[], mask: Mask, copies: readonly string[]): Promise<NodeLog[]> {
  const sizes = await readLines<LogSizes>(join(folder, LOG_SIZES_FILE), () => true)
  const names = attempt(() => readdirSync(join(folder, 'nodes'))) ?? []
  const isOfApplication = (name: string): boolean => copies.some((id) => name.startsWith(`${id}.`))
  const logs: NodeLog[] = []
  for (const name of names.filter((one) => one.endsWith('.log') && !isOfApplication(one))) {
    const id = basename(name, '.log')
    const samples = samplesOf(sizes, id)
    const cutsNs = momentsNs.map((momentNs) => cutOf(samples, momentNs))
    const lines = attempt(() => linesOfLog(join(folder, 'nodes', name), samples, cutsNs, mask)) ?? []
    if (lines.some(({ text }) => text.trim() !== '')) logs.push({ id, lines, cutsNs })
    await setImmediate()
  }
  return logs
}

/** A full log loses its beginning, after which the earlier sizes mean nothing. */
function samplesOf(sizes: readonly LogSizes[], id: string): Sample[] {
  const all = sizes.map(({ time, sizes: { [id]: size = 0 } }) => ({ timeNs: time, size }))
  const shortened = all.findLastIndex(({ size }, at) => size < (all[at - 1]?.size ?? 0))
  return all.slice(Math.max(0, shortened))
}

/** The lines just before a moment are noticed by the next sample. A much later sample cannot have any. */
function cutOf(samples: readonly Sample[], momentNs: number): number {
  const nextNs = samples.find(({ timeNs }) => timeNs >= momentNs)?.timeNs ?? momentNs
  return nextNs - momentNs <= LONGEST_SAMPLE_MS * 1e6 ? nextNs : momentNs
}

function linesOfLog(file: string, samples: readonly Sample[], cutsNs: readonly number[], mask: Mask): LogLine[] {
  const { size } = statSync(file)
  const offsets = samples.length === 0 ? [size] : cutsNs.map((cutNs) => samples.findLast(({ timeNs }) => timeNs <= cutNs)?.size ?? 0)
  let at = 0
  const timeOf = (offset: number): number | null => {
    while (at < samples.length - 1 && (samples[at]?.size ?? 0) < offset) at++
    return samples[at]?.timeNs ?? null
  }
  const gap = (from: number, to: number): LogLine[] =>
    from < to ? [{ text: `[splitbrain: about ${to - from} bytes are left out here]`, timeNs: timeOf(from) }] : []
  const parts = partsAround(offsets, size)
  const lines = parts.flatMap(([from, to], part) => {
    const { text, ends } = readWholeLines(file, from, to, to === size)
    return [
      ...gap(parts[part - 1]?.[1] ?? 0, from),
      ...linesWithMasks(text, mask).map(({ text, of }) => ({ text, timeNs: timeOf(ends[of] ?? to) })),
    ]
  })
  return [...lines, ...gap(parts.at(-1)?.[1] ?? 0, size)]
}

/** Returns ranges of at most `MAX_BYTES` in all. `offsets` must be in ascending order. */
function partsAround(offsets: readonly number[], size: number): [from: number, to: number][] {
  if (size <= MAX_BYTES) return [[0, size]]
  const length = Math.floor(MAX_BYTES / offsets.length)
  const parts: [number, number][] = []
  for (const offset of offsets) {
    const from = Math.max(0, Math.min(size - length, offset - Math.floor(SHARE_BEFORE * length)))
    const last = parts.at(-1)
    if (last !== undefined && from <= last[1]) last[1] = from + length
    else parts.push([from, from + length])
  }
  return parts
}

/** Leaves out a line that is cut, since a part of a secret may escape its mask. `ends` has the offset in the file after each line. */
function readWholeLines(file: string, from: number, to: number, isEndOfFile: boolean): { readonly text: string; readonly ends: number[] } {
  // The byte before the first line tells whether that line is whole.
  const start = Math.max(0, from - 1)
  const buffer = Buffer.alloc(to - start)
  using log = openFile(file, 'r')
  readSync(log.fd, buffer, 0, buffer.length, start)
  const first = from === 0 ? 0 : buffer.indexOf('\n') + 1 || buffer.length
  const ends: number[] = []
  for (let at = buffer.indexOf('\n', first); at !== -1; at = buffer.indexOf('\n', at + 1)) ends.push(start + at + 1)
  return { text: buffer.toString('utf8', first, isEndOfFile ? buffer.length : buffer.lastIndexOf('\n') + 1), ends }
}

/** Masks the text as a whole, since a secret may have several lines. Its mask has only one, so `of` says which line each one was. */
function linesWithMasks(text: string, mask: Mask): { readonly text: string; readonly of: number }[] {
  const linesOf = (whole: string): string[] => (whole === '' ? [] : whole.replace(/\n$/, '').split('\n'))
  const original = linesOf(stripVTControlCharacters(text)).map((line) => line.trimEnd())
  const masked = linesOf(mask(text)).map((line) => line.trimEnd())
  let skipped = 0
  return masked.map((line, at) => {
    const candidates = original.slice(at + skipped, at + 1 + original.length - masked.length)
    skipped += Math.max(0, candidates.indexOf(line))
    return { text: line, of: at + skipped }
  })
}
