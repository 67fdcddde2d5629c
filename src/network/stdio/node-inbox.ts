/**
 * Writes messages to a node's standard input without ever blocking. While the node does not keep up, each sender's messages wait in a queue
 * of their own and the queues take turns, so that a sender that floods the node does not delay the others.
 */
import { Socket } from 'node:net'
import { PROBE } from '../../protocol/endpoint-ids.ts'
import { Fifo } from '../../util/fifo-queue.ts'
import { formatEnvelope } from './envelope.ts'
import { PIPE_BYTES } from './node-pipes.ts'
import { MESSAGE_OVERHEAD_BYTES, type Message, type Receiver } from './router.ts'

/** When the inbox is full, a sender may still use this share of the limit, until the inbox holds twice its limit. */
const SENDER_RESERVE = 1 / 32

interface SenderQueue {
  readonly messages: Fifo<Message>
  bytes: number
}

export class NodeInbox implements Receiver {
  readonly #socket: Socket
  readonly #maxBytes: number
  /** The queues that are not empty, by the sender's endpoint, in the order of their turns. */
  readonly #queues = new Map<string, SenderQueue>()
  /** The clients' requests that wait for `admitClients`; null after it. */
  #earlyRequests: Message[] | null = []
  #queuedBytes = 0
  #batch = ''

  constructor(descriptor: number, maxBytes: number) {
    this.#maxBytes = maxBytes
    // EPIPE means that the node has exited or closed its input. The socket is then destroyed, and messages are discarded.
    this.#socket = new Socket({ fd: descriptor, readable: false, writable: true }).on('error', () => {})
  }

  receive(message: Message): boolean {
    const { from } = message
    // The lab sets a node up from the probe's endpoint, with messages that are counted. Other clients wait until that is done.
    const isEarly = this.#earlyRequests !== null && from.isClient && !(from.endpoint === PROBE && from.isCounted)
    if (!isEarly && this.#queues.size === 0 && this.#hasRoom()) {
      this.#batch += formatEnvelope(message.id, message)
      return true
    }
    const senderBytes = isEarly ? this.#queuedBytes : (this.#queues.get(from.endpoint)?.bytes ?? 0)
    if (this.#queuedBytes >= (senderBytes < this.#maxBytes * SENDER_RESERVE ? 2 : 1) * this.#maxBytes) return false
    this.#queuedBytes += sizeOf(message)
    if (isEarly) this.#earlyRequests?.push(message)
    else this.#enqueue(message)
    return true
  }

  /** Lets clients' requests through. Call it when the node has answered `init` and the workload's set-up request. */
  admitClients(): void {
    for (const message of this.#earlyRequests ?? []) this.#enqueue(message)
    this.#earlyRequests = null
    this.flush()
  }

  flush(): void {
    while (this.#socket.writableLength === 0) {
      this.#takeTurns()
      if (this.#batch === '') return
      if (!this.#socket.destroyed) this.#socket.write(this.#batch, this.#onWritten)
      this.#batch = ''
    }
  }

  close(): void {
    this.#socket.destroy()
    this.#queues.clear()
    this.#earlyRequests = null
  }

  readonly #onWritten = (): void => this.flush()

  #hasRoom(): boolean {
    return this.#batch.length < PIPE_BYTES && this.#socket.writableLength === 0
  }

  #enqueue(message: Message): void {
    const queue = this.#queues.getOrInsertComputed(message.from.endpoint, () => ({ messages: new Fifo<Message>(), bytes: 0 }))
    queue.messages.push(message)
    queue.bytes += sizeOf(message)
  }

  /** Fills the batch with one message of each sender in turn. A sender that had its turn moves to the end of the map. */
  #takeTurns(): void {
    for (const [sender, queue] of this.#queues) {
      if (!this.#hasRoom()) return
      const message = queue.messages.shift() as Message
      this.#batch += formatEnvelope(message.id, message)
      queue.bytes -= sizeOf(message)
      this.#queuedBytes -= sizeOf(message)
      this.#queues.delete(sender)
      if (queue.messages.length > 0) this.#queues.set(sender, queue)
    }
  }
}

function sizeOf(message: Message): number {
  return message.length + MESSAGE_OVERHEAD_BYTES
}
