/** Recognises the messages that the health probe causes, also those between two nodes, so that pictures and diagrams can leave them out. */
import { PROBE, PROBE_KEY } from '../../protocol/endpoint-ids.ts'
import type { EndpointId, Message } from '../../protocol/machine.ts'
import type { MessageRecord } from '../event-types.ts'
import { parseBodyLine } from './recorded-body.ts'

/** Enough for the open requests of the probe in the largest cluster. The oldest are forgotten. */
const MAX_REFERENCES = 4_096
/** How many objects may enclose the key, as when a node forwards a request inside a message of its own. */
const MAX_DEPTH = 3

export class ProbeTraffic {
  /** The request ids, forwarding tokens and digests of the probe's messages. An answer or a vote has no key, and repeats one of these instead. */
  readonly #references = new Set<string>()

  /** Must see the messages in the order in which they were sent. */
  includes(from: EndpointId, to: EndpointId, message: Message): boolean {
    if (from === PROBE || to === PROBE) return true
    const { id, re, token, digest } = message as { digest?: unknown; id?: unknown; re?: unknown; token?: unknown }
    const isAnswer = referencesOf(to, from, { id: re, token }).some((reference) => this.#references.has(reference))
    const namesProbe = textsOf(message, MAX_DEPTH).some((text) => text.startsWith(PROBE_KEY) || this.#references.has(text))
    if (!isAnswer && !namesProbe) return false
    if (typeof digest === 'string' && 'request' in message) this.#references.add(digest)
    for (const reference of referencesOf(from, to, { id, token })) this.#references.add(reference)
    for (const oldest of this.#references) {
      if (this.#references.size <= MAX_REFERENCES) break
      this.#references.delete(oldest)
    }
    return true
  }

  /** Returns a recorded datagram without the probe's messages, or null if it has no others. Without a body, they cannot be told. */
  removeFrom(record: MessageRecord): MessageRecord | null {
    const [atUs, from, to, type, fate, tookUs, stamp = '', body = '', isRoutine, routineLines = []] = record
    if (body === '') return record
    const lines = body.split('\n').map((text, at) => ({ text, isRoutine: isRoutine === true || routineLines.includes(at) }))
    const kept = lines.filter(({ text }) => !this.includes(from, to, { type, ...parseBodyLine(text) }))
    if (kept.length === lines.length) return record
    if (kept.length === 0) return null
    const keptBody = kept.map(({ text }) => text).join('\n')
    const keptRoutine = kept.flatMap((line, at) => (line.isRoutine ? [at] : []))
    return [atUs, from, to, type, fate, tookUs, stamp, keptBody, keptRoutine.length === kept.length, keptRoutine]
  }
}

function referencesOf(caller: EndpointId, callee: EndpointId, fields: { id: unknown; token: unknown }): string[] {
  return Object.entries(fields)
    .filter(([, value]) => typeof value === 'string' || typeof value === 'number')
    .map(([name, value]) => `${caller} ${callee} ${name} ${value}`)
}

/** Returns the strings in a value. Skips lists and numbered slots: a batch or a log may also hold a client's request. */
function textsOf(value: unknown, depth: number): string[] {
  if (typeof value === 'string') return [value]
  if (depth === 0 || typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return []
  return Object.entries(value).flatMap(([name, part]) => (/^\d/.test(name) ? [] : textsOf(part, depth - 1)))
}
