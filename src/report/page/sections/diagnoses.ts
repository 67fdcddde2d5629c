/** Report section with the application's row of the failover table, and why the application did not pass. */
import { failoverTable, isFailoverSuite, remarksOf } from '../../failover-table.ts'
import { type DiagnosisRow, diagnosisRows } from '../../formats/diagnosis-phrases.ts'
import type { Diagnosis, SuiteResult } from '../../result.ts'
import { EMPTY_HTML, type Html, html, MAX_LINE_CHARS, truncateText } from '../html.ts'
import { tableSection } from './table.ts'

export function diagnosesSection(result: SuiteResult | null): Html {
  if (result === null) return EMPTY_HTML
  const { diagnoses = [] } = result
  const remarks = remarksOf(result).map((remark) => html`<p>${remark}</p>`)
  const cures = html`<section id="cure"><h2>What went wrong, and the cure</h2>${diagnoses.map(diagnosisTable)}${remarks}</section>`
  return html`${diagnoses.length + remarks.length === 0 ? null : cures}${isFailoverSuite([result]) ? figures(result) : null}`
}

function diagnosisTable(diagnosis: Diagnosis): Html {
  const row = ([label, lines]: DiagnosisRow): Html => {
    const text = lines.map((line) => truncateText(line, MAX_LINE_CHARS)).join('\n')
    const cell = label === 'cure' ? html`<strong>${text}</strong>` : label === 'seen' ? text : html`<pre>${text}</pre>`
    return html`<tr><th scope="row">${label}</th><td>${cell}</td></tr>`
  }
  return html`<table><tbody>${diagnosisRows(diagnosis).map(row)}</tbody></table>`
}

function figures(result: SuiteResult): Html {
  const { notes } = failoverTable([result], 'document')
  return tableSection({ ...failoverTable([result], 'text'), title: "What the application's users saw", notes })
}
