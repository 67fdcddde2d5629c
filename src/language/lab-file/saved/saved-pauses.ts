/** Writes a pause of the user as the states that the cluster reached in it, and a `wait` for the time that followed them. */
import { formatDuration } from '../../../util/units.ts'
import type { SeenCluster } from './session-types.ts'

export interface Pause {
  readonly fromMs: number
  readonly toMs: number
  /** The speed of lab time during the pause. */
  readonly speed: number
  /** The cluster when the command before the pause started, and at the pause's end. */
  readonly before: SeenCluster | undefined
  readonly after: SeenCluster | undefined
  /** The claim that a new leader has taken over, if one has during the pause. */
  readonly failover: string | null
}

export interface SavedLines {
  readonly lines: readonly string[]
  /** An upper bound on their running time. */
  readonly lengthMs: number
}

/** A shorter pause between two commands counts as typing time, and is not saved as a `wait`. In host time, as is the rounding. */
const MIN_PAUSE_MS = 500
const PAUSE_ROUNDING_MS = 100
/** The longest pause saved as a `wait`. A longer one only means that the user was away. */
const MAX_PAUSE_MS = 3_600_000
/** A new run may need longer for a state, as after a few split votes. It gets twice the time, in multiples of this. */
const STATE_TIME_MS = 30_000

export function pauseLines(pause: Pause): SavedLines {
  const { fromMs, toMs, speed } = pause
  const states = reachedStates(pause)
  const reachedMs = Math.max(fromMs, ...states.map(({ atMs }) => atMs))
  const withinMs = Math.max(1, Math.ceil((2 * (reachedMs - fromMs)) / STATE_TIME_MS)) * STATE_TIME_MS
  // The time after a state counts only if it could have outlasted a timer, in lab time.
  const waitMs = savedPauseMs(toMs - reachedMs, states.length === 0 ? speed : 1)
  const lines = states.map(({ claim }) => `> expect ${claim} within ${formatDuration(withinMs)}`)
  return {
    lines: waitMs > 0 ? [...lines, `> wait ${formatDuration(waitMs)}`] : lines,
    lengthMs: Math.min(toMs - fromMs, MAX_PAUSE_MS),
  }
}

function reachedStates({ speed, before, after, failover }: Pause): readonly { readonly claim: string; readonly atMs: number }[] {
  // A claim would race with a scheduled change, and cannot wait in stopped time.
  if (before === undefined || after === undefined || before.hasScheduledChange || after.hasScheduledChange || speed === 0) return []
  const hasRecovered = after.isHealthy && !after.hasFaults && after.healthSinceMs > before.healthSinceMs
  if (hasRecovered) return [{ claim: 'healthy', atMs: after.healthSinceMs }]
  return failover === null ? [] : [{ claim: failover, atMs: after.electedMs }]
}

/** Returns the length of the `wait` for a pause in lab time, or 0 for none. Stopped time passes only by `step`, which is saved itself. */
function savedPauseMs(pauseMs: number, speed: number): number {
  if (speed === 0 || pauseMs <= MIN_PAUSE_MS * speed) return 0
  const unitMs = Math.max(1, Math.round(PAUSE_ROUNDING_MS * speed))
  return Math.min(MAX_PAUSE_MS, Math.round(pauseMs / unitMs) * unitMs)
}
