/** The badges for health and the verdict. They take their words from the terminal's header, so that the two never disagree. */
import { summariseVerdicts } from '../../../events/history-verdicts.ts'
import { healthBadge } from '../../../tui/panes/health-badge.ts'
import { verdictBadges } from '../../../tui/panes/verdict-badge.ts'
import type { Style, StyledRow, Tone } from '../../../tui/style/styled-text.ts'
import { printable } from '../../../util/text-width.ts'
import type { PictureScene } from '../../messages.ts'

const STYLE: Style = { colour: true, ascii: false }

export interface Badge {
  readonly text: string
  readonly tone: Tone
}

export function healthOf(scene: PictureScene | null): Badge & { readonly why: string } {
  if (scene === null || scene.observed === null) return { text: '◌ no health yet', tone: 'dim', why: '' }
  const { observed, predicted, nowNs, changedNs } = scene
  const { row, why } = healthBadge({ observed, predicted, sinceChangeNs: nowNs - (changedNs ?? 0) }, STYLE)
  return { ...badgeOf(row), why: [...row.slice(1).map(({ text }) => text), printable(why)].join(' ').trim() }
}

export function verdictBadgeOf(scene: PictureScene | null): Badge {
  return badgeOf(verdictBadges(summariseVerdicts(scene ?? { invariants: [] }), null, STYLE)[0] ?? [])
}

function badgeOf([first]: StyledRow): Badge {
  return { text: first?.text.trim() ?? '', tone: first?.tone ?? 'dim' }
}
