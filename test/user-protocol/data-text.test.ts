import { runInNewContext } from 'node:vm'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { decode, encode } from '../../src/protocol/codec.ts'
import { parseData, stringifyData } from '../../src/user-protocol/data-text.ts'
import { copyJson, copyPlain } from '../../src/user-protocol/plain-data.ts'
import { formatValue } from '../../src/user-protocol/step-text.ts'
import { fromWire, toWire } from '../../src/user-protocol/wire-messages.ts'

it('restores any data from text and from the wire', async () => {
  const values = [fc.uint8Array(), fc.uint8Array().map((bytes) => Buffer.from(bytes)), fc.constantFrom('\n', '\ud800', null, 1)]
  const data = fc.anything({ values, key: fc.constantFrom('a', '0', '__proto__', '\n'), maxDepth: 3 })
  const property = fc.property(data, (value) => {
    const message = copyPlain({ type: 'm', value }, 'the message')
    expect(parseData(stringifyData(message))).toStrictEqual(message)
    expect(fromWire(decode(encode(toWire(message))))).toStrictEqual(message)
  })
  await fc.assert(property)
})

it('copies data of another context, and only the viewed part of its bytes', () => {
  const foreign = runInNewContext('({ list: [Uint8Array.of(1, 2, 3).subarray(1)] })')
  expect(copyPlain(foreign, 'x')).toStrictEqual({ list: [Uint8Array.of(2, 3)] })
  expect(formatValue(foreign)).toBe('{list: ["(2 bytes 0203)"]}')
})

it('shows a difference at the end of long bytes', () => {
  expect(formatValue(new Uint8Array(99))).not.toBe(formatValue(new Uint8Array(99).fill(1, 98)))
})

it('refuses other binary types, and bytes where JSON is recorded', () => {
  expect(() => copyPlain(new Int8Array(1), 'x')).toThrow('Use a Uint8Array')
  expect(() => copyJson([new Uint8Array()], 'the event')).toThrow('the event contains a byte array')
})

it.each([
  [Buffer.from('{"név":1}'), `'(10 bytes: {"név":1})'`],
  [Buffer.from('\0\0\0\x11{"type":"append"}'), expect.stringMatching(/^'\(21 bytes: ····\{"type":"append"\} #\w+\)'$/)],
  [Buffer.from('\x1b[2J and more text'), expect.stringMatching(/^"\(18 bytes: ·\[2J and more text #\w+\)"$/)],
  [Buffer.from('a'.repeat(5000)), expect.stringMatching(/^"\(5000 bytes: a{120}… #\w+\)"$/)],
  [Buffer.from('AB'), '"(2 bytes 4142: AB)"'],
  [Buffer.from([0xff, 0x41, 0x42, 0x43, 0]), '"(5 bytes ff41424300)"'],
  ['{"a":"b\\"c"}', String.raw`'{"a":"b\\"c"}'`],
])('a trace shows %j as text only if it is text', (value, shown) => {
  expect(formatValue(value)).toEqual(shown)
})
