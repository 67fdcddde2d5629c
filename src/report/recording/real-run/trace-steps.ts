/** Lays out the chosen operations, messages, faults and status changes of a real run as the steps of one trace. */
import { messageKind } from '../../../events/causality/message-kind.ts'
import { firstRequestNs } from '../../../events/causality/operation-messages.ts'
import { parseShownLine } from '../../../events/causality/recorded-body.ts'
import type { TracedMessage } from '../../../events/causality/traced-message.ts'
import { compareIds, isClient } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { ReplyWords } from '../../../user-protocol/reply-words.ts'
import type { Json } from '../../../util/exact-json.ts'
import type { ShownOperation } from '../model.ts'
import type { Trace, TraceMessage, TraceStep } from '../trace-model.ts'
import type { Focus } from './focus.ts'
import { type FocusEvents, typeOfBody } from './focus-events.ts'
import type { SelectedMessages } from './message-selection.ts'
import { sampledStates } from './sampled-states.ts'

const CALL_ID = /^[a-z]\d+\.\d+\.[\w.]+$/
/** The ids with which the built-in modes number their calls and writes, by field. They tell nothing that the arrows do not show. */
const ID_FIELDS: ReadonlyMap<string, RegExp> = new Map([
  ['id', CALL_ID],
  ['re', CALL_ID],
  ['op', /^[a-z]\d+\.\d+$/],
  ['request', /^\d+\.\w+\.\d+$/],
])
/** A message starts at its sender's last shown step if that is at most this old. An older step is unlikely to have sent it. */
const MAX_REACTION_NS = 50e6

export interface LaidOutTrace extends Omit<Trace, 'caption'> {
  /** Returns the index of the step that receives or drops one of the shown messages. */
  stepOf(message: TracedMessage): number | null
}

/** `marked` are the messages on the path of a lost value. */
export function layOutTrace(
  focus: Focus,
  events: FocusEvents,
  selected: SelectedMessages,
  marked: ReadonlySet<TracedMessage>,
): LaidOutTrace {
  const { shown, hidden, untilNs } = selected
  const byArrival = shown.toSorted((a, b) => a.left - b.left)
  const endSteps = new Map<TracedMessage, TraceStep>()
  /** The answer that each reply brought, if it ended an operation. */
  const answers = new Map<TraceStep, string>()
  const main = [...events.incidents.filter(({ atNs }) => atNs <= untilNs), ...events.nodeReports]
  for (const operation of focus.operations.filter(({ beginNs }) => beginNs < untilNs)) {
    const [invoke, complete] = stepsOfOperation({ ...operation, beginNs: firstRequestNs(operation, byArrival) }, focus)
    const reply = byArrival.findLast(
      ({ to, left, fate }) => to === operation.client && fate === 'passed' && left >= invoke.atNs && left <= (operation.endNs ?? 0),
    )
    main.push(invoke)
    if (complete === null || (reply === undefined && complete.atNs > untilNs)) continue
    main.push(complete)
    if (operation.outcome === 'ok') answers.set(complete, operation.answered)
    if (reply !== undefined && operation.outcome !== 'info') endSteps.set(reply, complete)
  }
  for (const message of shown.filter((one) => !endSteps.has(one))) {
    const step: TraceStep = { ...endOf(message), ...(marked.has(message) && { mark: 'witness' }) }
    endSteps.set(message, step)
    main.push(step)
  }
  if (focus.failedNs !== null)
    main.push({ atNs: focus.failedNs, kind: 'violation', process: null, text: focus.cause?.sentence ?? '', mark: 'violation' })
  main.sort((a, b) => a.atNs - b.atNs)
  const clients = [...main.map(({ process }) => process ?? ''), ...shown.map(({ from }) => from)].filter(isClient)
  const drawn = hidden.filter(({ from, to }) => [from, to].every((id) => !isClient(id) || clients.includes(id)))
  for (const message of drawn) endSteps.set(message, { ...endOf(message), isRoutine: true })
  const involved = [
    ...main.flatMap(({ process }) => process ?? []),
    ...[...shown, ...drawn].flatMap(({ from, to }) => [from, to]),
    ...events.samples.map(({ process }) => process),
    ...(events.isTcp ? events.initialStates.keys() : []),
  ]
  const processes = [...new Set(involved)].sort(byColumn)
  const arrivals = shown.filter(({ fate }) => fate === 'passed')
  const states = sampledStates({ steps: main, operations: focus.operations, arrivals, processes }, events)
  const steps = [...new Set([...states.steps, ...main, ...endSteps.values()])].sort((a, b) => a.atNs - b.atNs)
  const indices = new Map(steps.map((step, at) => [step, at]))
  const indexOf = (step: TraceStep | undefined): number | null => (step === undefined ? null : (indices.get(step) ?? null))
  const senderStep = ({ from, time }: TracedMessage): TraceStep | undefined => {
    const step = main.findLast(({ process, atNs, kind }) => process === from && atNs <= time && kind !== 'network')
    return step !== undefined && (step.kind === 'invoke' || time - step.atNs <= MAX_REACTION_NS) ? step : undefined
  }
  const arrows = [
    ...shown.flatMap((message) => arrowsOf(message, { sentStep: indexOf(senderStep(message)), endStep: indexOf(endSteps.get(message)) })),
    ...drawn.flatMap((message) => arrowsOf(message, { sentStep: null, endStep: indexOf(endSteps.get(message)), isRoutine: true })),
  ]
  const messages = withReplyWords(arrows, ({ endStep }) => (endStep === null ? undefined : answers.get(steps[endStep] as TraceStep)))
  return { processes, initialStates: states.initialStates, steps, messages, stepOf: (message) => indexOf(endSteps.get(message)) }
}

function stepsOfOperation(operation: ShownOperation, { cause, operations, witnessSize, notes }: Focus): [TraceStep, TraceStep | null] {
  const { client: process, beginNs, endNs, asked, answered, node } = operation
  const mark = witnessSize > 0 || cause?.writes !== undefined ? ({ mark: 'witness' } as const) : {}
  const invoke: TraceStep = { atNs: beginNs, kind: 'invoke', process, text: `${process} asks: ${asked}`, ...mark }
  if (endNs === null) return [invoke, null]
  // The witness is complete, and so the rule is broken, when its last operation ends.
  const isLast = witnessSize > 0 && operations.every((other) => (other.endNs ?? 0) <= endNs)
  const text = `${asked} → ${answered}${node === null ? '' : ` (from ${node})`}`
  return [invoke, { atNs: endNs, kind: 'complete', process, text, ...mark, ...(isLast && { mark: 'violation', ...(notes && { notes }) }) }]
}

function endOf({ left, to, fate }: TracedMessage): TraceStep {
  return { atNs: left, kind: fate === 'passed' ? 'deliver' : 'network', process: to, text: '' }
}

/** A datagram may hold several messages, and gets an arrow for each. */
export function arrowsOf(message: TracedMessage, ends: Pick<TraceMessage, 'sentStep' | 'endStep' | 'isRoutine'>): TraceMessage[] {
  const { from, to, fate } = message
  const lost = fate === 'passed' ? {} : { lost: fate === 'unmapped' ? `${to} is down` : fate }
  return message.body.split('\n').map((line, at): TraceMessage => {
    const type = typeOfBody(line) ?? messageKind(message.type)
    if (line === '') return { from, to, type, ...ends, ...lost }
    const fields = Object.entries(parseShownLine(line))
    const body = Object.fromEntries(fields.filter(([name, value]) => name !== 'type' && !isId(name, value)))
    return { from, to, type, body: body as Json, ...ends, ...lost, ...(message.routineLines?.includes(at) && { isRoutine: true }) }
  })
}

/** `findAnswer` returns the answer of the operation that a reply ended. */
export function withReplyWords(arrows: readonly TraceMessage[], findAnswer?: (reply: TraceMessage) => string | undefined): TraceMessage[] {
  const words = new ReplyWords()
  for (const arrow of arrows) words.noteRequest(arrow)
  return arrows.map((arrow) => words.word(arrow, findAnswer?.(arrow)))
}

function isId(name: string, value: unknown): boolean {
  return typeof value === 'string' && ID_FIELDS.get(name)?.test(value) === true
}

function byColumn(a: EndpointId, b: EndpointId): number {
  return Number(isClient(b)) - Number(isClient(a)) || compareIds(a, b)
}
