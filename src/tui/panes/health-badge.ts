/**
 * Renders the cluster health badge. Right after a fault the cluster may still measure as healthy; the badge is then not green, and gives
 * the reason why trouble is predicted.
 */
import type { HealthState, PredictedHealth } from '../../protocol/mode.ts'
import { glyphFor, healthBadges } from '../style/glyphs.ts'
import { type Style, type StyledRow, span } from '../style/styled-text.ts'

/** The longest that it takes to detect an outage. A cluster that still responds this long after a fault has survived it. */
const DETECTION_DELAY_NS = 3_000_000_000

export interface HealthBadgeInput {
  readonly observed: { readonly state: HealthState; readonly why: string; readonly unconfirmed?: boolean | undefined }
  readonly predicted: Pick<PredictedHealth, 'state' | 'uncertain' | 'why'> | null
  /** Time since the last fault or repair, or since the start of the run. */
  readonly sinceChangeNs: number
}

export function healthBadge(
  { observed, predicted, sinceChangeNs }: HealthBadgeInput,
  style: Style,
): { readonly row: StyledRow; readonly why: string } {
  const { state, why } = observed
  const badge = span(` ${glyphFor(state, style)} ${state} `, healthBadges[state])
  const pending = (text: string): StyledRow => [span(` ${glyphFor('pending', style)} ${text} `, 'reverse')]
  const isOutageImminent = predicted?.state === 'unhealthy' && !predicted.uncertain && sinceChangeNs < DETECTION_DELAY_NS
  if (state !== 'unhealthy' && isOutageImminent) return { row: pending('likely unhealthy'), why: predicted.why }
  if (state !== 'healthy') return { row: [badge], why }
  const trouble = predicted === null || predicted.state === 'healthy' ? null : predicted.why
  const outlook = predicted?.state === 'degraded' && !predicted.uncertain ? 'likely degraded' : 'checking'
  if (observed.unconfirmed === true) return { row: pending(outlook), why: trouble ?? 'waiting for the nodes to answer' }
  return trouble === null ? { row: [badge], why } : { row: [badge, span(' so far, but')], why: trouble }
}
