/** Report section with the end of the log of each copy of the user's application. */
import { OMITTED } from '../../../util/quotation.ts'
import type { ApplicationLog } from '../../recording/application-logs.ts'
import type { ReportData } from '../../recording/model.ts'
import { EMPTY_HTML, type Html, html, MAX_LINE_CHARS, truncateText } from '../html.ts'

export function applicationOutputSection({ applicationLogs = [], view, name }: ReportData): Html {
  if (view.hidesOutput) return placeOfLogs(name)
  if (applicationLogs.length === 0) return EMPTY_HTML
  return html`<section id="output" aria-labelledby="output-title"><h2 id="output-title">The application's output</h2>
${applicationLogs.map(log)}</section>`
}

function placeOfLogs(run: string): Html {
  return html`<section id="output" aria-labelledby="output-title"><h2 id="output-title">Logs</h2>
<p>This page has ${OMITTED} in place of the words of other programs, since those may hold secrets. They are in <code>nodes/</code> and <code>events.jsonl</code> of the run folder. <code>splitbrain report ${run} --with-logs</code> writes a page that has them.</p></section>`
}

function log({ id, lines, isCut }: ApplicationLog, at: number): Html {
  if (lines.length === 0) return html`<p>${id} printed nothing.</p>`
  const more = isCut ? html`<p class="note">Earlier output is in <code>nodes/${id}.log</code> in the run folder.</p>` : EMPTY_HTML
  const text = lines.map((line) => truncateText(line, MAX_LINE_CHARS)).join('\n')
  return html`<details${at === 0 ? html` open=""` : null}><summary>${id}</summary>${more}<pre>${text}</pre></details>`
}
