/** The classes of `node:stream`, with `for await` and `Readable.from` on the promises of the context. */
import type Stream from 'node:stream'
import type { Readable, ReadableOptions } from 'node:stream'
import { nothing } from './events.ts'

async function* chunksOf(readable: Readable, finished: typeof Stream.finished): AsyncGenerator<unknown> {
  let wake: (value?: unknown) => void = nothing
  let outcome = null as { readonly error: unknown } | null
  readable.on('readable', () => wake())
  finished(readable, { writable: false }, (error) => {
    outcome = { error }
    wake()
  })
  try {
    while (true) {
      const chunk = readable.destroyed ? null : readable.read()
      if (chunk !== null) yield chunk
      else if (outcome === null)
        await new Promise((resolve) => {
          wake = resolve
        })
      else if (outcome.error) throw outcome.error
      else return
    }
  } finally {
    if (outcome === null) readable.destroy()
  }
}

/** Returns a subclass with a prototype of this context. It is a function, since older code calls `Readable.call(this)`. */
function localClass<Class extends new () => object>(Base: Class, finished: typeof Stream.finished): Class {
  function Local(this: unknown, options: unknown): unknown {
    return this instanceof Base ? Reflect.apply(Base, this, [options]) : Reflect.construct(Local, [options])
  }
  Object.setPrototypeOf(Local, Base)
  Object.setPrototypeOf(Local.prototype, Base.prototype)
  Local.prototype[Symbol.asyncIterator] = function (this: Readable) {
    return chunksOf(this, finished)
  }
  Local.prototype.toArray = async function (this: Readable) {
    const chunks: unknown[] = []
    for await (const chunk of chunksOf(this, finished)) chunks.push(chunk)
    return chunks
  }
  function hasInstance(this: CallableFunction, value: object): boolean {
    return Object.prototype.isPrototypeOf.call((this === Local ? Base : this).prototype, value)
  }
  return Object.defineProperties(Local, { name: { value: Base.name }, [Symbol.hasInstance]: { value: hasInstance } }) as never
}

export function createStreamClasses(stream: typeof Stream, isBuffer: (value: unknown) => boolean) {
  const classes = {
    Readable: localClass(stream.Readable, stream.finished),
    Duplex: localClass(stream.Duplex, stream.finished),
    Transform: localClass(stream.Transform, stream.finished),
    PassThrough: localClass(stream.PassThrough, stream.finished),
  }
  classes.Readable.from = function from(source: Iterable<unknown> | AsyncIterable<unknown>, options?: ReadableOptions): Readable {
    const items = (async function* () {
      yield* typeof source === 'string' || isBuffer(source) ? [source] : source
    })()
    const readable: Readable = new classes.Readable({
      objectMode: true,
      highWaterMark: 1,
      ...options,
      read: () =>
        void items.next().then(
          ({ value, done }) => readable.push(done ? null : value),
          (error) => readable.destroy(error),
        ),
      destroy: (error, done) => void items.return().then(() => done(error), done),
    })
    return readable
  }
  return classes
}
