/** Follows a value across the nodes by the messages that hold it: who got it from whom, and which send was dropped or never made. */
import { abbreviateIds, compareIds, isClient } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { plural } from '../../util/plural.ts'
import { mentions, type TracedMessage } from './traced-message.ts'

const MAX_DELIVERY_HOPS = 12
const MAX_DROP_HOPS = 6

export interface Spread {
  /** The message by which each server first got the value, in the order of their arrival. */
  readonly firstDelivery: ReadonlyMap<EndpointId, TracedMessage>
  /** For each link, the dropped messages to a server that did not have the value yet. */
  readonly drops: readonly (readonly TracedMessage[])[]
}

/** A message counts only if a client sent it, or a server that had the value by then. That rules out most matches by chance. */
export function spreadOf(carriers: readonly TracedMessage[]): Spread {
  const firstDelivery = new Map<EndpointId, TracedMessage>()
  const drops = new Map<string, TracedMessage[]>()
  for (const message of carriers.toSorted((a, b) => a.left - b.left)) {
    const { from, to, time, fate } = message
    const hasValue = isClient(from) || (firstDelivery.get(from)?.left ?? Number.POSITIVE_INFINITY) <= time
    if (!hasValue || isClient(to) || firstDelivery.has(to)) continue
    if (fate === 'passed') firstDelivery.set(to, message)
    else drops.getOrInsert(`${from}>${to}`, []).push(message)
  }
  return { firstDelivery, drops: [...drops.values()] }
}

export interface LostValue {
  readonly value: number | string
  /** The node whose read lacks the value, and when that read began. */
  readonly node: EndpointId
  readonly readNs: number
}

export interface ValuePath {
  readonly summary: string
  readonly hops: readonly { readonly text: string; readonly message: TracedMessage | null }[]
}

/** `messages` must be complete from some time on. Returns null if they begin too late to show a client's request with the value. */
export function pathOfLostValue({ value, node, readNs }: LostValue, messages: readonly TracedMessage[]): ValuePath | null {
  const shown = JSON.stringify(value)
  const before = messages.filter(({ time }) => time <= readNs)
  const { firstDelivery, drops } = spreadOf(before.filter(({ body, to }) => !isClient(to) && mentions(body, value)))
  if (firstDelivery.size === 0) return null
  const holders = [...firstDelivery.keys()].sort(compareIds)
  const arrival = firstDelivery.get(node)
  const deliveries = [...firstDelivery.values()].filter((message, at) => at < MAX_DELIVERY_HOPS || message === arrival)
  const hops = deliveries.map((message) => ({ text: `${message.to} got it from ${message.from} (${message.type})`, message }))
  if (arrival !== undefined)
    return { summary: `${shown} reached ${node} in a message from ${arrival.from}, but a later read there did not return it.`, hops }

  // A node that was never reached may have been the link to `node`, so its drops matter too.
  const fatal = drops.filter(([first]) => first !== undefined && !firstDelivery.has(first.to))
  fatal.sort((a, b) => Number(b[0]?.to === node) - Number(a[0]?.to === node))
  const toNode = before.filter(({ from, to, time }) => to === node && (firstDelivery.get(from)?.left ?? time + 1) <= time)
  const mayHaveCarried = ({ from, to, fate, body }: TracedMessage): boolean =>
    fate === 'passed' && body.endsWith('…') && firstDelivery.has(from) && !firstDelivery.has(to) && !isClient(to)
  const unread = before.filter(mayHaveCarried).length
  const silent = holders.filter((id) => !fatal.some(([first]) => first?.from === id && first.to === node))
  const others = toNode.filter(({ from }) => silent.includes(from)).length
  const without = others === 0 ? '' : `; ${plural(others, 'later message')} went there without it`
  const neverSent =
    silent.length === 0 || unread > 0 ? [] : [{ text: `${abbreviateIds(silent)} never sent it to ${node}${without}`, message: null }]
  const reached = `${shown} reached ${abbreviateIds(holders)}`
  return {
    summary:
      unread > 0
        ? `${reached}. Whether it reached ${node} is not known: ${plural(unread, 'message')} could not be recorded in full.`
        : `${reached}, but no message that reached ${node} has it in its body.`,
    hops: [...hops, ...fatal.slice(0, MAX_DROP_HOPS).flatMap((sends) => describeDrops(sends, unread === 0)), ...neverSent],
  }
}

function describeDrops(sends: readonly TracedMessage[], isComplete: boolean): ValuePath['hops'] {
  const message = sends.at(-1)
  if (message === undefined) return []
  const { from, to, fate } = message
  const dropped = sends.length === 1 ? 'once, and the message was dropped' : `${sends.length} times, and each message was dropped`
  const reason = fate === 'unmapped' ? `${to} was down` : fate
  return [{ text: `${from} sent it to ${to} ${dropped} (${reason})${isComplete ? '; it did not try again' : ''}`, message }]
}
