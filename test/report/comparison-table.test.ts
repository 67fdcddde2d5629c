import { expect, test } from 'vitest'
import { githubStepSummary } from '../../src/report/formats/github-actions.ts'
import { textTables } from '../../src/report/formats/text-tables.ts'
import { tablesOf } from '../../src/report/run-tables.ts'
import { check, run, suite } from './result-fixtures.ts'

const requests = { total: 1000, served: 999, p50Ms: 2, p99Ms: 1500 }
const result = run(
  suite({ configuration: 'raft', requests, checks: [check({ name: 'linearizable' })] }),
  suite({ configuration: `dynamo r=1 w=1 racks=${'n1/'.repeat(30)}`, checks: [], verdicts: [] }),
)
const tables = tablesOf(result, 'text')

test('the table claims only what was checked and measured', () => {
  expect(tables[0]?.rows.map((row) => row.slice(2))).toEqual([
    ['linearizable', '99% of 1000', '2.0ms', '1.5s'],
    ['linearizable unknown', '–', '–', '–'],
  ])
  expect(githubStepSummary(result)).toContain('| raft | passed | linearizable | 99% of 1000 |')
})

test('a long configuration fits 80 columns', () => {
  expect(textTables(tables).filter(({ length }) => length > 80)).toEqual([])
})
