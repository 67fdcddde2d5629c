/**
 * Tests primary mode's guarantees to clients, in virtual time. Names in parentheses are the matching tests of DSLabs (lab 2) and Patroni.
 * The table at the end says where their other tests are covered.
 */
import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import type { EndpointId } from '../../../src/protocol/machine.ts'
import { seededRandom } from '../../../src/protocol/random.ts'
import { Cluster } from './simulated-cluster.ts'

const CLIENTS: readonly EndpointId[] = ['c1', 'c2', 'c3']
const TURNS = 15

/** Runs all clients concurrently, each issuing `count` requests in sequence, until all have finished. */
function allAtOnce(
  cluster: Cluster,
  count: number,
  ask: (client: EndpointId, turn: number) => readonly [f: string, key: string, value: string],
) {
  const done = new Map(CLIENTS.map((client) => [client, 0]))
  const asked = new Map(CLIENTS.map((client) => [client, cluster.send(client, ...ask(client, 0))]))
  cluster.until('every client is through', () => {
    for (const [client, id] of asked) {
      const turn = done.get(client) ?? 0
      if (turn >= count || cluster.resultOf(id) === null) continue
      expect(cluster.resultOf(id)).toMatchObject({ outcome: 'ok' })
      done.set(client, turn + 1)
      if (turn + 1 < count) asked.set(client, cluster.send(client, ...ask(client, turn + 1)))
    }
    return [...done.values()].every((turns) => turns === count)
  })
}

describe('a client and a primary', () => {
  test('a single server serves reads and writes (single client, single server, simple operations)', () => {
    const cluster = new Cluster({ nodes: 1 })
    expect(cluster.sendAndWait('c1', 'put', 'foo', 'bar')).toMatchObject({ outcome: 'ok' })
    expect(cluster.sendAndWait('c1', 'append', 'foo', 'baz')).toMatchObject({ outcome: 'ok', value: 'barbaz' })
    expect(cluster.get('foo')).toBe('barbaz')
    expect(cluster.get('nothing')).toBe(null)
  })

  test('a backup refuses a write with no-primary and names the primary', () => {
    const cluster = new Cluster()
    const [backup = ''] = cluster.others(cluster.primary())
    cluster.untilWhole(2)
    const said = cluster.sendAndWait('c1', 'put', 'foo', 'bar', { via: backup, timeoutMs: 2_000 })
    expect(said).toMatchObject({ outcome: 'fail', code: 'no-primary', why: `${backup} is not the primary; n1 is` })
  })

  test('a backup refuses reads without blaming servers that were not asked; with reads=any it answers', () => {
    const [closed, open] = ['primary', 'any'].map((reads) => {
      const cluster = new Cluster({ settings: { reads } })
      const [backup = ''] = cluster.others(cluster.primary())
      cluster.sendAndWait('c1', 'put', 'foo', 'bar')
      cluster.untilWhole(2)
      return { said: cluster.sendAndWait('c1', 'get', 'foo', null, { via: backup, timeoutMs: 2_000 }), backup }
    })
    expect(closed?.said).toMatchObject({
      outcome: 'fail',
      code: 'no-primary',
      why: `${closed?.backup} cannot answer yet; n1 is the primary`,
    })
    expect(open?.said).toMatchObject({ outcome: 'ok', value: 'bar' })
  })

  test('a read at a backup waits for a failover that makes it the primary', () => {
    const cluster = new Cluster({ nodes: 2 })
    const primary = cluster.primary()
    const [backup = ''] = cluster.others(primary)
    cluster.sendAndWait('c1', 'put', 'foo', 'bar')
    cluster.untilWhole(1)
    cluster.kill(primary)
    expect(cluster.sendAndWait('c1', 'get', 'foo', null, { via: backup, timeoutMs: 20_000 })).toMatchObject({ outcome: 'ok', value: 'bar' })
  })

  test('clients do not query the monitor for each operation (count number of view server requests)', () => {
    const cluster = new Cluster()
    cluster.primary()
    const asked = new Map<EndpointId, number>()
    cluster.world.network.shouldDrop = (from, to) => {
      if (to === 'v0') asked.set(from, (asked.get(from) ?? 0) + 1)
      return false
    }
    const begunUs = cluster.world.now()
    for (let i = 0; i < 60; i++) expect(cluster.sendAndWait('c1', 'put', `k${i}`, 'v')).toMatchObject({ outcome: 'ok' })
    cluster.wait(1_000)
    const pings = (cluster.world.now() - begunUs) / 100_000
    expect([...asked.keys()].sort()).toEqual(['n1', 'n2', 'n3'])
    expect(Math.max(...asked.values())).toBeLessThanOrEqual(pings + 1)
  })

  test('each append is applied once under 20 % message loss (at-most-once append)', () => {
    const cluster = new Cluster()
    cluster.primary()
    cluster.loseSome()
    let wanted = ''
    for (let i = 0; i < 30; i++) {
      wanted += `${i};`
      expect(cluster.sendAndWait('c1', 'append', 'list', `${i};`)).toMatchObject({ outcome: 'ok', value: wanted })
    }
  })
})

describe('primary failure', () => {
  test('the promoted backup has every acknowledged write (backup takes over)', () => {
    const cluster = new Cluster({ nodes: 2 })
    const old = cluster.primary()
    cluster.sendAndWait('c1', 'put', 'foo1', 'bar1')
    cluster.untilWhole(1)
    cluster.sendAndWait('c1', 'put', 'foo2', 'bar2')
    cluster.kill(old)
    expect([cluster.get('foo1'), cluster.get('foo2')]).toEqual(['bar1', 'bar2'])
    expect(cluster.statusOf(cluster.primary())?.map).toMatchObject({ primary: cluster.others(old)[0], backups: [] })
  })

  test('a restarted server becomes a backup, and later the primary (fail to new backup)', () => {
    const cluster = new Cluster()
    const old = cluster.primary()
    const [second = '', third = ''] = cluster.others(old)
    cluster.kill(third)
    cluster.untilWhole(1)
    for (const key of ['a', 'b', 'c']) cluster.sendAndWait('c1', 'put', key, key + key)
    cluster.restart(third)
    cluster.untilWhole(2)
    cluster.kill(second)
    cluster.sendAndWait('c1', 'put', 'a', 'aaa')
    cluster.untilWhole(1)
    cluster.kill(old)
    cluster.sendAndWait('c1', 'put', 'b', 'bbb')
    expect(cluster.primary()).toBe(third)
    expect(['a', 'b', 'c'].map((key) => cluster.get(key))).toEqual(['aaa', 'bbb', 'cc'])
  })

  test('after all servers die, a wiped server does not serve reads (kill all servers)', () => {
    const cluster = new Cluster()
    cluster.primary()
    cluster.sendAndWait('c1', 'put', 'foo', 'bar')
    for (const { id } of cluster.world.nodes) cluster.kill(id)
    cluster.world.wipe(cluster.process('n3'))
    cluster.restart('n3')
    expect(cluster.sendAndWait('c1', 'get', 'foo', null, { timeoutMs: 10_000 }).outcome).not.toBe('ok')
    cluster.restart('n1')
    expect(cluster.get('foo')).toBe('bar')
  })

  test('a wiped backup is not promoted while it is cut off from the primary', () => {
    const cluster = new Cluster()
    const old = cluster.primary()
    const [backup = ''] = cluster.others(old)
    cluster.sendAndWait('c1', 'put', 'foo', 'bar')
    cluster.untilWhole(2)
    cluster.kill(backup)
    cluster.world.wipe(cluster.process(backup))
    cluster.world.network.cut(backup, old)
    cluster.restart(backup)
    expect(cluster.sendAndWait('c2', 'promote', backup, null, { timeoutMs: 500 }).outcome).not.toBe('ok')
    cluster.world.network.join(backup, old)
    expect(cluster.get('foo')).toBe('bar')
    cluster.untilWhole(2)
  })

  describe.each([false, true])('with message loss: %s', (loses) => {
    test('the old and new primary return the same values (concurrent puts, same keys, fail to backup)', () => {
      const cluster = new Cluster({ nodes: 2 })
      const old = cluster.primary()
      if (loses) cluster.loseSome()
      const random = seededRandom('puts')
      allAtOnce(cluster, TURNS, (client, turn) => ['put', random.pick(['a', 'b']), `${client}.${turn}`])
      cluster.untilWhole(1)
      const shown = [cluster.get('a'), cluster.get('b')]
      cluster.kill(old)
      expect([cluster.get('a'), cluster.get('b')]).toEqual(shown)
    })

    test("every append appears once, in its client's order (concurrent appends, same key, fail to backup)", () => {
      const cluster = new Cluster({ nodes: 2 })
      const old = cluster.primary()
      if (loses) cluster.loseSome()
      allAtOnce(cluster, TURNS, (client, turn) => ['append', 'list', `${client}.${turn};`])
      cluster.untilWhole(1)
      const shown = cluster.get('list')
      const parts = shown?.split(';').slice(0, -1) ?? []
      for (const client of CLIENTS)
        expect(parts.filter((part) => part.startsWith(client))).toEqual(Array.from({ length: TURNS }, (_, turn) => `${client}.${turn}`))
      cluster.kill(old)
      expect(cluster.get('list')).toBe(shown)
    })

    test('operations keep completing through repeated server crashes (repeated crashes)', () => {
      const cluster = new Cluster({ seed: loses ? 2 : 3 })
      cluster.primary()
      if (loses) cluster.loseSome()
      const random = seededRandom('crashes')
      for (let round = 0; round < 5; round++) {
        const victim = random.pick(cluster.world.nodes).id
        cluster.kill(victim)
        for (let turn = 0; turn < 6; turn++) {
          const client = random.pick(CLIENTS)
          const value = `${round}.${turn}`
          expect(cluster.sendAndWait(client, 'put', client, value)).toMatchObject({ outcome: 'ok' })
          expect(cluster.sendAndWait(client, 'get', client)).toMatchObject({ outcome: 'ok', value })
          cluster.wait(200)
        }
        cluster.restart(victim)
        cluster.untilWhole(2)
      }
      // The bound applies only without message loss: a client that loses messages assumes a slow cluster and retries less often.
      if (!loses) expect(cluster.longestMs).toBeLessThan(5_000)
    })
  })
})

describe('operational guarantees', () => {
  test('the old primary rejoins as a backup and catches up (basic_replication)', () => {
    const cluster = new Cluster()
    const old = cluster.primary()
    cluster.sendAndWait('c1', 'put', 'foo', '1')
    cluster.kill(old)
    cluster.sendAndWait('c1', 'put', 'bar', '2')
    cluster.restart(old)
    cluster.untilWhole(2)
    expect(cluster.statusOf(old)?.role).toBe('backup')
    expect(cluster.process(old).inspect({ what: 'peek', key: 'bar' })).toMatchObject({ value: '2' })
  })

  test('a primary that restarts quickly keeps its role and its data (recovery)', () => {
    const cluster = new Cluster()
    const old = cluster.primary()
    cluster.sendAndWait('c1', 'put', 'foo', '1')
    cluster.kill(old)
    cluster.wait(200)
    cluster.restart(old)
    expect(cluster.get('foo')).toBe('1')
    expect(cluster.primary()).toBe(old)
  })

  test('a read replica is never promoted, even if no other server is left (priority_failover)', () => {
    const cluster = new Cluster({ nodes: 2, settings: { replicas: '1' } })
    expect(cluster.primary()).toBe('n1')
    cluster.sendAndWait('c1', 'put', 'foo', '1')
    cluster.kill('n1')
    cluster.wait(10_000)
    expect(cluster.statusOf('n2')).toMatchObject({ role: 'replica', serves: false })
    cluster.restart('n1')
    expect(cluster.get('foo')).toBe('1')
  })

  test('replication=semi: whichever backup has the write takes over (quorum_commit)', () => {
    for (const behind of [0, 1]) {
      const cluster = new Cluster({ settings: { replication: 'semi' } })
      const old = cluster.primary()
      const others = cluster.others(old)
      cluster.cut([old], [others[behind] ?? ''])
      expect(cluster.sendAndWait('c1', 'put', 'foo', '1')).toMatchObject({ outcome: 'ok' })
      cluster.kill(old)
      expect(cluster.get('foo')).toBe('1')
      expect(cluster.primary()).toBe(others[1 - behind])
    }
  })

  test('with the monitor down, a primary with a lease stops serving and one without continues (dcs_failsafe_mode)', () => {
    const [leased, free] = ['2s', 'off'].map((lease) => new Cluster({ settings: { lease } }))
    for (const cluster of [leased, free]) {
      cluster?.primary()
      cluster?.kill('v0')
      cluster?.wait(3_000)
    }
    expect(free?.sendAndWait('c1', 'put', 'foo', '1')).toMatchObject({ outcome: 'ok' })
    expect(leased?.sendAndWait('c1', 'put', 'foo', '1', { timeoutMs: 5_000 })).toMatchObject({ outcome: 'fail', code: 'no-primary' })
    leased?.restart('v0')
    expect(leased?.sendAndWait('c1', 'put', 'foo', '1')).toMatchObject({ outcome: 'ok' })
  })

  test('after monitor and primary die, the restarted monitor promotes only an in-sync backup (dcs_failsafe_mode)', () => {
    const cluster = new Cluster()
    const old = cluster.primary()
    const [away = '', known = ''] = cluster.others(old)
    cluster.kill(away)
    cluster.untilWhole(1)
    cluster.sendAndWait('c1', 'put', 'foo', '1')
    cluster.kill('v0')
    cluster.kill(old)
    cluster.restart(away)
    cluster.wait(5_000)
    expect(cluster.others(old).map((id) => cluster.statusOf(id)?.serves)).toEqual([false, false])
    cluster.restart('v0')
    expect(cluster.primary()).toBe(known)
    expect(cluster.get('foo')).toBe('1')
  })

  test('a primary paused for longer than its lease serves no request when it resumes (watchdog, frozen_patroni)', () => {
    const cluster = new Cluster()
    const old = cluster.primary()
    cluster.sendAndWait('c1', 'put', 'seat', 'free')
    cluster.world.pause(cluster.process(old))
    expect(cluster.sendAndWait('c2', 'put', 'seat', 'Bob')).toMatchObject({ outcome: 'ok' })
    const read = cluster.send('c1', 'get', 'seat', null, { via: old, timeoutMs: 1_000 })
    const write = cluster.send('c3', 'put', 'seat', 'Ada', { via: old, timeoutMs: 1_000 })
    cluster.wait(100)
    cluster.world.resume(cluster.process(old))
    cluster.wait(2_000)
    expect([read, write].map((id) => cluster.resultOf(id)?.outcome)).toEqual(['fail', 'fail'])
    expect(cluster.get('seat')).toBe('Bob')
  })
})

/** The DSLabs and Patroni tests whose counterparts are in other files. */
const ELSEWHERE = [
  [
    'startup view; primary initialized; backup initialized; primary chosen; backup is chosen',
    'modes/primary/failover-controller.test.ts',
    'the first server becomes primary once all have pinged (startup view, primary initialized, backup initialized)',
  ],
  [
    'backup pings first, initialized',
    'modes/primary/failover-controller.test.ts',
    'the first server becomes primary regardless of ping order (backup pings first, initialized)',
  ],
  [
    'backup takes over (view server)',
    'modes/primary/failover-controller.test.ts',
    'a backup replaces a silent primary once the lease has expired (backup takes over)',
  ],
  [
    'old primary becomes backup',
    'modes/primary/failover-controller.test.ts',
    'the old primary returns as a joining server, and is a backup once caught up (old primary becomes backup)',
  ],
  ['idle server becomes backup', 'modes/primary/failover-controller.test.ts', 'an idle server becomes a backup'],
  [
    'wait for primary ACK',
    'modes/primary/failover-controller.test.ts',
    'the role map does not change until the new primary has acknowledged it (wait for primary ACK)',
  ],
  ['dead backup removed', 'modes/primary/failover-controller.test.ts', 'a dead backup is removed'],
  [
    'uninitialized server not made primary',
    'modes/primary/failover-controller.test.ts',
    'a server that may lack an acknowledged write is not promoted (uninitialized server not made primary)',
  ],
  [
    'dead idle server not made backup',
    'modes/primary/failover-controller.test.ts',
    'a dead joining server is not made a backup (dead idle server not made backup)',
  ],
  [
    'consecutive views differ',
    'modes/primary/failover-controller.test.ts',
    'the epoch does not change while all servers keep pinging (consecutive views differ)',
  ],
  [
    'the five searches through all orders of messages',
    'soak/seeds/seed-coverage.test.ts',
    '%s, %i seeds: no violation, and more than %i runs are non-vacuous',
  ],
  [
    'patroni_api: switchover in the pause mode',
    'modes/primary/failover-controller.test.ts',
    'is the only way to change the primary with failover=manual',
  ],
  [
    'patroni_api: switchover without a candidate',
    'modes/primary/failover-controller.test.ts',
    'refuses an impossible request with a one-line reason',
  ],
] as const

test.each(ELSEWHERE)('%s: is covered in %s', (_name, file, title) => {
  expect(readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8').includes(title)).toBe(true)
})
