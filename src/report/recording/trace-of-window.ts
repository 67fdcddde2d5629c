/** Turns the messages, operations and events of one time window into the steps of a space-time diagram. */
import { type TracedMessage, tracedMessageOf } from '../../events/causality/traced-message.ts'
import { compareIds, isClient } from '../../protocol/endpoint-ids.ts'
import { plural } from '../../util/plural.ts'
import type { EventSummary, ShownOperation, WindowDetail } from './model.ts'
import { arrowsOf, withReplyWords } from './real-run/trace-steps.ts'
import type { Trace, TraceStep } from './trace-model.ts'

const MAX_EVENTS = 40

/** `labelOf` returns the label of an operation that proves a violation, such as `A1`. */
export function traceOfWindow(
  detail: WindowDetail,
  story: EventSummary,
  labelOf: (operation: ShownOperation) => string | undefined,
): Trace {
  const { window, nodes, operations, told } = detail
  const isInWindow = ({ atNs }: { readonly atNs: number }): boolean => atNs >= window.fromNs && atNs <= window.toNs
  const faults = story.marks.filter(isInWindow)
  const events = told.filter(({ type }) => type !== 'fault' && type !== 'undone')
  const local: TraceStep[] = [
    ...faults
      .slice(0, MAX_EVENTS)
      .map(({ atNs, kind, text }): TraceStep => ({ atNs, kind: kind === 'fault' ? kind : 'recover', process: null, text })),
    ...events.slice(0, MAX_EVENTS).map(({ atNs, type, node, text }): TraceStep => {
      const process = node ?? nodes.find((id) => text.startsWith(`${id} `)) ?? null
      return { atNs, kind: type === 'exit' ? 'crash' : 'event', process, text }
    }),
    ...operations.flatMap((operation) => stepsOfOperation(operation, labelOf(operation))).filter(isInWindow),
  ]
  const flights = detail.messages.map((record) => ({ ...flightOf(tracedMessageOf(record)), stamp: record[6] }))
  const others = [...local, ...flights.map(({ end }) => end)]
  // A message needs a row for its sending only if its sender does something before it arrives. Otherwise a level arrow has the same order.
  const sends = flights
    .filter(({ send, end }) =>
      others.some((one) => one !== end && one.process === send.process && one.atNs > send.atNs && one.atNs <= end.atNs),
    )
    .map(({ send }) => send)
  const steps = [...others, ...sends].sort((a, b) => a.atNs - b.atNs)
  const indexes = new Map(steps.map((step, at) => [step, at]))
  const messages = flights.flatMap(({ message, send, end, stamp }) =>
    arrowsOf(message, { sentStep: indexes.get(send) ?? null, endStep: indexes.get(end) ?? null }).map((arrow, i) => ({
      ...arrow,
      ...(i === 0 && stamp ? { stamp } : {}),
    })),
  )
  const ids = new Set([...nodes, ...operations.map(({ client }) => client), ...messages.flatMap(({ from, to }) => [from, to])])
  const eventsLeft = Math.max(0, faults.length - MAX_EVENTS) + Math.max(0, events.length - MAX_EVENTS) + detail.toldLeft
  return {
    processes: [...ids].sort((a, b) => Number(isClient(b)) - Number(isClient(a)) || compareIds(a, b)),
    initialStates: {},
    steps,
    messages: withReplyWords(messages),
    caption: omissions(detail, story.lanes.length, eventsLeft),
  }
}

function flightOf(message: TracedMessage): { readonly message: TracedMessage; readonly send: TraceStep; readonly end: TraceStep } {
  const { time, left, from, to, type, fate, isRoutine } = message
  const routine = isRoutine && { isRoutine }
  return {
    message,
    send: { atNs: time, kind: 'event', process: from, text: `${from} sends ${type} to ${to}`, ...routine },
    end: { atNs: left, kind: fate === 'passed' ? 'deliver' : 'network', process: to, text: '', ...routine },
  }
}

function stepsOfOperation({ client, beginNs, endNs, asked, answered }: ShownOperation, label: string | undefined): TraceStep[] {
  const step = (atNs: number, kind: TraceStep['kind'], text: string): TraceStep =>
    label === undefined
      ? { atNs, kind, process: client, text }
      : { atNs, kind, process: client, text: `${label}: ${text}`, mark: 'witness' }
  const invoke = step(beginNs, 'invoke', `${client} begins ${asked}`)
  return endNs === null ? [invoke] : [invoke, step(endNs, 'complete', `${client} ${asked} → ${answered}`)]
}

function omissions(
  { nodes, messages, messageCounts, unrecorded, operationsLeft }: WindowDetail,
  allNodes: number,
  eventsLeft: number,
): string {
  const lines: string[] = []
  const recorded = [...messageCounts.values()].reduce((sum, count) => sum + count, 0)
  if (recorded === 0) lines.push('No messages were recorded in this time.')
  else if (messages.length < recorded)
    lines.push(
      `Drawn: ${messages.length} of ${recorded} messages. Only messages between these processes are drawn. Rare message types have priority, and the other types are sampled evenly.`,
    )
  if (unrecorded > 0) lines.push(`${unrecorded} more were sent but not recorded.`)
  if (operationsLeft > 0)
    lines.push(`${plural(operationsLeft, 'more operation was', 'more operations were')} started in this period, but not drawn.`)
  if (eventsLeft > 0) lines.push(`Not shown: ${plural(eventsLeft, 'later event')}.`)
  if (nodes.length < allNodes) lines.push(`Less involved nodes not shown: ${allNodes - nodes.length}.`)
  return lines.join(' ')
}
