import { expect, test } from 'vitest'
import { BUDGET_SECONDS, secondsOfCi, unrecorded } from './budget.mjs'
import { grownFiles, measuredSeconds, readDurations } from './durations.mjs'
import { deepPaths } from './slices.mjs'
import { testFiles } from './tiers.mjs'

const files = testFiles('.', ['quick', 'slow'])
const durations = readDurations('.')

test('each slow file has a recorded time', () => {
  expect(unrecorded(files, durations), 'Record them with: npm test -- --record FILE…').toEqual([])
})

test('CI is within its budget', () => {
  const advice = 'Make tests cheaper, or move further cases to the deep round, and record their files again: see test/README.md'
  expect(secondsOfCi(files, deepPaths('.'), durations), advice).toBeLessThanOrEqual(BUDGET_SECONDS)
})

test('the sum has the parts, the files and the longest slice', () => {
  const recorded = new Map(Object.entries({ lint: { ci: 1 }, a: { ci: 20, deep: 50 }, b: { deep: 70 }, deleted: { ci: 400 } }))
  expect(secondsOfCi(['a', 'instant'], ['a', 'b'], recorded)).toBe(91)
})

test('a new slow file is found, and a new quick one needs no record', () => {
  expect(unrecorded(['test/new.slow.test.ts', 'test/new.test.ts'], durations)).toEqual(['test/new.slow.test.ts'])
})

test('a slower machine changes no record, but a file that has grown does', () => {
  const recorded = new Map(Array.from({ length: 30 }, (_, at) => [`${at}`, { ci: 10 }]))
  const times = [...recorded.keys()].map((file) => ({ file, ms: file === '7' ? 90_000 : 30_000 }))
  const steps = [{ name: 'slow-e2e', isDeep: false, durations: times }]
  expect([...measuredSeconds(steps, 'ci', recorded)].filter(([, seconds]) => seconds !== 10)).toEqual([['7', 30]])
  expect(grownFiles(steps, recorded)).toEqual(['7'])
})
