// Encodes and decodes the part of BSON (bsonspec.org) that this example needs.
const TYPE = { double: 0x01, string: 0x02, document: 0x03, array: 0x04, binary: 0x05, boolean: 0x08, null: 0x0a, int32: 0x10, int64: 0x12 }
/** The sizes of the values that are skipped, by type: ObjectId, date and timestamp. */
const SKIPPED_BYTES = { 7: 12, 9: 8, 17: 8 }

export function int32(number) {
  const bytes = Buffer.alloc(4)
  bytes.writeInt32LE(number)
  return bytes
}

/** Takes texts, booleans, 32-bit integers, arrays and objects. */
export function encode(document) {
  const fields = Object.entries(document).flatMap(([name, value]) => {
    const [type, bytes] = encodeValue(value)
    return [Buffer.of(type), Buffer.from(`${name}\0`), bytes]
  })
  const body = Buffer.concat([...fields, Buffer.of(0)])
  return Buffer.concat([int32(4 + body.length), body])
}

function encodeValue(value) {
  if (typeof value === 'string') return [TYPE.string, Buffer.concat([int32(Buffer.byteLength(value) + 1), Buffer.from(`${value}\0`)])]
  if (typeof value === 'boolean') return [TYPE.boolean, Buffer.of(Number(value))]
  if (typeof value === 'number') return [TYPE.int32, int32(value)]
  return [Array.isArray(value) ? TYPE.array : TYPE.document, encode(value)]
}

export function decode(bytes) {
  const document = {}
  for (let at = 4; bytes[at] !== 0;) {
    const nameEnd = bytes.indexOf(0, at + 1)
    const [value, size] = decodeValue(bytes[at], bytes.subarray(nameEnd + 1))
    document[bytes.toString('utf8', at + 1, nameEnd)] = value
    at = nameEnd + 1 + size
  }
  return document
}

/** Returns the value at the start of `bytes`, and its size. */
function decodeValue(type, bytes) {
  if (type === TYPE.double) return [bytes.readDoubleLE(), 8]
  if (type === TYPE.string) return [bytes.toString('utf8', 4, 3 + bytes.readInt32LE()), 4 + bytes.readInt32LE()]
  if (type === TYPE.document) return [decode(bytes), bytes.readInt32LE()]
  if (type === TYPE.array) return [Object.values(decode(bytes)), bytes.readInt32LE()]
  if (type === TYPE.binary) return [null, 5 + bytes.readInt32LE()]
  if (type === TYPE.boolean) return [bytes[0] === 1, 1]
  if (type === TYPE.null) return [null, 0]
  if (type === TYPE.int32) return [bytes.readInt32LE(), 4]
  if (type === TYPE.int64) return [Number(bytes.readBigInt64LE()), 8]
  if (type in SKIPPED_BYTES) return [null, SKIPPED_BYTES[type]]
  throw new Error(`cannot decode the BSON type ${type}`)
}
