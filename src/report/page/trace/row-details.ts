/** Decides what a row of the space-time diagram lists below its sentence. `row-text.ts` has the words. */
import { withHeadings } from '../../../events/step-parts.ts'
import type { ElapsedTime, HandlerCall, StateChange, StepPart } from '../../../events/step-types.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { formatNamedMessage } from '../../../user-protocol/step-text.ts'
import type { TraceMessage, TraceStep } from '../../recording/trace-model.ts'
import { isHiddenMessage } from './hidden-steps.ts'

/** The most details of one kind that a row lists. */
export const MAX_DETAILS = 12

export type RowDetail =
  | { readonly kind: 'elapsed'; readonly elapsed: ElapsedTime }
  /** `isFurther` is set if the sentence is made from another message of the same datagram. */
  | { readonly kind: 'received'; readonly message: TraceMessage; readonly isFurther: boolean }
  | { readonly kind: 'heading'; readonly text: string }
  | { readonly kind: 'note'; readonly text: string }
  | { readonly kind: 'changes'; readonly changes: readonly StateChange[] }
  | { readonly kind: 'undelivered'; readonly message: TraceMessage; readonly receivers: readonly EndpointId[]; readonly isHidden: boolean }
  | { readonly kind: 'handler'; readonly handler: HandlerCall }

export interface RowMessages {
  /** The messages that end in this step. A datagram may hold several. */
  readonly received: readonly TraceMessage[]
  /** The messages that this step sends and no step receives. */
  readonly undelivered: readonly TraceMessage[]
}

export function listDetails(step: TraceStep, { received, undelivered }: RowMessages, hidden: readonly boolean[]): RowDetail[] {
  const { elapsed, parts, changes = [], notes = [] } = step
  const details: RowDetail[] = []
  if (elapsed !== undefined) details.push({ kind: 'elapsed', elapsed })
  details.push(...unnamedMessages(step, received))
  if (parts === undefined) {
    details.push(...effects({ changes, notes }))
    details.push(...undeliveredMessages(undelivered, hidden))
    details.push(...unnamedHandlers(step))
    return details
  }
  for (const part of withHeadings(parts)) {
    const ownUndelivered = undelivered.filter((message) => isSentBy(part, message))
    for (const text of part.headings) details.push({ kind: 'heading', text })
    details.push(...effects(part))
    details.push(...undeliveredMessages(ownUndelivered, hidden))
  }
  return details
}

function unnamedMessages({ text, namesMessage }: TraceStep, received: readonly TraceMessage[]): RowDetail[] {
  // A step without a text is described by its first message.
  const isFurther = text === ''
  const namedCount = isFurther || namesMessage ? 1 : 0
  return received.slice(namedCount, MAX_DETAILS).map((message) => ({ kind: 'received', message, isFurther }))
}

function effects({ changes, notes }: Pick<StepPart, 'changes' | 'notes'>): RowDetail[] {
  const lastNotes = notes.slice(-MAX_DETAILS).map((text): RowDetail => ({ kind: 'note', text }))
  return [...lastNotes, { kind: 'changes', changes }]
}

/** Copies of a message that would read alike share a detail. */
function undeliveredMessages(messages: readonly TraceMessage[], hidden: readonly boolean[]): RowDetail[] {
  const alike = Map.groupBy(
    messages,
    (message) => `${formatNamedMessage({ type: message.type, body: message.body })} ${message.lost} ${message.isRoutine}`,
  )
  return [...alike.values()].slice(0, MAX_DETAILS).map((copies) => {
    const [message] = copies as [TraceMessage]
    const receivers = copies.map(({ to }) => to)
    return { kind: 'undelivered', message, receivers, isHidden: isHiddenMessage(message, hidden) }
  })
}

function unnamedHandlers({ handlers = [], namedHandler }: TraceStep): RowDetail[] {
  const named = namedHandler === undefined ? undefined : handlers[namedHandler]
  // Messages that are handled together have their own rows.
  const others = handlers.filter(({ input, cause }) => input !== 'message' && cause !== named?.cause)
  return others.slice(0, MAX_DETAILS).map((handler) => ({ kind: 'handler', handler }))
}

function isSentBy({ sent }: StepPart, message: TraceMessage): boolean {
  return sent.some(({ to, type, nth }) => to === message.to && type === message.type && nth === message.nth)
}
