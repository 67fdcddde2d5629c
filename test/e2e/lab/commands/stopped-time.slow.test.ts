/** Tests `speed 0`, `step`, `pending` and `drop` on real processes. */

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, onTestFinished, test } from 'vitest'
import type { Lab } from '../../../../src/lab/lab.ts'
import { openLabFor } from '../../../../src/runner/open-lab.ts'
import { freshFolder, must, say } from '../../../lab/real-lab.ts'

const CLI = join(import.meta.dirname, '../../../../bin/splitbrain.js')

/** Returns a lab in stopped time, in which two pending messages carry a write to the other replicas. */
async function pausedWrite(): Promise<{ lab: Lab; put: Promise<string> }> {
  const settings = { 'anti-entropy': 'off', 'detector-timeout': '5s' }
  const lab = await openLabFor({ mode: 'dynamo', nodes: 3, seed: 7, baseDir: freshFolder(), settings })
  onTestFinished(() => lab.close())
  await must(lab, 'expect healthy within 20s', 'put city Oslo via=n1 w=3 timeout=10s', 'speed 0')
  // A reply to a probe that left before time stopped is not recognised as routine, so it has to arrive first.
  expect(await say(lab, 'step 8')).toContain('only routine messages')
  const put = say(lab, 'put city Bergen via=n1')
  expect(await say(lab, 'step')).toMatch(/^\+25 ms: put arrives at n1 \(#\d+\)$/)
  return { lab, put }
}

test('a write advances only by steps, and a dropped message never arrives', async () => {
  const { lab, put } = await pausedWrite()
  const stoppedNs = lab.nowNs()
  const pending = await say(lab, 'pending')
  const number = /#(\d+) n1 to n2: replicate/.exec(pending)?.[1] ?? expect.fail(pending)
  expect(await say(lab, `pending ${number}`)).toContain('Bergen')
  await must(lab, `drop ${number}`)
  expect(await say(lab, `drop ${number}`)).toContain('is not pending')
  expect(await say(lab, 'undo')).toContain(`cannot undo "drop ${number}"`)
  expect(lab.nowNs()).toBe(stoppedNs)
  await must(lab, 'step')
  expect(await say(lab, 'peek city n2')).toContain('Oslo')
  expect(await say(lab, 'peek city n3')).toContain('Bergen')
  const file = join(freshFolder(), 'saved.md')
  expect(await say(lab, `save ${file}`)).toContain(`Not saved: drop ${number}`)
  expect(readFileSync(file, 'utf8')).toMatch(/^> put city Bergen via=\w+ &$/m)
  await must(lab, 'speed 1')
  expect(await put).toMatch(/^ok/)
})

const HEARTBEAT_THEN_COPY = `import { protocol } from 'splitbrain/protocol'
const p = protocol()
const server = p.role({}, {
  request(me, op) {
    if (op.f === 'get') return me.ok(op, null)
    me.send('n2', { type: 'heartbeat' })
    me.send('n2', { type: 'copy' })
    me.ok(op)
  },
  heartbeat() {},
  copy() {},
})
export default p.define({ roles: { n1: server, n2: server }, operations: ['get', 'put'] })
`

test('pending and drop name a message before the heartbeat in its datagram', async () => {
  const cwd = freshFolder()
  writeFileSync(join(cwd, 'pair.ts'), HEARTBEAT_THEN_COPY)
  const input = 'speed 0\nput city Oslo via=n1 &\nstep\npending\ndrop 2\n'
  const { stdout } = await execa(process.execPath, [CLI, '--mode', 'pair.ts'], { cwd, input, reject: false })
  expect(stdout).toMatch(/#2 n1 to n2: copy.* \+ heartbeat/)
  expect(stdout).toContain('the network loses #2 n1 to n2: copy+1')
})

test('a step does not take a stalled node for an idle one', { tags: 'deep' }, async () => {
  const { lab, put } = await pausedWrite()
  const pid = lab.run.cluster.pids().get('n2') ?? expect.fail('n2 has no process')
  process.kill(pid, 'SIGSTOP')
  const step = await say(lab, 'step').finally(() => process.kill(pid, 'SIGCONT'))
  expect(step).toContain('n2 is still busy')
  await must(lab, 'speed 1')
  expect(await put).toMatch(/^ok/)
})

test('a partition loses messages in flight, and reset works in stopped time', { tags: 'deep' }, async () => {
  const { lab, put } = await pausedWrite()
  await must(lab, 'partition n1 | rest')
  expect(await say(lab, 'step')).toContain('replicate is lost')
  await must(lab, 'kill n2', 'restart n2', 'reset')
  expect(await put).not.toMatch(/^ok/)
  expect(lab.run.clock.speed).toBe(0)
})

test('a lab file that waits for stopped time fails with the reason', async () => {
  const cwd = freshFolder()
  writeFileSync(join(cwd, 'stuck.md'), '---\nmode: raft\nnodes: 1\n---\n# Stuck\n```lab\n> speed 0\n> put city Oslo\n```\n')
  const { stdout, exitCode } = await execa(process.execPath, [CLI, 'run', 'stuck.md'], { cwd, reject: false })
  expect(stdout).toContain('"put city Oslo" cannot finish while time is stopped')
  expect(exitCode).toBe(1)
})

for (const [mode, command, labels, tags] of [
  ['primary', 'put city Oslo', ['open-session', 'ship', 'shipped'], ['deep']],
  ['dynamo', 'put city Oslo', ['please-resend'], ['deep']],
  ['chord', 'survey lookups=20 via=n1', ['route', 'routed'], ['deep']],
  ['pbft', 'put city Oslo', ['prepare'], ['deep']],
] as const)
  test(`step skips the idle traffic of ${mode}, but not a client's`, { tags: [...tags] }, async () => {
    const lab = await openLabFor({ mode, nodes: mode === 'chord' ? 5 : 4, seed: 7, baseDir: freshFolder() })
    onTestFinished(() => lab.close())
    await must(lab, 'expect healthy within 20s', 'speed 0')
    // The first steps may show the end of what began before time stopped.
    expect(await say(lab, 'step 8')).toContain('only routine messages')
    const answer = say(lab, command)
    let steps = ''
    for (const label of labels) {
      for (let count = 0; count < 10 && !steps.includes(` ${label} arrives`); count++) steps += await say(lab, 'step')
      expect(steps).toContain(` ${label} arrives`)
    }
    await must(lab, 'speed 1')
    await answer
  })
