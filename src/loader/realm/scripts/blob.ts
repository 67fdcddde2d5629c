/** `Blob` and `File`. Node's own give their bytes only through promises of the host. */
type Part = string | Blob | ArrayBuffer | ArrayBufferView

interface Options {
  readonly type?: string
  readonly lastModified?: number
}

const contents = new WeakMap<object, Uint8Array>()

function bytesOf(part: Part): Uint8Array {
  if (ArrayBuffer.isView(part)) return new Uint8Array(part.buffer, part.byteOffset, part.byteLength)
  if (part instanceof ArrayBuffer) return new Uint8Array(part)
  return contents.get(part as object) ?? Buffer.from(String(part))
}

const copyOf = (blob: Blob): Uint8Array<ArrayBuffer> => new Uint8Array(bytesOf(blob))

class Blob {
  readonly #type: string

  constructor(parts: Iterable<Part> = [], options?: Options) {
    if (typeof parts !== 'object') throw new TypeError('The "sources" argument must be a sequence')
    contents.set(this, Buffer.concat(Array.from(parts, bytesOf)))
    const type = String(options?.type ?? '')
    this.#type = /^[ -~]*$/.test(type) ? type.toLowerCase() : ''
  }

  get size(): number {
    return bytesOf(this).length
  }

  get type(): string {
    return this.#type
  }

  get [Symbol.toStringTag](): string {
    return 'Blob'
  }

  slice(start?: number, end?: number, type = ''): Blob {
    return new Blob([bytesOf(this).subarray(start, end)], { type })
  }

  async bytes(): Promise<Uint8Array> {
    return copyOf(this)
  }

  async arrayBuffer(): Promise<ArrayBufferLike> {
    return copyOf(this).buffer
  }

  async text(): Promise<string> {
    return new TextDecoder().decode(bytesOf(this))
  }

  stream(): ReadableStream<Uint8Array> {
    return new ReadableStream({
      type: 'bytes',
      start: (controller) => {
        if (this.size > 0) controller.enqueue(copyOf(this))
        controller.close()
      },
    })
  }
}

class File extends Blob {
  readonly #name: string
  readonly #lastModified: number

  constructor(parts: Iterable<Part>, name: string, options?: Options) {
    if (name === undefined) throw new TypeError('The "fileBits" and "fileName" arguments must be specified')
    super(parts, options)
    this.#name = String(name)
    this.#lastModified = Number(options?.lastModified ?? Date.now())
  }

  get name(): string {
    return this.#name
  }

  get lastModified(): number {
    return this.#lastModified
  }

  override get [Symbol.toStringTag](): string {
    return 'File'
  }
}

// The bundler renames a class that refers to itself.
Object.defineProperty(Blob, 'name', { value: 'Blob' })

export default { Blob, File }
