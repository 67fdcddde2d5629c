/** Says how long a change may take to have its effect. */
import type { Mode, Settings } from '../../protocol/mode.ts'
import { DEFAULT_OPERATION_TIMEOUT_MS } from '../../protocol/time.ts'
import { parseDuration } from '../../util/units.ts'
import type { Run } from '../run/run.ts'

/** Labs set a timeout to this or more in order to switch it off. */
export const LONGEST_AWAITED_TIMEOUT_MS = 30_000

export interface Timeout {
  readonly setting: string
  readonly ms: number
}

export function effectTimeMs({ mode, settings, health, cluster }: Run): number {
  const awaited = timeoutsOf(mode, settings).filter(({ ms }) => ms < LONGEST_AWAITED_TIMEOUT_MS)
  const timeoutMs = Math.max(0, ...awaited.map(({ ms }) => ms))
  // A slow disk shows only once a write has stopped waiting for it.
  const diskMs = Math.min(DEFAULT_OPERATION_TIMEOUT_MS, Math.max(0, ...cluster.ids.map((id) => cluster.diskOf(id).slowMs)))
  // One timeout detects a failure. Then a second one may pass, such as a lease or a split vote, or the probe needs its time.
  return timeoutMs + Math.max(timeoutMs, health.detectionMs) + diskMs
}

/** Returns the timeouts that the mode states. If one of our machines states none, any of its durations may be one. */
export function timeoutsOf({ health, driver, settings: specs }: Mode, settings: Settings): readonly Timeout[] {
  if (health.timeouts !== undefined)
    return [...health.timeouts(settings), { setting: 'failure detection', ms: health.failureTimeoutMs?.(settings) ?? 0 }]
  if (driver !== undefined) return []
  return specs.flatMap(({ name, kind, defaultValue }) => {
    const ms = kind === 'duration' ? parseDuration(settings[name] ?? defaultValue) : null
    return ms === null ? [] : [{ setting: name, ms }]
  })
}
