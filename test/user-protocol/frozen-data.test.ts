import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { frozenCopy } from '../../src/user-protocol/frozen-data.ts'

const isDeeplyFrozen = (value) =>
  typeof value !== 'object' || value === null || (Object.isFrozen(value) && Object.values(value).every(isDeeplyFrozen))

test('a copy is frozen and has the text of its source, whatever the earlier copy was', async () => {
  const data = fc.letrec((tie) => ({
    value: fc.oneof({ maxDepth: 3 }, fc.constantFrom(0, 1, null), tie('list'), tie('record')),
    list: fc.array(tie('value'), { maxLength: 2 }),
    record: fc.dictionary(fc.constantFrom('a', 'b', '0', '__proto__'), tie('value'), { maxKeys: 2 }),
  })).value
  const property = fc.property(data, data, (earlier, value) => {
    const copy = frozenCopy(value, frozenCopy(earlier))
    expect([JSON.stringify(copy), isDeeplyFrozen(copy)]).toEqual([JSON.stringify(value), true])
  })
  await fc.assert(property, { seed: 1, numRuns: 2000 })
})

test('a copy shares the unchanged parts of the earlier one', () => {
  const earlier = frozenCopy({ log: [{ term: 1 }], term: 1 })
  expect(frozenCopy({ log: [{ term: 1 }], term: 2 }, earlier).log).toBe(earlier.log)
})
