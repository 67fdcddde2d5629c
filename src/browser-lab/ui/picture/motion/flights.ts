/** Follows the messages of slow motion from scene to scene. The scene says neither which are replies, nor where a lost one stopped. */
import type { ImpairedLink, MessageInFlight } from '../../../../events/event-types.ts'
import { isHeld } from '../../../../events/partition-sides.ts'
import { isClient } from '../../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../../protocol/machine.ts'

export interface Passage {
  readonly from: EndpointId
  readonly to: EndpointId
  readonly label: string
  readonly sentNs: number
  readonly dueNs: number
}

export interface Flight extends Passage {
  readonly key: string
  readonly number?: number
  readonly isRoutine: boolean
  readonly isReply: boolean
  /** Set if the message does not arrive. `at` is the fraction of its way that it covers, or `cut` for the place of the link's cut. */
  readonly stop?: { readonly why: 'link' | 'receiver' | 'held'; readonly at: number | 'cut' }
  /** Set for a traced message, whose times are not lab times but those of its animation. */
  readonly sample?: { readonly body: string }
}

/** A node answers within this time, which includes a write to its disk. */
const REPLY_NS = 10e6
/** A lost message stays in sight for this many times its transit time, after it was due. */
const LINGER = 1.2

export function endOf({ stop, sentNs, dueNs }: Flight): number {
  if (stop === undefined) return dueNs
  return stop.why === 'held' ? Number.POSITIVE_INFINITY : dueNs + (dueNs - sentNs) * LINGER
}

export function progressOf({ sentNs, dueNs }: Passage, nowNs: number): number {
  return nowNs >= dueNs ? 1 : Math.max(0, (nowNs - sentNs) / (dueNs - sentNs))
}

/** Guesses whether a message is a reply: it goes to a client, is named so, or alone goes back on the way of a request that just arrived. */
export function seemsReply(message: Passage, batch: readonly Passage[], earlier: readonly (Passage & { isReply: boolean })[]): boolean {
  const { from, to, label, sentNs } = message
  if (isClient(from) || isClient(to)) return isClient(to)
  if (/[-_](?:reply|ok|ack)\b/.test(label)) return true
  if (batch.some((other) => other.from === from && other.to !== to && other.label === label && other.sentNs === sentNs)) return false
  return earlier.some(
    (other) =>
      !other.isReply && other.from === to && other.to === from && other.sentNs < sentNs && Math.abs(sentNs - other.dueNs) < REPLY_NS,
  )
}

/** Returns the flights after a new scene. Those that the scene has forgotten stay until their end. */
export function followFlights(
  known: readonly Flight[],
  messages: readonly MessageInFlight[],
  links: readonly ImpairedLink[],
  nowNs: number,
): readonly Flight[] {
  const isCurrent = (flight: Flight): boolean => endOf(flight) + (flight.dueNs - flight.sentNs) + REPLY_NS > nowNs
  const held = new Set(links.filter(isHeld).map(({ from, to }) => `${from} ${to}`))
  const released = ({ stop, ...flight }: Flight): Flight =>
    stop === undefined || (stop.why === 'held' && !held.has(`${flight.from} ${flight.to}`)) ? flight : { ...flight, stop }
  const flights = new Map(known.map((flight) => [flight.key, released(flight)]))
  const visible = messages.filter(({ isProbe }) => !isProbe)
  for (const [key, message] of datagramsOf(visible)) {
    const before = flights.get(key)
    const { from, to, label, sentNs, dueNs, number, lostAt, isRoutine = false } = message
    if (before === undefined && dueNs + (dueNs - sentNs) * LINGER < nowNs) continue
    const isReply = before?.isReply ?? seemsReply(message, visible, [...flights.values()])
    const isStopped = before === undefined ? !isRoutine && held.has(`${from} ${to}`) : before.stop?.why === 'held'
    const stop = lostAt === undefined ? (isStopped ? HELD : undefined) : stopOf(lostAt, before, nowNs)
    flights.set(key, {
      key,
      from,
      to,
      label,
      sentNs,
      dueNs,
      isRoutine,
      isReply,
      ...(number !== undefined && { number }),
      ...(stop && { stop }),
    })
  }
  return [...flights.values()].filter(isCurrent)
}

const HELD: Flight['stop'] = { why: 'held', at: 'cut' }

function stopOf(why: 'link' | 'receiver', before: Flight | undefined, nowNs: number): Flight['stop'] {
  if (why === 'receiver') return { why, at: 1 }
  if (before === undefined) return { why, at: 'cut' }
  return { why, at: before.stop?.at ?? progressOf(before, nowNs) }
}

/** The messages of one datagram are drawn as one, under the name of the first that is not routine. */
function datagramsOf(messages: readonly MessageInFlight[]): [key: string, message: MessageInFlight][] {
  return [...Map.groupBy(messages, ({ from, to, sentNs, dueNs }) => `${from} ${to} ${sentNs} ${dueNs}`)].flatMap(([key, together]) => {
    const notable = together.filter(({ isRoutine }) => !isRoutine)
    const firsts = notable.filter(({ number }, at) => notable.findIndex((other) => other.number === number) === at)
    return (firsts.length > 0 ? firsts : together.slice(0, 1)).map((message, at): [string, MessageInFlight] => [`${key} ${at}`, message])
  })
}
