import { expect, it } from 'vitest'
import type { LabEvent } from '../../../src/events/event-types.ts'
import { eventLines, formatReportDuration, stallLines } from '../../../src/report/formats/reporter-phrases.ts'

it('a duration that rounds to 60 seconds carries over into minutes', () => {
  const read = [0, 999.4, 999.6, 59_940, 59_970, 60_000, 119_400, 119_700].map(formatReportDuration)
  expect(read).toEqual(['0ms', '999ms', '1.0s', '59.9s', '1m 0s', '1m 0s', '1m 59s', '2m 0s'])
})

it('of many host stalls, the longest are listed in time order', () => {
  const stalls = [300, 900, 200, 400, 500, 260].map((ms, at) => ({ time: at * 1e9, ms, labMs: ms, where: 'lab' }))
  expect(stallLines(stalls)).toEqual([
    'the machine stalled 900 ms (lab, +1.000s)',
    'the machine stalled 400 ms (lab, +3.000s)',
    'the machine stalled 500 ms (lab, +4.000s)',
    'and 2 more stalls, all shorter',
  ])
  expect(stallLines(stalls.slice(0, 1))).toEqual(['the machine stalled 300 ms (lab, +0.000s)'])
  expect(stallLines([{ time: 0, ms: 3_083, labMs: 3_083, where: 'lab', stopped: true }])).toEqual([
    'the lab was stopped for 3.1s (lab, +0.000s)',
  ])
})

it('stall events do not crowd out the list of last events', () => {
  const event = (type: string, text: string): LabEvent => ({ time: 0, type, text })
  const events = [event('fault', 'killed n1'), ...Array.from({ length: 20 }, () => event('stall', 'your computer was busy'))]
  expect(eventLines(events, 10)).toEqual(['# +0.000s killed n1'])
})
