import { expect, test } from 'vitest'
import { seededRandom } from '../../../src/protocol/random.ts'
import { LogicalClock } from '../../../src/runtime/node/logical-clock.ts'
import { varintLength, writeVarint } from '../../../src/runtime/node/wire/varint.ts'

test('clocks that exchange unencoded timestamps stay equal to clocks that exchange bytes, across restarts', () => {
  const random = seededRandom(1)
  const start = (id: string, incarnation: number) => {
    return { id, incarnation, encoded: new LogicalClock(id, incarnation), unencoded: new LogicalClock(id, incarnation) }
  }
  const endpoints = ['n1', 'n2', 'n3', 'c1'].map((id) => start(id, 1))
  for (let i = 0; i < 1_000; i++) {
    const from = random.pick(endpoints)
    const to = random.pick(endpoints.filter((other) => other !== from))
    to.encoded.onReceive(from.id, from.encoded.onSend())
    to.unencoded.onReceiveUnencoded(from.id, from.unencoded.onSendUnencoded())
    expect([to.unencoded.stamp(), to.unencoded.snapshot.length].join()).toBe([to.encoded.stamp(), to.encoded.vector.length].join())
    if (random.chance(0.01)) endpoints[endpoints.indexOf(to)] = start(to.id, to.incarnation + 1)
  }
})

test('varintLength equals the number of bytes written, at each boundary', () => {
  for (let bits = 0; bits <= 35; bits += 7)
    for (const value of [2 ** bits - 1, 2 ** bits]) expect(varintLength(value)).toBe(writeVarint(new Uint8Array(8), 0, value))
})
