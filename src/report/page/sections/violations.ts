/** Report section that explains each violation: the checker's reason, and the operations that prove it, as a chart and a table. */
import { plural } from '../../../util/plural.ts'
import { isViolation } from '../../recording/check-verdicts.ts'
import type { ReportData, ReportedCheck, ShownOperation } from '../../recording/model.ts'
import { operationIdentity } from '../../recording/operation-pairing.ts'
import { witnessEndNs } from '../../recording/picture/moments.ts'
import { type Highlights, highlightedBar } from '../charts/client-row.ts'
import { type ChartRow, renderLaneChart } from '../charts/lane-chart.ts'
import { formatNsDuration, formatRunTime, ordinalTimeAxis, type TimeAxis } from '../charts/time-axis.ts'
import { EMPTY_HTML, type Html, html, slug, truncateText } from '../html.ts'
import { renderDependencyCycle } from './dependency-cycle.ts'

/** Returns a violation's label: `A` to `Z`, then `AA`, `AB` and so on. It has no digits, since operation labels append one, as in `A1`. */
function letterOf(index: number): string {
  return (index < 26 ? '' : letterOf(Math.floor(index / 26) - 1)) + String.fromCharCode(65 + (index % 26))
}

/** Gives each operation that proves a violation a label, such as `A1`. An operation in two violations keeps its first label. */
export function collectHighlights({ judgements }: Pick<ReportData, 'judgements'>): Highlights {
  const highlights = new Map<string, { name: string; operation: ShownOperation }>()
  for (const [index, { witness }] of judgements.filter(isViolation).entries()) {
    for (const [i, operation] of witness.entries()) {
      const identity = operationIdentity(operation)
      if (!highlights.has(identity)) highlights.set(identity, { name: `${letterOf(index)}${i + 1}`, operation })
    }
  }
  return highlights
}

export function hasProof(check: ReportedCheck): boolean {
  return isViolation(check) || (check.proofLines ?? []).length > 0
}

export function violationsTitle({ judgements }: Pick<ReportData, 'judgements'>): string {
  const isPromised = judgements.some((check) => hasProof(check) && check.notPromised === undefined)
  return isPromised ? 'Why this result is wrong' : 'Violations of what was not promised'
}

export function violationsSection(recording: Pick<ReportData, 'judgements'>, highlights: Highlights): Html {
  const found = recording.judgements.filter(hasProof)
  if (found.length === 0) return EMPTY_HTML
  return html`<section id="violations" aria-labelledby="violations-title"><h2 id="violations-title">${violationsTitle(recording)}</h2>
${found.map((check) => renderViolation(check, highlights))}
</section>`
}

function renderViolation(check: ReportedCheck, highlights: Highlights): Html {
  const { name, why, notPromised, proofLines } = check
  const proof =
    proofLines === undefined ? drawnProof(check, highlights) : html`<p class="why">${why}</p><pre>${proofLines.join('\n')}</pre>`
  return html`<article class="violation" id="${slug(`violation-${name}`)}"><h3>${name}</h3>
${proof}${notPromised === undefined ? EMPTY_HTML : html`<p class="note">Note: ${notPromised}.</p>`}</article>`
}

function drawnProof(check: ReportedCheck, highlights: Highlights): Html {
  const { name, why, witness, witnessLeft, cycle } = check
  return html`<p class="why" data-watch-ns="${witnessEndNs(check)}">${why}</p>
${cycle === undefined ? EMPTY_HTML : renderDependencyCycle(cycle)}${witnessChart(name, witness, highlights)}
<table><thead><tr><th scope="col"></th><th scope="col">who</th><th scope="col">asked</th><th scope="col" class="number">at</th><th scope="col" class="number">until</th><th scope="col">answer</th><th scope="col">by</th></tr></thead>
<tbody>${witness.map((operation) => row(nameIn(highlights, operation), operation))}</tbody></table>
${witnessLeft > 0 ? html`<p class="note">Not shown: ${witnessLeft} later operations that belong to it.</p>` : EMPTY_HTML}`
}

function nameIn(highlights: Highlights, operation: ShownOperation): string {
  return highlights.get(operationIdentity(operation))?.name ?? ''
}

function row(name: string, { client, asked, answered, beginNs, endNs, outcome, node }: ShownOperation): Html {
  return html`<tr><td><a href="#op-${name}">${name}</a></td><td>${client}</td><td><code>${asked}</code></td><td class="number">${formatRunTime(beginNs)}</td><td class="number">${outcome === 'info' || endNs === null ? 'open' : formatRunTime(endNs)}</td><td><code>${answered}</code></td><td>${node ?? ''}</td></tr>
`
}

/** Charts the operations that prove a violation. Times are spaced evenly, not to scale, so that overlaps are easy to see. */
function witnessChart(name: string, witness: readonly ShownOperation[], highlights: Highlights): Html {
  const fromNs = Math.min(...witness.map(({ beginNs }) => beginNs))
  const toNs = Math.max(...witness.map(({ beginNs, endNs }) => endNs ?? beginNs))
  // If an operation has an unknown outcome, extend the time axis so that its bar runs on to the right edge.
  const open = witness.some(({ outcome }) => outcome === 'info') ? [toNs + 1e6] : []
  const axis = ordinalTimeAxis([...witness.flatMap(({ beginNs, endNs }) => [beginNs, endNs ?? beginNs]), ...open])
  const clients = [...new Set(witness.map(({ client }) => client))]
  const rows = clients.map(
    (client): ChartRow => ({
      label: client,
      height: 44,
      draw: (y) => html`${witness.filter((one) => one.client === client).map((one) => labelledBar(name, one, highlights, axis, y))}`,
    }),
  )
  const description = `${plural(witness.length, 'operation')} of ${plural(clients.length, 'client')} within ${formatNsDuration(toNs - fromNs)}`
  return html`<div class="scroll" tabindex="0" role="region" aria-label="${`Operations of ${name}, scrolls sideways`}">${renderLaneChart({ title: name, description, axis, rows, rules: [] })}</div>
<p class="note">In order, not to scale.</p>`
}

function labelledBar(name: string, operation: ShownOperation, highlights: Highlights, axis: TimeAxis, y: number): Html {
  const { asked, answered, beginNs, endNs, outcome } = operation
  const letter = nameIn(highlights, operation)
  const x = axis.x(beginNs)
  const maxChars = Math.floor((axis.x(outcome === 'info' || endNs === null ? axis.toNs : endNs) - x) / 6)
  const label = truncateText(`${asked} → ${answered}`, Math.max(24, maxChars))
  const open = outcome === 'info' ? { ...operation, endNs: null } : operation
  return html`${highlightedBar(letter, open, axis, y + 18, slug(`near-${name}-${letter}`))}<text class="lit-words" x="${Math.min(x, 1110 - label.length * 6)}" y="${y + 14}">${label}</text>`
}
