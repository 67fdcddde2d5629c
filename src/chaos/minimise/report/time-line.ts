/** Makes the lines of a bug report's time line from the events, the actions, the requests and the logs of a run. */

import { join } from 'node:path'
import { clientNameOf } from '../../../checkers/explain/value-format.ts'
import { formatCompletion, formatInvocation } from '../../../checkers/explain/verdict-format.ts'
import type { LabEvent } from '../../../events/event-types.ts'
import type { HistoryEvent } from '../../../history/event-types.ts'
import { isFinalRead } from '../../../history/final-reads.ts'
import { pairOperations } from '../../../history/operation-pairing.ts'
import { isUserClient } from '../../../protocol/endpoint-ids.ts'
import { readLines } from '../recording/recording.ts'
import type { RunRecord } from './failure-site.ts'
import type { LogLine, NodeLog } from './node-logs.ts'
import type { Action } from './recorded-actions.ts'
import type { Mask } from './report-text.ts'

const FAULT_EVENTS = ['fault', 'undone']
const OTHER_EVENTS = ['node', 'exit', 'broken', 'always', 'health']
export const TOLD_EVENTS = [...FAULT_EVENTS, ...OTHER_EVENTS]

/** One entry of the time line, whose `text` is already masked. */
export interface Entry {
  readonly timeNs: number
  readonly source: string
  readonly text: string
}

/** The entries of each kind are in the order of their times. */
export interface TimeLine {
  readonly faults: readonly Entry[]
  readonly actions: readonly (Entry & { readonly action: Action })[]
  readonly requests: readonly Entry[]
  readonly others: readonly Entry[]
  readonly logs: readonly NodeLog[]
}

export async function timeLineOf(
  folder: string,
  { events, actions }: RunRecord,
  witness: readonly HistoryEvent[],
  logs: readonly NodeLog[],
  mask: Mask,
  copies: readonly string[],
): Promise<TimeLine> {
  // The live check knows only a part of the history, so its text is left out where the proof has the whole.
  const isRepeated = ({ type }: LabEvent): boolean => type === 'broken' && witness.length > 0
  const isOutput = ({ event }: LabEvent): boolean => copies.length > 0 && Object(event).type === 'output'
  const isTold = (event: LabEvent): boolean => event.which !== 'predicted' && !isRepeated(event) && !isOutput(event)
  const entriesOf = (types: readonly string[]): Entry[] =>
    inOrder(events.flatMap((event) => (types.includes(event.type) && isTold(event) ? eventEntries(event, mask) : [])))
  return {
    faults: entriesOf(FAULT_EVENTS),
    actions: actions.map((action) => ({ timeNs: action.beginNs, source: 'lab', text: mask(describeAction(action)), action })),
    requests: inOrder(operationEntries(await withTypedRequests(folder, witness), mask)),
    others: entriesOf(OTHER_EVENTS),
    logs,
  }
}

function eventEntries({ time, beganNs = time, text, command }: LabEvent, mask: Mask): Entry[] {
  const told = text ?? command
  return told === undefined ? [] : [{ timeNs: Number(beganNs), source: 'lab', text: mask(String(told)) }]
}

function describeAction({ command, beginNs, endNs, output }: Action): string {
  return `${command} (${Math.round((endNs - beginNs) / 1e6)} ms): ${output}`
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

/** Leaves out the lines without a time. */
export function logEntries(id: string, lines: readonly LogLine[]): Entry[] {
  return lines.flatMap(({ text, timeNs }) => (timeNs === null ? [] : { timeNs, source: id, text }))
}

export function allEntries({ faults, actions, requests, others, logs }: TimeLine): Entry[] {
  return [...faults, ...actions, ...requests, ...others, ...logs.flatMap(({ id, lines }) => logEntries(id, lines))]
}

/** Returns one line for each line of each entry, in the order of their times. */
export function formatEntries(entries: readonly Entry[]): string[] {
  const width = entries.reduce((most, { source }) => Math.max(most, source.length), 0)
  return inOrder(entries).flatMap(({ timeNs, source, text }) => {
    const head = `${(timeNs / 1e6).toFixed(1).padStart(8)} ms  ${source.padEnd(width)}  `
    return text.split('\n').map((line, at) => (at === 0 ? head : ' '.repeat(head.length + 2)) + line)
  })
}

function inOrder(entries: readonly Entry[]): Entry[] {
  return entries.toSorted((a, b) => a.timeNs - b.timeNs)
}
