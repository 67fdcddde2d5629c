/** Merges the events, the operations of the proof and the lines of the logs into the time line of a bug report. */

import { join } from 'node:path'
import { clientNameOf } from '../../../checkers/explain/value-format.ts'
import { formatCompletion, formatInvocation } from '../../../checkers/explain/verdict-format.ts'
import type { LabEvent } from '../../../events/event-types.ts'
import type { HistoryEvent } from '../../../history/event-types.ts'
import { isFinalRead } from '../../../history/final-reads.ts'
import { pairOperations } from '../../../history/operation-pairing.ts'
import { isUserClient } from '../../../protocol/endpoint-ids.ts'
import { fatalLineOf } from '../../../protocol/fatal-line.ts'
import { readLines } from '../recording/recording.ts'
import { type LogExcerpt, logExcerpts, type Period } from './log-excerpts.ts'
import { codeBlock, type Mask } from './report-text.ts'

export const TOLD_EVENTS = ['fault', 'undone', 'node', 'exit', 'broken', 'always', 'command']
/** The time before the first fault or operation that matters, and after the last, from which logs are quoted. */
const MARGIN_NS = 500_000_000
/** GitHub takes 65,536 characters for an issue. These bounds keep the logs of a usual cluster well below that. */
const MAX_LOG_LINES = 150
const MIN_LINES_OF_LOG = 10
const MAX_LAB_LINES = 40
const MAX_LINE_CHARACTERS = 300

/** One line of the time line, whose `text` is already masked. */
interface Entry {
  readonly timeNs: number
  readonly source: string
  readonly text: string
}

export async function timeLineSections(
  folder: string,
  witness: readonly HistoryEvent[],
  events: readonly LabEvent[],
  mask: Mask,
): Promise<string[]> {
  const period = periodOf(witness, events)
  const logs = await logExcerpts(folder, period)
  const maxLines = Math.max(MIN_LINES_OF_LOG, Math.floor(MAX_LOG_LINES / logs.length))
  const linesOf = (log: LogExcerpt): Entry[] => shortened(logEntries(log, mask), maxLines)
  const timed = logs.filter(({ timesNs }) => timesNs !== undefined)
  const entries = [
    ...shortened(eventEntries(events, period, witness.length > 0, mask), MAX_LAB_LINES),
    ...shortened(operationEntries(await withTypedRequests(folder, witness), mask), MAX_LAB_LINES),
    ...timed.flatMap(linesOf),
  ]
  const about =
    'The source of a line is the lab, a client, or the log of a node. A command stands at its beginning, and a request at its answer. A line of a log stands where the lab noticed it, which is later on a busy machine.'
  const untimed = logs.filter((log) => !timed.includes(log))
  return [
    ...(entries.length === 0 ? [] : ['## Time line', about, codeBlock(formatEntries(entries))]),
    ...untimed.flatMap((log) => [`## Log of ${log.id}`, codeBlock(textOf(linesOf(log)))]),
  ]
}

/** Returns the time from the first fault or operation of the proof until the violation, or until the repair that follows it. */
function periodOf(witness: readonly HistoryEvent[], events: readonly LabEvent[]): Period {
  const ofWitness = witness.map(({ time }) => time)
  const noticed =
    events.find((event) => fatalLineOf(event) !== undefined) ??
    events.find(({ type, reason }) => type === 'broken' || type === 'always' || reason === 'crashed')
  const violatedNs = ofWitness.at(-1) ?? noticed?.time ?? events.at(-1)?.time ?? 0
  const fromNs = Math.min(
    ofWitness[0] ?? violatedNs,
    events.find(({ type, isOfOperator }) => type === 'fault' || isOfOperator === true)?.time ?? violatedNs,
  )
  // A deposed leader discards its writes when it rejoins.
  const toNs = events.find(({ type, time }) => type === 'undone' && time > violatedNs)?.time ?? violatedNs
  return { fromNs: fromNs - MARGIN_NS, toNs: toNs + MARGIN_NS }
}

/** The live check knows only a part of the history, so its text is left out where the proof has the whole. */
function eventEntries(events: readonly LabEvent[], { fromNs, toNs }: Period, hasProof: boolean, mask: Mask): Entry[] {
  return events.flatMap(({ time, beganNs = time, type, text, command, isOfOperator }) => {
    if (type === 'command' && isOfOperator !== true) return []
    const told = text ?? command
    const isLeftOut = type === 'started' || (type === 'broken' && hasProof) || time < fromNs || time > toNs
    return isLeftOut || told === undefined ? [] : { timeNs: Number(beganNs), source: 'lab', text: mask(String(told)) }
  })
}

/** Adds the requests that the lab's own commands sent. Those of a load would drown the rest. */
async function withTypedRequests(folder: string, witness: readonly HistoryEvent[]): Promise<HistoryEvent[]> {
  const isTyped = (event: HistoryEvent): boolean => isUserClient(event.client ?? '') && !isFinalRead(event)
  const typed = await readLines(join(folder, 'history.jsonl'), isTyped)
  return [...typed, ...witness.filter((event) => !isTyped(event))]
}

function operationEntries(history: readonly HistoryEvent[], mask: Mask): Entry[] {
  return pairOperations(history, true).map(({ invoke, completion }) => {
    const from = completion?.node === undefined ? '' : ` (${completion.node})`
    const answer = completion === null ? 'no answer' : `${formatCompletion(completion)}${from}`
    return { timeNs: (completion ?? invoke).time, source: clientNameOf(invoke), text: mask(`${formatInvocation(invoke)}: ${answer}`) }
  })
}

/** The log is masked as a whole, since a secret may have several lines. */
function logEntries({ id, text, timesNs = [] }: LogExcerpt, mask: Mask): Entry[] {
  const lines = mask(text).trimEnd().split('\n')
  return lines.map((line, at) => ({ timeNs: timesNs[at] ?? 0, source: id, text: line }))
}

/** Keeps the first and the last entries. */
function shortened(entries: readonly Entry[], maxLines: number): Entry[] {
  const half = Math.floor(maxLines / 2)
  const gap = entries.slice(half, half + 1).map((first) => ({ ...first, text: `… ${entries.length - 2 * half} more lines` }))
  const kept = entries.length <= maxLines ? entries : [...entries.slice(0, half), ...gap, ...entries.slice(-half)]
  const cut = (text: string): string => (text.length > MAX_LINE_CHARACTERS ? `${text.slice(0, MAX_LINE_CHARACTERS)}…` : text)
  return kept.map((entry) => ({ ...entry, text: cut(entry.text) }))
}

function textOf(entries: readonly Entry[]): string {
  return entries.map(({ text }) => text).join('\n')
}

function formatEntries(entries: readonly Entry[]): string {
  const width = Math.max(...entries.map(({ source }) => source.length))
  const format = ({ timeNs, source, text }: Entry): string =>
    `${(timeNs / 1e6).toFixed(1).padStart(8)} ms  ${source.padEnd(width)}  ${text}`
  const inOrder = entries.toSorted((a, b) => a.timeNs - b.timeNs)
  return inOrder.map(format).join('\n')
}
