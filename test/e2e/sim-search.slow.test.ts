import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { freshFolder, refusal, runBuilt } from './built-cli-runner.ts'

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
    expect(found.out).toContain('it was a guided run')
    const trace = (text: string): string | undefined => /broke "one wipe".*steps left/s.exec(text)?.[0]
    expect(trace(found.out)).toBeDefined()
    const again = await cli(`${/again: .*?(sim --mode.*)/.exec(found.out)?.[1]} --minimise-time 10m`)
    expect(trace(again.out)).toBe(trace(found.out))
    expect((await cli(/step by step: .*?(debug .*)/.exec(again.out)?.[1] ?? 'missing')).code).toBe(1)
    expect((await cli('run twice.schedule')).code).toBe(1)
  })

  test('says what it searched, and join adds up the shards', { tags: 'deep' }, async () => {
    for (const part of [1, 2]) {
      const { code, out } = await cli(`sim --mode ./never.js --for 100ms --jobs 1 --shard ${part}/2 --json ${part}.json`)
      expect([code, out]).toEqual([0, expect.stringContaining('not a proof')])
    }
    const { seedWork, guidedWork, replayWork, replayed } = JSON.parse(readFileSync(join(folder, '1.json'), 'utf8')).search
    expect([seedWork > 0, guidedWork > 0, replayWork > 0]).toEqual([true, true, replayed > 0])
    expect(await cli('join 1.json 2.json')).toMatchObject({ code: 0, out: expect.stringContaining('search, ') })
    expect(await cli('join 1.json')).toMatchObject({ code: 4, err: expect.stringContaining('the search') })
  })

  test('reports a mistake in a start handler, which leaves no step to shrink', async () => {
    writeFileSync(join(folder, 'early.js'), TWICE.replace('start(me) {', "start(me) { me.after('tick', 1);"))
    const { code, out } = await cli('sim --mode ./early.js --for 1m --seeds 1 --jobs 1 --save early.schedule')
    expect([code, out]).toEqual([1, expect.stringContaining('there is no timer "tick"')])
  })

  test('gives a built-in mode plain seeds', async () => {
    const { code, out } = await cli('sim --mode raft --for 1ms --seeds 1 --jobs 1 --json -')
    expect([code, JSON.parse(out).search]).toEqual([0, expect.objectContaining({ runs: 0, seeds: 1 })])
  })

  test('has no verdict if no operation of a guided run succeeds, and join agrees', { tags: 'deep' }, async () => {
    // Only the new client of the recovery phase is served, which is enough for a seed.
    const shy = "const node = p.role({}, { request: (me, op) => (op.client === 'c90' ? me.ok(op) : me.fail(op, 'no')) })"
    const rest = "export default p.define({ roles: { n: node }, operations: ['ask'] })"
    writeFileSync(join(folder, 'shy.js'), [...TWICE.split('\n').slice(0, 2), shy, rest].join('\n'))
    const { code, out } = await cli('sim --mode ./shy.js --for 1ms --seeds 1 --jobs 1 --json shy.json')
    expect([code, out]).toEqual([4, expect.stringMatching(/no verdict, because none of [\d,]+ operations succeeded/)])
    expect(await cli('join shy.json')).toMatchObject({ code: 4, out: expect.stringContaining('has no verdict') })
  })

  test('has no verdict if the workload throws only in guided runs, and join agrees', { tags: 'deep' }, async () => {
    // Only guided runs put a 0 before the number in `unique`.
    const rare = `const node = p.role({}, { request: (me, op) => me.ok(op) })
function workload({ unique }) { if (unique.endsWith('-02')) throw new Error('rare'); return { f: 'ask' } }
export default p.define({ roles: { n: node }, operations: ['ask'], workload })`
    writeFileSync(join(folder, 'rare.js'), [...TWICE.split('\n').slice(0, 2), rare].join('\n'))
    const unknown = { code: 4, out: expect.stringMatching(/no verdict, because guided runs stopped.*rare\.js:4/s) }
    expect(await cli('sim --mode ./rare.js --for 1ms --seeds 1 --jobs 1 --json rare.json')).toMatchObject(unknown)
    expect(await cli('join rare.json')).toMatchObject(unknown)
  })

  test.each([
    ['--for 1s --trace', 'with --trace'],
    ['--for 1s --all-bugs', 'with --all-bugs'],
    ['--for 1s --seeds 1..5', 'a single seed'],
    ['--for soon', 'a duration'],
  ])('refuses %s', async (flags, cause) => {
    const { code, out, err } = await cli(`sim ${flags}`)
    expect({ code, err: out + err }).toEqual(refusal(cause))
  })
})
