/** The random functions of `node:crypto` and Web Crypto, on a seeded generator. */
import { types } from 'node:util'

/** Runs a callback after the current call has returned. */
export type Defer = (callback: () => void) => unknown

type Bytes = ArrayBufferView | ArrayBufferLike

/** Node's limit for the range of `randomInt`. */
const MAX_INT_RANGE = 2 ** 48 - 1
/** The number of different values that one draw can have. */
const DRAW_RANGE = 2 ** 32

export function seededCrypto(random: () => number, defer: Defer, wallMs: () => number = () => 0) {
  /** As in Node, `offset` and `size` count elements. */
  function randomFillSync<T extends Bytes>(target: T, offset = 0, size?: number): T {
    const bytes = bytesOf(target)
    const width = (target as Partial<Uint8Array>).BYTES_PER_ELEMENT ?? 1
    const start = offset * width
    const end = size === undefined ? bytes.length : start + size * width
    if (!(start >= 0 && start <= end && end <= bytes.length)) throw new RangeError('the offset and size must lie within the buffer')
    for (let at = start; at < end; at++) bytes[at] = random() * 256
    return target
  }

  function randomBytes(size: number): Buffer {
    return randomFillSync(Buffer.alloc(size))
  }

  function randomInt(first: number, second?: number): number {
    const min = second === undefined ? 0 : first
    const max = second ?? first
    if (!Number.isSafeInteger(min) || !Number.isSafeInteger(max)) throw new TypeError('the limits of randomInt must be safe integers')
    const range = max - min
    if (range <= 0 || range > MAX_INT_RANGE) throw new RangeError('randomInt(min, max) needs max > min, and max - min < 2 ** 48')
    const fraction = range > DRAW_RANGE ? random() + random() / DRAW_RANGE : random()
    return Math.min(max - 1, min + Math.floor(fraction * range))
  }

  function randomUUIDv7(): string {
    const bytes = randomBytes(16)
    bytes.writeUIntBE(wallMs(), 0, 6)
    return formatUuid(bytes, 7)
  }

  function withOptionalCallback(draw: CallableFunction): (...args: unknown[]) => unknown {
    return (...args) => {
      const callback = args.at(-1)
      if (typeof callback !== 'function') return draw(...args)
      const result = draw(...args.slice(0, -1))
      defer(() => callback(null, result))
      return undefined
    }
  }

  return {
    getRandomValues: <T extends ArrayBufferView>(view: T): T => randomFillSync(view),
    randomUUID: (): string => formatUuid(randomBytes(16), 4),
    randomUUIDv7,
    randomFillSync,
    randomFill: withOptionalCallback(randomFillSync),
    randomBytes: withOptionalCallback(randomBytes),
    pseudoRandomBytes: withOptionalCallback(randomBytes),
    randomInt: withOptionalCallback(randomInt),
  }
}

/** RFC 9562 fixes the bits of the version and of the variant. */
function formatUuid(bytes: Buffer, version: number): string {
  bytes[6] = (bytes.readUInt8(6) & 0x0f) | (version << 4)
  bytes[8] = (bytes.readUInt8(8) & 0x3f) | 0x80
  return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
}

function bytesOf(target: Bytes): Uint8Array {
  if (ArrayBuffer.isView(target)) return new Uint8Array(target.buffer, target.byteOffset, target.byteLength)
  if (types.isAnyArrayBuffer(target)) return new Uint8Array(target)
  throw new TypeError('random bytes need a Buffer, a typed array or an ArrayBuffer to fill')
}
