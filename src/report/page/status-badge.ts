/** Renders a status as a glyph and a label, so that it never depends on colour alone. */
import { type Html, html } from './html.ts'

export type BadgeTone = 'good' | 'bad' | 'open' | 'quiet'

const GLYPHS: Readonly<Record<BadgeTone, string>> = { good: '✓', bad: '✗', open: '?', quiet: '–' }

export function statusBadge(tone: BadgeTone, label: string): Html {
  return html`<span class="sign sign-${tone}"><span aria-hidden="true">${GLYPHS[tone]}</span> ${label}</span>`
}

export function badgeToneOf(status: string): BadgeTone {
  switch (status) {
    case 'passed':
    case 'valid':
    case 'ok':
      return 'good'
    case 'unknown':
    case 'time limit':
    case 'interrupted':
    case 'environment':
    case 'begun':
      return 'open'
    case 'skipped':
    case 'refused':
      return 'quiet'
    default:
      return 'bad'
  }
}
