/** Says what the messages of sharded mode carry. In two-phase commit, a timestamp stands for a yes and for a commit. */

import type { Message } from '../../protocol/machine.ts'
import { describeClientMessage } from '../shared/client/message-contents.ts'

export function describeContents(message: Message): string | null {
  const { type, vote, outcome } = message as Message & Readonly<Record<string, unknown>>
  if (type === 'txn-prepare') return 'prepare'
  if (type === 'txn-vote') return typeof vote === 'number' ? 'vote: yes' : 'vote: no'
  if (type === 'txn-decision') return typeof outcome === 'number' ? 'commit' : 'abort'
  return describeClientMessage(message)
}
