import { expect, test } from 'vitest'
import { measureServiceTime } from '../../src/runner/service-time.ts'

const request = (fromMs: number, toMs: number, isServed = true) => ({ startNs: fromMs * 1e6, endNs: toMs * 1e6, isServed })
/** Requests of 10 ms, one every 100 ms, and the last one at `toMs`. */
const steady = (fromMs: number, toMs: number, isServed = true) =>
  Array.from({ length: (toMs - fromMs) / 100 + 1 }, (_, at) => request(fromMs + at * 100 - 10, fromMs + at * 100, isServed))

test.each([
  ['one stuck request outweighs many quick ones', [[...steady(10, 3010), request(3010, 9010, false)]], [], 9010, 6000],
  ['a request that is served after an outage', [[request(0, 1000), request(1000, 7000)]], [], 7000, 6000],
  ['prompt refusals count by their time', [[request(0, 1000), ...steady(1010, 2010, false)]], [], 2010, 1010],
  ['one of two clients is cut off', [steady(10, 4010), [request(0, 4010, false)]], [], 4010, 2005],
  ['a long pause is not measured', [[request(0, 10), request(9000, 9010, false), request(20_000, 20_010)]], [], 2030, 1010],
  ['an answer says nothing about the time after a fault', [[request(0, 10), request(900, 1000, false)]], [20e6], 120, 100],
  ['no request', [], [], 0, 0],
])('%s', (_, clients, faultsNs, measuredMs, unservedMs) => {
  expect(measureServiceTime(clients, faultsNs)).toEqual({ measuredMs: expect.closeTo(measuredMs), unservedMs: expect.closeTo(unservedMs) })
})
