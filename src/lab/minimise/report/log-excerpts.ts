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
}

export async function logExcerpts(folder: string, { fromNs, toNs }: Period): Promise<LogExcerpt[]> {
  const file = join(folder, LOG_SIZES_FILE)
  const samples = existsSync(file) ? await readLines<LogSizes>(file, () => true) : []
  const before = (samples.findLast(({ time }) => time <= fromNs) ?? samples[0])?.sizes ?? {}
  const after = samples.findLast(({ time }) => time <= toNs)?.sizes ?? {}
  const excerpts = Object.entries(after).map(([id, end]) => {
    // Only an application's own copy of its log lacks the tokens that its login has received. It has no times, so its end must do.
    const masked = join(folder, 'nodes', maskedLogName(id))
    const text = existsSync(masked)
      ? readFileTail(masked, MAX_BYTES)
      : readLinesBetween(join(folder, 'nodes', `${id}.log`), before[id] ?? 0, end)
    return { id, text }
  })
  return excerpts.filter(({ text }) => text.trim() !== '')
}

/** Returns whole lines only, since a secret that is cut may escape its mask. */
function readLinesBetween(file: string, from: number, to: number): string {
  // The byte before the first line tells whether that line is whole.
  const start = Math.max(0, from - 1, to - MAX_BYTES)
  const buffer = Buffer.alloc(Math.max(0, to - start))
  const length = attempt(() => withOpenFile(file, 'r', (fd) => readSync(fd, buffer, 0, buffer.length, start))) ?? 0
  const text = buffer.toString('utf8', 0, length)
  return text.slice(start === 0 ? 0 : text.indexOf('\n') + 1, text.lastIndexOf('\n') + 1)
}
