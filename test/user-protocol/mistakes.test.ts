import { describe, expect, it } from 'vitest'
import { plainCheckers } from '../../src/checkers/catalog.ts'
import { modeStores } from '../../src/models/mode-stores.ts'
import { type Op, protocol } from '../../src/protocol/public/index.ts'
import { BUILT_IN_CHECKS } from '../../src/user-protocol/definition-check.ts'
import { toProgram } from '../../src/user-protocol/resolved-definition.ts'
import { evaluateRule } from '../../src/user-protocol/rules-and-workload.ts'
import { startMachines } from './machine-harness.ts'

// biome-ignore lint/suspicious/noExplicitAny: these protocols are what someone writes without a type checker
type Untyped = any

const p: Untyped = protocol()
const server = p.role({}, { request() {} })
const withHandler = (request: (me: Untyped, op: Op) => unknown) => () => {
  const timers = { again: (me: Untyped) => me.after('again', 0) }
  const n = p.role({ disk: { list: [] } }, { request, ping() {}, timers })
  const lab = startMachines({ roles: { n }, bugs: ['hasty'] })
  lab.run('get', 'k')
  lab.run('get', 'k')
}

describe('an error in a handler', () => {
  let kept: Untyped
  const usesOldMe = (me: Untyped, op: Op): void => {
    kept ??= me
    kept.ok(op)
  }

  it.each<[string, (me: Untyped, op: Op) => unknown]>([
    ['TypeError: Cannot read properties of undefined', (me) => me.disk.no.such],
    ['n2 has no handler for "pnig". Did you mean ping?', (me) => me.send('n2', { type: 'pnig' })],
    ['there is no process "n9"', (me) => me.send('n9', { type: 'ping' })],
    ['Answer the default client with me.ok', (me, op) => me.send(op.client, { type: 'ping' })],
    ['there is no timer "agian". Did you mean again?', (me) => me.cancel('agian')],
    ['there is no bug "hasti". Did you mean hasty?', (me) => me.bug('hasti')],
    ['disk.list.0.a.b.c.d.e is a Map', (me) => me.disk.list.push({ a: { b: { c: { d: { e: new Map() } } } } })],
    ['memory.count is NaN', (me) => me.memory.count++],
    ['An array takes the indexes', (me) => Object.assign(me.disk.list, { '-1': 0 })],
    ['me.disk cannot be replaced', (me) => Object.assign(me, { disk: {} })],
    ['"me" is used after its handler returned', usesOldMe],
    ['the limit is 1000 kB', (me) => me.send('n2', { type: 'ping', text: 'x'.repeat(1_000_000) })],
    ['a handler may produce at most 10000 messages', (me) => me.send(Array(10_001).fill('n2'), { type: 'ping' })],
    ['get is answered with {"a":1}', (me, op) => me.ok(op, { a: 1 })],
    ['me.fail needs an error code', (me, op) => me.fail(op)],
    ['facts must be an object', (me, op) => me.ok(op, null, 'hit', { cache: ['n1'] })],
    ['Write JSON.parse(JSON.stringify(value))', (me) => structuredClone(me.disk)],
    ['one leader', (me) => me.assert(false, 'one leader')],
  ])('reports its line: %s', (text, handler) => {
    expect(withHandler(handler)).toThrow(new RegExp(`^mistakes\\.test\\.ts:\\d+: in n1, handler request: .*${text.replace(/\W/g, '.')}`))
  })

  it.each<[string, (me: Untyped) => unknown]>([
    ['handler request: a handler cannot return a promise', () => Promise.resolve()],
    ['handler request: me.count is lost', (me) => Object.assign(me, { count: 1 })],
    ['handler request: memory contains itself', (me) => Object.assign(me.memory, { self: me.memory })],
    ['handler request: disk.list.0 is undefined', (me) => Object.assign(me.disk.list, { 1: 'x' })],
    ['timer again: 10000 handlers ran with no time passing', (me) => me.after('again', 0)],
  ])('reports its handler: %s', (text, handler) => {
    expect(withHandler(handler)).toThrow(`in n1, ${text}`)
  })
})

it('an exception in a rule reports its line', () => {
  expect(() => evaluateRule('safe', (world: Untyped) => world.no.such, {})).toThrow(
    /^mistakes\.test\.ts:\d+: in the rule "safe": TypeError/,
  )
})

describe('an invalid definition', () => {
  it.each<[string, object]>([
    ['the definition needs roles', { roles: undefined }],
    ['allways is unknown. Did you mean always?', { allways: {} }],
    ['atend is unknown. Did you mean atEnd?', { atend: {} }],
    ['Did you mean linearizable?', { checks: ['linearisable'] }],
    ['nodes must be a whole number of at least 1, not "3"', { nodes: '3' }],
    ['roles.leader is not a process id', { roles: { leader: server } }],
    ['roles has no role for n1', { roles: { n2: server } }],
    ['roles.n must be a role', { roles: { n: {} } }],
    ['roles has no node with the handler request', { roles: { n: p.role({}, {}) } }],
    ['roles.n.memroy is unknown. Did you mean memory?', { roles: { n: p.role({ memroy: {} }, {}) } }],
    ['roles.n.disk.seen is a Set', { roles: { n: p.role({ disk: { seen: new Set() } }, {}) } }],
    ['roles.n.request is async', { roles: { n: p.role({}, { async request() {} }) } }],
    ['roles.n.timers.beat is a generator', { roles: { n: p.role({}, { timers: { *beat() {} } }) } }],
    ['Did you mean timers?', { roles: { n: p.role({}, { timer: {} }) } }],
    ['roles.n.$reply is reserved', { roles: { n: p.role({}, { $reply() {} }) } }],
    ['client cannot have a disk', { client: p.role({ disk: { a: 1 } }, { request() {} }) }],
    ['Did you mean at-least-once?', { client: { delivery: 'at least once' } }],
    ['bugs cannot contain a bug named "none"', { bugs: ['none'] }],
    ['settings.size.default must be between', { settings: { size: { default: 0, min: 1 } } }],
  ])('%s', (text, members) => {
    expect(() => toProgram(p.define({ roles: { n: server }, ...members }), 'mine')).toThrow(text)
  })

  it('is reported with the line of the offending key', () => {
    const locate = (keys: object): string => `line of ${keys}`
    expect(() => toProgram(p.define({ roles: { n: server }, faults: { los: false } }), 'mine', locate)).toThrow(/^line of faults,los: /)
  })

  it('the list of built-in checks matches the general checkers', () => {
    // These checkers read the commands of postgres mode and of etcd mode, so they are not general. The simulator makes no drain for
    // at-least-once, and a protocol may have a guarantee of that name.
    const general = plainCheckers
      .slice(0, -modeStores.length)
      .map(({ name }) => name)
      .filter((name) => !['bank', 'watches', 'at-least-once'].includes(name))
    expect(BUILT_IN_CHECKS.toSorted()).toEqual(general.toSorted())
  })
})
