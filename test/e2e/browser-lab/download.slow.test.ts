/** Runs the labs that the page downloads, as they are and with a setting that changes their result. */

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { parseLink } from '../../../src/browser-lab/run/link.ts'
import { labDownloadOf } from '../../../src/browser-lab/worker/lab-download.ts'
import { Playhead } from '../../../src/browser-lab/worker/playhead.ts'
import { summariseVerdicts } from '../../../src/events/history-verdicts.ts'
import { savableSession } from '../../../src/lab/commands/saved-session.ts'
import { deepOnly } from '../../depth.ts'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'
import { give, withRun } from './node-runs.ts'

const STALE_READ = ['put seat free w=3', 'partition n1 n2 | n3', 'put seat Ada via=n1', 'get seat via=n3']
const OLD_LEADER = ['put seat free', 'let a = leader', 'partition $a | rest', 'wait 3s', 'put seat Ada via=leader', 'get seat via=$a']

function downloadAfter(link: string, lines: readonly string[], sceneChange = {}) {
  return withRun(parseLink(link).setup, async (run) => {
    while (run.lab.scene.observed?.state !== 'healthy') await run.tick()
    for (const line of lines) await give(run, line)
    for (const untilMs = run.nowMs + 3_000; run.nowMs < untilMs;) await run.tick()
    const frame = new Playhead(run).present
    const { text } = await labDownloadOf({ ...frame, session: { ...frame.session, shown: { ...run.lab.scene, ...sceneChange } } })
    return { text, shown: summariseVerdicts(run.lab.scene) }
  })
}

function runLab(text: string) {
  const folder = freshFolder()
  writeFileSync(join(folder, 'session.md'), text)
  return runBuilt(['run', 'session.md', '--simulated'], '', folder)
}

it.each([
  [
    'a violation that was not promised',
    'mode=dynamo&nodes=3&w=2&r=1',
    STALE_READ,
    { state: 'broken', isPromised: false },
    ['r: 1', 'r: 2'],
  ],
  ...deepOnly(
    [
      'a broken promise',
      'mode=raft&nodes=3&bug=local-reads&check-quorum=off',
      OLD_LEADER,
      { state: 'broken', isPromised: true },
      ['local-reads', 'none'],
    ],
    [
      'a violation in stopped time',
      'mode=dynamo&nodes=3&w=2&r=1',
      [...STALE_READ, 'speed 0', 'step'],
      { state: 'broken' },
      ['r: 1', 'r: 2'],
    ],
  ),
])('carries %s', { timeout: 120_000 }, async (_, link, lines, verdict, [from, to]) => {
  const { text, shown } = await downloadAfter(link, lines)
  expect(shown).toMatchObject({ check: 'linearizable', ...verdict })
  expect(await runLab(text)).toMatchObject({ code: 0, out: expect.stringContaining('violates linearizable') })
  // The read may answer anything, so that only the check can fail.
  const changed = text.replace(from, to).replace(/^(> get .*\n).*/m, '$1*')
  expect(await runLab(changed)).toMatchObject({ code: 1, out: expect.stringContaining('expect not linearizable') })
})

it('does not claim what Dynamo does not promise, and a final read would break', { tags: 'deep', timeout: 120_000 }, async () => {
  const lines = ['partition n3 | n1 n2', 'put city Paris via=n3', 'put city Rome via=n1', 'get city via=n1', 'heal']
  const { text, shown } = await downloadAfter('mode=dynamo&nodes=3&w=2&r=1', lines)
  expect(shown).toMatchObject({ check: 'linearizable', state: 'whole' })
  expect(text).not.toMatch(/linearizable|checks:/)
  expect(await runLab(text)).toMatchObject({ code: 0 })
})

it.each([
  ['memcache', 'put city Oslo'],
  ['nfs', 'create notes'],
  ['raft', 'get city'],
])('has no final check without anything to judge, in %s mode after %s', { tags: 'deep', timeout: 120_000 }, async (mode, request) => {
  const { text } = await downloadAfter(`mode=${mode}`, [request, 'kill n1'])
  expect(await runLab(text)).toMatchObject({ code: 0 })
})

it('keeps each moment ready for a download without reading the clock, which would change the run', () =>
  withRun({ mode: 'raft' }, async (run) => {
    await give(run, 'isolate n1')
    const [firstNs, secondNs] = [run.lab.nowNs(), run.lab.nowNs()]
    savableSession(run.lab, 0)
    expect(run.lab.nowNs() - secondNs).toBe(secondNs - firstNs)
  }))

it('carries several violations, after a check that the user typed', { tags: 'deep', timeout: 120_000 }, async () => {
  const lines = ['partition n1 n2 | n3', 'append k a via=n1', 'append k b via=n3', 'heal', 'wait 5s', 'get k', 'check nothing-lost']
  const { text } = await downloadAfter('mode=dynamo&nodes=3&w=1&r=1&versions=lww', lines)
  expect(text).toContain('> expect not linearizable\n> expect not nothing-lost\n')
  expect(await runLab(text)).toMatchObject({ code: 0 })
})

it.each(['raft', ...deepOnly('pbft')])(
  'fails in %s mode if an invariant holds which the page showed as violated',
  { timeout: 120_000 },
  async (mode) => {
    const { text } = await downloadAfter(`mode=${mode}`, ['put a 1'], { invariants: [{ name: 'agreement', holds: false, why: '' }] })
    expect(await runLab(text)).toMatchObject({ code: 1, out: expect.stringContaining('expect not invariants') })
  },
)
