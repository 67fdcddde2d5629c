/** At speed 1 a message arrives within a frame. This plays some of the traced ones slowly, each after the message that caused it. */
import { messageKind } from '../../../../events/causality/message-kind.ts'
import { ProbeTraffic } from '../../../../events/causality/probe-traffic.ts'
import { parseShownLine } from '../../../../events/causality/recorded-body.ts'
import { findZoneName } from '../../../../events/zone-display.ts'
import { isUserClient } from '../../../../protocol/endpoint-ids.ts'
import type { Message } from '../../../../protocol/machine.ts'
import { findDistance } from '../../../../protocol/zones.ts'
import { ReplyWords } from '../../../../user-protocol/reply-words.ts'
import { formatNamedMessage } from '../../../../user-protocol/step-text.ts'
import type { PictureScene } from '../../../messages.ts'
import { endOf, type Flight, type Passage, seemsReply } from './flights.ts'

export const HOP_NS = 450e6
const MAX_HOPS = 6
/** A message is played for one more hop for each such distance that it crosses, and for at most `MAX_PASSAGE_HOPS`. */
const DISTANCE_PER_HOP_MS = 80
const MAX_PASSAGE_HOPS = 3
export const MAX_SAMPLED = 28
/** Routine messages leave room for the others. */
const MAX_ROUTINE = 12

interface Traced extends Passage {
  readonly isRoutine: boolean
  readonly isLost: boolean
  readonly body: string
}

/** Adds a sample of the newest traced messages to those that are still being played. `nowNs` is the time of the animation. */
export function sampleFlights(playing: readonly Flight[], scene: PictureScene, nowNs: number): readonly Flight[] {
  const flights = playing.filter((flight) => endOf(flight) > nowNs)
  const traced = tracedOf(scene)
  const dead = scene.nodes.flatMap(({ id, state }) => (state === 'dead' ? id : []))
  const chosen: (Traced & { readonly hop: number; readonly isReply: boolean })[] = []
  for (const message of traced) {
    const { from, to, label, isRoutine, body } = message
    if (!hasRoom(flights, message)) continue
    const causes = chosen.filter((other) => other.to === from && other.isRoutine === isRoutine && other.dueNs <= message.sentNs)
    const starts = causes.map((cause) => Math.min(isRoutine ? 0 : MAX_HOPS - 1, cause.hop) + hopsOf(cause, scene))
    const hop = Math.max(0, ...starts)
    const isReply = seemsReply(message, traced, chosen)
    chosen.push({ ...message, hop, isReply })
    const stop: Flight['stop'] = dead.includes(to) ? { why: 'receiver', at: 1 } : message.isLost ? { why: 'link', at: 'cut' } : undefined
    const sentNs = nowNs + hop * HOP_NS
    const dueNs = sentNs + hopsOf(message, scene) * HOP_NS
    const key = `${from} ${to} ${label} ${nowNs}`
    flights.push({ key, from, to, label, sentNs, dueNs, isRoutine, isReply, sample: { body }, ...(stop && { stop }) })
  }
  return flights
}

/** Returns for how many hops a message is played: for one within a zone, and for more between distant zones. */
function hopsOf({ from, to }: Passage, { zones }: PictureScene): number {
  const [source, destination] = [from, to].map((id) => findZoneName(zones, id))
  if (zones === undefined || source === undefined || destination === undefined) return 1
  const distance = findDistance(zones, source, destination)
  return distance === undefined ? 1 : Math.min(MAX_PASSAGE_HOPS, 1 + distance.ms / DISTANCE_PER_HOP_MS)
}

/** Whether a message can join those that are being played, without crowding them or repeating one. */
export function hasRoom(playing: readonly Flight[], { from, to, label, isRoutine }: Passage & Pick<Flight, 'isRoutine'>): boolean {
  const room = isRoutine ? MAX_ROUTINE : isUserClient(from) || isUserClient(to) ? MAX_SAMPLED : MAX_SAMPLED - 4
  return playing.length < room && !playing.some((other) => other.from === from && other.to === to && other.label === label)
}

/** A sample is played late. It must not cross a link that has been cut since, or join a node that has stopped since. */
export function isStillPossible({ from, to, stop }: Flight, { nodes, impairedLinks }: PictureScene): boolean {
  if (nodes.some(({ id, state }) => (id === from && state !== 'live') || (id === to && state === 'dead' && stop === undefined)))
    return false
  return stop?.why === 'link' || !impairedLinks.some((link) => link.cut && link.from === from && link.to === to)
}

/** Leaves out what the health probe caused. That cannot be told without a body, so such a message counts as routine. */
export function tracedOf({ traced, messageLabels, probeMessages = [] }: PictureScene): readonly Traced[] {
  const labels = new Map(messageLabels)
  const probe = new ProbeTraffic()
  const words = new ReplyWords()
  return traced.flatMap(([atUs, from, to, type, fate, tookUs, , body = '', isRoutine = false, routineLines = []]) => {
    const lines = body.split('\n')
    const messages = lines.map((line) => parseMessage(line) ?? { type: messageKind(type) })
    const own = messages.filter((message) => !probe.includes(from, to, message) && !probeMessages.includes(message.type))
    const shown = own.find((message) => !routineLines.includes(messages.indexOf(message)))
    const kind = (shown ?? own[0])?.type
    if (kind === undefined) return []
    const passage = { from, to, label: labels.get(kind) ?? kind, sentNs: atUs * 1e3, dueNs: (atUs + tookUs) * 1e3 }
    const text = messages.flatMap((message, at) => (own.includes(message) ? formatLine(lines[at] as string, words) : [])).join('\n')
    return { ...passage, isRoutine: isRoutine || shown === undefined || body === '', isLost: fate !== 'passed', body: text }
  })
}

function formatLine(line: string, words: ReplyWords): string {
  const { type, ...body } = parseShownLine(line)
  if (typeof type !== 'string') return ''
  words.noteRequest({ type, body })
  return formatNamedMessage(words.word({ type, body }))
}

/** Returns null for a body that was cut short. */
function parseMessage(line: string): Message | null {
  if (!line.endsWith('}')) return null
  try {
    const message = JSON.parse(line) as Partial<Message>
    return typeof message.type === 'string' ? (message as Message) : null
  } catch {
    return null
  }
}
