import { expect, it } from 'vitest'
import { decode, decodeList, decodeZeroCopy, encode } from '../../src/protocol/codec.ts'

const recordOf = (length: number): unknown[] => [length, 'Zoë', new Uint8Array(length).fill(length % 251)]

it('what was decoded stays as it is, whatever is decoded next, short or long', () => {
  const records = [0, 1, 400, 499, 500, 501, 502, 503, 512, 600, 3].map(recordOf)
  expect(records.map((record) => decode(encode(record)))).toEqual(records)
})

it('a record that is cut short is never completed by the one before it', () => {
  const bytes = encode(recordOf(20))
  for (let length = 0; length < bytes.length; length++) {
    expect(decodeList(bytes)).not.toBeNull()
    expect([length, decodeList(bytes.subarray(0, length))]).toEqual([length, null])
  }
})

it('a value in the middle of other bytes is read by its two places', () => {
  const one = encode(recordOf(5))
  expect(decodeZeroCopy(Uint8Array.from([1, 2, ...one, 3]), 2, 2 + one.length)).toEqual(recordOf(5))
})
