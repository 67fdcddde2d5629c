/**
 * Rewords the reasons of failed operations for display, such as "part" to "shard". The protocols must keep the old wording: it is hashed
 * into the simulator's traces, so changing it would make every recorded seed run differently.
 */

import type { Mode } from '../../protocol/mode.ts'
import { CLIENT_QUEUE_PHRASES, FAILED_JOB_PHRASES, REPLY_PHRASES } from '../../protocol/reply-reasons.ts'
import { dataGuard } from '../../util/data-guard.ts'
import { type PhraseChange, rewritePhrases } from '../../util/phrase-rewriter.ts'
import { quotedStringsIn } from '../../util/quoted-text.ts'

const SENT_AS_SHOWN = REPLY_PHRASES.map(([shown, sent]): PhraseChange => [sent, shown])

const PART_AS_SHARD =
  /(?<=^there is no |; shards shows all |each key is a |^the (?=part of this key)|not have the |^\d+ (?=parts still)|^other (?=parts are)|opened all )part(?=s?\b)/g

/** What is needed of a mode to tell who wrote the text of its replies. */
export type ReplySource = Pick<Mode, 'source' | 'display'>

/** Rewords the reason or note of a reply. Text from a user's protocol, program or job stays unchanged. */
export function displayedReason(mode: ReplySource, why: string, code?: string): string {
  if (runsUserCode(mode)) return CLIENT_QUEUE_PHRASES.find(([, sent]) => sent === why)?.[0] ?? why
  if (quotesUserCode(mode, code)) return rewordStart(why, FAILED_JOB_PHRASES)
  const sparingQuotes = dataGuard(why, quotedStringsIn(why))
  return sparingQuotes((text) => rewritePhrases(text.replace(PART_AS_SHARD, 'shard'), SENT_AS_SHOWN))(why).at(-1) ?? why
}

/** Rewords the heading of the answer to `table`. Every other value is the user's data, and stays unchanged. */
export function displayedValue(mode: ReplySource, command: string, value: string | null): string | null {
  if (runsUserCode(mode) || command !== 'table' || value === null) return value
  return value.replace(/^(\S+) is cut by /, '$1 is split by ')
}

/** Whether the reason of a failure with this code may be the text of a user's protocol, program or job. */
export function quotesUserCode(mode: ReplySource, code: string | undefined): boolean {
  return runsUserCode(mode) || (mode.display?.userText === 'failures' && code === 'failed')
}

/** Whether a user's protocol or program wrote the text of the mode's replies. */
export function runsUserCode({ source, display }: ReplySource): boolean {
  return source !== undefined || display?.userText === 'replies'
}

function rewordStart(why: string, phrases: readonly PhraseChange[]): string {
  for (const [shown, sent] of phrases) if (why.startsWith(sent)) return shown + why.slice(sent.length)
  return why
}
