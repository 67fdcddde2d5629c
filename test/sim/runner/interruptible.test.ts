import { expect, test } from 'vitest'
import { type Interruptible, runAtOnce, runWithPauses } from '../../../src/sim/runner/interruptible.ts'

function* counting(done: number[], onStep = (_step: number): void => {}): Interruptible<string> {
  for (const step of [1, 2, 3]) {
    done.push(step)
    onStep(step)
    yield
  }
  return 'result'
}

test('work without a signal finishes', async () => {
  expect(runAtOnce(counting([]))).toBe('result')
  expect(await runWithPauses(counting([]))).toBe('result')
})

test('work ends at its first yield after an abort, and does not begin after one', async () => {
  const abort = new AbortController()
  const done: number[] = []
  const work = counting(done, (step) => step === 2 && abort.abort())
  expect(await runWithPauses(work, abort.signal)).toBeNull()
  expect(await runWithPauses(counting(done), abort.signal)).toBeNull()
  expect(done).toEqual([1, 2])
})
