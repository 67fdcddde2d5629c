/** Holds the other modes, sizes and settings to `fault-table.ts`. */
import { expect, test } from 'vitest'
import { modeTable } from '../../../src/modes/mode-table.ts'
import { describeAvailability } from './availability-tests.ts'
import { CORE_DESIGNS, OTHER_DESIGNS } from './fault-table.ts'

test('the table has every mode whose nodes run our code', () => {
  const listed = [...CORE_DESIGNS, ...OTHER_DESIGNS].map(({ settings }) => settings.mode)
  expect(new Set(listed)).toEqual(new Set(modeTable.filter(({ kind }) => kind !== 'external').map(({ name }) => name)))
})

for (const design of OTHER_DESIGNS) describeAvailability(design)
