/** Words a row of the space-time diagram: its sentence, its details, and where its handlers are. */
import { formatChanges, formatElapsed } from '../../../events/step-text.ts'
import { formatNamedMessage } from '../../../user-protocol/step-text.ts'
import type { TraceMessage, TraceStep } from '../../recording/trace-model.ts'
import { type Html, html, MAX_LINE_CHARS, truncateText } from '../html.ts'
import { MAX_DETAILS, type RowDetail } from './row-details.ts'

/** `message` is the first that the step receives or drops. */
export function rowText(step: TraceStep, message: TraceMessage | undefined, details: readonly RowDetail[]): Html {
  const lines = details.flatMap(detailLines)
  const more = lines.length === 0 ? null : html`<span class="more">${lines}</span>`
  return html`<span class="says">${mainLine(step, message)}${more}${sourceLine(step)}</span>\n`
}

function mainLine(step: TraceStep, message: TraceMessage | undefined): Html {
  const classes = step.kind === 'violation' ? 'main whole' : 'main'
  const badge = step.mark === 'violation' ? html`<strong class="flag">✗ violation</strong> ` : null
  return html`<span class="${classes}">${badge}${truncateText(sentence(step, message), MAX_LINE_CHARS)}</span>`
}

function sentence({ text, process }: TraceStep, message: TraceMessage | undefined): string {
  if (text !== '' || message === undefined) return text
  if (message.lost === undefined) return `${process} receives ${messageText(message)} from ${message.from}`
  return `${messageText(message)} from ${message.from} never reaches ${message.to}: ${message.lost}`
}

function detailLines(detail: RowDetail): Html[] {
  switch (detail.kind) {
    case 'elapsed':
      return [line('also', formatElapsed(detail.elapsed))]
    case 'received':
      return [line('body', `${detail.isFurther ? 'and ' : ''}${messageText(detail.message)}`)]
    case 'heading':
      return [line('also', detail.text)]
    case 'note':
      return [line('said', detail.text)]
    case 'changes':
      return formatChanges(detail.changes).map((change) => line('change', change))
    case 'undelivered': {
      const { message, receivers, isHidden } = detail
      const text = `✕ to ${receivers.join(' ')}, ${message.lost ?? 'not delivered'}: ${messageText(message)}`
      return [line(isHidden ? 'unsent routine' : 'unsent', text)]
    }
    case 'handler':
      return [line('also', `also ${detail.handler.cause}`)]
  }
}

function sourceLine({ handlers = [] }: TraceStep): Html | null {
  const sources = [...new Set(handlers.flatMap(({ source }) => source ?? []))]
  if (sources.length === 0) return null
  return html`<span class="source">handler: ${sources.slice(0, MAX_DETAILS).join(', ')}</span>`
}

function line(classes: string, text: string): Html {
  return html`<span class="${classes}">${truncateText(text, MAX_LINE_CHARS)}</span>`
}

function messageText({ type, body }: TraceMessage): string {
  return formatNamedMessage({ type, body })
}
