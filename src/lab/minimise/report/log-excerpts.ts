/** Reads the lines that a replay's programs logged around its violation. They are raw: the caller masks them. */
import { existsSync, readSync } from 'node:fs'
import { join } from 'node:path'
import { attempt } from '../../../util/attempt.ts'
import { readFileTail } from '../../../util/io/file-tail.ts'
import { maskedLogName } from '../../../util/io/program-output.ts'
import { withOpenFile } from '../../../util/io/with-open-file.ts'
import { LOG_SIZES_FILE, type LogSizes } from '../../run/recording/log-sizes.ts'
import { readLines } from '../recording/recording.ts'

const MAX_BYTES = 1_000_000

export interface Period {
  readonly fromNs: number
  readonly toNs: number
}

export interface LogExcerpt {
  /** The process that wrote it. */
  readonly id: string
  readonly text: string
  /** For each line, the time of the first sample that had its end. Absent for a log without samples. */
  readonly timesNs?: readonly number[]
}

export async function logExcerpts(folder: string, { fromNs, toNs }: Period): Promise<LogExcerpt[]> {
  const file = join(folder, LOG_SIZES_FILE)
  const samples = existsSync(file) ? await readLines<LogSizes>(file, () => true) : []
  const before = (samples.findLast(({ time }) => time <= fromNs) ?? samples[0])?.sizes ?? {}
  const after = samples.findLast(({ time }) => time <= toNs)?.sizes ?? {}
  const excerpts = Object.entries(after).map(([id, end]): LogExcerpt => {
    // Only an application's own copy of its log lacks the tokens that its login has received. It has no times, so its end must do.
    const masked = join(folder, 'nodes', maskedLogName(id))
    if (existsSync(masked)) return { id, text: readFileTail(masked, MAX_BYTES) }
    const { text, ends } = readLinesBetween(join(folder, 'nodes', `${id}.log`), before[id] ?? 0, end)
    return { id, text, timesNs: timesOf(ends, samples, id) }
  })
  return excerpts.filter(({ text }) => text.trim() !== '')
}

function timesOf(ends: readonly number[], samples: readonly LogSizes[], id: string): number[] {
  let at = 0
  return ends.map((end) => {
    while (at < samples.length - 1 && (samples[at]?.sizes[id] ?? 0) < end) at++
    return samples[at]?.time ?? 0
  })
}

/** Returns whole lines only, since a secret that is cut may escape its mask. `ends` has the offset in the file after each line. */
function readLinesBetween(file: string, from: number, to: number): { readonly text: string; readonly ends: readonly number[] } {
  // The byte before the first line tells whether that line is whole.
  const start = Math.max(0, from - 1, to - MAX_BYTES)
  const buffer = Buffer.alloc(Math.max(0, to - start))
  attempt(() => withOpenFile(file, 'r', (fd) => readSync(fd, buffer, 0, buffer.length, start)))
  const first = start === 0 ? 0 : buffer.indexOf('\n') + 1
  const ends: number[] = []
  for (let at = buffer.indexOf('\n', first); at !== -1; at = buffer.indexOf('\n', at + 1)) ends.push(start + at + 1)
  return { text: buffer.toString('utf8', first, buffer.lastIndexOf('\n') + 1), ends }
}
