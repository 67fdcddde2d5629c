import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { checkHistoryBytes } from '../../../src/checkers/history-files/check-file.ts'
import type { ModelOptions } from '../../../src/checkers/history-files/model-options.ts'
import { checkTransactionBytes } from '../../../src/checkers/transactions/check-transaction-file.ts'
import { TRANSACTION_KINDS } from '../../../src/checkers/transactions/consistency-models.ts'
import { BadHistory } from '../../../src/history/bad-history-error.ts'
import { renderHistoryPage } from '../../../src/report/page/history-page.ts'
import { publishedCorpora } from '../history-files/corpora.ts'
import { concurrent, LIMITS, sequential, toEvents } from './histories.ts'

const checkText = (text: string, model = 'list-append', options: ModelOptions = {}) =>
  checkHistoryBytes(Readable.from([text]), 'h', model, LIMITS, options)
const jsonLines = (entries: readonly unknown[]): string => entries.map((entry) => `${JSON.stringify(entry)}\n`).join('')
const invoke = (value: unknown, process = 0) => ({ process, type: 'invoke', f: 'txn', value })

describe('file formats', () => {
  const staleRead = toEvents(sequential('append x 1', 'r x []'))
  const rows = [
    ['0', 'invoke', '[[:append :x 1]]'],
    ['0', 'ok', '[[:append :x 1]]'],
    ['1', 'invoke', '[[:r :x nil]]'],
    ['1', 'ok', '[[:r :x nil]]'],
  ]

  test.each([
    ['JSON Lines', jsonLines(staleRead)],
    ['a JSON list on one line', JSON.stringify(staleRead)],
    ['EDN', rows.map(([process, type, value]) => `{:process ${process}, :type :${type}, :f :txn, :value ${value}}\n`).join('')],
    [
      'history.txt',
      `${rows.map(([process, type, value]) => `${process}\t:${type}\t:txn\t${value}\n`).join('')}:nemesis\t:info\t:stop\tnil\n`,
    ],
  ])('a stale read is found in %s', async (_, text) => {
    const verdict = await checkText(text)
    expect(verdict.why).toMatch(/G-single-item-realtime .* T3 -rw-> T1 -realtime-> T3$/)
    expect(verdict.witness.map(({ type }) => type)).toEqual(['invoke', 'ok', 'invoke', 'ok'])
    expect((await checkText(text, 'list-append', { consistency: ['serializable'] })).verdict).toBe('valid')
  })

  test('concatenated logs of named clients are ordered by their times', async () => {
    const logs = (events: typeof staleRead) =>
      jsonLines(events.map((event) => ({ ...event, process: `c${event.process}` })).sort((a, b) => b.process.localeCompare(a.process)))
    const { verdict, witness } = await checkText(logs(staleRead))
    expect([verdict, witness[0]?.process]).toEqual(['invalid', 1])
    expect((await checkText(logs(toEvents(sequential('append x 1', 'r x [1]'))))).verdict).toBe('valid')
  })

  test('the report of a bare file draws the cycle', async () => {
    expect(renderHistoryPage('h', 'list-append', await checkText(jsonLines(staleRead)))).toMatch(
      /<figure>.*<svg.*T1 ended before T3 began/s,
    )
  })

  test.each([
    ['9007199254740993', '9007199254740992'],
    ['1.00000000000000001', '1'],
    ['1e-400', '0'],
  ])('on a long line, %s is not rounded to %s', async (exact, rounded) => {
    const text = jsonLines([{ ...invoke('STEPS'), node: 'n'.repeat(500) }]).replace(
      '"STEPS"',
      `[["append",1,${exact}],["append",1,${rounded}]]`,
    )
    await expect(checkText(text)).resolves.toMatchObject({ operations: 1 })
  })
})

describe('bad input', () => {
  test.each([
    ['h:4: the value 1 is written to key x here and by the transaction on line 1', toEvents(sequential('append x 1', 'append x 1'))],
    ['h:2: the value 1 is written to key x twice', toEvents(concurrent('append x 1; append x 1'))],
    ['h:2: a transaction is a list of steps', [invoke([]), invoke(3, 1)]],
    ['h:1: the step ["r", 1] must have three parts', [invoke([['r', 1]])]],
    ['h:1: the step ["r", null, null] has no key', [invoke([['r', null, null]])]],
    ['h:1: the step ["append", 1, null] writes null', [invoke([['append', 1, null]])]],
    ['h:1: the step ["w", 1, 1] must begin with r or append. For such steps, use the model rw-register', [invoke([['w', 1, 1]])]],
    ['h:2: the step ["r", "x", 5] must read a list or null', toEvents(concurrent('r x 5'))],
    ['h:2: this process begins a transaction while its last one, on line 1, is pending', [invoke([]), invoke([])]],
    ['h:1: this line is an answer (ok), but its process has no invoke line that waits for an answer', [{ ...invoke([]), type: 'ok' }]],
    [
      'h:2: this line has an earlier time',
      [
        { ...invoke([]), time: 5 },
        { ...invoke([]), type: 'ok', time: 4 },
      ],
    ],
  ])('%s', async (message, entries) => {
    await expect(checkText(jsonLines(entries))).rejects.toThrow(message)
  })

  test.each<[string, string, ModelOptions]>([
    ['there is no consistency model "acid". Choose one of: read-uncommitted', 'list-append', { consistency: ['acid'] }],
    ['there is no assumption "wfr". Choose one of: wfr-keys', 'rw-register', { assume: ['wfr'] }],
    ['wfr-keys is an assumption that applies only to the model rw-register', 'list-append', { assume: ['wfr-keys'] }],
    ['consistency is an option of list-append and rw-register, not of kv', 'kv', { consistency: ['serializable'] }],
  ])('%s', async (message, model, options) => {
    await expect(checkText('', model, options)).rejects.toThrow(message)
  })

  test('arbitrary steps give a verdict or an error that names the line', async () => {
    const value = fc.oneof(fc.nat(3), fc.array(fc.nat(3), { maxLength: 3 }), fc.jsonValue({ maxDepth: 1 }))
    const steps = fc.array(fc.tuple(fc.constantFrom('r', 'r', 'append', 'w'), fc.nat(1), value), { maxLength: 2 })
    const property = fc.property(fc.constantFrom(...TRANSACTION_KINDS), fc.array(steps, { maxLength: 3 }), async (kind, values) => {
      const entries = values.flatMap((one) => [invoke(one), { ...invoke(one), type: 'ok' }])
      const result = await checkText(jsonLines(entries), kind).catch((error: unknown) => error)
      if (result instanceof BadHistory) expect(result.line).toBeGreaterThan(0)
      else expect(result).toHaveProperty('why', expect.not.stringContaining('undefined'))
    })
    await fc.assert(property, { numRuns: 100 })
  })
})

interface Expectation {
  readonly brute: Readonly<Record<string, boolean>>
  readonly anomalies?: readonly string[]
  readonly assume?: readonly string[]
  readonly not?: readonly string[]
  readonly ok?: readonly string[]
}

const published = publishedCorpora()
describe.skipIf(published === null)("Elle's histories (skipped: no corpora found next to the project, set SPLITBRAIN_CORPORA)", () => {
  test.each(TRANSACTION_KINDS)('%s gives the expected verdicts and anomalies', async (kind) => {
    const read = (name: string): string => readFileSync(join(published ?? '', `elle-${kind}`, name), 'utf8')
    const expectations = Object.entries<Expectation>(JSON.parse(read('expect.json')))
    expect(expectations).not.toEqual([])
    for (const [name, { brute, anomalies = [], assume, not = [], ok = [] }] of expectations) {
      const run = (model: string, assume?: readonly string[]) =>
        checkTransactionBytes(Readable.from([read(`${name}.jsonl`)]), name, {
          kind,
          models: [model],
          limits: LIMITS,
          ...(assume && { assume }),
        })
      expect((await run('strict-serializable', assume)).anomalyTypes, name).toEqual(expect.arrayContaining([...anomalies]))
      for (const [model, holds] of Object.entries(brute))
        expect((await run(model)).verdict.verdict, `${name}, ${model}`).toBe(holds ? 'valid' : 'invalid')
      for (const model of [...not, ...ok])
        expect((await run(model, assume)).verdict.verdict, `${name}, ${model}`).toBe(ok.includes(model) ? 'valid' : 'invalid')
    }
  })
})
