/**
 * Parses and formats durations, sizes, rates and percentages. Each parser accepts what its formatter writes, and returns null for invalid
 * text.
 */

const DAY_MS = 86_400_000
const DURATION = /^(\d+(?:\.\d+)?)(ms|s|m|h)$/
const DURATION_MS: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000 }

/** Parses a duration such as `250ms`, `1.5s`, `2m` or `1h` to milliseconds, with microsecond precision. Null for more than a day. */
export function parseDuration(text: string): number | null {
  const match = DURATION.exec(text)
  if (match === null) return null
  const ms = round(Number(match[1]) * (DURATION_MS[match[2] ?? ''] ?? 0), 3)
  return ms <= DAY_MS ? ms : null
}

/** Returns the error for a duration or clock jump that is well formed but too long; otherwise undefined. */
export function durationLimitError(text: string): string | undefined {
  const unsigned = text.replace(/^[+-]/, '')
  return DURATION.test(unsigned) && parseDuration(unsigned) === null ? `"${text}" is too long; the limit is 24h` : undefined
}

export function formatDuration(ms: number): string {
  if (ms >= 60_000 && ms % 60_000 === 0) return `${ms / 60_000}m`
  return ms >= 1000 ? `${round(ms / 1000, 6)}s` : `${round(ms, 3)}ms`
}

/** Parses a clock jump such as `+60s` or `-250ms` to milliseconds. The sign is required. */
export function parseSkew(text: string): number | null {
  const ms = /^[+-]/.test(text) ? parseDuration(text.slice(1)) : null
  if (ms === null) return null
  return text.startsWith('-') ? 0 - ms : ms
}

export interface DurationRange {
  readonly lowMs: number
  readonly highMs: number
}

/** Parses `300-600`, `300-600ms`, `300ms-600ms` or `1s-2s`. The default unit is milliseconds, and the bounds may be equal. */
export function parseDurationRange(text: string): DurationRange | null {
  const match = /^(\d+(?:\.\d+)?)(ms|s|m|h)?-(\d+(?:\.\d+)?)(ms|s|m|h)?$/.exec(text)
  if (match === null) return null
  const highUnit = match[4] ?? match[2] ?? 'ms'
  const lowMs = parseDuration(`${match[1]}${match[2] ?? highUnit}`)
  const highMs = parseDuration(`${match[3]}${highUnit}`)
  return lowMs === null || highMs === null || lowMs > highMs ? null : { lowMs, highMs }
}

export function formatDurationRange(range: DurationRange): string {
  return `${range.lowMs}-${range.highMs}ms`
}

/** Parses `10%` to 0.1. Accepts 0 to 100 %. */
export function parsePercent(text: string): number | null {
  const match = /^(\d{1,3}(?:\.\d+)?)%$/.exec(text)
  const percent = match === null ? Number.NaN : Number(match[1])
  return percent <= 100 ? round(percent / 100, 8) : null
}

/** Parses a percentage that may be negative, such as the drift of a slow clock. */
export function parseSignedPercent(text: string): number | null {
  const fraction = parsePercent(text.replace(/^[+-]/, ''))
  if (fraction === null) return null
  return text.startsWith('-') ? 0 - fraction : fraction
}

const SIZE_BYTES: Readonly<Record<string, number>> = { b: 1, kb: 1024, mb: 1024 * 1024 }

/** Parses a size such as `512b`, `64kb` or `1mb` (powers of 1024), or a bare number, to whole bytes. */
export function parseSize(text: string): number | null {
  const match = /^(\d{1,12}(?:\.\d{1,6})?)(b|kb|mb)?$/.exec(text.toLowerCase())
  if (match === null) return null
  const bytes = Number(match[1]) * (SIZE_BYTES[match[2] ?? 'b'] ?? 1)
  return Number.isSafeInteger(bytes) ? bytes : null
}

export function formatSize(bytes: number): string {
  for (const unit of ['mb', 'kb'] as const) {
    const size = SIZE_BYTES[unit] ?? 1
    if (bytes >= size && bytes % size === 0) return `${bytes / size}${unit}`
  }
  return `${bytes}b`
}

const BIT_RATES: Readonly<Record<string, number>> = { kbit: 1e3, mbit: 1e6, gbit: 1e9 }

/** Parses `500kbit` or `1mbit` (powers of 1000) to bytes per second. `0` means unlimited. */
export function parseBitRate(text: string): number | null {
  if (text === '0') return 0
  const match = /^(\d{1,6}(?:\.\d{1,6})?)(kbit|mbit|gbit)$/.exec(text.toLowerCase())
  const bytes = match === null ? 0 : Math.round((Number(match[1]) * (BIT_RATES[match[2] ?? ''] ?? 0)) / 8)
  return bytes > 0 ? bytes : null
}

/** Parses `200/s` to operations per second. `0` and `max` return 0, which means no limit: each client sends as soon as it is answered. */
export function parseOpsRate(text: string): number | null {
  if (text === '0' || text === 'max') return 0
  const match = /^(\d{1,6}(?:\.\d{1,3})?)\/s$/.exec(text)
  const rate = match === null ? 0 : Number(match[1])
  return rate > 0 ? rate : null
}

export function formatOpsRate(rate: number): string {
  return rate === 0 ? 'max' : `${rate}/s`
}

export function parseCount(text: string): number | null {
  const count = /^\d{1,15}$/.test(text) ? Number(text) : Number.NaN
  return Number.isSafeInteger(count) ? count : null
}

function round(value: number, places: number): number {
  const scale = 10 ** places
  return Math.round(value * scale) / scale
}

/** Parses a finite decimal number such as `-2.5` or `1e-7`. */
export function parseNumber(text: string): number | null {
  const number = /^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?$/i.test(text) ? Number(text) : Number.NaN
  return Number.isFinite(number) ? number : null
}

/** Formats a duration in a single unit: `12 s`, `3 min` or `2 h`. */
export function formatRoughDuration(seconds: number): string {
  if (seconds < 60) return `${Math.floor(seconds)} s`
  return seconds < 3600 ? `${Math.floor(seconds / 60)} min` : `${Math.floor(seconds / 3600)} h`
}
