/** Tests which missing data skips an `always` rule, and which only keeps it from being violated. */
import { expect, test } from 'vitest'
import { CLIENT_END_EVENT } from '../../../src/protocol/machine.ts'
import type { ClusterInspector, NodeView } from '../../../src/protocol/mode.ts'
import { protocol } from '../../../src/protocol/public/index.ts'
import type { World } from '../../../src/protocol/public/types.ts'
import { toProgram } from '../../../src/user-protocol/resolved-definition.ts'
import { RuleWatch } from '../../../src/user-protocol/view/live-rules.ts'
import { RunMemory } from '../../../src/user-protocol/view/run-memory.ts'

const p = protocol()
const server = p.role({}, {})
const client = p.role({}, { request: () => {} })
const REPORT = { version: '1.1', json: '{"disk":{},"memory":{}}' }
const N1 = { id: 'n1', incarnation: 1, atMs: 100, startsMessage: true }

interface Situation {
  readonly state?: NodeView['state']
  readonly report?: object | null
  prepare?(memory: RunMemory): void
}

/** Polls a rule that holds and one that fails, which both read the same data. Returns the result of each, or why it was skipped. */
async function judge(read: (world: World) => unknown, { state = 'live', report = REPORT, prepare }: Situation) {
  const always = { holds: (world: World) => read(world) !== null, fails: (world: World) => read(world) === null }
  const watch = new RuleWatch(toProgram(p.define({ roles: { n1: server }, client, always }), 'test'))
  const observer = new RunMemory({ hasRules: true })
  prepare?.(observer)
  const nodes = [{ id: 'n1', state, status: null, statusAgeMs: 0 }]
  const log: Uint8Array[] = []
  const cluster: ClusterInspector = {
    nodes: () => nodes,
    refresh: async () => nodes,
    settings: {},
    observer,
    inspect: async () => (state === 'live' ? report : null),
    stoppedLog: async () => log,
  }
  await watch.poll(cluster, 'check')
  for (const { skipped, observations } of watch.rows()) expect(observations).toBe(skipped === undefined ? 1 : 0)
  return watch.rows().map(({ holds, skipped }) => skipped?.code ?? holds)
}

const states = (world: World) => world.all(server)
const events = (world: World) => world.events('x')

function burstThenCrash(messages: number, crashMs: number): Situation {
  return {
    prepare(memory) {
      for (let at = 0; at < messages; at++) memory.onEvent(N1, { type: 'x', from: 'n1', at })
      memory.onCrash({ ...N1, atMs: crashMs })
    },
  }
}

test.each<[string, typeof states | typeof events, Situation, unknown[]]>([
  ['a dead node', states, { state: 'dead' }, [true, false]],
  ['a clock', (world) => world.all(server).filter(({ now }) => now > 0), {}, ['reads-clock', 'reads-clock']],
  ['a copy of a process', (world) => world.all(server).map((process) => ({ ...process })), {}, [true, false]],
  ['a sleeping node', states, { state: 'asleep' }, [true, 'asleep']],
  ['a node that does not answer', states, { report: null }, ['no-answer', 'no-answer']],
  ['a state that is too large', states, { report: { ...REPORT, json: null } }, ['state-too-large', 'state-too-large']],
  ['a large state that the rule does not read', events, { report: { ...REPORT, json: null } }, [true, false]],
  ['events that did not arrive', events, { report: { ...REPORT, emitted: 1 } }, ['events-lost', 'events-lost']],
  ['a resumed run', events, { prepare: (memory) => memory.onResume('n1', []) }, [true, 'resumed']],
  ['a crash right after a full channel', events, burstThenCrash(200, 101), [true, 'events-lost']],
  ['a crash long after a full channel', events, burstThenCrash(200, 500), [true, false]],
  ['a crash right after a few events', events, burstThenCrash(10, 101), [true, false]],
])('%s', async (_, read, situation, expected) => expect(await judge(read, situation)).toEqual(expected))

test('a client whose load has ended', async () => {
  const prepare = (memory: RunMemory) => memory.onEvent({ ...N1, id: 'l0' }, { type: CLIENT_END_EVENT, state: REPORT })
  expect(await judge((world) => world.all(client), { prepare })).toEqual([true, 'client-ended'])
})
