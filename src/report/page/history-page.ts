/** Renders the verdict on a bare history file, which has no run to report on, as one self-contained HTML page. */
import type { Verdict } from '../../checkers/checker.ts'
import { toShownOperations } from '../recording/operation-pairing.ts'
import { html } from './html.ts'
import { collectHighlights, violationsSection } from './sections/violations.ts'
import { securityPolicy } from './security-policy.ts'
import { statusBadge } from './status-badge.ts'
import { HATCH_PATTERNS, PAGE_STYLES } from './styles.ts'

const MAX_SHOWN_OPERATIONS = 100
const TONES = { valid: 'good', invalid: 'bad', unknown: 'open' } as const

export function renderHistoryPage(file: string, model: string, verdict: Verdict): string {
  const operations = toShownOperations(verdict.witness)
  const witness = operations.slice(0, MAX_SHOWN_OPERATIONS)
  const check = { ...verdict, name: model, passed: verdict.verdict === 'valid', final: true, atNs: null }
  const checks = { judgements: [{ ...check, witness, witnessLeft: operations.length - witness.length }] }
  const rows = (verdict.rows ?? []).map((row) => html`<tr>${row.map((cell) => html`<td>${cell}</td>`)}</tr>`)
  return html`<!doctype html>
<html lang="en"><head><meta charset="utf-8"/><meta name="viewport" content="width=device-width, initial-scale=1"/><meta name="color-scheme" content="light dark"/>
<title>${`${file}: ${verdict.verdict}`}</title>${securityPolicy()}<style>${PAGE_STYLES}</style></head>
<body>${HATCH_PATTERNS}<header><p class="outcome">${statusBadge(TONES[verdict.verdict], verdict.verdict)}</p><h1>${file}, checked as ${model}</h1>
${witness.length === 0 ? html`<p>${verdict.why}</p>` : null}${(verdict.notes ?? []).map((note) => html`<p class="note">${note}</p>`)}</header>
<main>${rows.length === 0 ? null : html`<table><tbody>${rows}</tbody></table>`}${violationsSection(checks, collectHighlights(checks))}</main></body></html>
`.source
}
