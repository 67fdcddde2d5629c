/** Says whether the text of a mode's replies is ours or the user's. */

import type { Mode } from './mode.ts'

/** What is needed of a mode to tell who wrote the text of its replies. */
export type ReplySource = Pick<Mode, 'source' | 'display'>

/** Whether a user's protocol or program wrote the text of the mode's replies. */
export function runsUserCode({ source, display }: ReplySource): boolean {
  return source !== undefined || display?.userText === 'replies'
}

/** Whether the reason of a failure with this code may be the text of a user's protocol, program or job. */
export function quotesUserCode(mode: ReplySource, code: string | undefined): boolean {
  return runsUserCode(mode) || (mode.display?.userText === 'failures' && code === 'failed')
}
