/** Says what the messages between clients and nodes carry. */

import type { Message } from '../../../protocol/machine.ts'
import { NO_SERIAL } from '../../../protocol/rpc-semantics.ts'
import { ellipsize } from '../../../util/text-width.ts'
import type { ClientMessage, NodeReply } from './messages.ts'

const MAX_TEXT_LENGTH = 10

export function describeClientMessage(message: Message): string | null {
  const known = message as ClientMessage | NodeReply
  if (known.type === 'reply')
    return known.status === 'ok' && known.value !== null ? `reply: ${brief(known.value)}` : `reply: ${known.status}`
  if (known.type === 'read') return `read ${brief(known.key)}${known.seen === undefined ? '' : `, position ≥ ${known.seen.index}`}`
  if (known.type !== 'write') return null
  const number = known.serial === NO_SERIAL ? '' : `#${known.serial} `
  return `${number}${known.f} ${brief(typeof known.value === 'string' ? known.value : known.key)}`
}

function brief(text: string): string {
  return ellipsize(text, MAX_TEXT_LENGTH)
}
