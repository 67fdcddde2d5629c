/** Holds the events of a history file as compressed bytes, until a checker needs them as objects. */
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib'
import type { DraftEvent } from './normalization/event-order.ts'

/** Events are compressed and unpacked in pages of this many. */
const PAGE_EVENTS = 1024
const MAX_CACHED_PAGES = 8
const FAST_COMPRESSION = { params: { [constants.BROTLI_PARAM_QUALITY]: 0 } }
/** Longer strings are kept by reference, because copying them would save nothing. */
const MAX_PACKED_CHARS = 256
/** `parseEventFields` gives every event these first properties: process, type, f, key, value and time. */
const FIXED_FIELDS = 6
/** The byte that precedes a value and tells its encoding. */
const TAG = { null: 0, integer: 1, string: 2, array: 3, object: 4, reference: 5 } as const

export interface EventAtLine {
  readonly event: DraftEvent
  readonly line: number
  /** Whether the entry had a timestamp of its own. */
  readonly hasTime: boolean
}

/** An append-only list of events. Iteration yields exact copies, with their properties in the same order. */
export class PackedEvents implements Iterable<EventAtLine> {
  readonly #compressedPages: Uint8Array[] = []
  /** Values that are not packed. The bytes hold their indices. Index 0 stands for null. */
  readonly #references: unknown[] = [null]
  readonly #nameIndices = new Map<string, number>()
  readonly #cachedPages = new Map<number, readonly EventAtLine[]>()
  /** The bytes of the last page, which is not yet full. */
  #bytes = new Uint8Array(PAGE_EVENTS)
  #previousLine = 0
  #offset = 0
  #length = 0

  /** `line` must not be less than that of the previous event. */
  push(event: DraftEvent, line: number, hasTime: boolean): void {
    this.#integer(2 * (line - this.#previousLine) + (hasTime ? 1 : 0))
    this.#previousLine = line
    this.#integer(event.process)
    this.#name(event.type)
    this.#name(event.f)
    this.#name(event.key)
    this.#value(event.value)
    this.#value(event.time)
    this.#fields(event, FIXED_FIELDS)
    if (++this.#length % PAGE_EVENTS !== 0) return
    // The copy frees the rest of zlib's output buffer.
    this.#compressedPages.push(new Uint8Array(brotliCompressSync(this.#bytes.subarray(0, this.#offset), FAST_COMPRESSION)))
    this.#offset = 0
    this.#previousLine = 0
  }

  /** Call it only after the last `push`. The caller must not change the event, which later calls may return again. */
  at(position: number): DraftEvent {
    const index = Math.floor(position / PAGE_EVENTS)
    let page = this.#cachedPages.get(index)
    if (page === undefined) {
      page = this.#unpack(index)
      if (this.#cachedPages.size === MAX_CACHED_PAGES) this.#cachedPages.clear()
      this.#cachedPages.set(index, page)
    }
    return (page[position % PAGE_EVENTS] as EventAtLine).event
  }

  *[Symbol.iterator](): Generator<EventAtLine, void> {
    for (let index = 0; index <= this.#compressedPages.length; index++) yield* this.#unpack(index)
  }

  #unpack(index: number): EventAtLine[] {
    const compressed = this.#compressedPages[index]
    const reader = new PackedEventReader(compressed === undefined ? this.#bytes : brotliDecompressSync(compressed), this.#references)
    return Array.from({ length: Math.min(PAGE_EVENTS, this.#length - index * PAGE_EVENTS) }, () => reader.next())
  }

  #value(value: unknown): void {
    if (value === null) this.#byte(TAG.null)
    else if (typeof value === 'number' && Number.isSafeInteger(value) && (value > 0 || Object.is(value, 0))) {
      this.#byte(TAG.integer)
      this.#integer(value)
    } else if (typeof value === 'string' && value.length <= MAX_PACKED_CHARS) {
      this.#byte(TAG.string)
      this.#integer(value.length)
      for (let at = 0; at < value.length; at++) this.#integer(value.charCodeAt(at))
    } else if (Array.isArray(value) && Object.getPrototypeOf(value) === Array.prototype) {
      this.#byte(TAG.array)
      this.#integer(value.length)
      for (const item of value) this.#value(item)
    } else if (isPlainObject(value)) {
      this.#byte(TAG.object)
      this.#fields(value, 0)
    } else {
      this.#byte(TAG.reference)
      this.#integer(this.#references.push(value) - 1)
    }
  }

  /** Writes the properties of an object, except the first `skipped` ones. A null name ends the list. */
  #fields(object: Readonly<Record<string, unknown>>, skipped: number): void {
    let count = 0
    for (const name in object) {
      if (++count <= skipped) continue
      this.#name(name)
      this.#value(object[name])
    }
    this.#name(null)
  }

  /** Writes a string that is likely to recur, as an index into the references. */
  #name(name: string | null): void {
    this.#integer(name === null ? 0 : (this.#nameIndices.get(name) ?? this.#addName(name)))
  }

  #addName(name: string): number {
    const index = this.#references.push(name) - 1
    this.#nameIndices.set(name, index)
    return index
  }

  /** Writes a non-negative safe integer as LEB128: seven bits a byte, lowest first, with the top bit set if more follow. */
  #integer(integer: number): void {
    let rest = integer
    // Division is slow, so it is used only until the rest is small enough to shift.
    for (; rest >= 2 ** 31; rest = Math.floor(rest / 128)) this.#byte((rest & 127) | 128)
    let low = rest | 0
    for (; low >= 128; low >>= 7) this.#byte((low & 127) | 128)
    this.#byte(low)
  }

  #byte(byte: number): void {
    if (this.#offset === this.#bytes.length) {
      const larger = new Uint8Array(2 * this.#offset)
      larger.set(this.#bytes)
      this.#bytes = larger
    }
    this.#bytes[this.#offset++] = byte
  }
}

/** Whether assigning the value's properties to `{}` makes an exact copy. Assigning `__proto__` would change the prototype instead. */
function isPlainObject(value: unknown): value is Record<string, unknown> {
  return (
    typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype && !Object.hasOwn(value, '__proto__')
  )
}

class PackedEventReader {
  readonly #bytes: Uint8Array
  readonly #references: readonly unknown[]
  #offset = 0
  #line = 0

  constructor(bytes: Uint8Array, references: readonly unknown[]) {
    this.#bytes = bytes
    this.#references = references
  }

  next(): EventAtLine {
    const place = this.#integer()
    this.#line += Math.floor(place / 2)
    const event = {
      process: this.#integer(),
      type: this.#reference(),
      f: this.#reference(),
      key: this.#reference(),
      value: this.#value(),
      time: this.#value(),
    }
    return { event: this.#addFields(event) as DraftEvent, line: this.#line, hasTime: place % 2 === 1 }
  }

  #value(): unknown {
    switch (this.#byte()) {
      case TAG.null:
        return null
      case TAG.integer:
        return this.#integer()
      case TAG.string:
        return String.fromCharCode(...this.#list(() => this.#integer()))
      case TAG.array:
        return this.#list(() => this.#value())
      case TAG.object:
        return this.#addFields({})
      default:
        return this.#reference()
    }
  }

  #list<T>(readItem: () => T): T[] {
    const list = new Array<T>(this.#integer())
    for (let at = 0; at < list.length; at++) list[at] = readItem()
    return list
  }

  #addFields(object: Record<string, unknown>): Record<string, unknown> {
    for (let name = this.#reference(); name !== null; name = this.#reference()) object[name as string] = this.#value()
    return object
  }

  #reference(): unknown {
    return this.#references[this.#integer()]
  }

  #integer(): number {
    let integer = 0
    for (let weight = 1; ; weight *= 128) {
      const byte = this.#byte()
      integer += (byte & 127) * weight
      // `| 0` turns a small result into an unboxed integer, which an event can hold without a separate allocation.
      if (byte < 128) return integer < 2 ** 30 ? integer | 0 : integer
    }
  }

  #byte(): number {
    return this.#bytes[this.#offset++] ?? 0
  }
}
