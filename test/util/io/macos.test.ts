import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { parsePs } from '../../../src/util/io/macos.ts'

test("reads the columns of Apple's ps, and leaves out other lines", () => {
  const lines = [
    '    1     0 Ss    13520 123:45.67 Thu Jan  1 00:01:40 1970    ',
    'ps: a warning',
    '99998     1 Z+        0   0:00.00 Sun Jan 11 00:00:00 1970',
  ]
  expect([...parsePs(lines.join('\n'))]).toEqual([
    [1, { parent: 0, state: 'S', rssKb: 13_520, cpuTicks: 742_567, start: '100' }],
    [99_998, { parent: 1, state: 'Z', rssKb: 0, cpuTicks: 0, start: '864000' }],
  ])
})

test('reads every CPU time exactly', async () => {
  const readsBack = fc.property(fc.nat(), (ticks) => {
    const time = `${Math.floor(ticks / 6000)}:${((ticks % 6000) / 100).toFixed(2).padStart(5, '0')}`
    expect(parsePs(`7 1 R 4 ${time} Thu Jan  1 00:00:00 1970`).get(7)?.cpuTicks).toBe(ticks)
  })
  await fc.assert(readsBack)
})
