import { Readable } from 'node:stream'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { checkHistoryBytes } from '../../../src/checkers/history-files/check-file.ts'
import { historyFileModels } from '../../../src/checkers/history-files/checkers-by-model.ts'
import { withFailAdvice, witnessRestsOnFail } from '../../../src/checkers/history-files/fail-advice.ts'
import { SeenWrites } from '../../../src/checkers/history-files/seen-writes.ts'
import { StepTableReader } from '../../../src/checkers/history-files/step-table-reader.ts'
import { CompactValueTable } from '../../../src/checkers/linearizability/compact-value-table.ts'
import { BUILT_IN_KV } from '../../../src/checkers/linearizability/register-model.ts'
import type { HistoryEvent } from '../../../src/history/event-types.ts'
import { importHistory, importPacked } from '../../../src/history/formats/history-importer.ts'
import type { DraftEvent } from '../../../src/history/formats/normalization/event-order.ts'
import { seededRandom } from '../../../src/protocol/random.ts'
import { quickOr } from '../../quick-tier.ts'
import { randomHistory } from '../linearizability/random-history.ts'

const LIMITS = { timeMs: Number.POSITIVE_INFINITY, configurations: 1_000_000 }

function fileOf(entries: readonly object[]): Readable {
  return Readable.from([entries.map((entry) => `${JSON.stringify(entry)}\n`).join('')])
}

function operation(process: number, f: string, argument: unknown, result = argument): object[] {
  return [
    { process, type: 'invoke', f, value: argument },
    { process, type: 'ok', f, value: result },
  ]
}

function importSteps(entries: readonly object[]) {
  return importPacked(fileOf(entries), 'h', (eventAt) => new StepTableReader(BUILT_IN_KV, eventAt))
}

describe('a register history that is read into a table', () => {
  it('gets the same verdict and witness as one that is held as objects', async () => {
    const seen = { valid: 0, invalid: 0, unknown: 0 }
    for (let seed = 1; seed <= quickOr(18, 90); seed++) {
      const random = seededRandom(seed)
      const events = [1, '1'].slice(0, random.between(1, 2)).flatMap((key) =>
        randomHistory(random, {
          operations: random.between(1, 20),
          clients: random.between(1, 4),
          mix: ['get', 'get', 'put', 'cas', 'cas', 'del'].slice(0, random.between(3, 6)),
          values: random.pick(['unique', 3] as const),
          unknown: 0.15,
          spoilt: 0.2,
        }).map((event) => ({ ...event, process: `${typeof key}-${event.process}`, key: event.type === 'invoke' ? key : null })),
      )
      const timeAt = (at: number) => [undefined, at, `${10n ** 18n + BigInt(at)}`][seed % 3]
      const entries = [...events.map((event, at) => ({ ...event, time: timeAt(at) })), { type: 'fault', time: timeAt(-5) }]
      expect(await importSteps(entries)).toHaveProperty('result')
      const model = random.pick(['kv', 'cas-register', 'cas-register-strict'])
      const { notes: _, ...verdict } = await checkHistoryBytes(fileOf(entries), 'h', model, LIMITS)
      const objects = (await importHistory(fileOf(entries), 'h')).events as readonly HistoryEvent[]
      const { check, semantics } = historyFileModels.get(model)
      const direct = SeenWrites.of(objects, semantics).weigh(check(objects, LIMITS))
      expect(JSON.stringify(verdict), `seed ${seed}`).toBe(JSON.stringify(witnessRestsOnFail(direct) ? withFailAdvice(direct) : direct))
      seen[verdict.verdict] += 1
    }
    expect(Math.min(seen.valid, seen.invalid)).toBeGreaterThan(quickOr(2, 15))
  })

  it.each([
    ['a read of the empty string', operation(0, 'read', null, '')],
    ['times on only some lines', operation(0, 'write', 1).map((entry, at) => (at === 0 ? entry : { ...entry, time: 5 }))],
    ['a number that is read as text', [...operation(0, 'write', 1), ...operation(0, 'read', null, '1')]],
    ['a write without a value', operation(0, 'write', null, 1)],
    ['a cas without a pair', operation(0, 'cas', 1)],
    ['keys inside values', operation(0, 'read', [1, null])],
    ['a completion without an invocation', operation(0, 'write', 1).slice(1)],
    ['two pending operations in a process', [1, 2].map((value) => ({ process: 0, type: 'invoke', f: 'write', value }))],
    ['a completion for another key', operation(0, 'write', 1).map((entry, key) => ({ ...entry, key }))],
    [
      'lines out of the order of time',
      [...operation(0, 'write', 1), ...operation(1, 'read', null, 1)].map((entry, at) => ({ ...entry, time: [3, 4, 1, 2][at] })),
    ],
  ])('is imported as objects if it has %s', async (_, entries) => {
    expect(await importSteps(entries)).toEqual(await importHistory(fileOf(entries), 'h'))
  })

  it('keeps the notes on how the file was read', async () => {
    const entries = [1, 2, 3, 4].flatMap((value) => operation(value < 3 ? 0 : 1, 'write', value))
    const { verdict, notes } = await checkHistoryBytes(fileOf([...entries, { process: 'nemesis', type: 'info' }]), 'h', 'register')
    expect(verdict).toBe('unknown')
    expect(notes).toEqual([expect.stringContaining('are grouped'), expect.stringContaining('1 line of nemesis')])
  })
})

describe('packed events', () => {
  async function expectSameImport(entries: readonly object[]): Promise<void> {
    const unpacked = await importPacked(fileOf(entries), 'h', () => ({ add: () => true, finish: () => null }))
    const direct = await importHistory(fileOf(entries), 'h')
    expect(JSON.stringify(unpacked)).toBe(JSON.stringify(direct))
    const packed = await importPacked(fileOf(entries), 'h', (eventAt) => ({ add: () => true, finish: () => eventAt }))
    if (!('result' in packed)) throw new Error('the events were unpacked')
    // Only `importHistory` copies keys to completions.
    const withoutKey = (event: DraftEvent) => JSON.stringify({ ...event, key: event.type === 'invoke' && event.key })
    expect(direct.events.map((_, at) => withoutKey(packed.result(at)))).toEqual(direct.events.map(withoutKey))
  }

  it('unpack to the same events, with properties in the same order', async () => {
    const entry = fc.record(
      {
        process: fc.oneof(fc.nat(), fc.constant('alice')),
        type: fc.constantFrom('invoke', 'ok', 'fail', 'info'),
        f: fc.constant('put'),
        key: fc.oneof(fc.string(), fc.nat()),
        value: fc.oneof(fc.jsonValue({ maxDepth: 2 }), fc.maxSafeInteger(), fc.constant(JSON.parse('{"__proto__":{"a":1}}'))),
        was: fc.constantFrom('', 'é😀', '\ud800', null),
        client: fc.string(),
        lineage: fc.record({ seen: fc.array(fc.string()) }),
      },
      { requiredKeys: ['process', 'type', 'f', 'value'] },
    )
    await fc.assert(fc.property(fc.array(entry, { maxLength: 6 }), expectSameImport), { numRuns: 25 })
  })

  it('span several pages', () =>
    expectSameImport(
      Array.from({ length: 2100 }, (_, at) => ({ process: 0, type: 'ok', f: 'put', value: 'é'.repeat(at % 300), time: at })),
    ))
})

it('the compact value table gives one id to each value, and returns the value of an id', () => {
  const values = [null, '', 'null', '\0', '\0\0', '\uffff\uffff', ...Array.from({ length: 6000 }, (_, at) => `${at}`.padEnd(at % 70, 'x'))]
  const table = new CompactValueTable()
  const internAll = (): number[] => values.map((value) => table.intern(value))
  const ids = internAll()
  expect(ids.every((id, at) => id === at)).toBe(true)
  expect(internAll().join()).toBe(ids.join())
  expect(ids.map((id) => table.valueAt(id))).toEqual(values)
  expect([table.find('null'), table.find('missing')]).toEqual([2, -1])
})
