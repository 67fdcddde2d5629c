import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { encode } from '../../../src/protocol/codec.ts'
import { Outbox } from '../../../src/runtime/node/outbox.ts'
import { describeDatagram } from '../../../src/runtime/node/wire/datagram-summary.ts'

const HEAD = 96

/** Packs the messages into datagrams and describes each from its first `HEAD` bytes, which is all that a trace keeps. */
function heads(...messages: readonly unknown[]): readonly string[] {
  const outbox = new Outbox({ id: 'n1', runId: 7, group: 1, incarnation: 1, crc32: () => 0 })
  for (const message of messages) outbox.add('n2', encode(message))
  return outbox.flush(0).map(({ bytes }) => describeDatagram(bytes.subarray(0, HEAD), bytes.length))
}

describe('datagram summary', () => {
  it('uses the type of the first message, wherever its type field is', () => {
    expect(heads({ type: 'heartbeat-reply', term: 3, round: 12, life: 1, lost: false })).toEqual(['heartbeat-reply'])
    expect(heads({ id: 'a.1', list: [1, 'two', null], type: 'gossip' })).toEqual(['gossip'])
  })

  it('counts the additional messages visible in the captured prefix', () => {
    const small = { type: 'vote', term: 1 }
    expect(heads(small, small)).toEqual(['vote+1'])
    expect(heads(small, small, small)).toEqual(['vote+2'])
    expect(heads({ type: 'append', entries: ['x'.repeat(500)] }, small)).toEqual(['append+'])
    expect(heads({ type: 'append', entries: ['x'.repeat(500)] })).toEqual(['append'])
  })

  it('labels a piece of a larger message as a fragment', () => {
    expect(heads({ type: 'write', value: 'x'.repeat(12_000) })).toEqual(['fragment', 'fragment'])
  })

  it('gives "?" for a type that is beyond the prefix, invalid or missing', () => {
    expect(heads({ blob: 'x'.repeat(90), type: 'gossip' })).toEqual(['?'])
    expect(heads({ type: 'a\x1b[31m' })).toEqual(['?'])
    expect(heads({ type: 42 })).toEqual(['?'])
    expect(heads('just text')).toEqual(['?'])
  })

  it('gives "?" for foreign bytes and never throws', async () => {
    expect(describeDatagram(new Uint8Array(0), 0)).toBe('?')
    expect(
      describeDatagram(
        Uint8Array.from({ length: 96 }, (_, i) => i),
        96,
      ),
    ).toBe('?')
    const ours = Uint8Array.of(0x53, 0x42, 1, 0)
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 92 }), fc.nat(70_000), (rest, bytes) => {
        expect(describeDatagram(Uint8Array.from([...ours, ...rest]), bytes)).toMatch(/^(?:\?|fragment|[!-~]{1,24})(?:\+\d*)?$/)
      }),
    )
  })
})
