import { expect, test } from 'vitest'
import { githubStepSummary } from '../../src/report/formats/github-actions.ts'
import { toJson } from '../../src/report/formats/json.ts'
import { textTables } from '../../src/report/formats/text-tables.ts'
import { comparisonSections } from '../../src/report/page/sections/comparison.ts'
import { parseRunResult } from '../../src/report/recording/result-reader.ts'
import type { SuiteResult } from '../../src/report/result.ts'
import { tablesOf } from '../../src/report/run-tables.ts'
import { check, run, suite } from './result-fixtures.ts'

const NONE = { count: 0, atLeast: 0 }
const latencies = { p50: { ms: 2 }, p99: { ms: 1500 }, 'p99.9': { ms: 1600 }, mean: { ms: 30 } }
const period = (name, fields = {}) => ({
  ...{ name, isPartial: false, due: 1000, sent: 1000, served: 999, staleReads: NONE, lostWrites: NONE, zones: [] },
  ...{ latency: { read: latencies, write: latencies, all: latencies }, ...fields },
})
const figures = (whole = {}, fields = {}) => ({
  ...{ whole: period(null, whole), periods: [], latencies: ['p50', 'p99'] },
  ...fields,
})
const result = run(
  suite({ configuration: 'raft', figures: figures(), checks: [check({ name: 'linearizable' })], historyVerdicts: [] }),
  suite({ configuration: `dynamo r=1 w=1 racks=${'n1/'.repeat(30)}`, configurationChanges: ['r=2'], checks: [], verdicts: [] }),
)
const tables = tablesOf(result, 'text')

const tableOf = (...suites) => tablesOf(run(...suites.map((own) => suite({ configuration: 'dynamo', checks: [], ...own }))), 'text')[0]
const cellsOf = ({ head, rows }) => rows.map((row) => Object.fromEntries(head.map((name, at) => [name, row[at]])))
const rowOf = (...rounds: readonly Partial<SuiteResult>[]) => cellsOf(tableOf(...rounds))[0]

test('the table claims only what was checked and measured', () => {
  expect(tables[0]?.rows.map((row) => row.slice(1))).toEqual([
    ['linearizable', '99.9% of 1000', '2.0ms', '2.0ms', '1.5s', '1.5s', '0', '0'],
    ['linearizable unknown', '–', '–', '–', '–', '–', '–', '–'],
  ])
  expect(githubStepSummary(result)).toContain('| raft | linearizable | 99.9% of 1000 |')
})

test('a column that is the same in every row is stated once', () => {
  const table = tableOf({ figures: figures() }, { configuration: 'raft', figures: figures({ staleReads: { count: 3, atLeast: 3 } }) })
  expect(table.head).toEqual(['configuration', 'stale reads'])
  expect(table.constants).toContainEqual({ name: 'lost writes', cell: '0' })
  expect(textTables([table]).join(' ')).toContain('served 99.9% of 1000')
})

test('long names and wide figures fit 80 columns', () => {
  const slow = (ms) => ({ p50: { ms, isLowerBound: true }, p99: { ms, isLowerBound: true } })
  const wide = (name, ms) => {
    const unknown = { count: null, atLeast: 0 }
    const latency = { read: slow(ms), write: slow(ms), all: {} }
    return period(name, {
      due: 123_456,
      served: ms,
      undecided: 9_999,
      latency,
      throughput: { answers: ms, unsent: ms, seconds: 1 },
      reads: { due: 9, sent: 9, served: 1, undecided: 1 },
      writes: { due: 9, sent: 9, served: 7, undecided: 1 },
      staleReads: unknown,
      lostWrites: unknown,
      isPartial: true,
    })
  }
  const periods = [period('calm'), wide('a name of 24 characters.', 100_000)]
  const names = ['dynamo n=6 r=local w=local quorum=strict', 'raft']
  const table = tableOf(...names.map((configuration) => ({ configuration, figures: figures({}, { periods }) })))
  expect(table.rows).toHaveLength(4)
  expect(textTables([...tables, table]).filter(({ length }) => length > 80)).toEqual([])
})

test('a stored result gives the same table', () => {
  expect(tablesOf(parseRunResult(toJson(result)) ?? run(), 'text')).toEqual(tables)
})

test('a row names what the lab changed', () => {
  expect(rowOf({ configuration: 'dynamo r=3', configurationChanges: ['r=1'] }).configuration).toMatch(/^dynamo r=3 .*r=1/)
})

test('the share covers all rounds, and is 100% only if every request was served', () => {
  const after = (served) => rowOf({ figures: figures({ due: 9000, served: 9000 }) }, { figures: figures({ served }) }).served
  expect([1000, 999, 0].map(after)).toEqual(['100% of 10000', '99.9% of 10000', '90% of 10000'])
})

test('what the load could not send makes a figure a range', () => {
  const latency = {
    read: { p50: { ms: 900, leastMs: 2 }, p99: { ms: 0, isLowerBound: true } },
    write: { p50: { ms: 21, leastMs: 20 } },
    all: {},
  }
  const whole = { sent: 800, served: 700, undecided: 250, latency, throughput: { answers: 800, unsent: 200, seconds: 10 } }
  expect(rowOf({ figures: figures(whole, { deadlinesMs: [200] }) })).toMatchObject({
    'served in 200ms': '70–95% of 1000',
    'answers/s': '80–100',
    'read p50': '2.0ms–900ms',
    'write p50': '21ms',
    'read p99': 'unknown',
  })
})

test('reads and writes get shares of their own only if these differ', () => {
  const service = (served) => ({ due: 500, sent: 500, served })
  expect(rowOf({ figures: figures({ reads: service(500), writes: service(0) }) })).toMatchObject({
    'reads served': '100%',
    'writes served': '0%',
  })
  expect(rowOf({ figures: figures({ reads: service(500), writes: service(490) }) })).not.toHaveProperty('reads served')
})

test('requests without due times get no share', () => {
  expect(rowOf({ figures: figures({ due: null, served: 1000 }) }).served).toBe('1000/1000 sent')
})

test('a count that one round cannot tell is unknown, or a lower bound', () => {
  const unknown = { figures: figures({ staleReads: { count: null, atLeast: 0 }, lostWrites: { count: null, atLeast: 2 } }) }
  expect(rowOf({ figures: figures() }, unknown)).toMatchObject({ 'stale reads': 'unknown', 'lost writes': '2+' })
})

test('data that was lost outside all periods gets a row', () => {
  const periodsOf = (whole) =>
    cellsOf(tableOf({ figures: figures(whole, { periods: [period('a'), period('b')] }) })).map((row) => row.period)
  expect(periodsOf({})).toEqual(['a', 'b'])
  expect(periodsOf({ lostWrites: { count: 1, atLeast: 1 } })).toEqual(['a', 'b', 'whole run'])
})

test('a table explains its row for the whole run only beside rows for periods', () => {
  const lost = { lostWrites: { count: 1, atLeast: 1 } }
  const notesOf = (periods) => tableOf({ figures: figures(lost, { periods }) }).notes.join()
  expect(notesOf([period('a')])).toContain('whole run')
  expect(notesOf([])).not.toContain('whole run')
})

test('a lab chooses the four columns of Table 2 of the Dynamo paper', () => {
  const { head } = tableOf({ figures: figures({}, { latencies: ['p99.9', 'mean'] }) })
  expect(head.slice(4, -2)).toEqual(['read p99.9', 'write p99.9', 'read mean', 'write mean'])
})

test('the report draws each configuration with a shape for its data, and divides the figures by zone', () => {
  const zones = [period(null, { zone: 'eu', served: 10 }), period(null, { zone: 'us' })]
  const three = { count: 3, atLeast: 3 }
  const wholes = [{ zones }, { staleReads: three }, { staleReads: three, lostWrites: three }, { lostWrites: { count: null, atLeast: 0 } }]
  const { source } = comparisonSections(wholes.map((whole, at) => suite({ configuration: `c${at}`, figures: figures(whole) })))
  const shapes = source.matchAll(/<title>(c\d):.*?class="data-(\w+)"/g).map(([, name, data]) => [name, data])
  expect(Object.fromEntries(shapes)).toEqual({ c0: 'intact', c1: 'stale', c2: 'lost', c3: 'unknown' })
  expect(source).toContain('<th scope="row">eu</th><td class="number">1% of 1000</td>')
})

const valid = [{ name: 'linearizable', verdict: 'valid' }] as const
const invalid = [{ name: 'linearizable', verdict: 'invalid' }] as const

test('the verdict on the whole history outranks a check during the lab', () => {
  expect(rowOf({ verdicts: valid, historyVerdicts: invalid }).verdict).toBe('not linearizable')
  expect(rowOf({ verdicts: invalid, historyVerdicts: valid }).verdict).toBe('linearizable')
  expect(rowOf({ checks: [check({ name: 'termination' })], historyVerdicts: [] }).verdict).toBe('unknown')
})

test('a table says why a history that no check has judged is unknown', () => {
  const notesOf = (historyVerdicts: SuiteResult['verdicts']): string | undefined =>
    tablesOf(run(suite({ configuration: 'raft', checks: [], historyVerdicts })), 'text')[0]?.notes?.join()
  expect(notesOf([])).toContain('checks: none')
  expect(notesOf(valid)).not.toContain('checks: none')
})

test('a result without verdicts on the whole history shows only what is certain', () => {
  expect(rowOf({ verdicts: valid }).verdict).toBe('linearizable unknown')
  expect(rowOf({ checks: [check({ name: 'termination' })], verdicts: [] }).verdict).toBe('unknown')
  expect(rowOf({ verdicts: invalid }).verdict).toBe('not linearizable')
  expect(rowOf({ verdicts: invalid, earlier: ['before-reset'] }).verdict).toBe('linearizable unknown')
})

test.each([
  [1, {}],
  [99, { p50: '2.0ms' }],
  [100, { p50: '2.0ms', p99: '1.5s' }],
])('the result of an earlier release with %i served requests shows what it has', (served, percentiles) => {
  const requests = { total: 1000, served, p50Ms: 2, p99Ms: 1500, measuredMs: 9000, unservedMs: 0 }
  const [table] = tablesOf(parseRunResult(toJson(run(suite({ configuration: 'raft', requests })))), 'text')
  const { configuration, result, verdict, ...shown } = cellsOf(table)[0]
  expect(shown).toEqual({ served: `${served}/1000 sent`, ...percentiles, 'stale reads': 'unknown', 'lost writes': 'unknown' })
})
