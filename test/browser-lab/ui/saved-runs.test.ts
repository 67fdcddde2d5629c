import { afterEach, describe, expect, it, vi } from 'vitest'
import { LIMITS } from '../../../src/browser-lab/run/recording.ts'
import { HistoryWriter } from '../../../src/browser-lab/ui/history-writer.ts'
import { LessonRuns, MAX_LESSON_RUNS } from '../../../src/browser-lab/ui/lesson-runs.ts'

afterEach(() => {
  vi.unstubAllGlobals()
  vi.useRealTimers()
})

describe('the stored runs of lessons', () => {
  const run = (fragment: string) => ({ fragment, labDigest: 1, isShared: false })
  function stubStorage(initial: string | null = null): void {
    const items = new Map<string, string>()
    vi.stubGlobal('localStorage', { getItem: (key: string) => items.get(key) ?? initial, setItem: items.set.bind(items) })
  }

  it('are bounded in number and in length', () => {
    stubStorage()
    const runs = new LessonRuns('/')
    for (let at = 0; at <= MAX_LESSON_RUNS; at++) runs.set(`l${at}`, run('x'))
    expect([runs.get('l0'), runs.get('l1')]).toEqual([null, run('x')])
    runs.set('long', run('x'.repeat(LIMITS.linkLength)))
    expect(runs.get(`l${MAX_LESSON_RUNS}`)).toBeNull()
  })

  it("keep another tab's newer run", () => {
    stubStorage()
    const [first, second] = [new LessonRuns('/'), new LessonRuns('/')]
    first.set('a', run('first'))
    second.set('a', run('second'))
    first.replace('a', run('first'), null)
    expect([first.get('a'), new LessonRuns('/other.html').get('a')]).toEqual([run('second'), null])
  })

  it.each(['{', '7', '[null,{"lesson":"a","run":{"fragment":3}}]'])('ignore the damaged text %s', (text) => {
    stubStorage(text)
    expect(new LessonRuns('/').get('a')).toBeNull()
  })
})

it("keeps two frames within Safari's limit on history writes, and loses neither a new entry nor the last state", () => {
  vi.useFakeTimers()
  const [pushState, replaceState] = [vi.fn(), vi.fn()]
  pushState.mockImplementationOnce(() => {
    throw new DOMException('too many writes', 'SecurityError')
  })
  vi.stubGlobal('history', { pushState, replaceState })
  const writer = new HistoryWriter()
  for (let state = 1; state <= 1_500; state++) {
    vi.advanceTimersByTime(20)
    writer.write({ isNewEntry: state === 700, state, url: '#' })
  }
  writer.flush()
  expect(pushState.mock.calls.length + replaceState.mock.calls.length).toBeLessThan(50)
  expect(pushState).toHaveReturnedTimes(1)
  expect(replaceState).toHaveBeenLastCalledWith(1_500, '', '#')
})
