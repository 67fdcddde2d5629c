/** Which misses the time that a stall took can account for. `e2e/lab/expect/stall-excuse.slow.test.ts` stalls real labs. */
import { expect, test } from 'vitest'
import { durationWithout, explainsElection } from '../../../src/lab/expect/without-lost-time.ts'
import { LostTime } from '../../../src/lab/run/host/lost-time.ts'
import { columnsOf } from '../../history/event-columns-builder.ts'

const span = (fromMs, toMs) => ({ fromNs: fromMs * 1e6, toNs: toMs * 1e6 })
const PERIOD = span(10_000, 20_000)

/** A cluster with a failure timeout of 300 ms, whose changes take effect within 1.2 s. Stalls and requests are pairs of milliseconds. */
function runWith({ stalls, requests = [], isDilated = false, hadElection = false, wasDeposed = false }) {
  const events = requests.flatMap(([fromMs, toMs], process) => [
    { process, type: 'invoke', f: 'get', key: 'a', value: null, client: `c${process}`, time: fromMs * 1e6 },
    { process, type: 'ok', f: 'get', key: 'a', value: '1', client: `c${process}`, time: toMs * 1e6 },
  ])
  const columns = columnsOf(events.toSorted((a, b) => a.time - b.time))
  const all = stalls.map(([fromMs, toMs]) => ({ time: toMs * 1e6, ms: toMs - fromMs, labMs: toMs - fromMs }))
  return {
    mode: { settings: [], health: { failureTimeoutMs: () => 300, timeouts: () => [{ setting: 'election', ms: 600 }] } },
    settings: {},
    health: { detectionMs: 0 },
    cluster: { ids: [] },
    dilation: isDilated ? {} : null,
    load: {},
    history: { events: () => columns, writtenEvents: () => columns },
    record: {
      stalls: {
        since: (ns) => all.filter(({ time }) => time >= ns),
        hadElectionIn: () => hadElection,
        wasLeaderDeposedSince: () => wasDeposed,
      },
    },
  }
}

test.each([
  ['a stall of a third of its time', { stalls: [[11_000, 11_100]] }, [11_000, 11_300], true],
  ['no shorter stall', { stalls: [[11_000, 11_090]] }, [11_000, 11_300], false],
  [
    'short stalls that add up',
    {
      stalls: [
        [11_000, 11_060],
        [11_100, 11_160],
      ],
    },
    [11_000, 11_300],
    true,
  ],
  ['no short stall before it', { stalls: [[10_700, 10_900]] }, [11_000, 11_300], false],
  ['the failover after a long stall', { stalls: [[10_000, 10_900]] }, [11_000, 11_300], true],
  ['no failover that a served request has ended', { stalls: [[10_000, 10_900]], requests: [[10_910, 10_950]] }, [11_000, 11_300], false],
  ['no failover that must be over', { stalls: [[10_000, 10_900]] }, [12_100, 12_400], false],
])('a timeout is explained by %s', (_, run, request, isExplained) => {
  expect(LostTime.of(runWith(run), PERIOD).explainsTimeout(span(...request))).toBe(isExplained)
})

test.each([
  ['a short stall', [9_000, 9_200], false],
  ['a long stall whose failover may reach into it', [8_000, 9_200], true],
  ['a long stall whose failover must be over', [7_000, 8_700], false],
])('a period may have lost time to %s before it', (_, stall, hasLostTime) => {
  expect(LostTime.of(runWith({ stalls: [stall] }), PERIOD) !== null).toBe(hasLostTime)
})

test.each([
  [{ stalls: [[11_000, 14_400]] }, true],
  [{ stalls: [[11_000, 14_200]] }, false],
  [{ stalls: [[11_000, 14_400]], isDilated: true }, false],
])('a period of 10 s with %j is starved: %s', (run, isStarved) => {
  expect(LostTime.of(runWith(run), PERIOD).isStarved).toBe(isStarved)
})

const FOUR_OF_200_MS = [15_000, 16_000, 17_000, 18_000].map((ms) => [ms, ms + 200])

test.each([
  ['the request of a stall gets its time back', 'max', [[10_900, 14_000]], 100],
  ['a delay beyond the stall stays', 'max', [[3_000, 14_000]], 8_000],
  ['one stall does not move a median', 'p50', [[10_900, 14_000], ...FOUR_OF_200_MS], 200],
])('latency: %s', async (_, of, requests, ms) => {
  const run = runWith({ stalls: [[11_000, 14_000]], requests })
  const scope = { run, session: { mark: { ns: 0 } } }
  expect(await durationWithout(scope, { kind: 'latency', of, isFromDue: false }, LostTime.of(run, PERIOD), PERIOD)).toBe(ms)
})

test.each([
  ['follows a long stall', { stalls: [[11_000, 14_000]] }, 14_500, true],
  ['came before the stall', { stalls: [[11_000, 14_000]] }, 10_500, false],
  ['came long after it', { stalls: [[11_000, 14_000]] }, 15_300, false],
  ['follows a stall below the failure timeout', { stalls: [[13_800, 14_000]], hadElection: true }, 14_500, false],
  ['the lab has caused anyway', { stalls: [[11_000, 14_000]], wasDeposed: true }, 14_500, false],
])('an election that %s', (_, given, electionMs, isExplained) => {
  const run = runWith(given)
  expect(explainsElection({ run, session: { lastElectionNs: electionMs * 1e6 } }, LostTime.of(run, PERIOD), PERIOD.fromNs)).toBe(
    isExplained,
  )
})
