/** Parses and formats the value of `replay --at`. */

import { formatRunTime } from '../../tui/draw/time-format.ts'
import { UsageError } from '../../util/usage-error.ts'

export type ReplayPosition = { readonly type: 'ns'; readonly ns: number } | { readonly type: 'broke' } | { readonly type: 'end' }

const NS_PER_UNIT: Readonly<Record<string, number>> = { ms: 1e6, s: 1e9, m: 60e9, h: 3600e9 }

export function parseReplayPosition(text: string | undefined): ReplayPosition {
  if (text === undefined) return { type: 'ns', ns: 0 }
  if (text === 'broke' || text === 'end') return { type: text }
  const [, minutes, seconds] = /^(\d+):(\d\d(?:\.\d+)?)$/.exec(text) ?? []
  if (minutes !== undefined) return { type: 'ns', ns: Math.round((Number(minutes) * 60 + Number(seconds)) * 1e9) }
  const [, number, unit = 's'] = /^(\d+(?:\.\d+)?)(ms|s|m|h)?$/.exec(text) ?? []
  if (number === undefined) throw new UsageError(`--at must be a time (12.5s, 3m, 3:05.2), "end" or "broke", not ${text}`)
  return { type: 'ns', ns: Math.round(Number(number) * (NS_PER_UNIT[unit] ?? 1e9)) }
}

/** Formats a time as a value for `replay --at`, rounded up to a whole millisecond so that every event up to `ns` is included. */
export function formatReplayPosition(ns: number): string {
  return formatRunTime(Math.ceil(ns / 1e6) * 1e6, true)
}
