/** Dynamo's zones and local quorums through whole labs, and through `sim`. */
import { expect, test } from 'vitest'
import { runBuilt } from '../built-cli-runner.ts'
import { simulatedTable } from '../simulated-table.ts'

const add = simulatedTable('--seed', '1')

/** A step that starts with `=` is an expected answer. */
function addLab(front: string, steps: string) {
  const lines = steps.split('; ').map((step) => (step.startsWith('=') ? step.slice(1) : `> ${step}`))
  return add(['---', 'mode: dynamo', ...front.split('; '), '---', '```lab', ...lines, '```', ''].join('\n'))
}

const LOCAL = 'nodes: 6; zones: continents; r: local; w: local'

for (const [name, front, steps] of [
  [
    'the final reads find a write that only another zone had',
    LOCAL,
    'partition zone(asia) | rest; put a 1 as=c3; get a as=c1; =none; expect degraded',
  ],
  [
    'a zone that is down fails only its own clients',
    LOCAL,
    'put a 1; kill zone(eu); wait 3s; get a as=c2; =1; get a as=c1 timeout=8s; =fail no-quorum*; get a as=c1 r=2; =1; expect degraded',
  ],
  ['a zone without nodes uses the nearest', 'nodes: 2; n: 2; zones: {x: [], y: [n1], z: [n2]}; r: local; w: local', 'put a 1; get a; =1'],
  [
    'joins and leaves keep the placement',
    'nodes: 5; zones: continents',
    'set w=local; load start rate=10/s keys=30; wait 3s; join n6; leave n1; load stop; expect placement',
  ],
  ['the load balancer passes on the zone', `${LOCAL}; coordination: server`, 'put a 1 as=c3; get a as=c3; =1; expect healthy for 2s'],
]) {
  const result = addLab(front, steps)
  test(name, async () => {
    const { status, cases } = await result()
    expect([status, cases.flatMap(({ commands }) => commands).filter(({ passed }) => !passed)]).toEqual(['passed', []])
  }, 120_000)
}

const staleRead = addLab(LOCAL, 'put a 1 as=c3; get a as=c1; =none; expect fresh-reads')

test('a stale read in another zone is blamed on the local quorums', async () => {
  const { cases } = await staleRead()
  const verdicts = cases.flatMap(({ events }) => events).flatMap(({ verdict }) => verdict ?? [])
  expect(verdicts).toMatchObject([{ verdict: 'invalid', responsible: { name: 'r: local, w: local, n: 3' } }])
}, 120_000)

const runSim = (...settings: string[]) =>
  runBuilt(['sim', '--mode', 'dynamo', '--seeds', '7032', ...settings.flatMap((one) => ['--set', one])])

test(
  'the simulator runs a seed with zones and local quorums',
  { tags: 'deep' },
  async () => {
    const { code, out } = await runSim('zones=continents', 'r=local', 'w=local')
    expect(code, out).toBe(0)
  },
  120_000,
)

test.for([
  ['r=local', 'has no zones'],
  ['zones=3 r=2', 'only be set to local'],
  ['zones=one', 'only one zone'],
])('the simulator refuses %s', async ([settings, cause]) => {
  expect(await runSim(...settings.split(' '))).toMatchObject({ code: 2, out: expect.stringContaining(cause) })
})
