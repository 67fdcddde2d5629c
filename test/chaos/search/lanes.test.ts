import { setImmediate as nextTask } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { endingLane, openLanes, runLanes } from '../../../src/chaos/search/lanes.ts'

/** A lane of `runs` equal runs, each of which takes `tasks` turns of the event loop. It notes its runs in `log`. */
function lane(name, { runs, failsAt = -1, tasks = 1 }, log = []) {
  let done = 0
  let isRunning = false
  return {
    name,
    keepsThread: false,
    get position() {
      return done / runs
    },
    get endsSearch() {
      return done === failsAt
    },
    get isDone() {
      return done === runs || done === failsAt
    },
    get hasJob() {
      return !isRunning
    },
    async runJob() {
      isRunning = true
      for (let task = 0; task < tasks; task++) await nextTask()
      log.push(name)
      done++
      isRunning = false
    },
  }
}

const run = (lanes, jobs, signal = new AbortController().signal, onProgress = () => {}) => runLanes(lanes, { jobs, signal, onProgress })

test('the lanes take turns from the start, in proportion to their budgets', async () => {
  const log = []
  await run([lane('a', { runs: 4 }, log), lane('b', { runs: 2 }, log)], 1)
  expect(log.join('')).toBe('abaaba')
})

test.each([1, 2, 5])('on %i threads, the violation with the least position counts, although another is found sooner', async (jobs) => {
  const lanes = [lane('quick', { runs: 10, failsAt: 5 }), lane('slow', { runs: 10, failsAt: 4, tasks: 20 }), lane('sound', { runs: 10 })]
  await run(lanes, jobs)
  expect([endingLane(lanes).name, openLanes(lanes)]).toEqual(['slow', []])
})

test('an abort leaves lanes open', async () => {
  const stop = new AbortController()
  const lanes = [lane('a', { runs: 4 })]
  await run(lanes, 1, stop.signal, () => stop.abort())
  expect(openLanes(lanes)).toEqual(lanes)
})
