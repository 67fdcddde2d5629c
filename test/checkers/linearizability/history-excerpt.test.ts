/** Tests keys with over 10,000 operations, where the search proves a violation from an excerpt of the history. */
import { expect, it } from 'vitest'
import { linearizabilityChecker } from '../../../src/checkers/linearizability/checker.ts'

/** Checks 10,000 sequential puts of 0, followed by events that are written as `process type f value`. */
function checkAfterPuts(...ending) {
  const puts = Array.from({ length: 10_000 }, () => ['0 invoke put 0', '0 ok put 0']).flat()
  const history = [...puts, ...ending].map((line, time) => {
    const [process, type, f, value = null] = line.split(' ')
    return { process: Number(process), type, f, key: 'x', value, time }
  })
  return linearizabilityChecker.check(history, { timeMs: Number.POSITIVE_INFINITY, configurations: 1_000_000 })
}

it("an add that overlaps the start of an excerpt keeps its result in the store's own format", () => {
  const ending = [
    ...['1 invoke add 1', '2 invoke get', '2 ok get 0', '1 ok add 1.0', '2 invoke get', '2 ok get 1.0'],
    ...['3 invoke add 1', '4 invoke add 1', '3 info add', '4 info add', '2 invoke get'],
  ]
  expect(checkAfterPuts(...ending, '2 ok get 3').verdict).toBe('valid')
  expect(checkAfterPuts(...ending, '2 ok get 4').verdict).toBe('invalid')
})
