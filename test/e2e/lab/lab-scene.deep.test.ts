/** Tests the scene (the state that the screen draws) of real runs: it must match both the recorded events and what really happened. */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { emptyScene, type Scene } from '../../../src/events/scene/scene.ts'
import { reduceScene } from '../../../src/events/scene/scene-reducer.ts'
import type { Lab } from '../../../src/lab/lab.ts'
import type { LabEvent } from '../../../src/language/answer-types.ts'
import { freshFolder, must, openSmall, sharedLab } from '../../lab/real-lab.ts'
import { block, labText, run } from '../../runner/run-labs-fixture.ts'

function eventsOf(folder: string): readonly LabEvent[] {
  const lines = readFileSync(join(folder, 'events.jsonl'), 'utf8').trim().split('\n')
  return lines.map((line): LabEvent => JSON.parse(line))
}

/** Resolves when `holds` is true of the lab's scene. Only the test's own timeout limits the wait. */
async function until(lab: Lab, holds: (scene: Scene) => boolean): Promise<void> {
  if (holds(lab.scene)) return
  await new Promise<void>((resolve) => {
    const stop = lab.on('event', () => {
      if (!holds(lab.scene)) return
      stop()
      resolve()
    })
  })
}

const shared = sharedLab()

test('a fault appears at once with its resolved node; throughput counts puts but never probes', async () => {
  const { lab } = shared
  await until(lab, ({ throughput }) => throughput.some(({ ok }) => ok > 0))
  await shared.must('kill follower', 'put city Bergen timeout=10s')
  const { scene } = lab
  const dead = scene.nodes.filter(({ state }) => state === 'dead').map(({ id }) => id)
  expect(dead).toHaveLength(1)
  expect(scene.faults).toEqual([`${dead[0]} dead`])
  expect(scene.marks.at(-1)).toMatchObject({ kind: 'fault', text: `kill ${dead[0]}` })
  expect(scene.commands.at(-1)).toMatchObject({ text: 'put city Bergen timeout=10s', answer: { status: 'ok' } })
  await until(lab, ({ throughput }) => throughput.reduce((sum, { ok }) => sum + ok, 0) === 2)
  await shared.must(`restart ${dead[0]}`, 'expect healthy within 20s')
  await until(lab, ({ nodes }) =>
    nodes.every(({ strip, facts }) => strip !== null && strip.last === nodes[0]?.strip?.last && facts[0]?.name === 'term'),
  )
  // The health probe has sent dozens of requests by now, and none of them may count towards throughput.
  expect(lab.scene.throughput.reduce((sum, { ok, fail, info }) => sum + ok + fail + info, 0)).toBe(2)
})

test("the scene shows partitions as links, watched rules and the health monitor's timeline", async () => {
  const { lab } = shared
  await shared.must('cut n1 -> n2')
  expect(lab.scene.impairedLinks).toEqual([{ from: 'n1', to: 'n2', cut: true, words: 'cut' }])
  // Without a read, the checker has nothing to judge.
  await shared.must('heal', 'kill n2 n3', 'expect unhealthy within 20s', 'restart n2 n3', 'expect healthy within 20s', 'get city')
  expect(lab.scene.impairedLinks).toEqual([])
  expect(lab.scene.healthTimeline).toEqual(lab.run.health.timeline.all)
  await until(lab, ({ invariants }) => invariants.some(({ name, holds }) => name === 'linearizable so far' && holds === true))
  expect(lab.scene.invariants.filter(({ holds }) => holds === false)).toEqual([])
  expect(lab.scene.invariants.map(({ name }) => name)).toContain('committed entries are kept')
})

test('the scene shows what a client gets on each side of a partition, without querying nodes', async () => {
  const { lab } = shared
  const held = ({ copies }: Scene): string => copies?.held.map((copy) => copy.join(' ')).join(', ') ?? ''
  await shared.must('put town Oslo timeout=10s')
  await until(lab, (scene) => held(scene) === 'n1 Oslo, n2 Oslo, n3 Oslo' && scene.answering?.length === 3)
  await shared.must('isolate n3', 'put town Rome timeout=10s')
  await until(lab, (scene) => held(scene) === 'n1 Rome, n2 Rome, n3 Oslo' && scene.answering?.join() === 'n1,n2')
  // A restarted node must also report its value of the key.
  await shared.must('heal', 'kill n1', 'restart n1')
  await until(lab, (scene) => held(scene) === 'n1 Rome, n2 Rome, n3 Rome' && scene.answering?.length === 3)
})

test("replaying a run's event file gives the same scene as the live run", async () => {
  const lab = await openSmall({ settings: { election: '100-200ms' } })
  await must(lab, 'expect healthy within 20s', 'put k 1 timeout=10s', 'kill leader', 'put k 2 timeout=10s')
  await lab.close()
  const read = eventsOf(lab.folder).reduce(reduceScene, emptyScene('', []))
  expect(read).toEqual(lab.scene)
  expect(read).toMatchObject({ mode: 'raft', tolerates: 1, faultCount: 1 })
})

test('the no-agreement bug fails the "linearizable so far" row during the run', async () => {
  const lab = await openSmall({ settings: { bug: 'no-agreement' } })
  try {
    await must(lab, 'expect healthy within 20s', 'cut n1 | n2 n3', 'put k7 v42 via=n1', 'get k7 as=c1 via=n2')
    await until(lab, ({ invariants }) => invariants.some(({ name, holds }) => name === 'linearizable so far' && holds === false))
    const why = lab.scene.invariants.find(({ name }) => name === 'linearizable so far')?.why
    for (const evidence of ['k7', 'v42', 'c1']) expect(why).toContain(evidence)
    await until(lab, ({ events }) => events.some(({ type }) => type === 'broken'))
    expect(lab.scene.events.filter(({ type }) => type === 'broken').map(({ text }) => text)).toEqual([
      expect.stringMatching(/linearizable so far.*\bk7\b/),
    ])
  } finally {
    await lab.close()
  }
})

test('a Dynamo scene has the ring, the mentioned keys with their replicas, and a balancer row', async () => {
  const settings = { preset: 'default', coordination: 'server' }
  const lab = await openSmall({ mode: 'dynamo', nodes: 4, baseDir: freshFolder(), settings })
  try {
    await must(lab, 'expect healthy within 20s', 'put cart eggs timeout=10s')
    await until(lab, ({ keys, ring, nodes }) => keys.length === 1 && ring !== null && nodes.at(-1)?.role === 'balancer')
    const { ring, keys, nodes } = lab.scene
    expect(ring?.nodes).toEqual(['n1', 'n2', 'n3', 'n4'])
    expect(new Set(ring?.owners)).toEqual(new Set([0, 1, 2, 3]))
    expect(keys).toMatchObject([{ key: 'cart', homes: expect.arrayContaining([expect.stringMatching(/^n\d$/)]) }])
    expect(nodes.map(({ id, role }) => `${id} ${role}`)).toEqual(['n1 member', 'n2 member', 'n3 member', 'n4 member', 'b0 balancer'])
    await must(lab, `kill ${keys[0]?.homes[0]}`)
    await until(lab, (scene) => scene.keys[0]?.fallbacks.length === 1)
  } finally {
    await lab.close()
  }
})

test('a lab file emits an event for each block with its outcome', async () => {
  const ran = await run({
    'blocks.md': labText(
      block('Good', ['> put city Oslo timeout=10s']) + block('Bad', ['> get city', 'Turku']) + block('Never', ['> get city']),
      'checks: none',
    ),
  })
  const blocks = eventsOf(ran.suite().folder ?? '').filter(({ type }) => type === 'block')
  expect(blocks.map(({ heading, status }) => `${heading} ${status}`)).toEqual([
    'Good begun',
    'Good passed',
    'Bad begun',
    'Bad failed',
    'Never skipped',
  ])
})
