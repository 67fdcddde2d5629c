import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Worker } from 'node:worker_threads'
import { build } from 'esbuild'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { embedScripts } from '../../../src/build/embedded-scripts.mjs'
import { parseSeeds, runSimCommand, simExitCode } from '../../../src/sim/cli/sim-command.ts'
import { runSeeds } from '../../../src/sim/runner/seed-worker-pool.ts'
import { simulate } from '../../../src/sim/simulate.ts'
import { outputTo } from '../../sim/command-output.ts'
import { raft } from '../../sim/simulated-modes.ts'

const folder = mkdtempSync(join(tmpdir(), 'splitbrain-sim-'))
const workerFile = join(folder, 'sim.mjs')

beforeAll(async () => {
  const banner = { js: "import{createRequire as __cr}from'node:module';const require=__cr(import.meta.url);" }
  const entryPoints = ['src/cli/seed-worker.ts']
  await build({
    entryPoints,
    outfile: workerFile,
    bundle: true,
    plugins: [embedScripts],
    platform: 'node',
    format: 'esm',
    banner,
    logLevel: 'error',
  })
})
afterAll(() => rmSync(folder, { recursive: true, force: true }))

describe('running seeds on worker threads', () => {
  test('gives the same results in the same order as a single thread', async () => {
    const summary = await runSeeds({ mode: raft, from: 1, to: 6, jobs: 2, bug: 'double-vote', maxInvalid: 100, workerFile })
    const alone = [1, 2, 3, 4, 5, 6].map((seed) => simulate({ mode: raft, seed, bug: 'double-vote' }))
    expect(summary.done).toBe(6)
    expect(summary.invalid).toEqual(alone.filter((result) => result.verdict === 'invalid'))
    expect(summary.valid).toBe(alone.filter((result) => result.verdict === 'valid').length)
    expect(summary.totals.steps).toBe(alone.reduce((sum, result) => sum + result.stats.steps, 0))
  })

  test('stops after maxInvalid violations', async () => {
    const summary = await runSeeds({ mode: raft, from: 0, to: 99_999, jobs: 2, bug: 'reply-before-sync', maxInvalid: 1, workerFile })
    expect(summary.done).toBeLessThan(100)
    expect(summary.invalid.length).toBeGreaterThan(0)
  })

  test('a worker that is reused after a deliberate bug gives the results of a fresh run', async () => {
    const idleWorkers: Worker[] = []
    onTestFinished(async () => void (await Promise.all(idleWorkers.map((worker) => worker.terminate()))))
    const range = { mode: raft, from: 1, to: 1, jobs: 1, workerFile, idleWorkers }
    expect((await runSeeds({ ...range, to: 100, bug: 'reply-before-sync', maxInvalid: 1 })).invalid).toHaveLength(1)
    const threadIds = idleWorkers.map(({ threadId }) => threadId)
    const { invalid, totals } = await runSeeds(range)
    expect([invalid, totals.steps]).toEqual([[], simulate({ mode: raft, seed: 1 }).stats.steps])
    expect(idleWorkers.map(({ threadId }) => threadId)).toEqual([threadIds[0]])
  })

  test('a mode unknown to the workers rejects instead of hanging', async () => {
    await expect(runSeeds({ mode: { ...raft, name: 'tofu' }, from: 0, to: 1, jobs: 1, workerFile })).rejects.toThrow(/unknown mode tofu/)
  })
})

describe('splitbrain sim', () => {
  const command = async (args: Omit<Parameters<typeof runSimCommand>[0], 'mode' | 'print' | 'applyWarnings' | 'workerFile'>) => {
    const lines: string[] = []
    const code = await runSimCommand({ mode: raft, ...args, workerFile, ...outputTo(lines) })
    return { code, text: lines.join('\n') }
  }

  test('passing seeds exit 0 and print a summary', async () => {
    const { code, text } = await command({ seeds: '1..4', jobs: 2 })
    expect(text).toMatch(/sim: 4 seeds in .* seeds\/s: \d valid, 0 invalid, 0 undecided, 0 thin/)
    expect(code).toBe(0)
  })

  test('exits 4 for one undecided history or many vacuous seeds, but not for a few', () => {
    const summary = { done: 100, invalid: [], thin: [], unknown: [] }
    expect(simExitCode({ ...summary, unknown: [7] })).toBe(4)
    expect(simExitCode({ ...summary, thin: [1, 2, 3, 4, 5] })).toBe(0)
    expect(simExitCode({ ...summary, thin: [1, 2, 3, 4, 5, 6] })).toBe(4)
  })

  test('a violation exits 1 with its trace rows, its reason and the command to reproduce it', async () => {
    const { code, text } = await command({ seeds: '0..400', bug: 'reply-before-sync' })
    expect(code).toBe(1)
    expect(text).toMatch(/broke "durable before reply": n\d sent/)
    const again = /again: splitbrain sim --mode raft --seeds (\d+) --bug reply-before-sync --trace/.exec(text)
    const shown = await command({ seeds: again?.[1] ?? '', bug: 'reply-before-sync', trace: true })
    expect(shown.code).toBe(1)
    expect(shown.text).toMatch(/^durable before reply: n\d sent/m)
    expect(shown.text).toContain('The rule "durable before reply" says that')
    expect(shown.text).toMatch(/n1 \. t0 {3}last 0/)
  })

  test.each([
    [{ seeds: 'many' }, /A\.\.B/],
    [{ seeds: '9..3' }, /A\.\.B/],
    [{ seeds: '1..2', bug: 'no-such-bug' }, /unknown bug "no-such-bug" for raft; available: double-vote/],
    [{ seeds: '1..2', trace: true }, /one seed/],
  ])('wrong usage exits 2: %j', async (args, said) => {
    const { code, text } = await command(args)
    expect(code).toBe(2)
    expect(text).toMatch(said)
  })

  test('a single seed parses as a range of one', () => {
    expect(parseSeeds('7')).toEqual([7, 7])
    expect(parseSeeds('0..1000')).toEqual([0, 1000])
  })
})
