/** Encodes a client's causal context as an opaque token. A checksum detects a token that is truncated or belongs to another key. */
import { NO_EVENTS, normalizeContext } from '../versions/causal-context.ts'
import { Hash64 } from '../versions/hash64.ts'
import { parseActor, parseWriteId } from '../versions/version-parsers.ts'
import type { CausalContext, Dot } from '../versions/version-types.ts'

export interface ClientContext {
  readonly causality: CausalContext
  /** The ids of the writes whose versions the client has seen, excluding older writes that those superseded. */
  readonly ops: readonly string[]
}

export const EMPTY_CONTEXT: ClientContext = { causality: NO_EVENTS, ops: [] }

const MAX_TOKEN_LENGTH = 65_536

/** Encodes a context as a token without spaces or quotes, `CLOCK+DOTS~WRITE_IDS~CHECKSUM`: `n1:3,n4:1+n1:5~c1.4,c2.1~CHECKSUM`. */
export function encodeContext(key: string, { causality, ops }: ClientContext): string {
  const clock = Object.entries(causality.clock).map(([actor, n]) => `${actor}:${n}`)
  const dots = causality.dots.map(({ actor, n }) => `${actor}:${n}`)
  const text = `${clock.join(',')}+${dots.join(',')}~${ops.join(',')}`
  return `${text}~${checksumOf(key, text)}`
}

/** Decodes a context token. Returns null if the token is malformed or belongs to another key. */
export function decodeContext(key: string, text: string): ClientContext | null {
  const end = text.lastIndexOf('~')
  if (end < 0 || text.length > MAX_TOKEN_LENGTH) return null
  const payload = text.slice(0, end)
  if (text.slice(end + 1) !== checksumOf(key, payload)) return null
  const [events = '', names = '', ...more] = payload.split('~')
  const [clockText = '', dotText = '', ...others] = events.split('+')
  const [clock, dots, ops] = [parseDots(clockText), parseDots(dotText), splitList(names)]
  if (more.length > 0 || others.length > 0 || clock === null || dots === null || ops.some((op) => parseWriteId(op) === undefined))
    return null
  return { causality: normalizeContext(new Map(clock.map(({ actor, n }) => [actor, n])), dots), ops }
}

function parseDots(text: string): readonly Dot[] | null {
  const dots: Dot[] = []
  for (const word of splitList(text)) {
    const [actor = '', count = ''] = word.split(':')
    if (parseActor(actor) === undefined || !/^[1-9]\d{0,15}$/.test(count)) return null
    dots.push({ actor, n: Number(count) })
  }
  return dots
}

function splitList(text: string): readonly string[] {
  return text === '' ? [] : text.split(',')
}

function checksumOf(key: string, text: string): string {
  const hash = new Hash64()
  hash.begin()
  hash.text(key)
  hash.text(text)
  return hash.hex
}
