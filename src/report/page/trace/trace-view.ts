/** Renders a trace as a timeline, a space-time diagram and the processes' states. The page's script links them with one time cursor. */
import { plural } from '../../../util/plural.ts'
import type { Trace } from '../../recording/trace-model.ts'
import { formatRunTime, roundPx } from '../charts/time-axis.ts'
import { type Html, html } from '../html.ts'
import type { TraceData } from '../script-data.ts'
import { hiddenSteps, isHiddenMessage } from './hidden-steps.ts'
import { stateHistoryOf, statePanel } from './state-panel.ts'
import { isTimed, traceDiagram } from './trace-diagram.ts'

const MAX_TIMELINE_HEIGHT = 81
const RULES: Readonly<Record<string, string>> = { fault: 'rule-fault', recover: 'rule-undone' }

/** `id` must be unique on the page. The row of step `n` gets the id `${id}-${n}`. */
export function traceView(trace: Trace, id: string): Html {
  const { steps, messages } = trace
  if (steps.length === 0) return html`<p class="note">${trace.caption}</p>`
  const hidden = hiddenSteps(trace)
  const violation = steps.findIndex(({ mark }) => mark === 'violation')
  const opensAt = violation >= 0 ? violation : Math.max(0, hidden.indexOf(false))
  const history = stateHistoryOf(trace)
  const positions = positionsOf(trace)
  const routine = messages.filter((message) => isHiddenMessage(message, hidden)).length
  const toggle = html`<label><input type="checkbox" class="show-routine"/> Show all steps${routine === 0 ? '' : ` (${plural(routine, 'more message')})`}</label>`
  const data: TraceData = {
    opensAt,
    steps: steps.map(({ process, atNs }, at) => [process, positions[at] ?? 0, trace.hasOwnTime ? null : atNs, history.changes[at] ?? []]),
    states: history.initial,
  }
  return html`<div class="trace" id="${id}" data-trace="${JSON.stringify(data)}">
${timeline(trace, positions, hidden, opensAt)}
<div class="trace-tools">${routine > 0 || hidden.includes(true) ? toggle : null}</div>
<div class="panes">${traceDiagram(trace, id, hidden)}${history.initial.length === 0 ? null : statePanel(trace, history, opensAt)}</div>
<p class="note caption">${trace.caption}</p></div>`
}

/** Returns each step's place on the timeline, in percent: by its time, or else by its order. */
function positionsOf(trace: Trace): readonly number[] {
  const { steps } = trace
  const [first, last] = [steps[0]?.atNs ?? 0, steps.at(-1)?.atNs ?? 0]
  return steps.map(({ atNs }, at) => roundPx(100 * (isTimed(trace) ? (atNs - first) / (last - first) : (at + 0.5) / steps.length)))
}

function timeline(trace: Trace, positions: readonly number[], hidden: readonly boolean[], cursorAt: number): Html {
  const { processes, steps } = trace
  const spacing = Math.min(10, MAX_TIMELINE_HEIGHT / Math.max(1, processes.length))
  const y = (id: string): number => roundPx((processes.indexOf(id) + 0.5) * spacing)
  const height = Math.ceil(processes.length * spacing)
  const lanes = processes.map(
    (id) =>
      html`<line class="tick" x2="100%" y1="${y(id)}" y2="${y(id)}"/>${spacing < 9 ? null : html`<text x="-9" y="${y(id) + 3}" text-anchor="end">${id}</text>`}`,
  )
  const dots = steps.map(({ process, kind, mark }, at) => {
    const x = `${positions[at]}%`
    if (process === null)
      return html`<line class="mark ${mark === 'violation' ? mark : (RULES[kind] ?? 'rule-told')}" x1="${x}" x2="${x}" y2="${height}"/>`
    const style = mark ?? (kind === 'crash' ? 'crash' : hidden[at] ? 'routine' : null)
    return html`<circle class="${style === null ? 'mark' : `mark ${style}`}" cx="${x}" cy="${y(process)}" r="${mark === 'violation' ? 5 : 3}"/>`
  })
  const [from, to] = isTimed(trace) ? [steps[0], steps.at(-1)].map((step) => formatRunTime(step?.atNs ?? 0)) : ['first step', 'last step']
  const cursor = `${positions[cursorAt]}%`
  return html`<svg class="strip" height="${height + 13}" role="img" aria-label="${`Timeline of these steps, from ${from} to ${to}`}">${lanes}${dots}<text y="${height + 11}">${from ?? ''}</text><text x="100%" y="${height + 11}" text-anchor="end">${to ?? ''}</text><line class="cursor" x1="${cursor}" x2="${cursor}" y1="-2" y2="${height + 2}"/></svg>`
}
