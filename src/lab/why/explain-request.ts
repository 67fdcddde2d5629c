/** Explains one request from the record of its run. */

import { type WordedRequest, wordRequest } from '../../checkers/explain/operation-words.ts'
import { formatHistoryTime } from '../../checkers/explain/value-format.ts'
import type { LabEvent } from '../../events/event-types.ts'
import { typeOfNodeEvent } from '../../events/node-event-type.ts'
import type { TimeSpan } from '../../network/types.ts'
import { isClient, isNode } from '../../protocol/endpoint-ids.ts'
import { leaderLabelsOf } from '../../protocol/leader-labels.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { reasonsOfRequest, type TimedReason } from '../../protocol/recorded-reason.ts'
import { ellipsize } from '../../util/text-width.ts'
import type { FaultPeriod } from '../run/fault-periods.ts'
import { AFTEREFFECT_NS, type Explanation, gapsOf, mayBeInFlight, type RunRecord } from './explanation.ts'
import { fateOf } from './message-fate.ts'
import { foldMessages } from './message-rows.ts'
import { chooseQuotes } from './quoted-reasons.ts'
import { decodeTrace, type RecordedMessage } from './recorded-messages.ts'
import type { ChosenRequest } from './request-choice.ts'
import { attemptsOf, hopsOf, idsOf, messagesOfRequest, type RequestMessage } from './request-messages.ts'
import { classifyRequest } from './request-progress.ts'
import { reasonOf } from './request-reason.ts'
import { describeTime, divideTime, NOTICEABLE_NS, type TimeShare } from './time-spent.ts'
import { formatSpan } from './wording.ts'

/** The trace is read from this long before the request, to see the other requests and the probes that were still under way. */
const LEAD_NS = 1e9
const MAX_EVENTS = 2
const MAX_REQUEST_CELLS = 50

type ShownMessage = RecordedMessage & { readonly isCertain: boolean }

export async function explainRequest(record: RunRecord, request: ChosenRequest): Promise<Explanation> {
  const { client, beginNs, endNs, isServed } = request
  const span = { fromNs: beginNs, toNs: endNs }
  const faults = record.faultsBetween(beginNs - AFTEREFFECT_NS, endNs)
  const [lead, trace] = await Promise.all([record.trace({ fromNs: beginNs - LEAD_NS, toNs: beginNs - 1 }), record.trace(span)])
  const recording = trace && decodeTrace(record, trace, lead?.records ?? [], ({ from, to }) => from === client || to === client)
  const all = recording?.messages ?? []
  const messages = messagesOfRequest(request, all, record.mode.display?.probeMessages)
  const isTroubled = !isServed || endNs - beginNs > NOTICEABLE_NS
  const reached = messages.flatMap(({ to, fate }) => (fate === 'passed' ? [to] : []))
  const isInFlight = !isServed && mayBeInFlight(record, span, [client, ...reached])
  const hasTimes = recording?.isComplete === true && messages.length > 0
  const wasPassedOn = messages.some(({ from, to, isCertain }) => isCertain && from !== client && to !== client)
  // A damaged datagram has no readable contents, so the search for the request's messages cannot find it.
  const unrelated = wasPassedOn ? all.filter(({ fate }) => fate === 'corrupt') : all
  const hindered = isTroubled ? hinderedMeanwhile(request, messages, unrelated, faults) : []
  const ids = new Set(messages.filter(({ from }) => from === client).flatMap(idsOf))
  const recorded = reasonsOfRequest(record.reasons, request, ids, hopsOf(messages))
  const shares = hasTimes ? divideTime(request, messages, recorded) : []
  const progress = classifyRequest(request, messages, recording, isInFlight)
  const reasons = relevantReasons(recorded, request, shares)
  const quotes = chooseQuotes(reasons, {
    reached: attemptsOf(client, messages).flatMap(({ to, fate }) => (fate === 'passed' ? [to] : [])),
    faulty: faults.flatMap(({ fault }) => ('node' in fault ? [fault.node] : [])),
    refusedBy: progress.kind === 'answered' && !isServed ? progress.reply.from : undefined,
  })
  const quoted = reasons.map(({ node }) => node)
  return {
    ...span,
    title: titleOf(record, request),
    rows: foldMessages([...messages, ...hindered], faults, endNs),
    events: isTroubled ? chooseEvents(record, request, recording === null ? null : messages) : [],
    faults,
    time: hasTimes ? describeTime(shares, request, faults) : null,
    shares,
    gaps: gapsOf(recording, isInFlight),
    reason: reasonOf(request, progress, messages, quoted, cutOffFrom(record, client, span)),
    quotes,
  }
}

/** If a request was served and spent its time on the links, the waits and refusals of the processes explain nothing. */
function relevantReasons(reasons: readonly TimedReason[], request: ChosenRequest, shares: readonly TimeShare[]): TimedReason[] {
  const { beginNs, endNs, isServed } = request
  const onLinksNs = shares.reduce((sum, { kind, ns }) => (kind === 'network' || kind === 'distance' ? sum + ns : sum), 0)
  const hasWaited = !isServed || endNs - beginNs - onLinksNs > NOTICEABLE_NS
  return reasons.filter(({ reason }) => hasWaited || reason.decision === 'goes-on')
}

/** Returns the nodes that a fault had cut off from the client, in either direction. */
function cutOffFrom({ endpoints, faultsBetween }: RunRecord, client: EndpointId, { fromNs, toNs }: TimeSpan): EndpointId[] {
  const cuts = faultsBetween(fromNs, toNs).flatMap(({ fault }) => ('node' in fault || !fault.effects.includes('cut') ? [] : [fault]))
  return endpoints.filter((id) => isNode(id) && cuts.some(({ covers }) => covers(client, id) || covers(id, client)))
}

function titleOf({ mode }: RunRecord, { client, f, key, value, via, beginNs, endNs, outcome, code }: ChosenRequest): string {
  const request = wordRequest(mode, { f, key: key ?? '', value: value as WordedRequest['value'] })
  const words = [ellipsize(request, MAX_REQUEST_CELLS), ...(via === undefined ? [] : [`via=${via}`])]
  const status = outcome === 'info' ? 'unknown' : outcome
  const result = code === undefined ? status : `${status} (${code})`
  return `${words.join(' ')} by ${client} at ${formatHistoryTime(beginNs)}: ${result} after ${formatSpan(endNs - beginNs)}`
}

/**
 * Returns the other messages of a node that the client reached, if they met a fault that the request's messages do not show. A node may
 * wait for these, as a leader waits for its heartbeats before it answers a read.
 */
function hinderedMeanwhile(
  { client, beginNs, endNs }: ChosenRequest,
  messages: readonly RequestMessage[],
  all: readonly RecordedMessage[],
  faults: readonly FaultPeriod[],
): ShownMessage[] {
  const obstaclesOf = (message: RecordedMessage): string[] => {
    const { kind, causes } = fateOf(message, faults, endNs)
    return kind === 'down' || kind === 'asleep' ? [message.to] : causes.map(({ text }) => text)
  }
  const reached = new Set(messages.flatMap(({ from, to, fate }) => (from === client && fate === 'passed' ? [to] : [])))
  const shownFromNs = new Map<string, number>()
  for (const message of messages)
    for (const obstacle of obstaclesOf(message))
      shownFromNs.set(obstacle, Math.min(message.isCertain ? beginNs : message.time - NOTICEABLE_NS, shownFromNs.get(obstacle) ?? endNs))
  const hindered = all.filter((message) => {
    const { from, to, time } = message
    if (time < beginNs || time > endNs || isClient(from) || isClient(to)) return false
    return (reached.has(from) || reached.has(to)) && obstaclesOf(message).some((obstacle) => time < (shownFromNs.get(obstacle) ?? endNs))
  })
  return [...Map.groupBy(hindered, ({ from }) => reached.has(from)).values()].flatMap((group) => {
    const isOneKind = group.every(({ label }) => label === group[0]?.label)
    return group.map((message) => ({ ...message, ...(!isOneKind && { label: 'other messages' }), isCertain: false }))
  })
}

/** Prefers the end of a process, a stall of the machine and a new leader. `messages` is null in a mode that has none. */
function chooseEvents(
  { events, mode }: RunRecord,
  { beginNs, endNs }: ChosenRequest,
  messages: readonly RequestMessage[] | null,
): LabEvent[] {
  // A program's output is no report about the request, and a file for sharing may not hold it.
  const reports = events.filter((event) => event.text !== undefined && typeOfNodeEvent(event) !== 'output')
  const during = reports.filter(({ time }) => beginNs <= time && time <= endNs)
  const isAfterRequestArrived = ({ node, time }: LabEvent): boolean =>
    messages?.some(({ to, fate, left }) => to === node && fate === 'passed' && left <= time) ?? true
  const preferred = [
    during.find(({ type }) => type === 'exit'),
    during.find(({ type }) => type === 'stall'),
    during.findLast((event) => typeOfNodeEvent(event) === leaderLabelsOf(mode).event),
    during.find((event) => event.type === 'node' && isAfterRequestArrived(event)),
  ]
  return [...new Set(preferred.filter((event) => event !== undefined))].slice(0, MAX_EVENTS)
}
