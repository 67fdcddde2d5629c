/** Shortens stored values for the answers to inspection queries. */
import { utf8Length } from '../../protocol/size-limits.ts'

const MAX_REPLY_BYTES = 60_000

export function truncate(text: string, length: number): string {
  return text.length <= length ? text : `${text.slice(0, length - 1)}…`
}

export function truncateForReply(value: string | null): string | null {
  return value === null || utf8Length(value) <= MAX_REPLY_BYTES ? value : truncate(value, MAX_REPLY_BYTES / 4)
}
