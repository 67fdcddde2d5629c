/** Report section with the checkers' verdicts, incidents and host problems. */
import { formatCoveredTime } from '../../../events/history-verdicts.ts'
import { plural } from '../../../util/plural.ts'
import { type EarlierVerdict, isCheckedToItsEnd } from '../../earlier-clusters.ts'
import { exitCodeLabel, exitOfSuite } from '../../exit-codes.ts'
import { dilationLine, formatReportDuration, hostLossLine, incidentLine, incidentTitle, stallLine } from '../../formats/reporter-phrases.ts'
import { describeExercised } from '../../formats/scope-phrases.ts'
import type { ReportData, ReportedCheck, SavedResult } from '../../recording/model.ts'
import { EMPTY_HTML, type Html, html, slug } from '../html.ts'
import { type BadgeTone, badgeToneOf, statusBadge } from '../status-badge.ts'
import { renderCause } from './lab-transcript.ts'
import { hasProof } from './violations.ts'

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
${judgements.map(causeOfCheck)}${judgements.filter(({ rows }) => (rows ?? []).length > 0).map(measurementTable)}`
}

function causeOfCheck({ name, line, cause }: ReportedCheck): Html {
  if (cause === undefined) return EMPTY_HTML
  return html`<h3>Why <code>${name}</code> failed${line === undefined ? '' : ` (line ${line})`}</h3>
${renderCause(cause)}`
}

function checkRow(check: ReportedCheck): Html {
  const { name, verdict, why, operations, open, isLive, notPromised } = check
  const count = isLive ? 'live check' : `${operations}${open === 0 ? '' : `, ${open} of unknown outcome`}`
  return html`<tr><th scope="row">${hasProof(check) ? html`<a href="#${slug(`violation-${name}`)}">${name}</a>` : name}</th><td>${statusBadge(toneOfCheck(check), verdict)}${qualifierOf(check)}${notPromised === undefined ? '' : ' (not promised)'}</td><td>${why}</td><td class="number">${count}</td></tr>
`
}

function qualifierOf({ verdict, passed, final, failedStep, isLive, upToNs }: ReportedCheck): string {
  if (failedStep) return ', which failed the lab'
  if (upToNs !== undefined) return ` ${formatCoveredTime(upToNs)}`
  if (verdict !== 'invalid' || isLive) return ''
  if (passed) return ', as the lab expects'
  return final ? '' : ' when checked during the run'
}

function toneOfCheck({ verdict, passed, final, failedStep, isLive, notPromised }: ReportedCheck): BadgeTone {
  if (verdict === 'unknown') return 'open'
  if (passed) return 'good'
  return final || failedStep || (isLive && notPromised === undefined) ? 'bad' : 'quiet'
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
    result.exercised === undefined ? null : `exercised: ${describeExercised(result.exercised.lastCluster ?? result.exercised)}`,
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
  const { result, lab, isRunning } = recording
  if (isRunning) return `${lab === null ? 'session' : 'lab'} still running at the time of this report`
  if (result === null) return 'run that stopped without a result'
  if (isSimulated(recording)) return 'simulated run'
  return lab === null ? 'session' : 'one cluster of a lab'
}

export function outcomeBadge(recording: ReportData): Html {
  const word = runOutcomeLabel(recording)
  if (word !== null && word !== 'session') return statusBadge(badgeToneOf(word), word)
  // A session has no overall result, and neither has a lab that has not ended. They are judged by the checks that have run.
  const { judgements, result, lab, isRunning, earlier } = recording
  const what = kindOfRun(recording)
  const earlierVerdicts = earlier.flatMap(({ verdicts = [] }) => verdicts)
  const earlierViolations = violationPhrases(earlierVerdicts).map((phrase) => `before a reset, ${phrase}`)
  const violations = [...violationPhrases(judgements), ...earlierViolations]
  const undecided = namesOf(judgements.filter(({ verdict }) => verdict === 'unknown'))
  const findings = [...violations, ...(undecided === '' ? [] : [`${undecided} cannot be decided`])]
  if (findings.length > 0) return statusBadge(violations.length > 0 ? 'bad' : 'open', `${what}: ${findings.join('; ')}`)
  const scope = earlier.length === 0 ? `${what},` : `${what}, since the last reset`
  const isCutShort = result === null && (lab !== null || !isRunning)
  if (judgements.length === 0) return statusBadge(isCutShort ? 'open' : 'quiet', `${scope} nothing was checked`)
  const upToNs = Math.min(...judgements.flatMap((check) => check.upToNs ?? []))
  if (Number.isFinite(upToNs)) return statusBadge('open', `${scope} no violation ${formatCoveredTime(upToNs)}`)
  if (isCutShort) return statusBadge('open', `${scope} no violation so far`)
  if (!earlier.every(isCheckedToItsEnd)) return statusBadge('open', `${scope} no violation; an earlier cluster was not checked to its end`)
  return statusBadge('good', `${what}, every check passed`)
}

function violationPhrases(checks: readonly EarlierVerdict[]): readonly string[] {
  const violations = checks.filter(({ verdict }) => verdict === 'invalid')
  const broken = namesOf(violations.filter(({ notPromised }) => notPromised === undefined))
  const unpromised = namesOf(violations.filter(({ notPromised }) => notPromised !== undefined))
  return [...(broken === '' ? [] : [`${broken} did not hold`]), ...(unpromised === '' ? [] : [`${unpromised} did not hold (not promised)`])]
}

function namesOf(checks: readonly { readonly name: string }[]): string {
  return [...new Set(checks.map(({ name }) => name))].join(', ')
}
