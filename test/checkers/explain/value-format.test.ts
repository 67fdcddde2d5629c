import { expect, it } from 'vitest'
import { formatHistoryValue } from '../../../src/checkers/explain/value-format.ts'

it('tells a long value from the same value after an append', () => {
  const list = 'item;'.repeat(30)
  expect(formatHistoryValue(`${list}last;`)).toMatch(/^item;.*….*last;$/)
  expect(formatHistoryValue(list)).toHaveLength(41)
})
