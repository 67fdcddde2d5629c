/** Encodes a snapshot, made of named sections of rows, into parts that are small enough to store and send one by one. */
import { assert } from '../protocol/assert.ts'
import { decode, encodeTransient } from '../protocol/codec.ts'
import type { SnapshotRow } from './state-machine.ts'

export interface SnapshotSection {
  readonly name: string
  readonly rows: Iterable<SnapshotRow>
}

/** Size limit of a snapshot part. Only a single oversized row can exceed it. */
export const SNAPSHOT_PART_BYTES = 16 * 1_024
/** The MessagePack tag that starts an array. A four-byte length and the encoded elements follow. */
const MSGPACK_ARRAY32 = 0xdd
const HEADER_BYTES = 5

/** Lazily encodes each part as an array of section names and rows. A section may continue in the next part. */
export function* encodeSections(sections: Iterable<SnapshotSection>): Generator<Uint8Array, void> {
  let items: Uint8Array[] = []
  let bytes = HEADER_BYTES
  for (const item of flattenSections(sections)) {
    const encoded = encodeTransient(item)
    if (items.length > 0 && bytes + encoded.length > SNAPSHOT_PART_BYTES) {
      yield encodeArray(items, bytes)
      items = []
      bytes = HEADER_BYTES
    }
    items.push(encoded)
    bytes += encoded.length
  }
  if (items.length > 0) yield encodeArray(items, bytes)
}

/** Lazily decodes the sections. The caller must consume all rows of a section before it requests the next. */
export function* decodeSections(parts: Iterable<Uint8Array>): Generator<SnapshotSection, void> {
  const items = decodeItems(parts)
  let next = items.next()
  while (next.done !== true) {
    const name = next.value
    assert(typeof name === 'string', 'a snapshot has rows outside its sections')
    let isConsumed = false
    const rows = function* (): Generator<SnapshotRow, void> {
      for (next = items.next(); next.done !== true && Array.isArray(next.value); next = items.next()) yield next.value
      isConsumed = true
    }
    yield { name, rows: rows() }
    assert(isConsumed, `the rows of ${name} are read before the next section`)
  }
}

function* flattenSections(sections: Iterable<SnapshotSection>): Generator<string | SnapshotRow, void> {
  for (const { name, rows } of sections) {
    yield name
    yield* rows
  }
}

function* decodeItems(parts: Iterable<Uint8Array>): Generator<unknown, void> {
  for (const part of parts) {
    const items = decode(part)
    assert(Array.isArray(items), 'a part of a snapshot is readable')
    yield* items
  }
}

function encodeArray(items: readonly Uint8Array[], bytes: number): Uint8Array {
  const out = new Uint8Array(bytes)
  new DataView(out.buffer).setUint32(1, items.length)
  out[0] = MSGPACK_ARRAY32
  let at = HEADER_BYTES
  for (const item of items) {
    out.set(item, at)
    at += item.length
  }
  return out
}
