/** Compact formats for times and durations. */

/** Run times of at least this many seconds are shown without tenths, to save width. */
const WITHOUT_TENTHS_S = 6_000

/** Formats whole seconds as `4:05`. */
export function formatClock(seconds: number): string {
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`
}

/** Formats the time since the start of the run as `4:05` or `1:02:33`. */
export function formatElapsed(ns: number): string {
  const seconds = Math.max(0, Math.floor(ns / 1e9))
  return seconds < 3600 ? formatClock(seconds) : `${Math.floor(seconds / 3600)}:${formatClock(seconds % 3600).padStart(5, '0')}`
}

/** Formats a duration in minutes and seconds: `12 s` or `3 min 5 s`. */
export function formatMinutes(ms: number): string {
  const seconds = Math.round(ms / 1000)
  return seconds < 60 ? `${seconds} s` : `${Math.floor(seconds / 60)} min ${seconds % 60} s`
}

/** Formats a time within the run as `12.3s`, `3:05.2` or `100:05`. With `fine`, shows milliseconds. */
export function formatRunTime(ns: number, fine = false): string {
  const digits = fine ? 3 : 1
  const scale = 10 ** digits
  const units = Math.floor(Math.max(0, ns) / (1e9 / scale))
  const seconds = Math.floor(units / scale)
  const part = String(units % scale).padStart(digits, '0')
  if (seconds < 100) return `${seconds}.${part}s`
  const whole = formatClock(seconds)
  return seconds < WITHOUT_TENTHS_S || fine ? `${whole}.${part}` : whole
}

/** Formats an offset from the start of the run: `+12.3s`, `+3:05.2`. */
export function formatRunOffset(ns: number): string {
  return `+${formatRunTime(ns)}`
}

/** Formats a duration in at most six cells: `340us`, `1.2ms`, `45ms`, `2.3s`. */
export function formatMicros(us: number): string {
  if (us < 1000) return `${Math.round(us)}us`
  if (us < 10_000) return `${(us / 1000).toFixed(1)}ms`
  if (us < 1_000_000) return `${Math.round(us / 1000)}ms`
  return `${(us / 1_000_000).toFixed(1)}s`
}
