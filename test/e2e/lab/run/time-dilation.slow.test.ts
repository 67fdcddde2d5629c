/** Tests what lab time waits for, and what it must not wait for. */

import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { openLab } from '../../../../dist/api.js'
import type { Lab } from '../../../../src/lab/lab.ts'
import { significantStalls } from '../../../../src/report/stalls.ts'
import type { LabRequest } from '../../../../src/runner/open-lab.ts'
import { exit } from '../../../../src/util/exit-code-table.ts'
import { deepOnly } from '../../../depth.ts'
import { must, openSmall } from '../../../lab/real-lab.ts'
import { until } from '../../../wait.ts'
import { freshFolder, runBuilt } from '../../built-cli-runner.ts'
import { runStalled, STALL_KEY } from '../stalled-lab.ts'

/** Each `put` of the key `slow` computes until it is stopped, which takes 5 s of CPU time. */
const LOOPING_PROTOCOL = `
import { applyOp, protocol } from 'splitbrain/protocol'
const p = protocol()
const server = p.role({ disk: { values: {} } }, {
  request(me, op) {
    const text = 'x'.repeat(1e6)
    if (op.key === 'slow') for (let found = 0; found >= 0; ) found += text.split('').length
    me.reply(op, applyOp(me.disk.values, op))
  },
})
export default p.define({ roles: { n1: server }, operations: ['get', 'put'] })
`

async function open(request: LabRequest = {}): Promise<Lab> {
  const lab = await openSmall({ settings: { election: '300-600', heartbeat: '50ms' }, ...request })
  onTestFinished(() => lab.close())
  await must(lab, 'expect healthy within 20s')
  return lab
}

async function whileStopped<T>(lab: Lab, node: string, work: () => Promise<T>): Promise<T> {
  const pid = lab.run.cluster.pids().get(node) ?? expect.fail(`${node} has no process`)
  process.kill(pid, 'SIGSTOP')
  return work().finally(() => process.kill(pid, 'SIGCONT'))
}

const block = (ms: number): void => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms)
const leaderOf = (lab: Lab): string => lab.run.summary().leader ?? expect.fail('there is no leader')

test('a leader that stalls for longer than the election timeout stays the leader, and the screen gets the pace', async () => {
  const lab = await open()
  await must(lab, 'let old = leader', 'mark')
  await whileStopped(lab, leaderOf(lab), () => Promise.all([sleep(2_000), until('a pace', () => lab.scene.pace)]))
  expect(lab.run.events.recent()).toContainEqual(expect.objectContaining({ code: 'time-slowed' }))
  await must(lab, 'expect leader = $old for 1s', 'expect elections = 0')
})

test('in real time, the same stall causes an election', async () => {
  const lab = await open({ realTime: true })
  await must(lab, 'let old = leader')
  await whileStopped(lab, leaderOf(lab), () => must(lab, 'expect leader != $old within 20s'))
  expect(lab.dilation.lagMs).toBe(0)
})

test('time reaches its floor for a node that stays silent, says so, and then goes on without it', { tags: 'deep' }, async () => {
  const lab = await open()
  const leader = leaderOf(lab)
  await whileStopped(lab, leader, () => must(lab, `expect leader != ${leader} within 20s`))
  expect(lab.run.events.recent()).toContainEqual(expect.objectContaining({ code: 'time-floor', text: expect.stringContaining(leader) }))
  expect(lab.dilation.reachedFloor).toBe(true)
})

test.for(['sleep n1', 'disk n1 slow=5s'])('time does not wait for "%s", which is no stall afterwards', { tags: 'deep' }, async (fault) => {
  const lab = await open({ nodes: 1 })
  await must(lab, fault)
  expect(await lab.do('put city Oslo timeout=1s')).toMatchObject({ code: 'timeout' })
  await must(lab, 'recover')
  const ofNode = significantStalls(lab.run.record.stalls.since(0)).filter(({ where }) => where === 'n1')
  expect([lab.dilation.reachedFloor, ofNode]).toEqual([false, []])
})

test("a handler that loops causes a timeout, which fails the lab and is not the machine's", async () => {
  const dir = freshFolder()
  writeFileSync(join(dir, 'loops.js'), LOOPING_PROTOCOL)
  writeFileSync(join(dir, 'lab.md'), '---\nmode: ./loops.js\nchecks: none\n---\n```lab\n> put a 1\n> put slow 1 timeout=1s\n```\n')
  const { code, out } = await runBuilt(['run', 'lab.md', '--json', 'out.json'], '', dir)
  const [suite] = JSON.parse(readFileSync(join(dir, 'out.json'), 'utf8')).suites
  expect([code, suite.cases[0].commands[1].actual], out).toEqual([exit.failed, expect.stringMatching(/^unknown timeout/)])
  expect(suite.dilation?.reachedFloor).toBeUndefined()
})

test('a load at rate=max runs in real time, and a limited one does not', { tags: 'deep' }, async () => {
  const lab = await open()
  const lagOfStall = async (): Promise<number> => {
    await must(lab, 'wait 300ms')
    const beforeMs = lab.dilation.lagMs
    block(1_000)
    return lab.dilation.lagMs - beforeMs
  }
  await must(lab, 'load start clients=1 rate=max')
  expect(await lagOfStall()).toBe(0)
  await must(lab, 'load set rate=10/s')
  expect(await lagOfStall()).toBeGreaterThan(500)
  expect(await lab.do('load stop')).toMatchObject({ status: 'ok', note: expect.stringContaining('lab time') })
})

test.for([['the flag', [], ['--real-time']], ...deepOnly(['the front matter', ['real-time: true'], []])] as const)(
  '%s switches the waiting off, also after a reset',
  async ([, front, flags]) => {
    const steps = ['reset', `put ${STALL_KEY} 1 timeout=60s`]
    const { exitCode, out, suite } = await runStalled({
      front: ['mode: raft', 'nodes: 1', 'checks: none', ...front],
      steps,
      stallMs: 1_000,
      flags,
    })
    expect([exitCode, suite.dilation], out).toEqual([exit.passed, undefined])
    expect(suite.reproduce).toContain('--real-time')
  },
)

test.for([undefined, true])('with realTime: %s, a lab of the API has a lease only if it waits, and leaves none', async (realTime) => {
  const lab = await openLab({ nodes: 1, realTime, baseDir: freshFolder() })
  const lease = join(lab.folder, 'time-lease')
  const hadLease = existsSync(lease)
  await lab.close()
  expect([hadLease, existsSync(lease)]).toEqual([realTime !== true, false])
})
