/** The drawing along the slider, as SVG paths. x is the time in milliseconds, so the paths stay the same while the run grows. */
import type { HealthState } from '../../../protocol/mode.ts'
import type { TimelineMark } from '../../messages.ts'
import { LIMITS } from '../../run/recording.ts'

export const TRACK_HEIGHT = 28
const MIDDLE = 14

export type TrackPaths = Readonly<Record<HealthState | 'commands', string>>

/** A cluster that is still starting gets no strip. The last state lasts beyond the end of any run, and the slider's box cuts it off. */
export function trackPaths(marks: readonly TimelineMark[]): TrackPaths {
  const paths = { healthy: '', degraded: '', unhealthy: '', commands: '' }
  const changes = marks.filter((mark) => mark.kind === 'health')
  for (const [at, { atMs, state }] of changes.entries())
    if (state !== null && !(at === 0 && state === 'unhealthy')) paths[state] += `M${atMs} ${MIDDLE}H${changes[at + 1]?.atMs ?? LIMITS.ms}`
  for (const { kind, atMs } of marks) if (kind === 'command') paths.commands += `M${atMs} 0v6`
  return paths
}

/** Returns the command that is nearest to `atMs`, if one is within `withinMs`. */
export function commandNear(marks: readonly TimelineMark[], atMs: number, withinMs: number): string | null {
  const distance = (mark: TimelineMark): number => Math.abs(mark.atMs - atMs)
  const near = marks.filter((mark) => mark.kind === 'command').filter((mark) => distance(mark) <= withinMs)
  return near.sort((a, b) => distance(a) - distance(b))[0]?.text ?? null
}
