/** Report section with the checkers' verdicts, incidents and host problems. */
import { plural } from '../../../util/plural.ts'
import { exitCodeLabel, exitOfSuite } from '../../exit-codes.ts'
import { dilationLine, formatReportDuration, hostLossLine, incidentLine, incidentTitle, stallLine } from '../../formats/reporter-phrases.ts'
import { describeExercised, earlierWordingNote } from '../../formats/scope-phrases.ts'
import { isViolation } from '../../recording/check-verdicts.ts'
import type { ReportData, ReportedCheck, SavedResult } from '../../recording/model.ts'
import { EMPTY_HTML, type Html, html, slug } from '../html.ts'
import { type BadgeTone, badgeToneOf, statusBadge } from '../status-badge.ts'

/** Returns one word for the run's outcome, or null if it has no result because it was still running or was killed. */
export function runOutcomeLabel({ result }: ReportData): string | null {
  if (result === null) return null
  return result.kind === 'session' ? 'session' : exitCodeLabel(exitOfSuite(result))
}

export function verdictsSection(recording: ReportData): Html {
  const { judgements, result, story } = recording
  return html`<section id="verdicts" aria-labelledby="verdicts-title"><h2 id="verdicts-title">Verdicts</h2>
${judgements.length === 0 ? html`<p class="note">Nothing was checked in this run.</p>` : checkTable(judgements)}
${story.checksLeft > 0 ? html`<p class="note">Not shown: ${plural(story.checksLeft, 'more verdict')}.</p>` : EMPTY_HTML}
${result === null ? EMPTY_HTML : resultSummary(result)}
</section>`
}

function checkTable(judgements: readonly ReportedCheck[]): Html {
  return html`<table class="checks"><thead><tr><th scope="col">check</th><th scope="col">verdict</th><th scope="col">why</th><th scope="col" class="number">operations</th></tr></thead>
<tbody>${judgements.map(checkRow)}</tbody></table>
${judgements.filter(({ rows }) => (rows ?? []).length > 0).map(measurementTable)}`
}

function checkRow(check: ReportedCheck): Html {
  const { name, verdict, why, operations, open, passed, final, failedStep } = check
  const qualifier = failedStep
    ? ', which failed the lab'
    : !passed && verdict === 'invalid' && !final
      ? ' when checked during the run'
      : passed && verdict === 'invalid'
        ? ', as the lab expects'
        : ''
  return html`<tr><th scope="row">${isViolation(check) ? html`<a href="#${slug(`violation-${name}`)}">${name}</a>` : name}</th><td>${statusBadge(toneOfCheck(check), verdict)}${qualifier}</td><td>${why}</td><td class="number">${operations}${open === 0 ? '' : `, ${open} of unknown outcome`}</td></tr>
`
}

function toneOfCheck({ verdict, passed, final, failedStep }: ReportedCheck): BadgeTone {
  if (verdict === 'unknown') return 'open'
  if (passed) return 'good'
  return final || failedStep ? 'bad' : 'quiet'
}

function measurementTable({ name, rows }: ReportedCheck): Html {
  const [head, ...body] = rows ?? []
  return html`<details><summary>What ${name} measured</summary><table><thead><tr>${(head ?? []).map((cell) => html`<th scope="col">${cell}</th>`)}</tr></thead>
<tbody>${body.map(
    (row) => html`<tr>${row.map((cell) => html`<td>${cell}</td>`)}</tr>
`,
  )}</tbody></table></details>`
}

function resultSummary(result: SavedResult): Html {
  const { cases, incidents, stalls, operations, ms } = result
  const steps = cases.filter(({ status }) => status === 'passed').length
  const stall = stalls.length === 0 ? null : stalls.reduce((longest, one) => (one.ms > longest.ms ? one : longest))
  const facts = [
    cases.length === 0 ? null : `${steps} of ${cases.length} steps passed in ${formatReportDuration(ms)}`,
    `${plural(operations.ok, 'operation')} answered, ${operations.fail} refused, ${operations.info} of unknown outcome`,
    result.exercised === undefined ? null : `exercised: ${describeExercised(result.exercised)}`,
    earlierWordingNote(result),
    ...incidents.map((incident) => {
      const badge = statusBadge(incident.explained === null ? 'bad' : 'quiet', incidentTitle(incident))
      return html`${badge}: ${incidentLine(incident)}${incident.explained === null ? '' : `; explained by ${incident.explained}`}`
    }),
    result.cut === 'none' ? null : statusBadge('open', result.cut === 'time-limit' ? 'stopped at its time limit' : 'interrupted'),
    result.dilation === undefined ? null : dilationLine(result.dilation),
    hostLossLine(result.hostLoss),
    stall === null ? null : `${stallLine(stall)}${stalls.length > 1 ? `, the longest of ${stalls.length}` : ''}`,
  ]
  return html`<ul class="facts">\n${facts.map((fact) => (fact === null ? null : html`<li>${fact}</li>\n`))}</ul>`
}

/** Whether `sim` or `explore` made the run. Its result has the kind `session`, so only its command tells. */
export function isSimulated({ result }: ReportData): boolean {
  return /^splitbrain (?:sim|explore) /.test(result?.reproduce ?? '')
}

function kindOfRun(recording: ReportData): string {
  if (isSimulated(recording)) return 'simulated run'
  return recording.lab === null ? 'session' : 'one cluster of a lab'
}

export function outcomeBadge(recording: ReportData): Html {
  const word = runOutcomeLabel(recording)
  // A report requested during an interactive session has no final result yet. Judge it by the checks that have run so far.
  const isOpen = word === null && recording.lab === null && recording.judgements.length > 0
  if (word === null && !isOpen) return statusBadge('open', 'no result: the run had not ended, or was killed')
  if (word !== null && word !== 'session') return statusBadge(badgeToneOf(word), word)
  const what = isOpen ? 'session still running at the time of this report' : kindOfRun(recording)
  const violated = [...new Set(recording.judgements.filter(({ verdict }) => verdict === 'invalid').map(({ name }) => name))]
  if (violated.length > 0) return statusBadge('bad', `${what}: ${violated.join(', ')} did not hold`)
  const open = recording.judgements.filter(({ verdict }) => verdict === 'unknown').map(({ name }) => name)
  if (open.length > 0) return statusBadge('open', `${what}: ${open.join(', ')} cannot be decided`)
  return recording.judgements.length === 0
    ? statusBadge('quiet', `${what}, nothing was checked`)
    : statusBadge('good', `${what}, every check passed`)
}
