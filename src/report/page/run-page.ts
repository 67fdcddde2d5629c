/** Renders a run as one self-contained HTML file that is readable without scripts. The output is deterministic for a given recording. */

import { commandHint, shellQuote } from '../../util/io/command-hint.ts'
import { comparedLabs } from '../comparison-table.ts'
import { applicationName } from '../formats/diagnosis-phrases.ts'
import { formatReportDuration } from '../formats/reporter-phrases.ts'
import { describeSimulation, simulationFlags } from '../formats/simulation-phrases.ts'
import type { ReportData } from '../recording/model.ts'
import { simulationOf } from '../recording/recorded-simulation.ts'
import { OLD_BROWSER_CHECK, pageScript, pageScriptHashes } from './browser-script.ts'
import { EMPTY_HTML, type Html, html, jsonInScript } from './html.ts'
import { applicationOutputSection } from './sections/application-output.ts'
import { causeSection } from './sections/cause.ts'
import { clientErrorsSection } from './sections/client-errors.ts'
import { comparisonSections } from './sections/comparison.ts'
import { diagnosesSection } from './sections/diagnoses.ts'
import { earlierClustersSection } from './sections/earlier-clusters.ts'
import { failedLines } from './sections/failures.ts'
import { labTranscriptSection } from './sections/lab-transcript.ts'
import { messagesSection } from './sections/messages.ts'
import { modeViewSection } from './sections/mode-view.ts'
import { partitionsSection } from './sections/network-partitions.ts'
import { pictureSection } from './sections/picture.ts'
import { runDetailsSection } from './sections/run-details.ts'
import { shrunkLabSection } from './sections/shrunk-lab.ts'
import { throughputLatencySection } from './sections/throughput-latency.ts'
import { timelineSection } from './sections/timeline.ts'
import { isSimulated, outcomeBadge, runOutcomeLabel, verdictsSection } from './sections/verdicts.ts'
import { collectHighlights, violationsSection, violationsTitle } from './sections/violations.ts'
import { noteParagraphs, warningsSection } from './sections/warnings.ts'
import { securityPolicy } from './security-policy.ts'
import { statusBadge } from './status-badge.ts'
import { HATCH_PATTERNS, PAGE_STYLES } from './styles.ts'

interface Section {
  readonly id: string
  readonly name: string
  readonly content: Html
}

/** Renders the run's page. `tooLarge` is the page's size in bytes, given only if it could not be reduced below the limit. */
export function renderRunPage(recording: ReportData, tooLarge: number | null = null): string {
  const highlights = collectHighlights(recording)
  const sections: readonly Section[] = [
    { id: 'earlier', name: 'Before the reset', content: earlierClustersSection(recording) },
    { id: 'verdicts', name: 'Verdicts', content: verdictsSection(recording) },
    { id: 'violations', name: violationsTitle(recording), content: violationsSection(recording, highlights) },
    { id: 'client-errors', name: 'Client errors', content: clientErrorsSection(recording) },
    { id: 'watch', name: 'Watch the run', content: pictureSection(recording) },
    { id: 'timeline', name: 'The run over time', content: timelineSection(recording, highlights) },
    { id: 'view', name: "The protocol's view", content: modeViewSection(recording) },
    { id: 'apart', name: 'Who reached whom', content: partitionsSection(recording) },
    { id: 'load', name: 'Throughput and latency', content: throughputLatencySection(recording) },
    { id: 'output', name: recording.view.hidesOutput ? 'Logs' : "The application's output", content: applicationOutputSection(recording) },
    { id: 'moments', name: 'Messages', content: messagesSection(recording, highlights) },
    { id: 'lab', name: recording.lab === null ? 'What was typed' : 'The lab', content: labTranscriptSection(recording) },
    { id: 'facts', name: 'Details', content: runDetailsSection(recording) },
  ].filter(({ content }) => content !== EMPTY_HTML)
  // The title of a simulated run ends with the names of its scenario, which mean little above the violation.
  const [, title = titleOf(recording), scenario] = (isSimulated(recording) && /^(seed \d+ of .+?): (.+)$/.exec(titleOf(recording))) || []
  return html`<!doctype html>
<html lang="en"><head><meta charset="utf-8"/><meta name="viewport" content="width=device-width, initial-scale=1"/><meta name="color-scheme" content="light dark"/>
<title>${`${title}: ${runOutcomeLabel(recording) ?? (recording.isRunning ? 'still running' : 'no result')}`}</title>
${securityPolicy(pageScriptHashes())}
<style>${PAGE_STYLES}</style></head>
<body><a class="skip" href="#verdicts">To the verdicts</a>
${OLD_BROWSER_CHECK}${HATCH_PATTERNS}
${header(recording, title)}
<main>${causeSection(recording.explanation)}${failedLines(recording)}
${warningsSection(recording.result?.warnings ?? [], { strict: recording.result?.strict === true })}${noteParagraphs(recording.result?.notes ?? [])}${scenario === undefined ? null : html`<p class="note">The seed chose this scenario: ${scenario}.</p>`}
${diagnosesSection(recording.result)}${ownComparison(recording)}${reproductionHelp(recording)}${shrunkLabSection(recording)}
${tooLarge === null ? EMPTY_HTML : html`<p class="note">This page has ${(tooLarge / 1e6).toFixed(1)} MB, which is over the size limit even at the lowest level of detail.</p>`}
${recording.explanation.trace?.hasOwnTime ? html`<p><strong>From here on, the page shows the seed's whole run.</strong> Its times differ from those of the steps at the top, and so may its nodes and values.</p>` : null}
<nav aria-label="On this page"><ul>${sections.map(({ id, name }) => html`<li><a href="#${id}">${name}</a></li>`)}</ul></nav>
${sections.map(({ content }) => content)}</main>
<script type="application/json" id="run">${jsonInScript(machineReadableSummary(recording))}</script>
<script>${pageScript()}</script>
</body></html>
`.source
}

function titleOf({ result, story, lab }: ReportData): string {
  const lesson = /^#\s+(.+)$/m.exec(lab?.text ?? '')?.[1]
  // When a lab's `reset` replaces a cluster, the old cluster's result is saved without the lab's title. Take it from the lesson text.
  if (result?.kind === 'session' && lesson !== undefined) return `${lesson} (before a reset)`
  return result?.title ?? lesson ?? `A session of ${story.started.mode === '' ? 'an unknown mode' : story.started.mode}`
}

function header(recording: ReportData, title: string): Html {
  const { result, story, endNs, name, explanation } = recording
  const seed = result?.seed ?? (story.started.seed === null ? null : String(story.started.seed))
  const started = startedAt(name)
  const round = result !== null && result.round > 1 ? html`<li>round ${result.round}</li>` : EMPTY_HTML
  const bug =
    story.started.bug === 'none' || explanation.cause?.responsible?.name.includes(story.started.bug)
      ? EMPTY_HTML
      : html`<li>${statusBadge('open', `this run has a bug switched on: ${story.started.bug}`)}</li>`
  const simulation = simulationOf(recording)
  const computer = simulation === undefined ? EMPTY_HTML : html`<li><strong>${describeSimulation(simulation)}</strong></li>`
  const app = result?.crashes === undefined ? undefined : applicationName(result)
  const application = app === undefined ? EMPTY_HTML : html`<li>application <strong>${app}</strong></li>`
  const tolerates = story.tolerates === null ? '' : `, ${story.tolerates} may fail`
  return html`<header${explanation.cause === null ? null : html` class="brief"`}><p class="outcome">${outcomeBadge(recording)}</p>
<h1>${title}</h1>
<ul class="about">${application}<li>mode <strong>${result?.configuration ?? result?.mode ?? story.started.mode}</strong></li><li><strong>${story.started.nodes}</strong> nodes${tolerates}</li>${seed === null ? EMPTY_HTML : html`<li>seed <strong>${seed}</strong></li>`}${computer}<li>${formatReportDuration(endNs / 1e6)}</li>${started === null ? EMPTY_HTML : html`<li>${started}</li>`}${round}${bug}</ul></header>`
}

/** Renders the instructions for reproducing the run. */
function reproductionHelp(recording: ReportData): Html {
  const { result, lab, name } = recording
  const command = reproductionCommand(recording)
  const isResumed = command.startsWith('splitbrain --resume ')
  const folder = isSimulated(recording) ? (result?.folder ?? name) : name
  const isLab = result?.kind === 'lab'
  const about = isLab
    ? `Run this ${command.startsWith('splitbrain maelstrom ') ? 'test' : 'lab'} again:`
    : isSimulated(recording)
      ? 'Find this run again:'
      : isResumed
        ? 'Resume the cluster again from the same data:'
        : `Open a new lab with the same ${result === null && recording.story.started.seed === null ? 'settings' : 'seed'}. The new lab starts empty, and does not repeat ${lab === null ? 'your' : 'these'} commands:`
  const replayHint = isLab
    ? EMPTY_HTML
    : html`<p class="note">Watch ${recording.explanation.trace?.hasOwnTime ? 'the whole' : 'this'} run again:</p>${commandBox(recording, `splitbrain replay ${shellQuote(folder)}`)}`
  const debugHint = recording.hasSavedSteps
    ? html`<p class="note">Go through the steps above in the debugger, and try others:</p>${commandBox(recording, `splitbrain debug ${shellQuote(folder)}`)}`
    : EMPTY_HTML
  return html`${debugHint}${replayHint}<p class="note">${about}</p>${commandBox(recording, command)}
<p class="note">Type it in the folder where the run was started.</p>`
}

function commandBox({ view }: ReportData, command: string): Html {
  return html`<div class="again"><code data-copy="">${view.text(commandHint(command))}</code></div>`
}

/** Returns the command that reproduces the run. If the run has no result, the command opens a lab with the same mode, size and seed. */
function reproductionCommand({ result, story }: ReportData): string {
  if (result !== null) return result.reproduce
  const { mode, source, nodes, seed, bug, timing } = story.started
  const simulated = simulationFlags(timing === undefined ? null : { timing })
  return `splitbrain --mode ${source === undefined ? mode : shellQuote(source)} --nodes ${nodes}${seed === null ? '' : ` --seed ${seed}`}${bug === 'none' ? '' : ` --bug ${bug}`}${simulated}`
}

/** Parses the run's start time from a folder name such as `20261120-152656.435-61-7356.1`, so that rendering need not read the clock. */
function startedAt(name: string): string | null {
  const found = /^(\d{4})(\d\d)(\d\d)-(\d\d)(\d\d)(\d\d)/.exec(name)
  return found === null ? null : `${found[1]}-${found[2]}-${found[3]} ${found[4]}:${found[5]}:${found[6]} UTC`
}

function machineReadableSummary(recording: ReportData): unknown {
  const { result, story, judgements, name } = recording
  return {
    format: 1,
    version: result?.version ?? null,
    run: name,
    title: titleOf(recording),
    outcome: runOutcomeLabel(recording),
    mode: result?.mode ?? story.started.mode,
    nodes: story.started.nodes,
    seed: result?.seed ?? story.started.seed,
    reproduce: reproductionCommand(recording),
    simulated: simulationOf(recording),
    checks: judgements.map(({ name: check, verdict, why, notPromised, upToNs }) => ({ check, verdict, why, notPromised, upToNs })),
    ...(recording.earlier.length > 0 && { earlier: recording.earlier }),
    ...(result?.warnings !== undefined && { warnings: result.warnings }),
    ...(result?.exercised !== undefined && { exercised: result.exercised }),
  }
}

/** Shows the run's rows of the table that compares configurations. */
function ownComparison({ result }: ReportData): readonly Html[] {
  return comparedLabs(result === null ? [] : [result]).map((suites) => comparisonSections(suites, 'This configuration'))
}
