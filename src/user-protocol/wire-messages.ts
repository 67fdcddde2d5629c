/**
 * Prepares a user's messages for sending. A message that the codec would alter (a `__proto__` key, a lone surrogate, or bytes, of which
 * it forgets whether they were a Buffer) is sent as text.
 */
import type { Message } from '../protocol/public/types.ts'
import { isBytes } from '../util/io/bytes.ts'
import { parseData, stringifyData } from './data-text.ts'

interface WireMessage extends Message {
  readonly $json?: string
}

export function toWire(message: Message): WireMessage {
  return needsText(message) ? { type: message.type, $json: stringifyData(message) } : message
}

function needsText(value: unknown): boolean {
  if (typeof value === 'string') return !value.isWellFormed()
  if (typeof value !== 'object' || value === null) return false
  if (Array.isArray(value)) return value.some(needsText)
  if (isBytes(value)) return true
  for (const key in value) if (key === '__proto__' || !key.isWellFormed() || needsText(value[key as never])) return true
  return false
}

/** Decodes a received message. Returns null for a malformed one, which cannot have come from a process of this protocol. */
export function fromWire(received: unknown): Message | null {
  const message = received as WireMessage | null
  if (typeof message?.type !== 'string') return null
  return typeof message.$json === 'string' ? parseData(message.$json) : message
}
