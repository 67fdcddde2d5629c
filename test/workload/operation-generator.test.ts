import { describe, expect, test } from 'vitest'
import { OperationGenerator, type OperationGeneratorOptions } from '../../src/workload/load/operation-generator.ts'
import type { GeneratedOperation } from '../../src/workload/types.ts'

const base: OperationGeneratorOptions = { endpoint: 'l1', keys: 3, mix: { put: 40, get: 50, cas: 10 }, seed: '7', epoch: 1 }

function choices(count: number, options: Partial<OperationGeneratorOptions> = {}): GeneratedOperation[] {
  const workload = new OperationGenerator({ ...base, ...options })
  return Array.from({ length: count }, () => workload.next(options.endpoint ?? 'l1'))
}

function written({ f, value }: GeneratedOperation): string[] {
  if (f === 'cas') return value === null || typeof value === 'string' ? [] : [value[1] ?? '']
  return (f === 'put' || f === 'append') && typeof value === 'string' ? [value] : []
}

test('no value is written twice, by any client, in any load of a run', () => {
  const mix = { put: 1, cas: 1, append: 1 }
  const all = ['l1', 'l2', 'l11'].flatMap((client) => [1, 2, 11].flatMap((epoch) => choices(500, { endpoint: client, epoch, mix })))
  const values = all.flatMap(written)
  expect(new Set(values).size).toBe(values.length)
  expect(values.length).toBe(4_500)
})

test('the same seed generates the same operations, and another client gets different ones', () => {
  expect(choices(50)).toEqual(choices(50))
  expect(choices(50, { endpoint: 'l2' }).map(({ key }) => key)).not.toEqual(choices(50).map(({ key }) => key))
})

test('follows the operation mix and uses every key', () => {
  const all = choices(5_000)
  const share = (f: string): number => all.filter((choice) => choice.f === f).length / all.length
  expect(share('put')).toBeCloseTo(0.4, 1)
  expect(share('get')).toBeCloseTo(0.5, 1)
  expect(share('cas')).toBeCloseTo(0.1, 1)
  expect([...new Set(all.map(({ key }) => key))].sort()).toEqual(['k1', 'k2', 'k3'])
})

test('a hot key gets its share, and the others the rest', () => {
  const all = choices(10_000, { keys: 10, spread: { hot: 0.5, zipf: false } })
  const share = (key: string): number => all.filter((choice) => choice.key === key).length / all.length
  expect(share('k1')).toBeCloseTo(0.55, 1)
  expect(share('k7')).toBeCloseTo(0.05, 2)
})

test('with a Zipf distribution, the first key is the most frequent and every key is used', () => {
  const all = choices(20_000, { keys: 10, spread: { hot: 0, zipf: true } })
  const counts = Array.from({ length: 10 }, (_, i) => all.filter(({ key }) => key === `k${i + 1}`).length)
  expect(counts.reduce((sum, count) => sum + count, 0)).toBe(20_000)
  expect(counts.every((count, i) => count > 0 && (i === 0 || count < (counts[i - 1] ?? 0)))).toBe(true)
  expect((counts[0] ?? 0) / (counts[9] ?? 1)).toBeGreaterThan(5)
})

test('numbers, lists and text use separate keys, and all are read', () => {
  const all = choices(3_000, { mix: { put: 1, add: 1, append: 1, get: 3 } })
  const families = (f: string): string[] => [...new Set(all.filter((c) => c.f === f).map(({ key }) => key.replace(/\d.*$/, '')))].sort()
  expect(families('add')).toEqual(['sum'])
  expect(families('append')).toEqual(['list'])
  expect(families('get')).toEqual(['k', 'list', 'sum'])
})

describe('the expected value of a cas', () => {
  const only = (): OperationGenerator => new OperationGenerator({ ...base, keys: 1, mix: { cas: 1 } })
  const old = (choice: GeneratedOperation): unknown => (Array.isArray(choice.value) ? choice.value[0] : undefined)

  test('is null at first, then the value it last wrote', () => {
    const workload = only()
    const first = workload.next('l1')
    expect(old(first)).toBeNull()
    workload.recordResult('l1', first, { id: 1, outcome: 'ok', attempts: 1 })
    expect(old(workload.next('l1'))).toBe(written(first)[0])
  })

  test('is the value returned by the last conflict', () => {
    const workload = only()
    workload.recordResult('l1', workload.next('l1'), { id: 1, outcome: 'fail', code: 'conflict', was: 'theirs', attempts: 1 })
    expect(old(workload.next('l1'))).toBe('theirs')
  })

  test('does not come from a write whose outcome is unknown', () => {
    const workload = only()
    workload.recordResult('l1', workload.next('l1'), { id: 1, outcome: 'info', code: 'timeout', attempts: 1 })
    expect(old(workload.next('l1'))).toBeNull()
  })
})
