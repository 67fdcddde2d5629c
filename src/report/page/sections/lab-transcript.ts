/** Report section with the lab's text, block results and command answers, or the commands that a user entered in an interactive session. */

import { parseQuizQuestion } from '../../../util/markdown/quiz-question.ts'
import { plural } from '../../../util/plural.ts'
import { causeLines } from '../../formats/explanation-text.ts'
import { answerForReport } from '../../formats/failed-answer.ts'
import { formatReportDuration } from '../../formats/reporter-phrases.ts'
import { type BlockResults, collectBlockResults, type ShownCase } from '../../recording/block-results.ts'
import type { LabText, RecordedCommand, ReportData } from '../../recording/model.ts'
import { type FailedStep, failedSteps } from '../../recording/picture/moments.ts'
import type { CommandResult } from '../../result.ts'
import { formatRunTime } from '../charts/time-axis.ts'
import { EMPTY_HTML, type Html, html, MAX_LINE_CHARS, truncateText } from '../html.ts'
import { type FenceText, renderInline, renderMarkdown } from '../markdown-renderer.ts'
import { badgeToneOf, statusBadge } from '../status-badge.ts'

/** The most characters shown of a command's answer. Some answers, such as that of `nodes`, have many lines. */
const MAX_ANSWER_CHARS = 4_000
/** Display limit for the lab's text. The largest bundled lab has 8 kB. */
const MAX_LAB_CHARS = 150_000
/** A line of a block that has a comment, or nothing, in place of a command. */
const COMMENT = /^>\s*(?:#|$)/

export function labTranscriptSection(recording: ReportData): Html {
  const { lab, result, story } = recording
  if (lab !== null) return labSection(lab, collectBlockResults(result, story), failedSteps(recording))
  return sessionTranscript(story.commands, story.commandsLeft)
}

function labSection({ file, text }: LabText, { cases, typed }: BlockResults, failures: readonly FailedStep[]): Html {
  return html`<section id="lab" aria-labelledby="lab-title"><h2 id="lab-title">The lab and its results</h2>
<p class="note"><code>${file}</code></p>
<div class="lesson">${renderMarkdown(truncateText(text, MAX_LAB_CHARS), (fence) => drawFence(fence, cases, failures))}</div>
${text.length > MAX_LAB_CHARS ? html`<p class="note">Not shown: the rest of the text, ${text.length - MAX_LAB_CHARS} characters.</p>` : EMPTY_HTML}
${typed.length === 0 ? EMPTY_HTML : html`<h3>Other typed commands</h3>${typedLines(typed)}`}
</section>`
}

function drawFence(fence: FenceText, cases: readonly ShownCase[], failures: readonly FailedStep[]): Html | null {
  const [word, ...rest] = fence.info.split(/\s+/)
  if (word === 'predict') return renderPrediction(fence)
  if (word !== 'lab') return null
  const result = cases.find(({ line }) => line === fence.line)
  if (result === undefined)
    return html`<div class="block"><p class="block-head">${statusBadge('quiet', rest[0] === undefined ? 'not run' : `for ${rest[0]}`)}</p>${renderNotRun(fence.body)}</div>`
  const failure = failures.find(({ line }) => line === fence.line)
  return html`<div class="block block-${result.status}"><p class="block-head"${failure === undefined ? null : html` data-watch-ns="${failure.atNs}"`}>${statusBadge(badgeToneOf(result.status), result.status)} <span class="when">${result.status === 'skipped' ? '' : formatReportDuration(result.ms)}</span></p>
${result.why === null ? EMPTY_HTML : html`<p class="why">${result.why}</p>`}
${renderSteps(fence, result)}${renderCause(result.cause)}</div>`
}

/** Renders the commands that ran, each below its comments, and then the lines that the block did not reach. */
function renderSteps({ body, line }: FenceText, { commands }: ShownCase): Html {
  const lines = body.map((text, i) => ({ text, line: line + 1 + i })).filter(({ text }) => /^>(?:[ \t]|$)/.test(text))
  const comments = lines.filter(({ text }) => COMMENT.test(text))
  const steps = lines.filter((one) => !comments.includes(one))
  // Without `result.json`, every command has line number 0 and cannot be matched to its step. Assume that the commands are the first steps,
  // and that the remaining steps did not run.
  const places = commands.map((command, at) => command.line || steps[at]?.line)
  const unreached = steps.filter((step) => !places.includes(step.line))
  const stepBelow = (comment: (typeof lines)[number]): number | undefined => steps.find((step) => step.line > comment.line)?.line
  const commentsOf = (place: number | undefined): typeof lines => comments.filter((comment) => stepBelow(comment) === place)
  const ran = commands.map((command, at) => {
    const place = places[at]
    return html`${place === undefined ? null : commentsOf(place).map(renderComment)}${renderCommand(command)}`
  })
  const notRun = unreached.flatMap((step) => [...commentsOf(step.line), step]).map(({ text }) => text)
  return html`${ran}${notRun.length === 0 ? EMPTY_HTML : renderNotRun(notRun)}${commentsOf(undefined).map(renderComment)}`
}

export function renderCause(cause: ShownCase['cause']): Html {
  if (cause === undefined) return EMPTY_HTML
  return html`<pre class="answer">${truncateText(causeLines(cause).join('\n'), MAX_ANSWER_CHARS)}</pre>`
}

function renderComment({ text }: { readonly text: string }): Html {
  return html`<p class="comment"><code>${truncateText(text.slice(1).trim(), MAX_LINE_CHARS)}</code></p>`
}

function renderCommand({ command: text, passed, expected, actual, failure, ms, lateMs }: CommandResult): Html {
  const wrong = passed ? EMPTY_HTML : html`<p class="expected">expected ${expected === null ? 'ok' : html`<code>${expected}</code>`}</p>`
  const late = lateMs > 50 ? `, ${formatReportDuration(lateMs)} late` : ''
  return html`<div class="command${passed ? '' : ' wrong'}"><p><code class="typed">${truncateText(text, MAX_LINE_CHARS)}</code> <span class="when">${formatReportDuration(ms)}${late}</span></p><pre class="answer">${truncateText(answerForReport({ expected, actual, failure }), MAX_ANSWER_CHARS)}</pre>${wrong}</div>
`
}

function renderNotRun(lines: readonly string[]): Html {
  return html`<pre class="unrun">${lines.join('\n')}</pre>`
}

/** Renders a `predict` question with its answer collapsed, so that the report's reader can guess first. */
function renderPrediction({ body }: FenceText): Html {
  const { question, choices, because } = parseQuizQuestion(body)
  return html`<div class="predict"><p>${renderInline(question)}</p><ul>${choices.map(
    ({ text }) => html`<li>${renderInline(text)}</li>
`,
  )}</ul><details><summary>Answer</summary>${choices.filter(({ right }) => right).map(({ text }) => html`<p><strong>${renderInline(text)}</strong></p>`)}${because === '' ? EMPTY_HTML : html`<p>${renderInline(because)}</p>`}${choices
    .filter(({ why }) => why !== undefined)
    .map(({ text, why }) => html`<p>Not “${renderInline(text)}”: ${renderInline(why ?? '')}</p>`)}</details></div>`
}

function sessionTranscript(commands: readonly RecordedCommand[], omitted: number): Html {
  if (commands.length === 0) return EMPTY_HTML
  return html`<section id="lab" aria-labelledby="lab-title"><h2 id="lab-title">What was typed</h2>
${typedLines(commands)}
${omitted > 0 ? html`<p class="note">Not shown: ${plural(omitted, 'older command')}.</p>` : EMPTY_HTML}</section>`
}

function typedLines(commands: readonly RecordedCommand[]): Html {
  return html`<div class="lesson">${commands.map(
    ({ atNs, text, author, answer }) =>
      html`<div class="command"><p><span class="when">${formatRunTime(atNs)}</span> <code class="typed">${truncateText(text, MAX_LINE_CHARS)}</code>${author === 'person' ? '' : ` (${author})`}</p>${answer === null ? EMPTY_HTML : html`<pre class="answer">${truncateText(answer.text, MAX_ANSWER_CHARS)}</pre>`}</div>
`,
  )}</div>`
}
