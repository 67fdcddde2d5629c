import { afterEach, expect, it, vi } from 'vitest'
import { HistoryWriter } from '../../../src/browser-lab/ui/history-writer.ts'

afterEach(() => {
  vi.unstubAllGlobals()
  vi.useRealTimers()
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
