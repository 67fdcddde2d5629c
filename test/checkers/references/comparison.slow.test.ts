import { expect, test } from 'vitest'
import type { Checker } from '../../../src/checkers/checker.ts'
import { nothingLostChecker } from '../../../src/checkers/durability/nothing-lost.ts'
import { historyFileModels } from '../../../src/checkers/history-files/checkers-by-model.ts'
import { seededRandom } from '../../../src/protocol/random.ts'
import { describeComparisons } from './comparison.ts'
import { historyOf } from './generated-histories.ts'
import { linearizable } from './registers.ts'

const LIMITS = { timeMs: 20_000, configurations: 1_000_000 }

describeComparisons(25, 'unit')

test('set and lost-write checkers accept a correct single-copy store that deletes and re-adds elements', () => {
  const random = seededRandom('again')
  const met = { valid: 0, invalid: 0, unknown: 0 }
  for (let round = 0; round < 100; round++) {
    const asks = [
      { f: 'get' },
      { f: 'get' },
      { f: 'del' },
      { f: 'put', value: ',a' },
      { f: 'append', value: ',a' },
      { f: 'append', value: ',b' },
    ]
    const history = historyOf(
      { ...linearizable({ kinds: ['get'], answers: true }).store(random), ask: () => ({ key: 'x', ...random.pick(asks) }) },
      random,
    )
    for (const model of ['set', 'set-full', 'nothing-lost', 'kv']) {
      const { verdict, why } = (historyFileModels.get(model) as Checker).check(history, LIMITS)
      if (verdict === 'invalid') expect.fail(`${model}: ${why}\n${history.map((event) => JSON.stringify(event)).join('\n')}`)
      met[verdict]++
    }
  }
  expect(met.valid).toBeGreaterThan(100)
})

test('the lost-write checker accepts a correct store whose counters are also overwritten', () => {
  const random = seededRandom('counters')
  const { store } = linearizable({ kinds: ['get', 'put', 'del', 'cas', 'add', 'add', 'add'], answers: true })
  const verdicts = Array.from({ length: 2_000 }, () => nothingLostChecker.check(historyOf(store(random), random), LIMITS))
  expect(verdicts.filter(({ verdict }) => verdict === 'invalid')).toEqual([])
  expect(verdicts.filter(({ verdict }) => verdict === 'valid').length).toBeGreaterThan(200)
})
