/** Tests `me.unknown` in the machine, the simulator, the guided search and `explore`. */
import { applyOp, type Definition, type HistoryEntry, protocol } from 'splitbrain/protocol'
import { describe, expect, test } from 'vitest'
import { explore } from '../../src/explore/explore.ts'
import { simulate } from '../../src/sim/simulate.ts'
import { toProgram } from '../../src/user-protocol/resolved-definition.ts'
import { NO_LIMITS } from '../explore/run-explore.ts'
import { simulated } from '../protocol-sim/protocols.ts'
import { search } from '../protocol-sim/search/search-runs.ts'
import { quickOr, SLOW } from '../quick-tier.ts'
import { startMachines } from './machine-harness.ts'

const p = protocol()

/** Applies every write, but gives every second one the ending under test. */
function store(ending: 'unknown' | 'fail', changes: Partial<Definition> = {}): Definition {
  const server = p.role(
    { disk: { values: {}, writes: 0 } },
    {
      request(me, op) {
        const result = applyOp(me.disk.values, op)
        if (op.f !== 'get' && me.disk.writes++ % 2 === 0) me[ending](op, 'too-slow')
        else me.reply(op, result)
      },
    },
  )
  return { roles: { n1: server }, ...changes }
}

const INFO = { outcome: 'info', code: 'abandoned', why: 'too-slow' }

describe('the client', () => {
  test('gets the stored answer for a repeat, also after a restart', () => {
    const lab = startMachines(store('unknown'))
    lab.invoke('put', 'k', 'a')
    for (const packet of lab.packets.splice(0)) lab.deliver(packet)
    lab.packets.length = 0
    lab.start('n1', 2)
    lab.advance(200)
    lab.settle()
    expect(lab.results).toEqual([{ ...INFO, id: 1, attempts: 2, node: 'n1' }])
  })

  test('stops with at-least-once delivery, also after it has left a silent node', () => {
    const { n1 } = store('unknown').roles
    const lab = startMachines({ roles: { n: n1 }, client: { delivery: 'at-least-once' } })
    lab.invoke('put', 'k', 'a')
    lab.packets.length = 0
    lab.advance(200)
    lab.settle()
    expect(lab.results).toMatchObject([INFO])
  })

  test('can itself abandon an operation', () => {
    const client = p.role({}, { request: (me, op) => me.unknown(op.id, 'too-slow') })
    expect(startMachines(store('unknown', { client })).run('put', 'k', 'a')).toMatchObject(INFO)
  })

  test('takes a failure with the same code for a failure', () => {
    const n1 = p.role({}, { request: (me, op) => me.fail(op, 'abandoned') })
    expect(startMachines({ roles: { n1 } }).run('put', 'k', 'a')).toMatchObject({ outcome: 'fail', code: 'abandoned' })
  })
})

const isAbandoned = ({ outcome, code, start, abandonedAt = -1, end }: HistoryEntry): boolean =>
  outcome === 'unknown' && code === 'abandoned' && abandonedAt >= start && Number.isFinite(abandonedAt) && end === Number.POSITIVE_INFINITY

const ENGINES: Readonly<Record<string, (definition: Definition) => Promise<boolean>>> = {
  async sim(definition) {
    const mode = await simulated(definition)
    return quickOr([1], [1, 2, 3]).every((seed) => simulate({ mode, seed }).verdict === 'valid')
  },
  search: async (definition) => search(await simulated(definition), quickOr(10, 100)).finding === null,
  async explore(definition) {
    const program = toProgram({ ...definition, explore: { clients: 1, operations: 2, crashes: 0 } }, 'mine')
    return (await explore({ program, bug: 'none', flags: {}, limits: NO_LIMITS, print: () => undefined })).code === 0
  },
}

describe.each(Object.entries(ENGINES))('%s', (_, passes) => {
  test('lets an abandoned write take effect, but not a failed one', async () => {
    expect(await passes(store('unknown'))).toBe(true)
    expect(await passes(store('fail'))).toBe(false)
  })

  test('shows history rules that an operation was abandoned, and when', async () => {
    const rest = { checks: [], history: { none: (entries: readonly HistoryEntry[]) => !entries.some(isAbandoned) } }
    expect(await passes(store('unknown', rest))).toBe(false)
    expect(await passes(store('fail', rest))).toBe(true)
  })
})

test('a protocol that abandons every write does not recover', SLOW, async () => {
  const n1 = p.role({}, { request: (me, op) => (op.f === 'get' ? me.ok(op) : me.unknown(op)) })
  expect(simulate({ mode: await simulated({ roles: { n1 } }), seed: 1 }).violation?.invariant).toBe('recovers')
})
