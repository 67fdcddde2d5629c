/** Copies a message and computes the length of its MessagePack encoding in one pass, which is much cheaper than encoding and decoding it. */
import { SlabAllocator } from '../../runtime/node/slab-allocator.ts'
import { CopiedMessage, ObjectDatagram } from '../../runtime/node/wire/object-datagram.ts'

const MAX_ASCII = 0x7f
/** Longer texts are measured by Node's native function, which is faster per character but slow to call. */
const MAX_SCANNED_CHARS = 64
/** The codec writes every object with a 16-bit count of its fields. */
const OBJECT_HEADER_BYTES = 3
const MAX_FIELDS = 0xffff
/** Deeper values, which include cyclic ones, are left to the codec. */
const MAX_DEPTH = 32

const slab = new SlabAllocator()
/** The encoded length of all that the current `copyMessage` call has copied so far. */
let encodedLength = 0
let needsCodec = false

/**
 * Returns null if the message holds anything that the codec might change or refuse, such as a Map, a class instance, a bigint or text that
 * is not ASCII. Such a message must be encoded.
 */
export function copyMessage(message: unknown): CopiedMessage | null {
  encodedLength = 0
  needsCodec = false
  const value = copyValue(message, 0)
  return needsCodec ? null : new CopiedMessage(value, encodedLength)
}

/** Copies a datagram that the network duplicates, so that its two deliveries share no object. */
export function copyDatagram({ messages, time, length }: ObjectDatagram): ObjectDatagram {
  const copies = messages.map((message) => new CopiedMessage(copyValue(message.value, 0), message.length))
  return new ObjectDatagram(copies, time, length)
}

function copyValue(value: unknown, depth: number): unknown {
  if (typeof value === 'number') {
    encodedLength += numberLength(value)
    // The codec turns -0 into 0.
    return value === 0 ? 0 : value
  }
  if (typeof value === 'string') addText(value)
  else if (typeof value === 'boolean' || value === null) encodedLength += 1
  else if (value === undefined) encodedLength += 3
  else if (typeof value === 'object' && depth < MAX_DEPTH && !needsCodec) return copyObject(value, depth + 1)
  else needsCodec = true
  return value
}

function copyObject(value: object, depth: number): unknown {
  const type = value.constructor
  if (type === Object) return copyFields(value as Record<string, unknown>, depth)
  if (type === Array && Array.isArray(value)) return copyItems(value, depth)
  if (type === Uint8Array && value instanceof Uint8Array) return copyBytes(value)
  needsCodec = true
  return value
}

function copyFields(fields: Record<string, unknown>, depth: number): Record<string, unknown> {
  const copy: Record<string, unknown> = {}
  let count = 0
  for (const key in fields) {
    // biome-ignore lint/suspicious/noPrototypeBuiltins: V8 compiles this form away inside for-in, but not Object.hasOwn.
    if (!Object.prototype.hasOwnProperty.call(fields, key)) continue
    // The codec renames a field called `__proto__`, and refuses an object with too many fields.
    if (key === '__proto__' || ++count > MAX_FIELDS) needsCodec = true
    addText(key)
    copy[key] = copyValue(fields[key], depth)
  }
  encodedLength += OBJECT_HEADER_BYTES
  return copy
}

function copyItems(items: readonly unknown[], depth: number): unknown[] {
  const { length } = items
  encodedLength += length < 0x10 ? 1 : length < 0x10000 ? 3 : 5
  const copy = new Array<unknown>(length)
  for (let i = 0; i < length; i++) copy[i] = copyValue(items[i], depth)
  return copy
}

function copyBytes(bytes: Uint8Array): Uint8Array {
  const { length } = bytes
  encodedLength += length + lengthPrefixBytes(length)
  const copy = slab.allocate(length)
  copy.set(bytes)
  return copy
}

function addText(text: string): void {
  const { length } = text
  encodedLength += length + (length < 0x20 ? 1 : lengthPrefixBytes(length))
  if (length > MAX_SCANNED_CHARS) {
    if (Buffer.byteLength(text) !== length) needsCodec = true
    return
  }
  let bits = 0
  for (let i = 0; i < length; i++) bits |= text.charCodeAt(i)
  if (bits > MAX_ASCII) needsCodec = true
}

function lengthPrefixBytes(length: number): number {
  return length < 0x100 ? 2 : length < 0x10000 ? 3 : 5
}

function numberLength(value: number): number {
  if (value >>> 0 === value) return value < 0x80 ? 1 : lengthPrefixBytes(value)
  if (value >> 0 === value) return value >= -0x20 ? 1 : value >= -0x80 ? 2 : value >= -0x8000 ? 3 : 5
  return 9
}
