/** Tests the guided search: it reaches what seeds do not, repeats itself, and keeps to the faults that a protocol allows. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Definition, protocol } from 'splitbrain/protocol'
import { describe, expect, test } from 'vitest'
import { loadSimulatedMode, withSimulation } from '../../../src/modes/load-simulation.ts'
import { type Finding, GuidedSearch } from '../../../src/sim/search/guided-search.ts'
import type { SimulatedMode } from '../../../src/sim/simulation.ts'
import { toMode } from '../../../src/user-protocol/mode.ts'
import { toProgram } from '../../../src/user-protocol/resolved-definition.ts'
import { freshFolder, runBuilt } from '../../e2e/built-cli-runner.ts'

/** Returns the first finding of a guided run. Those of plain seeds are passed over. */
function search(mode: SimulatedMode, runs: number): Finding | null {
  const guided = new GuidedSearch(mode, 'none', 1)
  while (guided.counts.runs < runs) {
    const finding = guided.next()
    if (finding?.schedule !== undefined) return finding
  }
  return null
}

test.each(['raft', 'primary', 'dynamo', 'sharded', 'jobs', 'chord', 'examples/chain.ts'])('finds nothing in %s', async (name) => {
  expect(search(await loadSimulatedMode(name), 25)?.violation).toBeUndefined()
})

// Each search once reported a violation of a correct mode: a read with R = 1 was taken for the final read, and a failover was predicted to a
// backup that had not caught up.
test.each([
  ['dynamo', 50],
  ['primary', 460],
])('%s has no violation in the first %i runs', async (name, runs) => {
  expect(search(await loadSimulatedMode(name), runs)?.violation).toBeUndefined()
})

describe('the fault model', () => {
  const NO_FAULTS = { crash: false, pause: false, partition: false, loss: false, duplicate: false, clock: false, wipe: false }
  const p = protocol<{ type: 'ping'; n: number }>()
  /** Notes the faults that it can observe. Pings go out for 300 ms, and the last timer fires long after them. */
  const node = p.role(
    { memory: { faults: [] as string[], sent: 0, dueMs: 0, got: [] as string[] } },
    {
      start(me) {
        if (me.incarnation > 1) me.memory.faults.push(me.lostDisk ? 'wipe' : 'crash')
        me.memory.dueMs = me.now + 100
        me.after('tick', 100)
        me.after('count', 5000)
      },
      timers: {
        tick(me) {
          if (me.now > me.memory.dueMs + 20) me.memory.faults.push('pause')
          me.send(me.peers, { type: 'ping', n: ++me.memory.sent })
          me.memory.dueMs = me.now + 100
          if (me.memory.sent < 3) me.after('tick', 100)
        },
        count: (me) => void (me.memory.got.length < 3 * me.peers.length && me.memory.faults.push('loss')),
      },
      ping: (me, { n }, from) =>
        void (me.memory.got.includes(`${from} ${n}`) ? me.memory.faults.push('duplicate') : me.memory.got.push(`${from} ${n}`)),
    },
  )
  const modeWith = (faults: Definition['faults'], wanted?: string): Promise<SimulatedMode> => {
    const always: Definition['always'] = {
      'no fault': (w) =>
        w
          .all(node)
          .flatMap(({ memory }) => memory.faults)
          .find((fault) => fault === (wanted ?? fault)) ?? true,
    }
    return withSimulation(toMode(toProgram({ roles: { n: node }, nodes: 3, operations: [], faults, always } as Definition, 'test')))
  }

  test('a protocol that allows no fault meets none', async () => {
    expect(search(await modeWith(NO_FAULTS), 200)?.violation).toBeUndefined()
  })

  test.each(['crash', 'pause', 'loss', 'duplicate', 'wipe'])('a protocol that allows %s meets it', async (fault) => {
    expect(search(await modeWith({ ...NO_FAULTS, [fault]: true }, fault), 200)?.violation.why).toBe(fault)
  })
})

describe('sim --for', () => {
  /** Wrong only if two nodes lose their disks one after the other, which no seed of three nodes does. */
  const TWICE = `import { protocol } from 'splitbrain/protocol'
const p = protocol()
const node = p.role({ disk: { last: '' }, memory: { wasWiped: false, ops: {} } }, {
  start(me) { me.memory.wasWiped = me.lostDisk },
  request(me, op) { me.disk.last = op.id; me.memory.ops[op.id] = op; me.send(me.peers, { type: 'copy', id: op.id }) },
  copy(me, { id }, from) { me.disk.last = id; me.send(from, { type: 'ack', id }) },
  ack(me, { id }) { if (me.memory.ops[id]) me.ok(me.memory.ops[id], null); delete me.memory.ops[id] },
})
export default p.define({
  roles: { n: node }, nodes: 3, operations: ['put'], checks: [], faults: { wipe: true },
  always: { 'one wipe': (w) => w.all(node).filter(({ memory }) => memory.wasWiped).length < 2 },
})
`
  const folder = freshFolder()
  writeFileSync(join(folder, 'twice.js'), TWICE)
  writeFileSync(join(folder, 'never.js'), TWICE.replace('wipe: true', 'wipe: false'))
  const cli = (line: string) => runBuilt(line.split(' '), '', folder)

  test('finds, shrinks, saves and repeats a violation that seeds miss', async () => {
    expect((await cli('sim --mode ./twice.js --seeds 1..20 --jobs 1')).code).toBe(0)
    const found = await cli('sim --mode ./twice.js --for 10m --seeds 1 --jobs 2 --minimise-time 10m --save twice.schedule')
    expect(found.code).toBe(1)
    const trace = (text: string): string | undefined => /broke "one wipe".*steps left/s.exec(text)?.[0]
    expect(trace(found.out)).toBeDefined()
    const again = await cli(`${/again: .*?(sim --mode.*)/.exec(found.out)?.[1]} --minimise-time 10m`)
    expect(trace(again.out)).toBe(trace(found.out))
    expect((await cli('run twice.schedule')).code).toBe(1)
  })

  test('says what it searched, and join adds up the shards', async () => {
    for (const part of [1, 2]) {
      const { code, out } = await cli(`sim --mode ./never.js --for 100ms --jobs 1 --shard ${part}/2 --json ${part}.json`)
      expect([code, out]).toEqual([0, expect.stringContaining('not a proof')])
    }
    expect(await cli('join 1.json 2.json')).toMatchObject({ code: 0, out: expect.stringContaining('search, ') })
    expect(await cli('join 1.json')).toMatchObject({ code: 4, err: expect.stringContaining('the search') })
  })

  test.each(['--for 1s --trace', '--for 1s --all-bugs', '--for 1s --seeds 1..5', '--for soon'])('refuses %s', async (flags) => {
    expect((await cli(`sim ${flags}`)).code).toBe(2)
  })
})
