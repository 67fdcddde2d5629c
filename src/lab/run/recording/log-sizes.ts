/** Records how the programs' logs grow. Logs have times in any format or none, so only this tells which lines belong to a moment. */
import { appendFileSync, readdirSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import { maskedLogName } from '../../../secrets/program-output.ts'
import { attempt } from '../../../util/attempt.ts'
import type { EventStream } from './event-stream.ts'
import type { RunFolder } from './run-folder.ts'

export const LOG_SIZES_FILE = 'log-sizes.jsonl'
const FIRST_SAMPLE_MS = 50
export const LONGEST_SAMPLE_MS = 800
/** The interval doubles after this many lines. At the longest, busy logs of three nodes add about 300 KB an hour to the file. */
const LINES_PER_INTERVAL = 4_000

export interface LogSizes {
  readonly time: number
  /** In bytes, by the id of the process. */
  readonly sizes: Readonly<Record<string, number>>
}

/** Returns the function that ends the recording. */
export function recordLogSizes({ path, nodes }: RunFolder, events: Pick<EventStream, 'listen'>, nowNs: () => number): () => void {
  let written = ''
  let lines = 0
  const sample = (): void => {
    const logs = readdirSync(nodes).filter((name) => name.endsWith('.log') && !name.endsWith(maskedLogName('')))
    const sizes = Object.fromEntries(logs.map((name) => [basename(name, '.log'), statSync(join(nodes, name)).size]))
    if (JSON.stringify(sizes) === written) return
    written = JSON.stringify(sizes)
    lines++
    appendFileSync(join(path, LOG_SIZES_FILE), `${JSON.stringify({ time: nowNs(), sizes })}\n`)
  }
  let timer: NodeJS.Timeout
  const repeat = (): void => {
    attempt(sample)
    const intervalMs = FIRST_SAMPLE_MS * 2 ** Math.floor(lines / LINES_PER_INTERVAL)
    timer = setTimeout(repeat, Math.min(intervalMs, LONGEST_SAMPLE_MS)).unref()
  }
  repeat()
  // A line that a lab has waited for must stand before the fault that follows it.
  const unlisten = events.listen(({ type, author }) => type === 'command' && author === 'person' && attempt(sample))
  return () => {
    unlisten()
    clearTimeout(timer)
    attempt(sample)
  }
}
