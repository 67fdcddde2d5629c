/** `toWeb` and `fromWeb` of Node's stream classes. */
import type { Duplex, DuplexOptions, Readable, ReadableOptions, Writable, WritableOptions } from 'node:stream'
import { type QueuingStrategy, ReadableStream, type ReadableWritablePair, WritableStream } from 'web-streams-polyfill'

type Callback = (error?: Error | null) => void

const nodeStreams = (): typeof import('node:stream') => require('node:stream')
const nothing = (): void => {}

/** Node reports a stream that was destroyed without an error as aborted. */
function reasonOf(error: NodeJS.ErrnoException): Error {
  if (error.code !== 'ERR_STREAM_PREMATURE_CLOSE') return error
  return Object.assign(new Error('The operation was aborted', { cause: error }), { name: 'AbortError', code: 'ABORT_ERR' })
}

export function readableToWeb(readable: Readable, options?: { readonly strategy?: QueuingStrategy }): ReadableStream {
  const { readableObjectMode: isObjects, readableHighWaterMark: highWaterMark } = readable
  let isCancelled = false
  return new ReadableStream(
    {
      start(controller) {
        readable.pause().on('data', (chunk) => {
          if (isCancelled) return
          controller.enqueue(Buffer.isBuffer(chunk) && !isObjects ? new Uint8Array(chunk) : chunk)
          if ((controller.desiredSize ?? 0) <= 0) readable.pause()
        })
        nodeStreams().finished(readable, { writable: false }, (error) => {
          if (error) controller.error(reasonOf(error))
          else if (!isCancelled) controller.close()
        })
      },
      pull: () => void readable.resume(),
      cancel(reason) {
        isCancelled = true
        readable.destroy(reason)
      },
    },
    options?.strategy ?? { highWaterMark, size: (chunk) => (isObjects ? 1 : chunk.length) },
  )
}

export function writableToWeb(writable: Writable): WritableStream {
  let ended: Promise<void>
  let drained = nothing
  return new WritableStream(
    {
      start(controller) {
        writable.on('drain', () => drained())
        ended = new Promise((resolve, reject) => {
          nodeStreams().finished(writable, { readable: false }, (error) => (error ? reject(reasonOf(error)) : resolve()))
        })
        ended.catch((error) => {
          controller.error(error)
          drained()
        })
      },
      async write(chunk) {
        if (writable.write(chunk)) return
        await new Promise<void>((resolve) => {
          drained = resolve
        })
        if (writable.errored) throw writable.errored
      },
      close() {
        writable.end()
        return ended
      },
      abort: (reason) => void writable.destroy(reason),
    },
    { highWaterMark: writable.writableHighWaterMark },
  )
}

export function duplexToWeb(duplex: Duplex): ReadableWritablePair<unknown, unknown> {
  return { readable: readableToWeb(duplex), writable: writableToWeb(duplex) }
}

/** Returns the methods of a Node stream that reads from and writes to the web streams. */
function methodsFor({ readable, writable }: Partial<ReadableWritablePair<unknown, unknown>>) {
  const reader = readable?.getReader()
  const writer = writable?.getWriter()
  const report = (work: Promise<unknown> | undefined, done: Callback): void => void work?.then(() => done(), done)
  const methods = {
    read(this: Readable): void {
      reader?.read().then(({ value, done }) => this.push(done ? null : value), nothing)
    },
    write: (chunk: unknown, _: string, done: Callback) => report(writer?.write(chunk), done),
    final: (done: Callback) => report(writer?.close(), done),
    destroy(error: Error | null, done: Callback): void {
      Promise.allSettled([reader?.cancel(error), error ? writer?.abort(error) : writer?.close()]).then(() => done(error))
    },
  }
  const watching = <S extends Readable | Writable>(stream: S): S => {
    for (const end of [reader, writer]) end?.closed.catch((error) => stream.destroy(error))
    return stream
  }
  return { methods, watching }
}

export function readableFromWeb(readable: ReadableStream, options?: ReadableOptions): Readable {
  const { methods, watching } = methodsFor({ readable })
  return watching(new (nodeStreams().Readable)({ ...options, ...methods }))
}

export function writableFromWeb(writable: WritableStream, options?: WritableOptions): Writable {
  const { methods, watching } = methodsFor({ writable })
  return watching(new (nodeStreams().Writable)({ ...options, ...methods }))
}

export function duplexFromWeb(pair: ReadableWritablePair<unknown, unknown>, options?: DuplexOptions): Duplex {
  const { methods, watching } = methodsFor(pair)
  return watching(new (nodeStreams().Duplex)({ allowHalfOpen: false, ...options, ...methods }))
}
