/** The codec renames the key `__proto__` and replaces unpaired surrogates, so a message with either travels as JSON text. */
import type { Message } from '../../protocol/public/types.ts'

interface WireMessage extends Message {
  readonly $json?: string
}

export function toWire(message: Message): WireMessage {
  const text = JSON.stringify(message)
  return text.includes('"__proto__":') || text.includes('\\ud') ? { type: message.type, $json: text } : message
}

/** Returns null for what no process of the protocol can have sent. */
export function fromWire(received: unknown): Message | null {
  const message = received as WireMessage | null
  if (typeof message?.type !== 'string') return null
  return typeof message.$json === 'string' ? JSON.parse(message.$json) : message
}
