/** Chooses the lines of a log that a bug report quotes: the last ones before the failure, and a crash's stack. */
import { type FatalLine, signatureOf } from '../../../protocol/fatal-line.ts'
import type { FailureSite } from './failure-site.ts'
import type { LogLine, NodeLog } from './node-logs.ts'

export const MAX_LOGS = 3
/** Of more consecutive lines that differ only in times and numbers, only the last ones are quoted. */
const MAX_SIMILAR_LINES = 3
/** Bounds the search for lines that differ. */
const MAX_SEARCHED_LINES = 5_000
/** Redis and Valkey print the stack of each thread under a heading such as `8986 valkey-server *`. The star marks the crashed one. */
const THREAD = /^\d+ \S+( \*)?$/
/** After the stacks, these servers print statistics and a memory test. */
const END_OF_STACKS = /^-+ (?:STACK TRACE DONE|REGISTERS|INFO OUTPUT) -+$/

export function logsToQuote(logs: readonly NodeLog[], { nodes }: FailureSite): NodeLog[] {
  const failing = nodes.flatMap((id) => logs.filter((log) => log.id === id))
  return (failing.length === 0 ? logs : failing).slice(0, MAX_LOGS)
}

/** Returns the lines that precede the moments of the failure, the most wanted first. Their order in the log is `at`. */
export function linesBeforeFailure(log: NodeLog, fatalLine: string | undefined): (LogLine & { readonly at: number })[] {
  const { lines, cutsNs } = log
  const ends = cutsNs.map((cutNs) => lines.findLastIndex(({ timeNs }) => timeNs === null || timeNs <= cutNs) + 1)
  const fatalAt = fatalLine === undefined ? -1 : placeOfFatalLine(lines, fatalLine, ends[0] ?? 0)
  const ranked = (fatalAt === -1 ? ends : [fatalAt]).flatMap((end) => backwardsFrom(lines, end).map((line, rank) => ({ ...line, rank })))
  const seen = new Set<number>()
  return ranked.sort((a, b) => a.rank - b.rank).filter(({ at }) => !seen.has(at) && seen.add(at))
}

/** A server may have survived the same line earlier. Without times, the first one must do, since the finding is the first crash. */
function placeOfFatalLine(lines: readonly LogLine[], fatalLine: string, end: number): number {
  const isFatal = ({ text }: LogLine): boolean => text.trim() === fatalLine
  const noticed = lines[0]?.timeNs === null ? -1 : lines.slice(0, end).findLastIndex(isFatal)
  return noticed === -1 ? lines.findIndex(isFatal) : noticed
}

function backwardsFrom(lines: readonly LogLine[], end: number): (LogLine & { readonly at: number })[] {
  const from = Math.max(0, end - MAX_SEARCHED_LINES)
  const filled = lines.slice(from, end).flatMap((line, at) => (line.text.trim() === '' ? [] : { ...line, at: from + at }))
  const runs: { readonly signature: string; readonly lines: typeof filled }[] = []
  for (const line of filled.toReversed()) {
    const signature = signatureOf(line.text)
    const run = runs.at(-1)
    if (run?.signature === signature) run.lines.push(line)
    else runs.push({ signature, lines: [line] })
  }
  return runs.flatMap(({ lines: similar }) => {
    const [newestLeftOut, ...older] = similar.slice(MAX_SIMILAR_LINES)
    if (newestLeftOut === undefined || older.length === 0) return similar
    return [...similar.slice(0, MAX_SIMILAR_LINES), { ...newestLeftOut, text: `… ${older.length + 1} lines like the next` }]
  })
}

/** Returns the fatal line and what follows it, without empty lines and the stacks of threads that did not crash. */
export function stackOf({ line, excerpt }: FatalLine): string[] {
  const all = excerpt.split('\n')
  const fatalAt = all.findIndex((text) => text.trim() === line)
  const following = all.slice(Math.max(0, fatalAt))
  const end = following.findIndex((text) => END_OF_STACKS.test(text))
  const paragraphs = (end === -1 ? following : following.slice(0, end)).join('\n').split(/\n{2,}/)
  const threads = paragraphs.map((text) => THREAD.exec(text.split('\n', 1)[0] ?? ''))
  const isMarked = threads.some((thread) => thread?.[1] !== undefined)
  const kept = paragraphs.filter((_, at) => !isMarked || threads[at] === null || threads[at]?.[1] !== undefined)
  return kept.flatMap((text) => text.split('\n')).filter((text) => text.trim() !== '')
}
