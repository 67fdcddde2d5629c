/** Prepares a user's messages for sending. One with a `__proto__` key or a lone surrogate, which the codec would alter, goes as JSON. */
import type { Message } from '../../protocol/public/types.ts'

interface WireMessage extends Message {
  readonly $json?: string
}

export function toWire(message: Message): WireMessage {
  const text = JSON.stringify(message)
  return text.includes('"__proto__":') || text.includes('\\ud') ? { type: message.type, $json: text } : message
}

/** Decodes a received message. Returns null if it is malformed, so that no process of the protocol can have sent it. */
export function fromWire(received: unknown): Message | null {
  const message = received as WireMessage | null
  if (typeof message?.type !== 'string') return null
  return typeof message.$json === 'string' ? JSON.parse(message.$json) : message
}
