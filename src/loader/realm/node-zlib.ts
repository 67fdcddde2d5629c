/** The callback and stream forms of `node:zlib`, by its synchronous functions. Node's own run on the thread pool. */
import type { TransformCallback } from 'node:stream'
import type { ZlibOptions } from 'node:zlib'
import { lazily, subclass, withCallback } from './members.ts'
import type { RealmParts } from './realm-parts.ts'
import { refusal, THREAD_POOL } from './refusals.ts'

type Convert = (input: Buffer, options?: ZlibOptions) => Buffer

/** The bytes before and after the deflate data: RFC 1952, RFC 1950 and none. */
const FRAMES: Readonly<Record<string, { readonly header: number; readonly trailer: number }>> = {
  Gzip: { header: 10, trailer: 8 },
  Deflate: { header: 2, trailer: 4 },
  DeflateRaw: { header: 0, trailer: 0 },
}
/** The flush that asks for all output so far, in Brotli and in Zstandard. */
const OTHER_FORMATS_FLUSH = 1

/** Returns the output that follows what earlier calls returned. `input` is all input so far. */
type Coder = (input: Buffer, mode: 'partial' | 'final') => Buffer

/** A decompressor's output for a part of the input is a prefix of the whole, so each call starts again and skips that prefix. */
function decompressor(convert: Convert, options: ZlibOptions, flush: number): Coder {
  let emitted = 0
  return (input, mode) => {
    const output = convert(input, mode === 'final' ? options : { ...options, finishFlush: flush }).subarray(emitted)
    emitted += output.length
    return output
  }
}

/** Deflate blocks that end with a flush can be joined. The header and the checksum come from compressing all the input. */
function compressor(name: string, convert: Convert, options: ZlibOptions): Coder {
  const { deflateRawSync, constants } = process.getBuiltinModule('node:zlib')
  let flushed: number | null = null
  return (input, mode) => {
    if (mode === 'final' && flushed === null) return convert(input, options)
    const frame = (options.dictionary === undefined ? FRAMES[name] : undefined) ?? refusal(`zlib.${name}.flush`, THREAD_POOL)()
    const finishFlush = mode === 'final' ? constants.Z_FINISH : constants.Z_FULL_FLUSH
    const header = flushed === null ? [convert(Buffer.alloc(0), options).subarray(0, frame.header)] : []
    const blocks = deflateRawSync(input.subarray(flushed ?? 0), { ...options, finishFlush })
    const trailer = mode === 'final' && frame.trailer > 0 ? [convert(input, options).subarray(-frame.trailer)] : []
    flushed = input.length
    return Buffer.concat([...header, blocks, ...trailer])
  }
}

function streamClass(name: string, convert: Convert, parts: RealmParts): unknown {
  const { Transform } = parts.require('', 'stream') as typeof import('node:stream')
  const { constants } = process.getBuiltinModule('node:zlib')
  const { setImmediate } = parts.global
  const isCompressor = name in FRAMES || name.endsWith('Compress')
  const flush = name.endsWith('Decompress') ? OTHER_FORMATS_FLUSH : constants.Z_SYNC_FLUSH
  /** A chunk that stands for a call of `flush`, so that it keeps its place among the writes. */
  const FLUSH = Buffer.alloc(0)

  class ZlibStream extends Transform {
    bytesWritten = 0
    readonly #input: Buffer[] = []
    readonly #coder: Coder
    readonly #flushesEachWrite: boolean
    #isScheduled = false

    constructor(options: ZlibOptions = {}) {
      const { flush: flushMode, ...others } = options
      super(others as object)
      this.#coder = isCompressor ? compressor(name, convert, others) : decompressor(convert, others, flush)
      this.#flushesEachWrite = Boolean(flushMode)
    }

    override _transform(chunk: Buffer, _: string, done: TransformCallback): void {
      this.#input.push(Buffer.from(chunk))
      this.bytesWritten += chunk.length
      if (chunk === FLUSH || this.#flushesEachWrite) this.#emit('partial')
      else if (!isCompressor) this.#emitSoon()
      done()
    }

    override _flush(done: TransformCallback): void {
      setImmediate(() => {
        this.#emit('final')
        done()
      })
    }

    /** Many writes in a row share one pass over the input. */
    #emitSoon(): void {
      if (this.#isScheduled) return
      this.#isScheduled = true
      setImmediate(() => {
        this.#isScheduled = false
        if (!this.writableEnded) this.#emit('partial')
      })
    }

    #emit(mode: 'partial' | 'final'): void {
      if (this.destroyed) return
      let output: Buffer
      try {
        output = this.#coder(Buffer.concat(this.#input), mode)
      } catch (error) {
        this.destroy(error as Error)
        return
      }
      if (output.length > 0) this.push(output)
    }

    flush(...args: unknown[]): void {
      const callback = args.find((one) => typeof one === 'function') as (() => void) | undefined
      if (!this.writableEnded) this.write(FLUSH, callback)
      else if (callback !== undefined) setImmediate(callback)
    }

    close(callback?: () => void): void {
      if (callback !== undefined) setImmediate(callback)
      this.destroy()
    }
  }
  const refused = { params: refusal(`zlib.${name}.params`, THREAD_POOL), reset: refusal(`zlib.${name}.reset`, THREAD_POOL) }
  return subclass(Object.defineProperty(ZlibStream, 'name', { value: name }), refused)
}

/** Returns the members that replace those of `node:zlib`. Each `gzipSync` has a `gzip`, a `Gzip` and a `createGzip`. */
export function zlibFunctions(zlib: object, parts: RealmParts): object {
  const members: Record<string, unknown> = {}
  for (const key of Object.keys(zlib).filter((one) => one.endsWith('Sync'))) {
    const convert: Convert = Reflect.get(zlib, key)
    const name = key.slice(0, -'Sync'.length)
    const className = name.charAt(0).toUpperCase() + name.slice(1)
    members[name] = withCallback(parts, convert)
    lazily(members, className, () => streamClass(className, convert, parts))
    members[`create${className}`] = (options?: ZlibOptions) => Reflect.construct(members[className] as never, [options ?? {}])
  }
  return members
}
