/** Says what the messages of gossip and anti-entropy carry, which their types do not tell. */
import type { Message } from '../../../protocol/machine.ts'
import { plural } from '../../../util/plural.ts'
import { parseMembershipChanges } from '../membership/history-parse-and-merge.ts'
import { ringMembersOf } from '../ring/membership-history.ts'

export function describeContents(message: Message): string | null {
  const { history, children, leaves, items } = message as Message & Readonly<Record<string, unknown>>
  const changes = parseMembershipChanges(history)
  if (changes !== null) return `map of ${plural(ringMembersOf(changes).length, 'node')}`
  if (Array.isArray(children)) return `${children.flat().length} hashes`
  if (Array.isArray(leaves)) return `list of ${plural(leaves.flat().length, 'key')}`
  if (Array.isArray(items) && message.type.startsWith('sync-')) return plural(items.length, 'value')
  return message.type === 'gossip-taken' ? 'got the map' : null
}
