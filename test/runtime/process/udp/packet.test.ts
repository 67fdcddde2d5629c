import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { MAX_DATAGRAM_BYTES } from '../../../../src/runtime/node/wire/envelope.ts'
import { DATAGRAM_HEADER_BYTES, MAX_PACKET_BYTES, PacketWriter, readPacket } from '../../../../src/runtime/process/udp/packet.ts'

const port = fc.integer({ min: 1, max: 65_535 })
const datagrams = fc.array(fc.tuple(port, port, fc.uint8Array({ maxLength: 300 })), { minLength: 1, maxLength: 8 })

function write(list) {
  const writer = new PacketWriter()
  for (const datagram of list) writer.add(...datagram)
  return writer.take()
}

function read(packet) {
  const list = []
  const isWhole = readPacket(packet, (from, to, bytes) => list.push([from, to, Uint8Array.from(bytes)]))
  return { isWhole, list }
}

it('reads back the datagrams that were written, in order', async () => {
  await fc.assert(
    fc.property(datagrams, (list) => {
      expect(read(write(list))).toEqual({ isWhole: true, list })
    }),
  )
})

it('reads only the whole datagrams of a truncated packet, and reports the truncation', async () => {
  await fc.assert(
    fc.property(datagrams, fc.nat(), (list, cut) => {
      const packet = write(list)
      const length = cut % packet.length
      const whole = list.filter((_, i) => write(list.slice(0, i + 1)).length <= length)
      const endsBetweenDatagrams = whole.length > 0 && write(whole).length === length
      expect(read(packet.subarray(0, length))).toEqual({ isWhole: endsBetweenDatagrams, list: whole })
    }),
  )
})

it('never reads beyond arbitrary bytes', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ max: 2, maxLength: 600, size: 'max' }), (packet) => {
      const { isWhole, list } = read(packet)
      const length = list.reduce((sum, [, , bytes]) => sum + DATAGRAM_HEADER_BYTES + bytes.length, 0)
      expect(length).toBeLessThanOrEqual(packet.length)
      expect(isWhole).toBe(length === packet.length && length > 0)
    }),
  )
})

it('a packet has room for the largest datagram, and for no more', () => {
  const writer = new PacketWriter()
  writer.add(1, 2, new Uint8Array(MAX_DATAGRAM_BYTES))
  expect(writer.length).toBeLessThanOrEqual(MAX_PACKET_BYTES)
  expect(writer.fits(0)).toBe(false)
})
