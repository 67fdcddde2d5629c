/**
 * Lab time as a function of host time: it never decreases, and is linear between two changes of speed. It jumps only at speed 0, for `step`.
 * Both count nanoseconds since the run began, and they are equal until the first change. In a run that waits for the machine, dilated
 * time (`time-lease.ts`) takes the place of host time.
 */

/** From `hostNs` on, lab time advances by `speed` nanoseconds for each nanosecond of the host. */
export interface SpeedChange {
  readonly hostNs: number
  readonly labNs: number
  readonly speed: number
}

export const SLOWEST_SPEED = 1 / 1000
/** The speed at which messages are easy to follow. Stopped time resumes at it, since a slower one would still look stopped. */
const WATCHING_SPEED = 1 / 20
/** The speeds that the screen's keys step through, fastest first. */
const SPEED_STEPS = [1, WATCHING_SPEED, 1 / 100]

const START: SpeedChange = { hostNs: 0, labNs: 0, speed: 1 }

/** `changes` is ordered by time, here and below. */
export function labNsAt(changes: readonly SpeedChange[], hostNs: number): number {
  const change = changeAt(changes, hostNs)
  return change.labNs + Math.floor((hostNs - change.hostNs) * change.speed)
}

/** Returns the first host time at which lab time is at least `labNs`; Infinity if it stops before that. */
export function hostNsAt(changes: readonly SpeedChange[], labNs: number): number {
  const index = changes.findLastIndex((each) => each.labNs < labNs)
  const change = changes[index] ?? START
  const reachedNs = change.hostNs + Math.ceil((labNs - change.labNs) / change.speed)
  return Math.min(reachedNs, changes[index + 1]?.hostNs ?? Number.POSITIVE_INFINITY)
}

export function speedAt(changes: readonly SpeedChange[], hostNs: number): number {
  return changeAt(changes, hostNs).speed
}

function changeAt(changes: readonly SpeedChange[], hostNs: number): SpeedChange {
  return changes.findLast((each) => each.hostNs <= hostNs) ?? START
}

/** Returns the next step in that direction, or the same speed if there is none. */
export function nextSpeed(speed: number, direction: 'slower' | 'faster'): number {
  if (speed === 0 && direction === 'faster') return WATCHING_SPEED
  return (direction === 'slower' ? SPEED_STEPS.find((step) => step < speed) : SPEED_STEPS.findLast((step) => step > speed)) ?? speed
}

/** Parses `1/20`, `0.05`, `5%` or `0.05x`. Returns null for other text, and does not check the range. */
export function parseSpeed(text: string): number | null {
  const match = /^(\d+(?:\.\d+)?|\.\d+)(?:\/(\d+(?:\.\d+)?))?([%x×])?$/i.exec(text)
  if (match === null) return null
  const [, numerator, denominator = '1', unit] = match
  const speed = Number(numerator) / Number(denominator) / (unit === '%' ? 100 : 1)
  return Number.isFinite(speed) ? speed : null
}

/** Formats a speed as `1`, `1/20` or `0.3`. */
export function formatSpeed(speed: number): string {
  const denominator = Math.round(1 / speed)
  return denominator > 1 && Math.abs(denominator * speed - 1) < 1e-9 ? `1/${denominator}` : String(Number(speed.toPrecision(3)))
}
