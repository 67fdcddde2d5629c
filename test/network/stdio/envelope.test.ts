import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { parseEnvelope } from '../../../src/network/stdio/envelope.ts'

describe('parseEnvelope', () => {
  it('returns the same compact body for any key order and spacing', async () => {
    const values = fc.dictionary(fc.string(), fc.array(fc.oneof(fc.string(), fc.integer(), fc.boolean())))
    const order = fc.shuffledSubarray(['src', 'dest', 'body', 'id'], { minLength: 4 })
    const property = fc.property(values, order, fc.boolean(), fc.constantFrom('', ' ', '\t '), (value, keys, hasId, space) => {
      const body = `{"type":"t", "body":${JSON.stringify(value, null, space)},"n":9007199254740993,"f":1.0}`
      const texts: Record<string, string> = { src: '"n1"', dest: '"lin-kv"', body, id: '7' }
      const members = keys.filter((key) => hasId || key !== 'id').map((key) => `"${key}":${space}${texts[key]}`)
      const compact = `{"type":"t","body":${JSON.stringify(value)},"n":9007199254740993,"f":1.0}`
      expect(parseEnvelope(`{${members.join(`,${space}`)}}`)).toEqual({ src: 'n1', dest: 'lin-kv', body: compact, type: 't' })
    })
    await fc.assert(property, { numRuns: 300 })
  })

  it.each([
    ['{"9": 1, "10": [1, 2], "2": {}}', '{"9":1,"10":[1,2],"2":{}}'],
    ['[18446744073709551617, -0, -10]', '[18446744073709551617,0,-10]'],
    ['[1.50, 1e3, -0.0, 0.001, 0.0001, 1e+21, 1703632475.125, 1e999]', '[1.5,1000.0,-0.0,0.001,1.0E-4,1.0E21,1.703632475125E9,1e999]'],
    [String.raw`["\u003c\u00e9\/", "a \" 1.50 \\", "\n"]`, String.raw`["<é/","a \" 1.50 \\","\n"]`],
  ])('spells %s as Maelstrom does', (sent, received) => {
    expect(parseEnvelope(`{"src":"a","dest":"b","body":{"x":${sent}}}`)).toMatchObject({ body: `{"x":${received}}` })
  })

  it('accepts a line that ends with a carriage return', () => {
    expect(parseEnvelope('{"src":"a","dest":"b","body":{}}\r')).toMatchObject({ body: '{}', type: '' })
  })

  it.each([
    ['', 'it is empty'],
    ['starting up', 'it is not JSON'],
    ['{"src":"a","dest":"b","body":{"x":}}', 'it is not JSON'],
    ['{"src":"a","dest":"b","body":{}}{"src":"a","dest":"b","body":{}}', 'newline between two messages'],
    ['[1]', 'not a JSON object'],
    ['{"src":null,"dest":"b","body":{}}', 'its src is null'],
    ['{"src":"a","src":"b","body":{}}', 'it has no dest'],
    ['{"src":"a","dest":"b","body":[]}', 'its body is not an object'],
    ['{"src":"a","dest":"b","body":{},"id":"7"}', 'its id is not an integer'],
    ['{"src":"a","dest":"b","body":{},"extra":{}}', 'the key "extra"'],
  ])('rejects %j', (line, reason) => expect(parseEnvelope(line)).toContain(reason))
})
