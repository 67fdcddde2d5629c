/** A session that a person saves is a lab that passes on the simulated computer, without an option and without a warning. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { Playhead } from '../../../src/browser-lab/worker/playhead.ts'
import { give, withRun } from '../browser-lab/node-runs.ts'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'
import { type ModeName, PROFILES } from '../generated/mode-profiles.ts'
import { download, pause, play, type Rerun, rerun, type SavedSession } from './save-and-run.ts'
import { type Place, sessionPlans } from './sessions.ts'

const MODES = Object.keys(PROFILES) as ModeName[]

async function failuresOf(modes: readonly ModeName[], place: Place, numRuns: number, seed: number): Promise<Rerun[]> {
  const failures: Rerun[] = []
  for (const [index, mode] of modes.entries()) {
    const sessions: SavedSession[] = []
    for (const plan of await fc.sample(sessionPlans(mode, place), { numRuns, seed: seed + index, plugins: [fc.unbiased()] })) {
      const { lines, frame } = await play(plan)
      sessions.push({ plan, lines, text: await download(frame) })
    }
    failures.push(...(await rerun(sessions, ['--simulated'])).filter(({ problems }) => problems.length > 0))
  }
  return failures
}

function described(failures: readonly Rerun[]): string {
  return failures.map(({ lines, text, problems }) => [lines.join('; '), text, ...problems].join('\n')).join('\n\n')
}

it('a download of Raft and one of Dynamo pass', { timeout: 300_000 }, async () => {
  expect(described(await failuresOf(['raft', 'dynamo'], 'page', 1, 1))).toBe('')
})

it('a session from a pipe passes with other leaders', { timeout: 120_000 }, async () => {
  const folder = freshFolder()
  const lines = [
    'wait 2s',
    'put a 1',
    'kill n1',
    'wait 3s',
    'get a',
    'restart n1',
    'wait 2s',
    'sleep n2',
    'wake n2',
    'kill n3',
    'save s.md',
  ]
  await runBuilt(['--simulated', '--seed', '1'], lines.join('\n'), folder)
  expect(readFileSync(join(folder, 's.md'), 'utf8')).not.toMatch(/\bn\d/)
  expect(await runBuilt(['run', 's.md', '--simulated', '--seed', '2', '--repeat', '3'], '', folder)).toMatchObject({ code: 0 })
})

it('a session may name a node that a partition has cost its role', { timeout: 120_000 }, async () => {
  const folder = freshFolder()
  const lines = ['wait 1s', 'partition n3 n4 | n1 n2', 'wait 3s', 'put a 1', 'kill n3', 'save s.md']
  await runBuilt(['--mode', 'primary', '--nodes', '4', '--simulated', '--seed', '1'], lines.join('\n'), folder)
  expect(readFileSync(join(folder, 's.md'), 'utf8')).not.toMatch(/\bn\d/)
  expect(await runBuilt(['run', 's.md', '--simulated'], '', folder)).toMatchObject({ code: 0 })
})

it('a check without a verdict is not expected again', { timeout: 120_000 }, async () => {
  const folder = freshFolder()
  const lines = ['load start', 'wait 1s', 'kill n1 n2', 'wait 1s', 'check', 'save s.md']
  const { out } = await runBuilt(['--simulated', '--seed', '1', '--nodes', '3'], lines.join('\n'), folder)
  expect(out).toContain('linearizable: unknown')
  expect(readFileSync(join(folder, 's.md'), 'utf8')).not.toContain('unknown')
  expect(await runBuilt(['run', 's.md', '--simulated'], '', folder)).toMatchObject({ code: 0 })
})

it('a fault is left out if its nodes die before it meets a message', async () => {
  const text = await withRun({ mode: 'bayou', settings: { nodes: '2', seed: '1', period: '1s' } }, async (run) => {
    await give(run, 'speed 1/20')
    const lastSentMs = () => new Playhead(run).present.session.traffic.usedMs.get('n2>n1')
    for (const earlier = lastSentMs(); lastSentMs() === earlier;) await run.tick()
    for (const line of ['kill n1', 'isolate n2', 'kill n2']) {
      await give(run, line)
      await pause(run, 2_000)
    }
    return download(new Playhead(run).present)
  })
  expect(described((await rerun([{ lines: [], text }], ['--simulated'])).filter(({ problems }) => problems.length > 0))).toBe('')
  expect(text).not.toMatch(/^> isolate/m)
})

it('a fault of idle links is left out although requests are pending', { tags: 'deep', timeout: 300_000 }, async () => {
  expect(described(await failuresOf(['gfs'], 'prompt', 5, 90_417 + MODES.indexOf('gfs')))).toBe('')
})

it.for(['page', 'prompt'] as const)('sessions of every mode pass, from the %s', { tags: 'deep', timeout: 1_800_000 }, async (place) => {
  expect(described(await failuresOf(MODES, place, 5, Number(process.env.SPLITBRAIN_SEED || 1)))).toBe('')
})
