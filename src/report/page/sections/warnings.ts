/** The warnings and notes at the top of a run's page and of the index page. */
import { locatedMessage, NO_VERDICT_WHEN_STRICT, noteLine } from '../../formats/scope-phrases.ts'
import type { LabNote, LabWarning } from '../../warning.ts'
import { EMPTY_HTML, type Html, html, MAX_LINE_CHARS, truncateText } from '../html.ts'

/** A bound on the page's size. The JSON result lists all warnings. */
const MAX_WARNINGS = 200

export function warningsSection(warnings: readonly LabWarning[], { strict }: { readonly strict: boolean }): Html {
  if (warnings.length === 0) return EMPTY_HTML
  const items = warnings
    .slice(0, MAX_WARNINGS)
    .map((warning) => html`<li>${truncateText(locatedMessage(warning), MAX_LINE_CHARS)} <code class="note">${warning.code}</code></li>\n`)
  return html`<section id="warnings" aria-labelledby="warnings-title"><h2 id="warnings-title">Warnings</h2>
<p>This run tested less than it seems to${strict ? `, and ${NO_VERDICT_WHEN_STRICT}` : ''}.</p>
<ul class="facts">${items}</ul>
${warnings.length > MAX_WARNINGS ? html`<p class="note">Not shown: ${warnings.length - MAX_WARNINGS} more.</p>` : EMPTY_HTML}</section>`
}

export function noteParagraphs(notes: readonly LabNote[]): readonly Html[] {
  return notes.slice(0, MAX_WARNINGS).map((note) => html`<p>${truncateText(noteLine(note), MAX_LINE_CHARS)}</p>\n`)
}
