/** Describes a trace as a space-time diagram, with a row and a sentence for each step. */
import { withHeadings } from '../../../events/step-parts.ts'
import { formatChanges, formatElapsed } from '../../../events/step-text.ts'
import type { StepPart } from '../../../events/step-types.ts'
import { eventNameOf } from '../../../protocol/logical-timestamps.ts'
import { formatNamedMessage } from '../../../user-protocol/step-text.ts'
import {
  type Columns,
  classesOf,
  columnOf,
  type DiagramArrow,
  type DiagramEvent,
  type DiagramLabel,
  spaceTimeDiagram,
} from '../../diagram/space-time-diagram.ts'
import type { Trace, TraceMessage, TraceStep } from '../../recording/trace-model.ts'
import { formatRunTime } from '../charts/time-axis.ts'
import { element, type Html, html, MAX_LINE_CHARS, truncateText } from '../html.ts'

const MAX_DETAILS = 12
const MIN_TIMED_NS = 1e6
const LABEL_CHAR_WIDTH = 5.6

/** Returns for each step whether it is hidden at first. A routine step stays if it sends a message that a shown step receives. */
export function hiddenSteps({ steps, messages }: Trace): readonly boolean[] {
  const hidden = steps.map(({ isRoutine, mark }) => isRoutine === true && mark === undefined)
  const received = Map.groupBy(messages, ({ endStep }) => endStep)
  for (let at = steps.length - 1; at >= 0; at--)
    if (!hidden[at])
      for (const { sentStep, isRoutine } of received.get(at) ?? []) if (sentStep !== null && !isRoutine) hidden[sentStep] = false
  return hidden
}

export function isHiddenMessage({ isRoutine, sentStep, endStep }: TraceMessage, hidden: readonly boolean[]): boolean {
  return isRoutine === true || hidden[sentStep ?? -1] === true || hidden[endStep ?? -1] === true
}

/** Whether the steps span enough time to show it. Those that `explore` finds often follow each other at once. */
export function isTimed({ steps }: Trace): boolean {
  return (steps.at(-1)?.atNs ?? 0) - (steps[0]?.atNs ?? 0) >= MIN_TIMED_NS
}

export function traceDiagram(trace: Trace, id: string, hidden: readonly boolean[]): Html {
  const { processes, steps, messages } = trace
  const count = Math.max(1, processes.length)
  const columns = { processes, width: count * Math.max(30, Math.min(110, Math.floor(360 / count))) }
  const received = Map.groupBy(messages, ({ endStep }) => endStep)
  const unreceived = Map.groupBy(received.get(null) ?? [], ({ sentStep }) => sentStep)
  const timed = isTimed(trace)
  const events = steps.map((step, at): DiagramEvent<Html> => {
    const { kind, process, mark, number, atNs } = step
    const message = received.get(at)?.[0]
    return {
      ...{ row: at, kind, process, label: labelOf(step, message, columns) },
      classes: classesOf({ [`is-${mark}`]: mark !== undefined, routine: hidden[at] }),
      attributes: { id: `${id}-${at}` },
      when: html`${number === undefined || kind === 'violation' ? null : html`<b>${number}.</b> `}${timed ? formatRunTime(atNs) : ''}`,
      says: html`<span class="says">${sentence(step, message)}${details(step, received.get(at) ?? [], unreceived.get(at) ?? [], hidden)}</span>
`,
    }
  })
  const whenWidth = (timed ? 62 : 4) + (steps.some(({ number }) => number !== undefined) ? 30 : 0)
  const arrows = messages.flatMap((message) => arrowOf(message, trace, hidden) ?? [])
  return spaceTimeDiagram(element, { ...columns, whenWidth, events, arrows })
}

/** The label stands on the side from which the arrow does not come, if there is room. A row has one label, so labels never overlap. */
function labelOf({ process }: TraceStep, message: TraceMessage | undefined, columns: Columns): DiagramLabel | undefined {
  const x = columnOf(columns, process)
  if (x === null || message === undefined) return undefined
  const wanted = Math.min(message.type.length, 18) * LABEL_CHAR_WIDTH + 10
  const [roomLeft, roomRight] = [x, columns.width - x]
  const comesFromLeft = (columnOf(columns, message.from) ?? 0) <= x
  const isRight = comesFromLeft ? roomRight >= Math.min(wanted, roomLeft) : roomLeft < Math.min(wanted, roomRight)
  const text = truncateText(message.type, Math.min(18, Math.floor(((isRight ? roomRight : roomLeft) - 8) / LABEL_CHAR_WIDTH)))
  return { text, side: isRight ? 'right' : 'left', classes: isRight === comesFromLeft ? undefined : 'low' }
}

function sentence({ text, kind, process, mark }: TraceStep, message: TraceMessage | undefined): Html {
  const words =
    text !== '' || message === undefined
      ? text
      : message.lost === undefined
        ? `${process} receives ${messageText(message)} from ${message.from}`
        : `${messageText(message)} from ${message.from} never reaches ${message.to}: ${message.lost}`
  const badge = mark === 'violation' ? html`<strong class="flag">✗ violation</strong> ` : null
  return html`<span class="${kind === 'violation' ? 'main whole' : 'main'}">${badge}${truncateText(words, MAX_LINE_CHARS)}</span>`
}

function messageText({ type, body }: TraceMessage): string {
  return formatNamedMessage({ type, body })
}

function details(
  step: TraceStep,
  received: readonly TraceMessage[],
  unreceived: readonly TraceMessage[],
  hidden: readonly boolean[],
): Html {
  const { text, changes = [], notes = [], handlers = [], parts, elapsed } = step
  // The sentence of an operation's end may name only its result, and a datagram may hold several messages.
  const unnamed = received.slice(text === '' || text.includes(received[0]?.type ?? '') ? 1 : 0, MAX_DETAILS)
  // Messages that are handled together have their own rows.
  const further = handlers.filter(({ cause }) => !text.includes(cause) && !cause.startsWith('receives '))
  const item = (style: string, text: string): Html => html`<span class="${style}">${truncateText(text, MAX_LINE_CHARS)}</span>`
  const unsent = (isOfPart: (message: TraceMessage) => boolean): Html[] => {
    const lost = Map.groupBy(unreceived.filter(isOfPart), (message) => `${messageText(message)} ${message.lost} ${message.isRoutine}`)
    return [...lost.values()].slice(0, MAX_DETAILS).map((copies) => {
      const [first] = copies as [TraceMessage]
      const words = `✕ to ${copies.map(({ to }) => to).join(' ')}, ${first.lost ?? 'not delivered'}: ${messageText(first)}`
      return item(isHiddenMessage(first, hidden) ? 'unsent routine' : 'unsent', words)
    })
  }
  const effects = (part: Pick<StepPart, 'changes' | 'notes'>): Html[] => [
    ...part.notes.slice(-MAX_DETAILS).map((note) => item('said', note)),
    ...formatChanges(part.changes).map((change) => item('change', change)),
  ]
  const items = [
    ...(elapsed === undefined ? [] : [item('also', formatElapsed(elapsed))]),
    ...unnamed.map((message) => item('body', `${text === '' ? 'and ' : ''}${messageText(message)}`)),
    ...(parts === undefined
      ? [
          ...effects({ changes, notes }),
          ...unsent(() => true),
          ...further.slice(0, MAX_DETAILS).map(({ cause }) => item('also', `also ${cause}`)),
        ]
      : withHeadings(parts).flatMap((part) => [
          ...part.headings.map((heading) => item('also', heading)),
          ...effects(part),
          ...unsent((message) => part.sent.some(({ to, type, nth }) => to === message.to && type === message.type && nth === message.nth)),
        ])),
  ]
  const sources = [...new Set(handlers.flatMap(({ source }) => source ?? []))].slice(0, MAX_DETAILS)
  const handledAt = sources.length === 0 ? null : html`<span class="source">handler: ${sources.join(', ')}</span>`
  return html`${items.length === 0 ? null : html`<span class="more">${items}</span>`}${handledAt}`
}

function arrowOf(message: TraceMessage, { steps }: Trace, hidden: readonly boolean[]): DiagramArrow | null {
  const { from, to, sentStep, endStep, lost, stamp } = message
  const firstRow = sentStep ?? endStep
  if (firstRow === null) return null
  const lastRow = endStep ?? firstRow
  const arrives = lost === undefined && endStep !== null
  const marked = arrives && steps[lastRow]?.mark !== undefined
  return {
    ...{ from, to, firstRow, lastRow, arrives },
    classes: classesOf({ lost: !arrives, marked, level: sentStep === null, routine: isHiddenMessage(message, hidden) }),
    attributes: { 'data-from': firstRow, 'data-to': lastRow, 'data-stamp': stamp },
    title: stamp === undefined ? undefined : eventNameOf(stamp),
  }
}
