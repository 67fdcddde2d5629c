/** A session that a person saves is a lab that passes on the simulated computer, without an option and without a warning. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'
import { type ModeName, PROFILES } from '../generated/mode-profiles.ts'
import { download, play, type Rerun, rerun, type SavedSession } from './save-and-run.ts'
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

it('a session from a pipe passes with other leaders', { tags: 'deep', timeout: 120_000 }, async () => {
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

it('a session may name a node that a partition has cost its role', { tags: 'deep', timeout: 120_000 }, async () => {
  const folder = freshFolder()
  const lines = ['wait 1s', 'partition n3 n4 | n1 n2', 'wait 3s', 'put a 1', 'kill n3', 'save s.md']
  await runBuilt(['--mode', 'primary', '--nodes', '4', '--simulated', '--seed', '1'], lines.join('\n'), folder)
  expect(readFileSync(join(folder, 's.md'), 'utf8')).not.toMatch(/\bn\d/)
  expect(await runBuilt(['run', 's.md', '--simulated'], '', folder)).toMatchObject({ code: 0 })
})

it('a check without a verdict is not expected again', { tags: 'deep', timeout: 120_000 }, async () => {
  const folder = freshFolder()
  const lines = ['load start', 'wait 1s', 'kill n1 n2', 'wait 1s', 'check', 'save s.md']
  const { out } = await runBuilt(['--simulated', '--seed', '1', '--nodes', '3'], lines.join('\n'), folder)
  expect(out).toContain('linearizable: unknown')
  expect(readFileSync(join(folder, 's.md'), 'utf8')).not.toContain('unknown')
  expect(await runBuilt(['run', 's.md', '--simulated'], '', folder)).toMatchObject({ code: 0 })
})

it('a fault that meets nothing is kept, and costs the verdict only without its comment', { timeout: 120_000 }, async () => {
  const folder = freshFolder()
  const lines = ['wait 2s', 'put a 1', 'cut n1 | n2', 'heal', 'disk n1 slow=50ms', 'save s.md']
  await runBuilt(['--simulated', '--seed', '1'], lines.join('\n'), folder)
  writeFileSync(join(folder, 'strict.md'), readFileSync(join(folder, 's.md'), 'utf8').replaceAll('> # may have no effect\n', ''))
  await runBuilt(['run', 's.md', 'strict.md', '--simulated', '--json', 'result.json'], '', folder)
  const { suites } = JSON.parse(readFileSync(join(folder, 'result.json'), 'utf8'))
  const codesOf = (list = []) => list.map(({ code }) => code)
  expect(suites.map(({ status, notes, warnings, exercised }) => [status, codesOf(notes), codesOf(warnings), exercised.faults])).toEqual([
    ['passed', ['fault-without-effect', 'fault-without-effect'], [], []],
    ['unknown', [], ['fault-never-struck', 'fault-never-struck'], []],
  ])
})

it.for([
  ['idle links beside pending requests', 'gfs', 'prompt', 90_417],
  ['links that gossip had used by chance', 'bayou', 'page', 589_437_703],
] as const)('sessions with a fault of %s pass', { tags: 'deep', timeout: 300_000 }, async ([, mode, place, seed]) => {
  expect(described(await failuresOf([mode], place, 5, seed + MODES.indexOf(mode)))).toBe('')
})

it.for(['page', 'prompt'] as const)('sessions of every mode pass, from the %s', { tags: 'deep', timeout: 1_800_000 }, async (place) => {
  expect(described(await failuresOf(MODES, place, 5, Number(process.env.SPLITBRAIN_SEED || 1)))).toBe('')
})
