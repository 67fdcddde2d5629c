/** Tests who takes over and when, given leases granted under older settings, logs truncated by a power cut, or a wiped monitor. */
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { parseMonitorRecord } from '../../../src/modes/primary/storage/wal-records.ts'
import { quickOr } from '../../quick-tier.ts'
import { MS, running, SECOND, type Watched } from './monitor-harness.ts'

const ALL = ['n1', 'n2', 'n3']
const BACKUPS = ['n2', 'n3']

/** Advances time with only the backups pinging, and returns how long it takes until one of them is the primary. */
function failoverUs(watched: Watched): number {
  const fromUs = watched.nowUs
  while (!BACKUPS.includes(watched.map.primary ?? '') && watched.nowUs - fromUs < 60 * SECOND) watched.pass(100 * MS, BACKUPS)
  return watched.nowUs - fromUs
}

/** Advances time by 100 ms, then has each server report its last log index from `ends`, in epoch 2. */
function report(watched: Watched, ends: Readonly<Record<string, number>>, lives: Readonly<Record<string, number>> = {}): void {
  watched.nowUs += 100 * MS
  for (const [id, last] of Object.entries(ends)) watched.ping([id], { last, lastEpoch: 2, life: lives[id] ?? 1 })
}

describe('leases', () => {
  test.each(['1s', 'off'])('a restarted monitor waits out a 12 s lease, although the setting is now %s', (lease) => {
    const watched = running({ lease: '12s' })
    watched.ping(ALL)
    watched.set('lease', lease)
    watched.ping(ALL)
    watched.restart()
    expect(failoverUs(watched)).toBe(12 * SECOND)
  })

  test('the failover wait shortens once the longer lease has expired', () => {
    const watched = running({ lease: '12s' })
    watched.ping(ALL)
    watched.set('lease', '2s')
    watched.pass(11 * SECOND, ALL)
    watched.restart()
    expect(failoverUs(watched)).toBe(2 * SECOND)
  })

  test('no primary is appointed during a granted lease, after any setting changes and restarts', async () => {
    const step = fc.oneof(fc.constantFrom('restart', 'ping', 'pass'), fc.constantFrom('off', '1s', '3s', '6s'))
    const property = fc.property(fc.array(step, { maxLength: 12 }), fc.boolean(), (steps, isManual) => {
      const watched = running({ failover: isManual ? 'manual' : 'auto' })
      let [leaseUs, endUs] = [2 * SECOND, 0]
      for (const next of ['ping', ...steps]) {
        if (next === 'restart') watched.restart()
        else if (next === 'ping' || next === 'pass') {
          watched.pass(next === 'ping' ? 100 * MS : 1_500 * MS, ALL)
          endUs = Math.max(endUs, watched.nowUs + leaseUs)
        } else {
          watched.set('lease', next)
          leaseUs = next === 'off' ? 0 : Number.parseInt(next, 10) * SECOND
        }
      }
      for (let i = 0; isManual && watched.map.primary === 'n1' && i < 5; i++) {
        watched.ask('n2', watched.map.epoch)
        watched.pass(100 * MS, BACKUPS)
      }
      expect(failoverUs(watched)).toBeLessThan(7 * SECOND)
      expect(watched.nowUs).toBeGreaterThanOrEqual(endUs)
    })
    await fc.assert(property, { numRuns: quickOr(15, 80) })
  })

  test('a monitor record in the older format without a lease is parsed', () => {
    const map = { epoch: 2, primary: 'n1', life: 1, backups: ['n2'], others: [] }
    expect(parseMonitorRecord(JSON.stringify([map, ['n1', 'n2']]))).toEqual({ map, whole: ['n1', 'n2'] })
  })
})

describe("the monitor's view of the servers", () => {
  test('no primary is appointed until every candidate has stopped following the old one', () => {
    const watched = running({ lease: 'off' })
    for (let i = 0; i < 20; i++) {
      watched.ping(['n3'], { epoch: 2 })
      watched.pass(100 * MS, ['n2'])
    }
    expect(watched.waitsFor).toBe('n3 has not yet reported the length of its log')
  })

  test('a backup that lost its disk is removed from the in-sync set at once', () => {
    const watched = running()
    watched.ping(['n2'], { lost: true, life: 2 })
    expect(watched.status.whole).toEqual(['n1', 'n3'])
  })

  test('a late ping from an earlier incarnation does not override a reported disk loss', () => {
    const watched = running({ failover: 'manual' })
    watched.ping(['n1'], { lost: true, life: 2 })
    watched.ping(['n1'], { life: 1 })
    expect(watched.status.deadEnd?.code).toBe('no-primary')
  })

  test("the primary's report on an earlier incarnation of a backup does not make that backup a candidate", () => {
    const watched = running()
    watched.pass(2 * SECOND, ['n1', 'n3'])
    watched.ping(['n2'])
    watched.ping(['n1'], { near: BACKUPS, whole: ['n3'] })
    watched.ping(['n2'], { life: 2 })
    watched.ping(['n1'], { whole: BACKUPS })
    expect(watched.status).toMatchObject({ map: { backups: BACKUPS }, whole: ['n1', 'n3'] })
  })
})

describe('after a power cut under sync=never', () => {
  test.each(['auto', 'manual'])('failover=%s: a backup with a longer log replaces the restarted primary', (failover) => {
    const watched = running({ failover })
    for (let i = 0; i < 3; i++) report(watched, { n1: 1, n2: 4, n3: 5 }, { n1: 2 })
    expect(watched.map).toMatchObject({ primary: 'n3', backups: ['n1', 'n2'] })
  })

  test('a primary known to have lost entries is not reappointed while its backups are down', () => {
    const watched = running()
    report(watched, { n1: 5, n2: 5, n3: 5 })
    for (let i = 0; i < 40; i++) report(watched, { n1: 1 }, { n1: 2 })
    expect(watched.waitsFor).toBe('n1 lost the end of its log, which n2 n3 may still have')
    for (let i = 0; i < 2; i++) report(watched, { n1: 1, n3: 5 }, { n1: 2 })
    expect(watched.map.primary).toBe('n3')
  })

  test('a restarted primary that lost no entries continues without its backups', () => {
    const watched = running()
    report(watched, { n1: 5, n2: 5, n3: 5 })
    for (let i = 0; i < 12; i++) report(watched, { n1: 5 }, { n1: 2 })
    expect(watched.map).toMatchObject({ primary: 'n1', life: 2, backups: [] })
  })

  test.each([
    [5, 'n1'],
    [3, 'n2'],
  ])('promote of a backup with 3 of 5 entries, of which %i were acknowledged, appoints %s', (promised, primary) => {
    const watched = running()
    watched.ask('n2', watched.map.epoch)
    report(watched, { n1: 5, n2: 3, n3: 5 })
    watched.ask('n2', watched.map.epoch)
    report(watched, { n2: 3, n3: 5 })
    watched.ping(['n1'], { last: 5, lastEpoch: 2, promised })
    expect(watched.map.primary).toBe(primary)
    expect(watched.status.whole.includes('n2')).toBe(primary === 'n2')
  })

  test('a monitor that lost its newest records picks the primary by the logs, in an unused epoch', () => {
    const watched = running()
    const { records } = watched
    failoverUs(watched)
    const { epoch } = watched.map
    watched.rollBack(records)
    for (let i = 0; i < 2; i++) watched.ping(ALL, { epoch })
    for (let i = 0; i < 2; i++) report(watched, { n1: 1, n2: 2, n3: 3 })
    expect(watched.map.primary).toBe('n3')
    expect(watched.map.epoch).toBeGreaterThan(epoch + 1)
  })
})

describe('a monitor that lost its disk', () => {
  function rebuilt(): Watched {
    const watched = running({ lease: 'off' })
    watched.wipe()
    watched.ping(ALL, { epoch: 4 })
    return watched
  }

  test('prefers a short log of a newer epoch to a long one of an older epoch', () => {
    const watched = rebuilt()
    watched.ping(['n1'], { last: 9, lastEpoch: 2 })
    watched.ping(BACKUPS, { last: 6, lastEpoch: 4 })
    expect(watched.map.primary).toBe('n2')
    expect(watched.status.whole).toEqual(BACKUPS)
  })

  test('skips the epochs that its earlier role maps may still carry in flight', () => {
    // Up to four epochs may be in flight: one for an appointment, two for removing the backups, and one for removing the primary.
    expect(rebuilt().map.epoch).toBeGreaterThan(4 + 4)
  })

  test('appoints no primary until every server has stepped down, since any may hold a lease of any length', () => {
    const watched = rebuilt()
    watched.pass(10 * SECOND, BACKUPS)
    expect(watched.waitsFor).toBe('n1 has not yet reported the length of its log')
  })

  test('waits for a server that has not pinged it yet', () => {
    const watched = running()
    watched.wipe()
    watched.pass(10 * SECOND, BACKUPS, { epoch: 2 })
    expect(watched.waitsFor).toBe('the monitor does not know the roles of the servers, and needs a report from n1 first')
  })
})
