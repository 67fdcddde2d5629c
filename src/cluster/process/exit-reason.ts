/** Determines why a node's process ended, from its exit status and its last output. */
import { readFileTail } from '../../util/io/file-tail.ts'

export interface NodeExit {
  /** Why the process ended: `killed` by the lab, `halted` deliberately by the node itself, or `crashed`. */
  readonly reason: 'killed' | 'halted' | 'crashed'
  readonly why: string
  /** Whether the node halted because its write-ahead log is damaged. */
  readonly damaged?: true
}

export function crashExit(code: number | null, signal: NodeJS.Signals | null, errorLine: string | null): NodeExit {
  const how = signal === null ? `exit code ${code}` : `signal ${signal}`
  return { reason: 'crashed', why: errorLine === null ? how : `${how}: ${errorLine}` }
}

/** Returns the log line that most likely states the error, searching from byte offset `start`. */
export function findErrorLine(logFile: string, start: number): string | null {
  const lines = readFileTail(logFile, 4_096, start).trim().split('\n')
  const line = lines.find((text) => /^\w*(Error|Failed)\b/.test(text)) ?? lines.at(-1)
  return line === undefined || line === '' ? null : line.trim()
}
