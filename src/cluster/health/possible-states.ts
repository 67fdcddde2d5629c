/** Tells which health states the evidence has not ruled out since the latest fault or repair. */
import { PROBE_GRACE_MS } from '../../events/scene/probe-grace-period.ts'
import { isHelper } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { HealthState, PredictedHealth } from '../../protocol/mode.ts'

export interface HealthEvidence {
  readonly observed: HealthState
  readonly predicted: PredictedHealth
  /** The best state that is known to be possible without the probe, as from a dead process or a full disk. */
  readonly atBest: HealthState
  readonly watched: readonly EndpointId[]
  /** The watched endpoints that have not answered a probe sent after the change. */
  readonly unproven: readonly EndpointId[]
  readonly sinceChangeMs: number
  /** How long a node may be silent before it counts as not answering. */
  readonly windowMs: number
  readonly isTimeStopped: boolean
}

/** Returns the observed state first. */
export function possibleStatesOf(evidence: HealthEvidence): readonly HealthState[] {
  const { observed, predicted, atBest, watched, unproven, sinceChangeMs, windowMs } = evidence
  if (watched.length === 0 || atBest === 'unhealthy') return [observed]
  const expectsOutage = predicted.state === 'unhealthy' && !predicted.uncertain
  // No probe ends while time stands still, so only the prediction can contradict the observation.
  if (evidence.isTimeStopped) return expectsOutage ? [observed, 'unhealthy'] : [observed]
  const states = [observed]
  // A proxy replies even if no node does, and a backup still replies just after the fault that ends all service.
  const hasReply = watched.some((id) => !isHelper(id) && !unproven.includes(id))
  if (!hasReply || (expectsOutage && sinceChangeMs < windowMs + PROBE_GRACE_MS)) states.push('unhealthy')
  const mayStillReply = unproven.length > 0 && sinceChangeMs < windowMs && !expectsOutage
  if (mayStillReply) states.push('degraded')
  if (mayStillReply && atBest === 'healthy' && (predicted.state === 'healthy' || predicted.uncertain)) states.push('healthy')
  return [...new Set(states)]
}
