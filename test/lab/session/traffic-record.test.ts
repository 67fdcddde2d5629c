import { expect, test } from 'vitest'
import { TrafficRecord } from '../../../src/lab/session/traffic-record.ts'

const speed = (ms, value) => ({ type: 'speed', time: ms * 1e6, speed: value })
const departure = (ms) => ({ type: 'departures', time: ms * 1e6, messages: [{ from: 'n1', to: 'n2' }] })
const report = (ms) => ({ type: 'traffic', time: ms * 1e6, ms: 1000, links: [['n1', 'n2', 1, 0]] })

test.for([
  ['in slow motion', [speed(500, 0.05), report(1000), departure(1200)], 1200],
  ['if slow motion left out its departure', [speed(500, 0.05), report(1000)], 2000],
  ['if slow motion has ended since', [speed(500, 0.05), report(1000), departure(1200), speed(1300, 1)], 2000],
  ['if slow motion was interrupted', [speed(500, 0.05), report(1000), departure(1200), speed(1300, 1), speed(1900, 0.05)], 2000],
])("the time of a link's latest message %s", ([, events, expectedMs]) => {
  const record = new TrafficRecord()
  for (const event of [...events, report(2000)]) record.onEvent(event)
  expect(record.usedMs.get('n1>n2')).toBe(expectedMs)
})
