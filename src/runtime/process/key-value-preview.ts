/** Shortens a node's local value of a key (the response to `peek`), so that it can be sent with every status report. */
import type { WatchedKey } from './ipc-messages.ts'

/** No view shows more characters of a value than this. */
const MAX_VALUE_CHARS = 80

/** Converts a `peek` response for the status report. Returns null if the machine stores no keys. */
export function toWatchedKey(key: string, answer: unknown): WatchedKey | null {
  if (typeof answer !== 'object' || answer === null || !('value' in answer)) return null
  const { value, hinted = null, elsewhere = false } = answer as Readonly<Record<string, unknown>>
  return { key, value: truncate(value), hinted: truncate(hinted), elsewhere: elsewhere === true }
}

function truncate(value: unknown): string | null {
  if (typeof value !== 'string') return null
  return value.length <= MAX_VALUE_CHARS ? value : `${value.slice(0, MAX_VALUE_CHARS - 1)}…`
}
