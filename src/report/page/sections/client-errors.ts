/** Report section with the error texts of real servers and their clients. */
import type { ReportData } from '../../recording/model.ts'
import { EMPTY_HTML, type Html, html, MAX_LINE_CHARS, truncateText } from '../html.ts'

export function clientErrorsSection({ result }: ReportData): Html {
  const rows = (result?.clientErrors ?? []).map(
    ({ text, count }) => html`<tr><td class="number">${count}</td><td><code>${truncateText(text, MAX_LINE_CHARS)}</code></td></tr>\n`,
  )
  if (rows.length === 0) return EMPTY_HTML
  return html`<section id="client-errors" aria-labelledby="client-errors-title"><h2 id="client-errors-title">The clients' most frequent errors</h2>
<table><thead><tr><th scope="col" class="number">operations</th><th scope="col">error</th></tr></thead>
<tbody>${rows}</tbody></table></section>`
}
