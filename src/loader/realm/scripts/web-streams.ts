/** The classes of `node:stream/web`. The library is the standard's reference implementation; the transforms are not part of it. */
import type { Duplex } from 'node:stream'
import * as streams from 'web-streams-polyfill'
import * as adapters from './stream-adapters.ts'
import * as consumers from './stream-consumers.ts'

type Decodable = Parameters<InstanceType<typeof TextDecoder>['decode']>[0]

class Pair {
  readonly #pair: streams.ReadableWritablePair<unknown, never>

  constructor(pair: streams.ReadableWritablePair<unknown, never>) {
    this.#pair = pair
  }

  get readable(): unknown {
    return this.#pair.readable
  }

  get writable(): unknown {
    return this.#pair.writable
  }
}

/** A transform that drops empty results. */
function converting<T>(convert: (chunk: T) => ArrayLike<unknown>, finish: () => ArrayLike<unknown>): streams.TransformStream<T> {
  const emit = (result: ArrayLike<unknown>, controller: streams.TransformStreamDefaultController<unknown>): void => {
    if (result.length > 0) controller.enqueue(result)
  }
  return new streams.TransformStream({ transform: (chunk, out) => emit(convert(chunk), out), flush: (out) => emit(finish(), out) })
}

class TextEncoderStream extends Pair {
  readonly encoding = 'utf-8'

  constructor() {
    const encoder = new TextEncoder()
    // A chunk may end between the two halves of a surrogate pair.
    let held = ''
    const encode = (chunk: unknown): Uint8Array => {
      const text = held + String(chunk)
      held = /[\ud800-\udbff]$/.test(text) ? text.slice(-1) : ''
      return encoder.encode(text.slice(0, text.length - held.length))
    }
    super(converting(encode, () => encoder.encode(held)))
  }
}

class TextDecoderStream extends Pair {
  readonly encoding: string
  readonly fatal: boolean
  readonly ignoreBOM: boolean

  constructor(...args: ConstructorParameters<typeof TextDecoder>) {
    const decoder = new TextDecoder(...args)
    const decode = (chunk: Decodable): string => decoder.decode(chunk, { stream: true })
    super(converting(decode, () => decoder.decode()))
    this.encoding = decoder.encoding
    this.fatal = decoder.fatal
    this.ignoreBOM = decoder.ignoreBOM
  }
}

function zlibPair(format: string, classes: Readonly<Record<string, string>>): streams.ReadableWritablePair<unknown, never> {
  if (!Object.hasOwn(classes, format))
    throw Object.assign(new TypeError(`The argument 'format' is invalid. Received '${format}'`), { code: 'ERR_INVALID_ARG_VALUE' })
  const transform: Duplex = require('node:zlib')[`create${classes[format]}`]()
  return adapters.duplexToWeb(transform)
}

class CompressionStream extends Pair {
  constructor(format: string) {
    super(zlibPair(format, { gzip: 'Gzip', deflate: 'Deflate', 'deflate-raw': 'DeflateRaw', brotli: 'BrotliCompress' }))
  }
}

class DecompressionStream extends Pair {
  constructor(format: string) {
    super(zlibPair(format, { gzip: 'Gunzip', deflate: 'Inflate', 'deflate-raw': 'InflateRaw', brotli: 'BrotliDecompress' }))
  }
}

export default {
  classes: { ...streams, TextEncoderStream, TextDecoderStream, CompressionStream, DecompressionStream },
  adapters,
  consumers,
}
