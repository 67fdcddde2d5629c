/** Rounds numbers to a few significant digits for display, so that small fluctuations do not change the screen. */
import type { ThroughputPoint } from '../../events/scene/scene.ts'

/** Completed operations per second, rounded to two significant digits. */
export function opsPerSecond({ ms, ok, fail, info }: Pick<ThroughputPoint, 'ms' | 'ok' | 'fail' | 'info'>): number {
  return ms <= 0 ? 0 : roundToTwoDigits(((ok + fail + info) * 1000) / ms)
}

/** The share of successes is shown if more than this fraction of the recent operations did not succeed. */
const NOTABLE_LOSS = 0.1
/** The number of recent samples that are averaged, so that this share does not come and go with each sample. */
const AVERAGED_SAMPLES = 4

export interface OperationRates {
  /** Operations per second that have ended, with any outcome. */
  readonly ended: number
  /** The share of them that have succeeded; 0 only if none has, and null if nearly all have. */
  readonly successPercent: number | null
}

export function recentRates(throughput: readonly Omit<ThroughputPoint, 'sent'>[]): OperationRates | null {
  const newest = throughput.at(-1)
  if (newest === undefined) return null
  const recent = throughput.slice(-AVERAGED_SAMPLES).map(withConflictsAsOk)
  const sum = (field: 'ms' | 'ok' | 'fail' | 'info'): number => recent.reduce((total, point) => total + point[field], 0)
  const all = { ms: sum('ms'), ok: sum('ok'), fail: sum('fail'), info: sum('info') }
  const lost = all.fail + all.info
  const ended = opsPerSecond(all)
  if (ended === 0 || lost <= NOTABLE_LOSS * (all.ok + lost)) return { ended: opsPerSecond(newest), successPercent: null }
  return { ended, successPercent: Math.ceil((100 * all.ok) / (all.ok + lost)) }
}

/** A `cas` that finds another value has got its answer from a working store, so it is no sign of trouble. */
export function withConflictsAsOk<Point extends Pick<ThroughputPoint, 'ok' | 'fail' | 'conflicts'>>(point: Point): Point {
  const { ok, fail, conflicts = 0 } = point
  return { ...point, ok: ok + conflicts, fail: fail - conflicts, conflicts: 0 }
}

function roundToTwoDigits(value: number): number {
  if (value <= 0) return 0
  const scale = 10 ** Math.max(0, Math.floor(Math.log10(value)) - 1)
  return Math.round(value / scale) * scale
}

export function formatLatencyMs(ms: number): string {
  return ms < 9.95 ? ms.toFixed(1) : String(Math.round(ms))
}
