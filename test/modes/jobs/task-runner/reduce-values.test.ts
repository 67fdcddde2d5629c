/** Tests that the values passed to reduce behave like an array, even when most of them have spilled to disk. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { groupLines, parseGroups } from '../../../../src/modes/jobs/mapreduce/map-reduce-functions.ts'
import { valuesByKey } from '../../../../src/modes/jobs/task-runner/disk-backed-values.ts'
import type { GroupLine } from '../../../../src/modes/jobs/task-runner/external-merge.ts'
import { folderWith } from './run-job.ts'

const path = join(folderWith({}), 'overflow')
const line = (key: string, values: readonly unknown[]): GroupLine => ({ key, values, text: JSON.stringify([key, values]) })
const numbers = (): number[] => Array.from({ length: 90 }, (_, i) => (i * 37) % 91)

/** Calls `use` with the values stored three per line, where only the first line is in memory and the rest are on disk. */
function paged<T>(values: readonly T[], use: (values: T[]) => unknown): unknown {
  const lines = Array.from({ length: values.length / 3 }, (_, i) => line('é', values.slice(3 * i, 3 * i + 3)))
  const keys = valuesByKey([...lines, line('next', [7])].values(), path, 1)
  const first = keys.next().value as [string, T[]]
  expect(existsSync(path)).toBe(true)
  const result = structuredClone(use(first[1]))
  expect([...keys]).toEqual([['next', [7]]])
  expect(existsSync(path)).toBe(false)
  return result
}

test.each<(values: number[]) => unknown>([
  (values) => [values.length, Array.isArray(values), values[0], values[50], values[90], values.at(-1)],
  (values) => [[...values], [...values]],
  (values) => values.reduce((a, b) => a + b),
  (values) => values.filter((n) => n > 40).map(String),
  (values) => [values.join(), values.indexOf(5), values.slice(-4), JSON.stringify(values)],
  (values) => [...values.sort((a, b) => a - b)],
  (values) => [values.pop(), values.shift(), values.push(1), values.length, [...values]],
  (values) => Object.keys(values),
  ([first]) => first,
])('paged values behave like a plain array: %s', (use) => {
  expect(paged(numbers(), use)).toEqual(use(numbers()))
})

test('a mutation of a value that is paged to disk is never lost silently', () => {
  const objects = (): { n: number }[] => numbers().map((n) => ({ n }))
  const total = (values: { n: number }[]): number => values.reduce((sum, { n }) => sum + n, 0)
  expect(paged(objects(), (values) => total(values) + total(values))).toBe(2 * total(objects()))
  const changeAndRead = (values: { n: number }[]): number => {
    for (const value of values) value.n++
    return total(values)
  }
  expect(() => paged(objects(), changeAndRead)).toThrow('Modify a copy')
})

test('the values of a frequent key are split over lines of bounded length', () => {
  const lines = [...groupLines(['the', Array.from({ length: 50_000 }, (_, i) => String(i))])]
  expect(Math.max(...lines.map(({ length }) => length))).toBeLessThan(33_000)
  expect(parseGroups(lines.join('')).flatMap(([, values]) => values)).toEqual(Array.from({ length: 50_000 }, (_, i) => i))
})
