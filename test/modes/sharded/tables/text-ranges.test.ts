import { expect, test } from 'vitest'
import { parseTableDefinitions } from '../../../../src/models/tables/definition-parser.ts'
import { fragmentsForRow } from '../../../../src/models/tables/table-row.ts'
import { buildTable } from '../../../../src/models/tables/table-schema.ts'

test.each([
  ['A..M | N..Z', 'Zoe', ['N..Z']],
  ['A..M | N..Z', 'Mia', ['A..M']],
  ['A..M | N..Z', 'N', ['N..Z']],
  ['A..M | N..Z', 'zoe', []],
  ['A..M | Mb..Z', 'Max', ['A..M']],
  ['A..M | Mb..Z', 'Mia', ['Mb..Z']],
  ['Europe | Asia', 'European', []],
  ['100..199 | 300..', '250', []],
])('with the ranges %s, the text %s belongs in %j', (ranges, who, expected) => {
  const [definition] = parseTableDefinitions(`people: id who, rows who: ${ranges}`)
  if (typeof definition !== 'object') throw new Error(`${ranges} is refused`)
  expect(fragmentsForRow(buildTable(definition, null), new Map([['who', who]])).map(({ name }) => name)).toEqual(expected)
})
