/** Says how long a change may take to have its effect. */
import type { ProtocolTimeout } from '../../protocol/mode.ts'
import { DEFAULT_OPERATION_TIMEOUT_MS } from '../../protocol/time.ts'
import { parseDuration } from '../../util/units.ts'
import type { Run } from './run.ts'

/** A wait for a longer timeout could exceed the time limit of a lab. */
const LONGEST_AWAITED_MS = 10_000
/** Labs set a timeout to this or more in order to switch it off. */
const SWITCHED_OFF_MS = 600_000

type Timeout = Pick<ProtocolTimeout, 'setting' | 'ms'>

export function longestTimeoutMs(run: Run): number {
  return Math.max(0, ...timeoutsOf(run).flatMap(({ ms }) => (ms <= LONGEST_AWAITED_MS ? ms : [])))
}

export function effectTimeMs(run: Run): number {
  const { health, cluster } = run
  const timeoutMs = longestTimeoutMs(run)
  // A slow disk shows only once a write has stopped waiting for it.
  const diskMs = Math.min(DEFAULT_OPERATION_TIMEOUT_MS, Math.max(0, ...cluster.ids.map((id) => cluster.diskOf(id).slowMs)))
  // One timeout detects a failure. Then a second one may pass, such as a lease or a split vote, or the probe needs its time.
  return timeoutMs + Math.max(timeoutMs, health.detectionMs) + diskMs
}

/** Returns the longest timeout that `effectTimeMs` leaves out although it is not switched off. */
export function unawaitedTimeoutOf(run: Run): Timeout | undefined {
  const unawaited = timeoutsOf(run).filter(({ ms }) => ms > LONGEST_AWAITED_MS && ms < SWITCHED_OFF_MS)
  return unawaited.toSorted((a, b) => b.ms - a.ms)[0]
}

/** Returns the timeouts that the mode states. If one of our machines states none, any of its durations may be one, unless its default is long. */
function timeoutsOf({ mode, settings }: Run): readonly Timeout[] {
  const durations = mode.settings.flatMap(({ name, kind, defaultValue }) => {
    const ms = kind === 'duration' ? parseDuration(settings[name] ?? defaultValue) : null
    return ms === null ? [] : [{ setting: name, ms, isLongByDefault: (parseDuration(defaultValue) ?? 0) > LONGEST_AWAITED_MS }]
  })
  const stated = mode.health.timeouts?.(settings)
  if (stated === undefined) return mode.driver === undefined ? durations.filter(({ isLongByDefault }) => !isLongByDefault) : []
  const failureMs = mode.health.failureTimeoutMs?.(settings)
  return [...stated, ...durations.filter(({ ms }) => ms === failureMs)]
}
