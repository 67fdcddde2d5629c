/** The first screen of a failing run's report: the rule, one sentence, what is responsible, and the steps that matter. */
import type { StallExplanation } from '../../../events/saved-steps.ts'
import { NOT_FULLY_SHRUNK } from '../../../events/saved-steps.ts'
import type { Explanation, Trace, ValuePath } from '../../recording/trace-model.ts'
import { EMPTY_HTML, type Html, html, MAX_LINE_CHARS, truncateText } from '../html.ts'
import { traceView } from '../trace/trace-view.ts'

const TRACE_ID = 'step'
const MAX_WITNESS_LINKS = 5
const MAX_LINK_CHARS = 48
const SHRINK_ADVICE = 'For fewer steps, run "splitbrain sim" again with --minimise or --for, and a longer --minimise-time.'

export function causeSection({ cause, trace }: Explanation): Html {
  if (cause === null) return EMPTY_HTML
  const { rule, heading = `Violated: ${rule}`, meaning, sentence, responsible, background, writes, valuePath, stall } = cause
  const evidence = valuePath === undefined ? witnessLinks(trace) : pathOf(valuePath, trace?.steps.length ?? 0)
  return html`<section id="cause" aria-labelledby="cause-title"><h2 id="cause-title">${truncateText(heading, MAX_LINE_CHARS)}</h2>
${trace?.shrinkingStopped ? html`<p class="responsible"><strong>${NOT_FULLY_SHRUNK}</strong> ${SHRINK_ADVICE}</p>` : null}
<p class="sentence">${truncateText(sentence, MAX_LINE_CHARS)}</p>
${meaning === undefined ? null : html`<p class="responsible">${truncateText(meaning, MAX_LINE_CHARS)}</p>`}
${responsible === undefined ? null : html`<p class="responsible">Caused by the configuration <code>${responsible.name}</code> – ${truncateText(responsible.effect, MAX_LINE_CHARS)}</p>`}
${background === undefined ? null : html`<p class="responsible">${truncateText(background, MAX_LINE_CHARS)}</p>`}
${stall === undefined ? null : stallOf(stall, trace)}
${writes === undefined ? evidence : writeList(writes)}
${trace === null ? null : traceView(trace, TRACE_ID)}
</section>`
}

function writeList(writes: readonly string[]): Html {
  const items = writes.map((write) => html`<li><code>${truncateText(write, MAX_LINE_CHARS)}</code></li>`)
  return html`<div class="path">Among the writes concerned:<ol>${items}</ol></div>`
}

function stallOf({ waits, repeats, cause, step }: StallExplanation, trace: Trace | null): Html {
  const short = (text: string): string => truncateText(text, MAX_LINE_CHARS)
  const at = step === undefined ? -1 : (trace?.steps.findIndex(({ number }) => number === step) ?? -1)
  const [when = '', ...processes] = repeats
  return html`<p class="responsible"><strong>Waits:</strong> ${short(waits.join('. '))}</p>
<p class="responsible"><strong>Stuck:</strong> ${at < 0 ? short(cause) : html`<a href="#${TRACE_ID}-${at}">${short(cause)}</a>`}</p>
<details class="responsible" open><summary><strong>Repeats</strong> ${short(when)}</summary><ul class="facts">${processes.map((text) => html`<li>${short(text)}</li>`)}</ul></details>`
}

/** Links to the ends of the witness's last operations, since the earlier ones are seldom on the screen with the violation. */
function witnessLinks(trace: Trace | null): Html {
  const links = (trace?.steps ?? []).flatMap(({ kind, mark, process, text, notes }, at) =>
    kind === 'complete' && mark !== undefined
      ? html`<li><a href="#${TRACE_ID}-${at}">${truncateText(`${process}: ${notes?.at(-1) ?? text}`, MAX_LINK_CHARS)}</a></li>`
      : [],
  )
  if (links.length < 2) return EMPTY_HTML
  return html`<div class="path"><ol aria-label="The operations that prove it" start="${Math.max(1, links.length - MAX_WITNESS_LINKS + 1)}">${links.slice(-MAX_WITNESS_LINKS)}</ol></div>`
}

function pathOf({ summary, hops }: ValuePath, stepCount: number): Html {
  const items = hops.map(
    ({ text, step }) => html`<li>${step === null || step >= stepCount ? text : html`<a href="#${TRACE_ID}-${step}">${text}</a>`}</li>`,
  )
  return html`<div class="path">${summary}${hops.length === 0 ? null : html`<ol>${items}</ol>`}</div>`
}
