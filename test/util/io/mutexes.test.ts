import { setImmediate as nextTurn } from 'node:timers/promises'
import { Mutex } from 'async-mutex'
import { expect, test } from 'vitest'
import { KeyedMutex, runWhenUnlocked } from '../../../src/util/io/mutexes.ts'

test('work waits for all holders of a mutex, unless it is aborted', async () => {
  const mutex = new Mutex()
  let finished = 0
  const hold = async (): Promise<void> => {
    await nextTurn()
    finished++
  }
  void mutex.runExclusive(hold)
  const waiting = runWhenUnlocked(mutex, async () => finished)
  void mutex.runExclusive(hold)
  expect(await runWhenUnlocked(mutex, async () => finished, AbortSignal.abort())).toBeNull()
  expect(await waiting).toBe(2)
})

test('keys in any order, or repeated, cause no deadlock, and other keys do not wait', async () => {
  const mutex = new KeyedMutex()
  const log: string[] = []
  const task = (keys: string): Promise<void> =>
    mutex.runExclusive([...keys], async () => {
      log.push(`+${keys}`)
      await nextTurn()
      log.push(`-${keys}`)
    })
  await Promise.all(['ab', 'ba', 'aa', 'c'].map(task))
  expect(log.filter((step) => !step.endsWith('c'))).toEqual(['+ab', '-ab', '+ba', '-ba', '+aa', '-aa'])
  expect(log.indexOf('+c')).toBeLessThan(log.indexOf('-ab'))
})
