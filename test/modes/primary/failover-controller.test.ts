/**
 * Tests the failover monitor in isolation. Names in parentheses are the matching view server tests of DSLabs (lab 2). The rules are the
 * same, except that here a view may have many backups and a primary is chosen in two steps.
 */
import { describe, expect, test } from 'vitest'
import { MS, running, SECOND, Watched } from './monitor-harness.ts'

describe('primary selection', () => {
  test('the first server becomes primary once all have pinged (startup view, primary initialized, backup initialized)', () => {
    const watched = new Watched()
    expect(watched.map.epoch).toBe(0)
    watched.ping(['n2', 'n1'])
    expect(watched.map.epoch).toBe(0)
    watched.ping(['n3'])
    expect(watched.map).toMatchObject({ epoch: 1, primary: null })
    watched.ping(['n1', 'n2', 'n3'])
    expect(watched.map).toMatchObject({ epoch: 2, primary: 'n1', backups: ['n2', 'n3'], others: [] })
  })

  test('the first server becomes primary regardless of ping order (backup pings first, initialized)', () => {
    const watched = new Watched()
    for (const id of ['n3', 'n2', 'n1', 'n3', 'n2', 'n1']) watched.ping([id])
    expect(watched.map).toMatchObject({ primary: 'n1', backups: ['n2', 'n3'] })
  })

  test('no primary is appointed while a candidate has been silent for half of the timeout', () => {
    const watched = new Watched(3, { silence: '1s' })
    watched.ping(['n1', 'n2', 'n3'])
    watched.ping(['n1'])
    watched.pass(600 * MS, ['n2'])
    watched.ping(['n3'])
    expect(watched.map.primary).toBeNull()
    watched.ping(['n1'])
    expect(watched.map.primary).toBe('n1')
  })

  test('the role map does not change until the new primary has acknowledged it (wait for primary ACK)', () => {
    const watched = running()
    const before = watched.map.epoch
    watched.pass(3 * SECOND, ['n2', 'n3'])
    const { epoch } = watched.map
    expect(watched.map).toMatchObject({ primary: 'n2', others: ['n1'] })
    watched.ping(['n1', 'n3'])
    watched.ping(['n2'], { epoch: before, near: ['n1', 'n3'], silent: ['n3'] })
    expect(watched.map.epoch).toBe(epoch)
    watched.ping(['n2'], { near: ['n1', 'n3'] })
    expect(watched.map).toMatchObject({ epoch: epoch + 1, primary: 'n2', backups: ['n1', 'n3'] })
  })

  test('an idle server becomes a backup when one is missing (idle server becomes backup)', () => {
    const watched = running()
    watched.pass(2 * SECOND, ['n1', 'n2'])
    expect(watched.map).toMatchObject({ backups: ['n2'], others: ['n3'] })
    watched.pass(3 * SECOND, ['n2', 'n3'], { near: [] })
    expect(watched.map).toMatchObject({ primary: 'n2', backups: [], others: ['n1', 'n3'] })
    watched.ping(['n2'], { near: ['n3'] })
    expect(watched.map).toMatchObject({ primary: 'n2', backups: ['n3'], others: ['n1'] })
  })

  test('a server that never pings does not block the first appointment for ever', () => {
    const watched = new Watched()
    watched.pass(2 * SECOND, ['n2', 'n3'])
    expect(watched.map).toMatchObject({ primary: 'n2', backups: ['n3'], others: ['n1'] })
  })

  test('a backup replaces a silent primary once the lease has expired (backup takes over)', () => {
    const watched = running()
    watched.pass(1_500 * MS, ['n2', 'n3'])
    expect(watched.map.primary).toBe(null)
    expect(watched.waitsFor).toBe('the lease of the old primary has not expired yet')
    watched.pass(SECOND, ['n2', 'n3'])
    expect(watched.map).toMatchObject({ primary: 'n2', backups: ['n3'], others: ['n1'] })
  })

  test('the backup with the longest log takes over', () => {
    const watched = running({ lease: 'off' })
    watched.pass(900 * MS, ['n2', 'n3'])
    for (let i = 0; i < 4; i++) {
      watched.nowUs += 100 * MS
      watched.ping(['n2'], { last: 5, lastEpoch: 2 })
      watched.ping(['n3'], { last: 7, lastEpoch: 2 })
    }
    expect(watched.map).toMatchObject({ primary: 'n3', backups: ['n2'] })
  })

  test('the old primary returns as a joining server, and is a backup once caught up (old primary becomes backup)', () => {
    const watched = running()
    watched.pass(3 * SECOND, ['n2', 'n3'])
    expect(watched.map.others).toEqual(['n1'])
    watched.ping(['n1', 'n3'])
    expect(watched.map.others).toEqual(['n1'])
    watched.ping(['n2'], { near: ['n1', 'n3'] })
    watched.feed([{ kind: 'tick' }])
    expect(watched.map).toMatchObject({ primary: 'n2', backups: ['n1', 'n3'], others: [] })
  })

  test('a server that may lack an acknowledged write is not promoted (uninitialized server not made primary)', () => {
    const watched = running()
    watched.pass(2 * SECOND, ['n1'])
    expect(watched.map).toMatchObject({ primary: 'n1', backups: [] })
    const { epoch } = watched.map
    watched.pass(5 * SECOND, ['n2', 'n3'])
    expect(watched.map).toMatchObject({ epoch, primary: 'n1', backups: [] })
  })

  test('a readmitted backup may be promoted only after the primary reports it in sync', () => {
    const watched = running()
    watched.pass(2 * SECOND, ['n1'])
    watched.ping(['n2'])
    watched.ping(['n1'], { near: ['n2'], whole: [] })
    expect(watched.map.backups).toEqual(['n2'])
    const { epoch } = watched.map
    watched.pass(5 * SECOND, ['n2'], {})
    expect(watched.map).toMatchObject({ epoch, primary: 'n1' })
  })

  test('a dead joining server is not made a backup (dead idle server not made backup)', () => {
    const watched = running()
    watched.pass(2 * SECOND, ['n1', 'n2'])
    expect(watched.map.others).toEqual(['n3'])
    watched.pass(SECOND, ['n1', 'n2'], { near: ['n2', 'n3'] })
    expect(watched.map.others).toEqual(['n3'])
  })

  test('a dead backup is removed, so that writes need not wait for it (dead backup removed)', () => {
    const watched = running()
    watched.pass(2 * SECOND, ['n1', 'n3'])
    expect(watched.map).toMatchObject({ primary: 'n1', backups: ['n3'], others: ['n2'] })
  })

  test('a backup that reaches the monitor but not the primary is removed', () => {
    const watched = running()
    watched.ping(['n1'], { silent: ['n3'], near: ['n2'] })
    expect(watched.map).toMatchObject({ primary: 'n1', backups: ['n2'], others: ['n3'] })
  })

  test('the epoch does not change while all servers keep pinging (consecutive views differ)', () => {
    const watched = running()
    const { epoch } = watched.map
    watched.pass(5 * SECOND, ['n1', 'n2', 'n3'])
    expect(watched.map.epoch).toBe(epoch)
  })

  test('a restarted primary gets a new epoch and keeps its role', () => {
    const watched = running()
    const { epoch } = watched.map
    watched.ping(['n1'], { life: 2 })
    watched.ping(['n2', 'n3'])
    watched.ping(['n1'], { life: 2 })
    expect(watched.map).toMatchObject({ epoch: epoch + 2, primary: 'n1', life: 2, backups: ['n2', 'n3'] })
  })
})

describe('monitor restarts and stalls', () => {
  test('a restarted monitor recovers its role map, and waits out any lease that it may have granted', () => {
    const watched = running()
    const { map } = watched
    watched.restart()
    expect(watched.map).toEqual(map)
    watched.pass(1_500 * MS, ['n2', 'n3'])
    expect(watched.waitsFor).toBe('the lease of the old primary has not expired yet')
  })

  test("pings queued during a stall are stale: a dead primary's report removes no backup, and a backup takes over", () => {
    const watched = running()
    watched.nowUs += 3 * SECOND
    watched.ping(['n1'], { silent: ['n2', 'n3'] })
    expect(watched.map).toMatchObject({ primary: 'n1', backups: ['n2', 'n3'] })
    watched.pass(3 * SECOND, ['n2', 'n3'])
    expect(watched.map).toMatchObject({ primary: 'n2', backups: ['n3'] })
  })

  test('the monitor suspects no server after a stall of its own', () => {
    const watched = running()
    const { epoch } = watched.map
    watched.nowUs += 20 * SECOND
    watched.feed([{ kind: 'tick' }])
    expect(watched.map.epoch).toBe(epoch)
  })
})

describe('promote', () => {
  test('a late duplicate of the request has no effect', () => {
    const watched = running()
    watched.ask('n2', 1)
    watched.pass(100 * MS, ['n1', 'n2', 'n3'])
    expect(watched.ask('n2', 1)).toMatchObject({ state: 'ask-again' })
    expect(watched.map.primary).toBe('n1')
  })

  test('switches the primary role to a backup', () => {
    const watched = running()
    expect(watched.ask('n2', watched.map.epoch)).toMatchObject({ state: 'waiting' })
    watched.pass(100 * MS, ['n1', 'n2', 'n3'])
    expect(watched.ask('n2', watched.map.epoch)).toMatchObject({ state: 'waiting' })
    for (let i = 0; i < 2; i++) watched.ping(['n1', 'n2', 'n3'])
    expect(watched.map).toMatchObject({ primary: 'n2', backups: ['n1', 'n3'] })
    expect(watched.ask('n2', 0)).toMatchObject({ state: 'done' })
  })

  test('does not depose the primary for a target that has not pinged since the request', () => {
    const watched = running()
    const { epoch } = watched.map
    for (let i = 0; i < 5; i++) {
      expect(watched.ask('n2', epoch)).toMatchObject({
        state: 'waiting',
        why: 'n2 has not reported to the monitor since this command began',
      })
      watched.pass(100 * MS, ['n1', 'n3'])
    }
    expect(watched.map).toMatchObject({ epoch, primary: 'n1' })
  })

  test('refuses an impossible request with a one-line reason', () => {
    const watched = running()
    watched.pass(2 * SECOND, ['n1', 'n2'])
    expect(watched.ask('n3')).toMatchObject({ state: 'waiting', term: 0 })
    watched.pass(SECOND, ['n1', 'n2'])
    expect(watched.ask('n3')).toMatchObject({ state: 'refused', why: 'n3 does not answer. To bring it back, type: recover, or promote n1' })
    expect(watched.ask('n9', watched.map.epoch)).toMatchObject({ state: 'refused', why: 'there is no server n9' })
    expect(watched.map.primary).toBe('n1')
  })

  test('is the only way to change the primary with failover=manual', () => {
    const watched = running({ failover: 'manual' })
    watched.pass(5 * SECOND, ['n2', 'n3'])
    expect(watched.map.primary).toBe('n1')
    watched.ask('n3', watched.map.epoch)
    watched.pass(100 * MS, ['n2', 'n3'])
    watched.ask('n3', watched.map.epoch)
    watched.pass(SECOND, ['n2', 'n3'])
    expect(watched.map.primary).toBe('n3')
  })
})

describe('the reported leases', () => {
  test('a deposed primary holds its lease until that runs out, and is reported until it has stepped down', () => {
    const watched = running({ lease: '3s' })
    watched.ping(['n1'])
    const { epoch } = watched.map
    watched.pass(2 * SECOND, ['n2', 'n3'])
    expect(watched.status).toMatchObject({ map: { primary: null }, leaseHolder: 'n1', leaseMs: 1_000, expiredLeases: [] })
    watched.pass(2 * SECOND, ['n2', 'n3'])
    watched.ping(['n1'], { epoch })
    expect(watched.status).toMatchObject({ leaseHolder: 'n2', expiredLeases: ['n1'] })
    watched.ping(['n1'])
    expect(watched.status).toMatchObject({ leaseHolder: 'n2', expiredLeases: [] })
  })

  test('a primary that was not replaced renews a lease that has run out', () => {
    const watched = running({ failover: 'manual' })
    watched.ping(['n1'])
    watched.pass(3 * SECOND, ['n2', 'n3'])
    expect(watched.status).toMatchObject({ leaseHolder: null, leaseMs: 0, expiredLeases: ['n1'] })
    watched.ping(['n1'])
    expect(watched.status).toMatchObject({ leaseHolder: 'n1', expiredLeases: [] })
  })

  test('no lease runs out with lease=off', () => {
    const watched = running({ lease: 'off' })
    watched.ping(['n1'])
    watched.pass(3 * SECOND, ['n2', 'n3'])
    expect(watched.status).toMatchObject({ map: { primary: 'n2' }, leaseHolder: null, expiredLeases: [] })
  })
})
