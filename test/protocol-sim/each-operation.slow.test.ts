import { type Definition, protocol } from 'splitbrain/protocol'
import { describe, expect, test } from 'vitest'
import { mergeScopes } from '../../src/sim/runner/seed-scope.ts'
import { ScheduleRun } from '../../src/sim/schedule/schedule-run.ts'
import type { ClientRequest } from '../../src/sim/sim-test.ts'
import { simulate } from '../../src/sim/simulate.ts'
import { simulated, singleServer } from './protocols.ts'

/** In seed 71, an old client of `neverAnswers` draws only `census`. */
async function seeds(definition: Definition, count: number) {
  const mode = await simulated(definition)
  const results = [...Array.from({ length: count }, (_, at) => at + 1), 71].map((seed) => simulate({ mode, seed, rowsOnDemand: true }))
  return { results, scope: mergeScopes(results.map(({ scope = {} }) => scope)) }
}

/** Returns the violations of the recovery phases in which n3 stays down at first. */
async function withoutThirdNode(definition: Definition) {
  const mode = await simulated(definition)
  return [1, 2, 3, 4, 5, 6].flatMap((seed) => {
    const run = new ScheduleRun({ mode, seed })
    run.apply([{ does: 'recover', quorum: ['n1', 'n2'], down: ['n3'] }])
    return run.judge() ?? []
  })
}

/** `census` needs every node, and `hello` any one. */
function waitsForAll(changes: Partial<Definition> = {}, giveUpMs?: number): Definition {
  const p = protocol<{ type: 'ask'; id: string } | { type: 'here'; id: string }>()
  const node = p.role({}, { ask: (me, { id }, from) => me.send(from, { type: 'here', id }) })
  const client = p.role(
    { memory: { id: '', heard: [] as string[] } },
    {
      request(me, op) {
        if (me.memory.id !== op.id && giveUpMs !== undefined) me.after('enough', giveUpMs, op.id)
        if (me.memory.id !== op.id) Object.assign(me.memory, { id: op.id, heard: [] })
        me.send(me.nodes, { type: 'ask', id: op.id })
      },
      here(me, { id }, from) {
        if (me.op?.id !== id || me.memory.heard.includes(from)) return
        if (me.memory.heard.push(from) === (me.op.f === 'census' ? me.nodes.length : 1)) me.ok(id)
      },
      timers: { enough: (me, id) => me.ok(id as string) },
    },
  )
  return p.define({ roles: { n: node }, client, nodes: 3, operations: { hello: {}, census: {} }, progress: { quorum: 2 }, ...changes })
}

function neverAnswers(changes: Partial<Definition> = {}): Definition {
  const p = protocol()
  const server = p.role({}, { request: (me, op) => (op.f === 'hello' || me.incarnation === 1 ? me.ok(op) : undefined) })
  return p.define({ roles: { n1: server }, operations: { hello: {}, census: {} }, ...changes })
}

/** A correct lock on n1, which a request waits for. Without a lease, only `unlock` frees it. */
function lock(leaseMs: number, operations: Definition['operations']): Definition {
  const p = protocol()
  const server = p.role(
    { disk: { holder: '', since: 0 } },
    {
      request(me, op) {
        if (op.f === 'unlock') me.disk.holder = ''
        else if (op.f === 'lock' && me.disk.holder !== op.id) {
          if (me.disk.holder !== '' && me.now - me.disk.since < leaseMs) return
          Object.assign(me.disk, { holder: op.id, since: me.now })
        }
        me.ok(op)
      },
    },
  )
  const client = { route: () => 'n1', delivery: 'at-least-once' } as const
  return p.define({ roles: { n: server }, nodes: 3, client, operations, progress: { quorum: 2 } })
}

/** A store whose `get` waits until a value exists, and whose writes all delete. */
function blockingReads(changes: Partial<Definition> = {}): Definition {
  const p = protocol()
  const server = p.role({}, { request: (me, op) => (op.f === 'get' ? undefined : me.ok(op)) })
  const client = { route: () => 'n1' }
  return p.define({ roles: { n: server }, nodes: 3, client, operations: ['get', 'del'], checks: [], progress: { quorum: 2 }, ...changes })
}

describe('progress', () => {
  test.each<Partial<Definition>>([
    {},
    { operations: { census: {}, hello: {} } },
    { operations: { hello: {}, census: { readOnly: true } } },
  ])('is broken by one operation that needs all nodes, and names it and its exemption: %j', async (changes) => {
    const violations = await withoutThirdNode(waitsForAll(changes))
    expect(violations.map(({ invariant }) => invariant)).toEqual(Array(6).fill('progress'))
    for (const { why } of violations) expect(why).toMatch(/'census'.*progress\.except/)
  })

  test.each<Partial<Definition>>([
    { progress: { quorum: 2, except: ['census'] } },
    { progress: { quorum: 2, except: ['census'] }, operations: { census: {} }, recovers: { mustAnswer: true } },
    { progress: { quorum: 2, eachOperation: false }, operations: { hello: {}, census: { readOnly: true } } },
  ])('holds with %j', async (changes) => {
    expect(await withoutThirdNode(waitsForAll(changes))).toEqual([])
  })

  test('is broken by a get that may wait, if only the faults keep it waiting', async () => {
    const p = protocol()
    const server = p.role({}, { request: (me, op) => me.ok(op, null) })
    const client = { route: ({ f }) => (f === 'get' ? 'n3' : 'n1') }
    const rules = { checks: [], progress: { quorum: 2 }, recovers: { mayWait: ['get'] } }
    const violations = await withoutThirdNode(p.define({ roles: { n: server }, nodes: 3, client, operations: ['get', 'del'], ...rules }))
    expect(violations.map(({ invariant }) => invariant)).toEqual(Array(6).fill('progress'))
  })

  test('waits for an operation that gives a silent node a minute', async () => {
    expect(await withoutThirdNode(waitsForAll({ recovers: { mustAnswer: true } }, 60_000))).toEqual([])
  })

  test.each([Number.POSITIVE_INFINITY, 20_000, 45_000, 70_000])(
    'does not blame the faults for a lock with a lease of %d ms',
    async (ms) => {
      for (const other of ['hello', 'unlock']) expect(await withoutThirdNode(lock(ms, { lock: {}, [other]: {} }))).toEqual([])
    },
  )
})

describe('recovers', () => {
  test('only names an operation that is never answered', async () => {
    const { results, scope } = await seeds(neverAnswers(), 8)
    expect(results.filter(({ verdict }) => verdict !== 'valid')).toEqual([])
    const restarted = results.filter(({ stats }) => stats.crashes > 0)
    expect(scope.notServed).toEqual([{ f: 'census', seeds: restarted.length, firstSeed: restarted[0]?.seed }])
  })

  test.each([[true], [['census']]])('is broken in each seed with a restart under mustAnswer: %j', async (mustAnswer) => {
    const { results } = await seeds(neverAnswers({ recovers: { mustAnswer } }), 8)
    for (const { stats, violation } of results) {
      expect(violation?.invariant).toBe(stats.crashes > 0 ? 'recovers' : undefined)
      if (violation !== undefined) expect(violation.why).toMatch(/census(?!.*oldClients)/)
    }
  })

  test('is still broken if no write is answered', async () => {
    const { results } = await seeds(neverAnswers({ operations: { hello: { readOnly: true }, census: {} } }), 4)
    expect(results.some(({ violation }) => violation?.invariant === 'recovers')).toBe(true)
  })

  test('passes a lock that rightly waits, also in flight', async () => {
    const definition = { ...lock(Number.POSITIVE_INFINITY, { lock: {}, hello: {} }), progress: undefined }
    const { results, scope } = await seeds(definition, 6)
    expect(results.filter(({ verdict }) => verdict !== 'valid')).toEqual([])
    expect(scope.notServed?.map(({ f }) => f)).toEqual(['lock'])
  })

  test('passes a lock that nobody releases only with mayWait, and names that option', { tags: 'deep' }, async () => {
    const definition = lock(Number.POSITIVE_INFINITY, { lock: {} })
    expect((await seeds(definition, 0)).results[0]?.violation?.why).toContain('recovers.mayWait')
    const allowed = { ...definition, recovers: { mustAnswer: true, mayWait: ['lock'] } }
    expect((await seeds(allowed, 1)).results.map(({ verdict }) => verdict)).toEqual(['valid', 'valid'])
    expect(await withoutThirdNode(allowed)).toEqual([])
  })

  test('passes a get that is never answered only with mayWait', async () => {
    expect((await seeds(blockingReads(), 0)).results[0]?.violation?.invariant).toBe('recovers')
    const allowed = blockingReads({ recovers: { mustAnswer: true, mayWait: ['get'] } })
    expect((await seeds(allowed, 2)).results.flatMap(({ violation }) => violation ?? [])).toEqual([])
    expect(await withoutThirdNode(allowed)).toEqual([])
  })

  test('passes if the new client can only wait, and another one writes', async () => {
    const workload = ({ client }) => ({ f: client === 'c1' ? 'hello' : 'census' })
    const { results } = await seeds(neverAnswers({ workload }), 2)
    expect(results.filter(({ verdict }) => verdict !== 'valid')).toEqual([])
  })

  test('sends an operation from the one client that the workload gives it to', async () => {
    const workload = ({ client }) => ({ f: client === 'c1' ? 'census' : 'hello' })
    const { results } = await seeds(neverAnswers({ workload, recovers: { oldClients: false, mustAnswer: true } }), 4)
    expect(results.some(({ violation }) => violation?.invariant === 'recovers')).toBe(true)
  })

  test("does not use the unique values of a schedule's requests again", async () => {
    const workload = ({ unique }) => ({ f: 'put', key: 'x', value: unique })
    const history = { unique: (ops) => new Set(ops.map(({ value }) => value)).size === ops.length }
    const run = new ScheduleRun({ mode: await simulated(singleServer({ operations: ['put'], checks: [], workload, history })), seed: 1 })
    const invoke = { does: 'invoke', client: 'c1', request: { f: 'put', key: 'x', value: 'c1-1' }, timeoutUs: 1000 } as const
    run.apply([invoke, { does: 'recover' }])
    expect(run.judge()).toBeNull()
  })

  test('names a required operation that the workload never sends', async () => {
    const { scope } = await seeds(neverAnswers({ workload: () => ({ f: 'hello' }), recovers: { mustAnswer: ['census'] } }), 3)
    expect(scope.notSent).toEqual(['census'])
  })
})

describe('a key that was left unanswered', () => {
  /** n1 never answers a request that names `stuck`. The schedule leaves one such request of c1 without an answer. */
  async function brokenRule(first: ClientRequest, changes: Partial<Definition>) {
    const p = protocol()
    const server = p.role({}, { request: (me, op) => (JSON.stringify(op).includes('stuck') ? undefined : me.ok(op)) })
    const definition = p.define({ roles: { n1: server }, operations: ['put'], checks: [], recovers: { mustAnswer: true }, ...changes })
    const run = new ScheduleRun({ mode: await simulated(definition), seed: 1 })
    run.apply([{ does: 'invoke', client: 'c1', request: first, timeoutUs: 1000 }, { does: 'recover' }])
    return run.judge()?.invariant
  }
  const put = { f: 'put', key: 'stuck', value: 'c1-1' }
  const rarely = (random): string => (random.chance(0.01) ? 'stuck' : 'free')

  test('must be served, unless its operation may wait', async () => {
    const workload = ({ random, unique }) => ({ f: 'put', key: rarely(random), value: unique })
    expect(await brokenRule(put, { workload })).toBe('recovers')
    expect(await brokenRule(put, { workload, recovers: { mustAnswer: true, mayWait: ['put'] } })).toBeUndefined()
  })

  test('may be an argument, beside others that never recur', async () => {
    const operations = { move: { options: { to: '', id: '', amount: 0 } } }
    const workload = ({ random, unique }) => ({ f: 'move', args: { to: rarely(random), id: unique, amount: random.between(1, 1e9) } })
    const move = { f: 'move', key: '', value: JSON.stringify({ to: 'stuck', id: 'c1-1', amount: 1 }) }
    expect(await brokenRule(move, { operations, workload })).toBe('recovers')
  })

  test('is tried by its old client if the workload reserves it, unless old clients may be refused', async () => {
    const workload = ({ client, random, unique }) => ({ f: 'put', key: client === 'c1' ? rarely(random) : 'free', value: unique })
    expect(await brokenRule(put, { workload })).toBe('recovers')
    expect(await brokenRule(put, { workload, recovers: { mustAnswer: true, oldClients: false } })).toBeUndefined()
  })

  test('is not sent again if the workload never repeats it', async () => {
    expect(await brokenRule(put, { workload: ({ unique }) => ({ f: 'put', key: unique, value: unique }) })).toBeUndefined()
  })
})

test.each<[Partial<Definition>, RegExp]>([
  [{ recovers: { mustAnswer: ['censsus'] } }, /recovers\.mustAnswer.*census/],
  [{ progress: { quorum: 1, except: ['meet'] } }, /progress\.except.*meet/],
  [{ recovers: { mustAnswer: ['census'], mayWait: ['census'] } }, /recovers\.mayWait.*census/],
  [{ faults: { longestMs: 0 } }, /faults\.longestMs/],
  [{ faults: { longestMs: 1e9 } }, /faults\.longestMs/],
])('%j is refused', (changes, message) => {
  expect(() => simulated(neverAnswers(changes))).toThrow(message)
})
