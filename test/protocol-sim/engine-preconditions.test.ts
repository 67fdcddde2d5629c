/** Tests that the fast engine refuses impossible choices, and that the shrinker makes none. */
import { protocol } from 'splitbrain/protocol'
import { expect, test } from 'vitest'
import { withSimulation } from '../../src/modes/load-simulation.ts'
import { AssertionFailed } from '../../src/protocol/assert.ts'
import type { EngineChoice } from '../../src/protocol-sim/engine/types.ts'
import { EnginePhase } from '../../src/protocol-sim/shrinking/engine-phase.ts'
import { TrialCluster } from '../../src/protocol-sim/shrinking/trial-cluster.ts'
import { toMode } from '../../src/user-protocol/mode.ts'
import { toProgram } from '../../src/user-protocol/resolved-definition.ts'

const node = protocol<never>().role(
  { disk: { count: 0 } },
  {
    request(me, op) {
      me.disk.count++
      me.ok(op, null)
    },
  },
)
const PUT = { does: 'invoke', client: 'c1', request: { f: 'put', key: 'k', value: 'v' }, timeoutUs: 500_000 } as const
const KILL = { does: 'kill', node: 'n1' } as const

async function clusterAfter(choices: readonly EngineChoice[]): Promise<TrialCluster> {
  const program = toProgram({ checks: [], roles: { n: node } }, 'test')
  const start = { mode: await withSimulation(toMode(program)), bug: 'none', seed: 1, changes: { nodes: ['n1'], clients: ['c1', 'c2'] } }
  const cluster = new TrialCluster(program, start, [], Number.POSITIVE_INFINITY)
  for (const choice of choices) cluster.apply(choice)
  return cluster
}

test.each<[EngineChoice, EngineChoice[]]>([
  [{ does: 'timer', node: 'n9' }, []],
  [{ does: 'restart', node: 'n1' }, []],
  [{ does: 'wipe', node: 'n1' }, []],
  [{ does: 'timer', node: 'n1' }, [KILL]],
  [KILL, [KILL]],
  [PUT, [PUT]],
])('refuses %j after %j', async (choice, before) => {
  const { engine } = await clusterAfter(before)
  expect(() => engine.apply(choice)).toThrow(AssertionFailed)
})

test('a wake adds no records to the write in flight', async () => {
  const cluster = await clusterAfter([PUT, { ...PUT, client: 'c2' }])
  const { engine } = cluster
  const request = engine.cluster.lastPacket ?? expect.unreachable()
  engine.deliver(request.previous ?? expect.unreachable(), { unsynced: true })
  cluster.wake('n1', { batched: true })
  engine.deliver(request, { unsynced: true })
  expect(engine.process(0).writes).toHaveLength(2)
})

test('the recovery phase gives a busy client no second operation', async () => {
  const phase = new EnginePhase(await clusterAfter([PUT, KILL]), [])
  expect(phase.tryRequest(PUT.request, PUT.timeoutUs, 'c1').outcome).toBe('info')
})
