/** What a node of a leader-based mode does with the messages that its queue reports. See `Machine.workOf`. */

import type { NodeReply } from './messages.ts'

/** A snapshot counts one operation for each of these. */
const BYTES_PER_OPERATION = 1_024

export function snapshotOperations({ length }: Uint8Array): number {
  return Math.ceil(length / BYTES_PER_OPERATION)
}

/** Returns the message that keeps a client from repeating a request which waits in the queue. Null for any other message. */
export function queueNoticeOf(message: { readonly type: string } | null, doneInUs: number): NodeReply | null {
  if (message?.type !== 'write' && message?.type !== 'read') return null
  const { request, attempt } = message as { readonly type: string; readonly request: string; readonly attempt: number }
  return { type: 'queued', request, attempt, doneInUs }
}
