/** Renders the verdict on the history for a header. */
import { formatCoveredTime, type VerdictSummary } from '../../events/history-verdicts.ts'
import { ellipsize, printable } from '../../util/text-width.ts'
import { type GlyphName, glyphFor } from '../style/glyphs.ts'
import { type Style, type StyledRow, span, type Tone } from '../style/styled-text.ts'

const MAX_NAME_CELLS = 24

/** Returns the wordings, longest first. `proofKeys` are the keys that open the proof of a violation, or null if none do. */
export function verdictBadges(summary: VerdictSummary, proofKeys: string | null, style: Style): readonly StyledRow[] {
  const { state, isPromised, upToNs } = summary
  const check = summary.check === null ? null : ellipsize(printable(summary.check), MAX_NAME_CELLS)
  const rows = (glyph: GlyphName, tone: Tone, ...texts: readonly string[]): readonly StyledRow[] =>
    texts.map((text) => [span(`${glyphFor(glyph, style)} ${text}`, tone)])
  const passed = (glyph: GlyphName, when: string): readonly StyledRow[] =>
    isPromised
      ? rows(glyph, 'good', `no violation ${when}`)
      : rows(glyph, 'good', `${check} ${when} (not promised)`, `no violation ${when}`)
  const keys = proofKeys === null ? [] : [span(' press ', 'dim'), span(proofKeys, 'accent')]
  switch (state) {
    case 'broken': {
      const texts = isPromised
        ? [`broken: ${check ?? 'a rule'}`, 'broken']
        : [`${negated(check)} (not promised)`, 'violation, not promised', 'violation']
      return texts.map((text) => [span(` ${glyphFor('failed', style)} ${text} `, isPromised ? 'bad-badge' : 'warn-badge'), ...keys])
    }
    case 'whole':
      return passed('holds', 'so far')
    case 'behind':
      return passed('pending', formatCoveredTime(upToNs))
    case 'lagging':
      return rows('pending', 'warn', ...(upToNs === 0 ? [] : [`check lags: done ${formatCoveredTime(upToNs)}`]), 'check lags')
    case 'partial':
      return rows('unknown', 'dim', 'partly checked ').flatMap((row) => [[...row, ...keys], row])
    case 'unjudged':
      return rows('unknown', 'dim', 'not checked yet', 'not checked')
  }
}

/** Only some names of checks are adjectives. */
function negated(check: string | null): string {
  return check?.endsWith('able') === true ? `not ${check}` : `${check} fails`
}
