/** The situations in which a seed does something that only a choice of its own can repeat. */
import { expect, it } from 'vitest'
import { loadSimulatedMode } from '../../../src/modes/load-simulation.ts'
import { folderWith } from '../../loader/protocol-files.ts'
import { replayOfSeed } from './recorded-runs.ts'

const load = (role: string, rest: string) => {
  const source = `import { protocol } from 'splitbrain/protocol'
const p = protocol()
export default p.define({ roles: { n: p.role({ memory: { count: 0 } }, { ${role} }) }, checks: [], ${rest} })`
  return loadSimulatedMode('./p.js', folderWith({ 'p.js': source }))
}

it('replays a process that wakes with more messages than a turn handles, and than its socket would hold singly', async () => {
  const mode = await load(
    `start(me) { if (me.id === 'n1') me.every('tick', 500) },
    timers: { tick(me) { for (let at = 0; at < 80; at++) me.send(me.peers, { type: 'note', at }) } },
    note(me, { at }, from) { if (at === 79) me.send(from, { type: 'seen', count: ++me.memory.count, now: me.now }) },
    seen() {}`,
    `nodes: 2, operations: [],
    scenarios: { nap: { run(script) { script.sleep('n2'); script.wait(3000); script.wake('n2'); script.wait(100) } } }`,
  )
  // The multiples of 5 run the directed scenarios.
  const { choices, skipped, difference } = replayOfSeed(mode, 5)
  expect(choices.some(({ once }) => once)).toBe(true)
  expect({ skipped, difference }).toEqual({ skipped: 0, difference: null })
})

it('replays a client that keeps waiting beyond its timeout, and then gives up', async () => {
  const mode = await load(
    `request(me, op) { if (op.f === 'open') me.ok(op) }`,
    `nodes: 1, operations: { open: {}, enter: {} }, client: { delivery: 'at-least-once' }, recovers: { mayWait: ['enter'] },
    workload: ({ random }) => ({ f: random.pick(['open', 'enter']) })`,
  )
  const { choices, skipped, difference } = replayOfSeed(mode, 1)
  expect(choices.map(({ does }) => does)).toEqual(expect.arrayContaining(['keep-waiting', 'give-up']))
  expect({ skipped, difference }).toEqual({ skipped: 0, difference: null })
})

it.each([
  ['a fragment arrives before the last one is sent', 12, 8],
  ['the receiver crashes between two fragments', 1, 24],
])('replays large messages, where %s', async (_, burst, seeds) => {
  const mode = await load(
    `start(me) { if (me.id === 'n1') me.every('tick', 500) },
    timers: { tick(me) { for (let at = 0; at < ${burst}; at++) me.send(me.peers, { type: 'note', at, text: 'x'.repeat(20_000) }) } },
    note(me, { at }, from) { me.send(from, { type: 'seen', at }) },
    seen() {}`,
    `nodes: 2, operations: []`,
  )
  for (let seed = 1; seed <= seeds; seed++) {
    const { skipped, difference } = replayOfSeed(mode, seed)
    expect({ seed, skipped, difference }).toEqual({ seed, skipped: 0, difference: null })
  }
})
