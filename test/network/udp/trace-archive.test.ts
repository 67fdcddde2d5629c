import { expect, it } from 'vitest'
import { TRACE_RECORDS, TraceRing } from '../../../src/network/udp/datagram-trace.ts'
import { MAX_ARCHIVE_BYTES, TraceArchive, unpackSpan } from '../../../src/network/udp/trace-archive.ts'

function relay() {
  const [ring, archive] = [new TraceRing(), new TraceArchive()]
  return {
    ring,
    send: (timeNs: number, bytes = 3) => ring.push(ring.codeOf('n1'), ring.codeOf('n2'), new Uint8Array(bytes), 'passed', timeNs, timeNs),
    poll: () => archive.add(ring.take()),
    read(fromNs: number, toNs: number) {
      const { records, isComplete } = unpackSpan(archive.find({ fromNs, toNs }, ring.peek()), { fromNs, toNs })
      return { times: records.map(({ time }) => time), isComplete }
    },
  }
}

it('returns a span from the taken and the untaken records, and leaves these for the next take', () => {
  const { ring, send, poll, read } = relay()
  for (const time of [10, 20]) send(time)
  poll()
  for (const time of [30, 40]) send(time)
  expect(read(20, 30)).toEqual({ times: [20, 30], isComplete: true })
  expect(ring.take().numbers.length).toBeGreaterThan(0)
})

it('calls a span incomplete if the ring overran in it, and no other span', () => {
  const { send, poll, read } = relay()
  send(10)
  poll()
  for (let at = 0; at <= TRACE_RECORDS; at++) send(100)
  poll()
  expect(read(90, 110)).toEqual({ times: [], isComplete: false })
  send(200)
  send(210)
  poll()
  expect([read(0, 9), read(90, 205), read(205, 300)].map(({ isComplete }) => isComplete)).toEqual([true, false, true])
})

it('discards the oldest parts beyond its limit, and says so', () => {
  const { send, poll, read } = relay()
  const parts = MAX_ARCHIVE_BYTES / 1_000 / 100 + 1
  for (let part = 1; part <= parts; part++) {
    for (let at = 0; at < 100; at++) send(part, 1_000)
    poll()
  }
  expect(read(1, 1)).toEqual({ times: [], isComplete: false })
  expect(read(parts, parts)).toEqual({ times: Array(100).fill(parts), isComplete: true })
})
