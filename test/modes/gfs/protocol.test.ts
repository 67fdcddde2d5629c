import { describe, expect, it } from 'vitest'
import { records } from '../../../src/modes/gfs/guarantees.ts'
import type { AppendResult, ReadResult } from '../../../src/modes/gfs/messages.ts'
import type { masterState } from '../../../src/modes/gfs/metadata.ts'
import { argumentProblem, operations } from '../../../src/modes/gfs/operations.ts'
import gfs from '../../../src/modes/gfs/protocol.ts'
import type { HistoryEntry, Run, Settings } from '../../../src/protocol/public/types.ts'
import { SLOW } from '../../quick-tier.ts'
import { startMachines } from '../../user-protocol/machine-harness.ts'

function startCluster(settings: Settings, nodes = 5) {
  const cluster = startMachines({ ...gfs, nodes, settings: { ...gfs.settings, ...settings } })
  cluster.settle()
  const pass = (ms: number): void => {
    for (let passed = 0; passed < ms; passed += 100) {
      cluster.advance(100)
      cluster.settle()
    }
  }
  const append = (text: string) => cluster.run('append', 'log', JSON.stringify({ key: 'log', text }))
  const memory = () => cluster.machines.get('v0')?.state.memory as typeof masterState.memory
  return { ...cluster, pass, append, memory }
}

describe('the GFS client', () => {
  it('ignores the answer to a read of an older version, once the master has named a newer one', () => {
    const { append, run, invoke, deliver, packets, results, settle } = startCluster({}, 3)
    const read = ['read', 'log', JSON.stringify({ key: 'log' })] as const
    append('a')
    expect(run(...read)?.outcome).toBe('ok')
    invoke(...read)
    const [cachedRead] = packets
    const { id, handle, version } = cachedRead.message as { id: string; handle: string; version: number }
    const chunks = [{ handle, index: 0, version: version + 1, replicas: [] }]
    deliver({ from: 'v0', to: 'c0', message: { type: 'located', id, chunks } })
    settle()
    expect(results).toEqual([])
    deliver({ from: 'n1', to: 'c0', message: { type: 'data', id, handle, version: version + 1, slots: [] } })
    expect(results).toMatchObject([{ outcome: 'ok' }])
  })
})

describe('the GFS master', () => {
  it('gives the lease to another chunkserver only after the old lease has expired', () => {
    const { append, memory, machines, pass, results } = startCluster({ lease: 3000, silence: 500 })
    const primary = () => Object.values(memory().leases)[0]?.primary ?? ''
    append('a')
    const old = primary()
    machines.delete(old)
    for (const text of ['b', 'c']) {
      append(text)
      pass(1000)
      expect(primary()).toBe(old)
    }
    pass(1600)
    append('d')
    pass(200)
    expect(results.at(-1)?.outcome).toBe('ok')
    expect(primary()).not.toBe(old)
  })

  it('clones the chunks with one replica before those with two', () => {
    const { append, memory, machines, pass } = startCluster({ chunk: 1, clones: 1, lease: 500 })
    for (let count = 0; count < 12; count++) append('a')
    machines.delete('n1')
    machines.delete('n2')
    const chunksWith = (replicas: number) => Object.values(memory().underReplicated).filter((count) => count === replicas).length
    pass(1100)
    const urgent = chunksWith(1)
    expect([urgent, chunksWith(2)]).not.toContain(0)
    pass(urgent * 100)
    expect(chunksWith(1)).toBe(0)
    pass(1500)
    expect(memory().underReplicated).toEqual({})
  })

  it('relearns more locations after a restart than one heartbeat can report', SLOW, () => {
    const { append, memory, start, pass } = startCluster({ chunk: 1, replicas: 1 }, 1)
    for (let count = 0; count < 130; count++) append('a')
    start('v0', 2)
    expect(Object.keys(memory().underReplicated)).toHaveLength(130)
    pass(200)
    expect(memory().underReplicated).toEqual({})
  })
})

describe('a chunkserver', () => {
  const handle = '9.9'
  const requests = {
    write: { type: 'write', slot: 0, record: ['c1.1', 'a'] },
    append: { type: 'append', id: 'c1.1', value: 'a' },
    clone: { type: 'clone', target: 'n2' },
  }

  it.each(Object.entries(requests))("carries out `%s` only under its replica's version", (_, request) => {
    const changesReplica = (version: number): boolean => {
      const { deliver, machines } = startMachines(gfs)
      const tell = (message: object, from = 'v0') => deliver({ from, to: 'n1', message: { handle, ...message } })
      const disk = () => JSON.stringify(machines.get('n1')?.state.durable.disk)
      for (const own of [1, 2]) {
        tell({ type: 'raise', current: own - 1, version: own })
        if (own === version) tell({ type: 'grant', version, secondaries: [], incarnation: 1, until: 1_000 })
      }
      const before = disk()
      tell({ ...request, version }, request.type === 'append' ? 'c0' : 'n3')
      return disk() !== before
    }
    expect([1, 2, 3].map(changesReplica)).toEqual([false, true, false])
  })
})

describe('the GFS operations', () => {
  it.each([{ key: '__proto__' }, { key: 'constructor' }, { key: 'a b' }, { key: 'log', text: '' }, { key: 'log', text: 'x'.repeat(33) }])(
    'refuse the arguments %j',
    (args) => expect(argumentProblem(args)).toBeTypeOf('string'),
  )

  it('drop duplicates by id, and keep equal texts of different appends', () => {
    const result = { fresh: true, chunks: [{ index: 0, server: 'n1', slots: [['1', 'a'], null, ['1', 'a'], ['2', 'a']] }] }
    expect(operations.read?.format?.(result, {})).toBe('a a')
    expect(operations.read?.format?.(result, { raw: true })).toBe('a · a a')
  })
})

describe('the guarantee records', () => {
  const appended: AppendResult = { id: 'c1.1', handle: '1.2', index: 1, version: 1, slot: 0 }
  const append: HistoryEntry = {
    client: 'c1',
    f: 'append',
    args: { key: 'log', text: 'a' },
    outcome: 'ok',
    result: appended,
    start: 0,
    end: 1,
  }
  const judge = (result: ReadResult, last = 32, replica = { version: 1, slots: [['c1.1', 'a']] }) => {
    const read: HistoryEntry = { client: 'c2', f: 'read', args: { key: 'log', last }, outcome: 'ok', result, start: 2, end: 3 }
    const servers = [{ id: 'n1', up: false, disk: { replicas: { '1.2': replica } } }]
    return records.safety?.({ history: [append, read], world: { all: () => servers } } as unknown as Run)
  }

  it('rejects a read that skips a chunk which it asked for', () => {
    const read = { fresh: true, chunks: [{ index: 2, server: 'n1', slots: [] }] }
    expect(judge(read, 2)).toMatch(/the result lacks the acknowledged record "a"/)
    expect(judge(read, 1)).toHaveProperty('valid')
  })

  it('needs the record on a current replica, also if its chunkserver is down', () => {
    const read = { fresh: false, chunks: [] }
    expect(judge(read, 1, { version: 1, slots: [] })).toMatch(/n1 has version 1, but lacks/)
    expect(judge(read, 1, { version: 0, slots: [] })).toMatch(/no up-to-date replica contains/)
  })

  it('is unknown without an acknowledged append', () => {
    expect(records.safety?.({ history: [{ ...append, outcome: 'unknown' }] } as unknown as Run)).toHaveProperty('unknown')
  })

  it('rejects a read that ends a chunk early only if the client asked the master', () => {
    const chunks = [{ index: 0, server: 'n1', slots: [] }]
    expect(judge({ fresh: true, chunks })).toMatch(/the result lacks the acknowledged record "a"/)
    expect(judge({ fresh: false, chunks })).toHaveProperty('valid')
  })

  it('rejects a record that nobody appended', () => {
    expect(judge({ fresh: false, chunks: [{ index: 0, server: 'n1', slots: [['c9.1', 'z']] }] })).toMatch(/no client had appended/)
  })
})
