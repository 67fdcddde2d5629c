import { describe, expect, it } from 'vitest'
import { applyOp, type Op, protocol } from '../../src/protocol/public/index.ts'
import { startMachines } from './machine-harness.ts'

const p = protocol<{ type: 'note'; values: Record<string, string> }>()
const state = { disk: { values: {} as Record<string, string> }, memory: { seen: [] as string[] } }
const server = p.role(state, { request: (me, op) => me.reply(op, applyOp(me.disk.values, op)) })
const store = { roles: { n: server }, operations: ['get', 'put', 'append'] }

describe('the default client', () => {
  it('applies a write once, despite duplicates and a node restart', () => {
    const lab = startMachines(store)
    lab.invoke('append', 'k', 'a')
    for (const packet of lab.packets.splice(0)) {
      lab.deliver(packet)
      lab.start('n1', 2)
      lab.deliver(packet)
    }
    lab.packets.length = 0
    lab.advance(200)
    lab.settle()
    expect(lab.results).toEqual([{ id: 1, outcome: 'ok', value: 'a', attempts: 2, node: 'n1' }])
  })

  it('is not mistaken for its previous incarnation', () => {
    const lab = startMachines(store)
    lab.run('append', 'k', 'a')
    lab.start('c0', 2)
    expect(lab.run('append', 'k', 'b')?.value).toBe('ab')
  })

  it('follows a redirect, but ignores one that arrives after the write has completed', () => {
    const n1 = p.role(state, { request: (me, op) => me.redirect(op, 'n3') })
    const n3 = p.role(state, {
      request(me, op) {
        me.reply(op, applyOp(me.disk.values, op))
        me.redirect(op, 'n2')
      },
    })
    const lab = startMachines({ ...store, roles: { n1, n2: server, n3 } })
    lab.invoke('put', 'k', 'a')
    for (let i = 0; i < 3; i++) lab.packets.splice(0).forEach(lab.deliver)
    lab.packets.shift()
    lab.settle()
    lab.advance(200)
    lab.settle()
    expect(lab.results).toMatchObject([{ outcome: 'ok', node: 'n3' }])
    expect(lab.machines.get('n2')?.recoverableDisk()).toEqual({ values: {} })
  })

  it('does not treat a refusal as definite while an unresponsive node may have applied the write', () => {
    const silent = p.role({}, { request() {} })
    const refuses = p.role({}, { request: (me, op) => me.fail(op, 'busy') })
    const lab = startMachines({ roles: { n1: silent, n2: refuses }, client: { delivery: 'at-least-once' } })
    lab.run('put', 'k', 'a')
    for (let i = 0; i < 5; i++) {
      lab.advance(200)
      lab.settle()
    }
    expect(lab.results).toMatchObject([{ outcome: 'info' }])
    expect(startMachines({ roles: { n: refuses }, client: { delivery: 'at-least-once' } }).run('put', 'k', 'a')?.code).toBe('busy')
  })

  it.each(['put', 'get'])('takes a %s past a silent leader whose follower redirects to it', (f) => {
    const silent = p.role({}, { request() {} })
    const follower = p.role({}, { request: (me, op) => me.redirect(op, 'n1') })
    const leader = p.role({}, { request: (me, op) => me.reply(op, { ok: true }) })
    const lab = startMachines({ roles: { n1: silent, n2: follower, n3: leader }, client: { delivery: 'at-least-once' } })
    lab.control({ type: 'invoke', operation: { id: 1, f, key: 'k', value: null, timeoutUs: 60_000_000 } })
    for (let i = 0; i < 100 && lab.results.length === 0; i++) {
      lab.advance(200)
      lab.settle()
    }
    expect(lab.results).toMatchObject([{ outcome: 'ok', node: 'n3' }])
  })

  it('contacts only reachable nodes, and gives up on request', () => {
    const lab = startMachines(store)
    lab.control({ type: 'reach', nodes: ['n3'] })
    expect(lab.run('put', 'k', 'a')?.node).toBe('n3')
    lab.invoke('put', 'k', 'b')
    lab.control({ type: 'give-up' })
    lab.settle()
    expect(lab.results).toMatchObject([{ outcome: 'info' }])
  })

  it('refuses oversized and unsupported operations, and too many pending ones', () => {
    const lab = startMachines(store)
    expect([lab.run('put', 'k'.repeat(257), 'a')?.code, lab.run('del', 'k')?.code]).toEqual(['too-large', 'unsupported'])
    for (let i = 0; i < 1026; i++) lab.invoke('get', 'k')
    expect(lab.results).toMatchObject([{ id: 1028, code: 'overloaded' }])
  })
})

describe('a role', () => {
  it('fires timers that are due together in deadline order', () => {
    const n1 = p.role(state, {
      start(me) {
        me.after('late', 20)
        me.after('early', 10)
      },
      timers: { late: (me) => me.memory.seen.push('late'), early: (me) => me.memory.seen.push('early') },
    })
    const lab = startMachines({ roles: { n1 }, operations: [] })
    lab.advance(50)
    expect(lab.machines.get('n1')?.state.memory).toEqual({ seen: ['early', 'late'] })
  })

  it('broadcasts to all nodes including itself, with any key', () => {
    const n = p.role(state, {
      request(me, op: Op) {
        applyOp(me.disk.values, op)
        me.send(me.nodes, { type: 'note', values: me.disk.values })
      },
      note: (me, { values }, from) => me.memory.seen.push(from, ...Object.keys(values)),
    })
    const lab = startMachines({ roles: { n } })
    lab.run('put', '__proto__', 'a')
    for (const id of ['n1', 'n2']) expect(lab.machines.get(id)?.state.memory).toEqual({ seen: ['n1', '__proto__'] })
  })

  it('shares nothing between disk and memory once the handler has returned', () => {
    const n1 = p.role(
      { disk: { entry: { n: 0 } }, memory: { entry: { n: 0 } } },
      {
        start(me) {
          me.memory.entry = me.disk.entry
          me.memory.entry.n = 1
        },
        request: (me, op) => me.ok(op, ++me.memory.entry.n),
      },
    )
    const lab = startMachines({ roles: { n1 } })
    expect(lab.run('get', 'k')?.value).toBe('2')
    expect(lab.machines.get('n1')?.state.durable.disk).toEqual({ entry: { n: 1 } })
    expect(lab.machines.get('n1')?.recoverableDisk()).toEqual({ entry: { n: 1 } })
  })
})
