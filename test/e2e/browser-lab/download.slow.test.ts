/** Runs the labs that the page downloads, as they are and with a setting that changes their result. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { parseLink } from '../../../src/browser-lab/run/link.ts'
import { labDownloadOf } from '../../../src/browser-lab/worker/lab-download.ts'
import { Playhead } from '../../../src/browser-lab/worker/playhead.ts'
import { summariseVerdicts } from '../../../src/events/history-verdicts.ts'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'
import { give, withRun } from './node-runs.ts'

const STALE_READ = ['put seat free w=3', 'partition n1 n2 | n3', 'put seat Ada via=n1', 'get seat via=n3']
const OLD_LEADER = ['put seat free', 'let a = leader', 'partition $a | rest', 'wait 3s', 'put seat Ada via=leader', 'get seat via=$a']

function downloadAfter(link: string, lines: readonly string[], sceneChange = {}) {
  return withRun(parseLink(link).setup, async (run) => {
    while (run.lab.scene.observed?.state !== 'healthy') await run.tick()
    for (const line of lines) await give(run, line)
    for (const untilMs = run.nowMs + 3_000; run.nowMs < untilMs;) await run.tick()
    const { text } = await labDownloadOf({ ...new Playhead(run).present, scene: { ...run.lab.scene, ...sceneChange } })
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
  [
    'a broken promise',
    'mode=raft&nodes=3&bug=local-reads&check-quorum=off',
    OLD_LEADER,
    { state: 'broken', isPromised: true },
    ['local-reads', 'none'],
  ],
  [
    'a valid history in a partition',
    'mode=dynamo&nodes=3&w=2&r=1',
    [...STALE_READ.slice(0, 3), 'get seat via=n1'],
    { state: 'whole' },
    ['get seat via=n1', 'get seat via=n3'],
  ],
  ['a violation in stopped time', 'mode=dynamo&nodes=3&w=2&r=1', [...STALE_READ, 'speed 0', 'step'], { state: 'broken' }, ['r: 1', 'r: 2']],
])('carries %s', { timeout: 120_000 }, async (_, link, lines, verdict, [from, to]) => {
  const { text, shown } = await downloadAfter(link, lines)
  expect(shown).toMatchObject({ check: 'linearizable', ...verdict })
  expect(await runLab(text)).toMatchObject({
    code: 0,
    out: expect.stringContaining(`linearizable: ${shown.state === 'broken' ? 'invalid' : 'valid'}`),
  })
  // The read may answer anything, so that only the check can fail.
  const changed = text.replace(from, to).replace(/^(> get .*\n).*/m, '$1*')
  expect(await runLab(changed)).toMatchObject({ code: 1, out: expect.stringContaining('linearizable') })
})

it('carries several violations, after a check that the user typed', { timeout: 120_000 }, async () => {
  const lines = ['partition n1 n2 | n3', 'append k a via=n1', 'append k b via=n3', 'heal', 'wait 5s', 'get k', 'check nothing-lost']
  const { text } = await downloadAfter('mode=dynamo&nodes=3&w=1&r=1&versions=lww', lines)
  expect(text).toContain('> expect not linearizable\n> expect not nothing-lost\n')
  expect(await runLab(text)).toMatchObject({ code: 0, out: expect.stringContaining('nothing-lost: invalid') })
})

it.each(['pbft', 'raft'])(
  'fails in %s mode if an invariant holds which the page showed as violated',
  { timeout: 120_000 },
  async (mode) => {
    const { text } = await downloadAfter(`mode=${mode}`, ['put a 1'], { invariants: [{ name: 'agreement', holds: false, why: '' }] })
    expect(await runLab(text)).toMatchObject({ code: 1, out: expect.stringContaining('invariants: valid') })
  },
)
