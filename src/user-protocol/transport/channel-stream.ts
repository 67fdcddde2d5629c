/** Gives a channel the interface of a TCP socket: a Duplex of bytes, of which each direction ends by itself. */
import { copyBytes, isBytes } from '../../util/io/bytes.ts'
import type { Channel, ChannelListener } from './channel.ts'
import { CLOSE_CODES } from './messages.ts'

/** A longer write is split, because a message has a limited size. */
const MAX_CHUNK_BYTES = 65_536

interface Stream {
  push(chunk: Uint8Array | string | null): void
  emit(event: string): void
  destroy(error: Error): void
  readonly destroyed: boolean
}

export type StreamClass = new (options: object) => Stream

export function toStream(channel: Channel, Duplex: StreamClass, options?: object): { stream: Stream; listener: ChannelListener } {
  const stream = new Duplex({
    allowHalfOpen: false,
    ...options,
    read() {},
    write(chunk: Uint8Array, _encoding: string, done: () => void) {
      for (let at = 0; at < chunk.length; at += MAX_CHUNK_BYTES)
        channel.write({ type: '$data', data: copyBytes(chunk.subarray(at, at + MAX_CHUNK_BYTES)) })
      channel.whenWritable(done)
    },
    final(done: () => void) {
      channel.write({ type: '$close', code: CLOSE_CODES.normal })
      done()
    },
    destroy(error: Error | null, done: (error: Error | null) => void) {
      if (channel.remoteId === null) channel.break('ECONNABORTED', 'the connection was closed before it opened')
      channel.write({ type: '$close', code: CLOSE_CODES.abnormal })
      done(error)
    },
  })
  const listener: ChannelListener = {
    onAccepted: () => void (stream.destroyed || stream.emit('connect')),
    onBreak: (error) => stream.destroy(error),
    onSegment(segment) {
      if (stream.destroyed) return
      if (segment.type === '$close') stream.push(null)
      if (segment.type === '$ping') channel.write({ type: '$pong' })
      if (segment.type !== '$data') return
      const { data } = segment
      stream.push(isBytes(data) ? copyBytes(data, true) : typeof data === 'string' ? data : JSON.stringify(data))
    },
  }
  return { stream, listener }
}
