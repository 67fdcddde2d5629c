/** Says what the messages of primary mode carry. */

import type { Message } from '../../protocol/machine.ts'
import { describeClientMessage } from '../shared/client/message-contents.ts'

export function describeContents(message: Message): string | null {
  const { type, prevIndex, entries } = message as Message & Readonly<Record<string, unknown>>
  if (type !== 'ship' || !Array.isArray(entries) || entries.length === 0) return describeClientMessage(message)
  const [first, last] = [Number(prevIndex) + 1, Number(prevIndex) + entries.length]
  return first === last ? `entry ${first}` : `entries ${first} to ${last}`
}
