import { expect, test } from 'vitest'
import { DATAGRAMS } from '../../src/network/link-model.ts'
import { LinkScheduler } from '../../src/network/link-scheduler.ts'
import { OPEN_LINK } from '../../src/network/types.ts'

/** Queues four datagrams of 1,000 bytes at 1,000 bytes a second, and changes the rate after half a second. Returns when each leaves. */
function departuresAfter(rate: number, delayMs: number) {
  const left = []
  const links = new LinkScheduler('1', DATAGRAMS, {
    extend: (wire) => wire,
    finish: (_, { bytes }, nowMs) => left.push([bytes[0], nowMs]) && 'passed',
  })
  const setRate = (rate, nowMs) => links.apply([{ from: 'n1', to: 'n2', rules: { ...OPEN_LINK, rate, delayMs } }], nowMs)
  setRate(1_000, 0)
  for (const id of [1, 2, 3, 4]) links.admit(links.get('n1', 'n2'), new Uint8Array(1_000).fill(id), 0)
  setRate(rate, 500)
  while (Number.isFinite(links.nextAtMs)) links.releaseDue(links.nextAtMs)
  return left
}

test.each([
  ['leaves at once when the limit ends', 0, 0, [500, 500, 500, 500]],
  ['keeps its delay', 0, 100, [600, 600, 600, 600]],
  ['follows a higher rate', 2_000, 0, [750, 1_250, 1_750, 2_250]],
  ['stays as it is at the same rate', 1_000, 0, [1_000, 2_000, 3_000, 4_000]],
])('what a rate limit has queued %s', (_, rate, delayMs, timesMs) => {
  expect(departuresAfter(rate, delayMs)).toEqual(timesMs.map((ms, at) => [at + 1, ms]))
})
