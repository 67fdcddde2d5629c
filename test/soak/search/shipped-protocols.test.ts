/** The search finds nothing in the protocols that we ship as correct, and the simulator can repeat its guided runs. */
import { readdirSync, readFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { modeTable } from '../../../src/modes/mode-table.ts'
import { ROOT, runBuilt } from '../../e2e/built-cli-runner.ts'
import { NEW_SEED } from '../new-seed.ts'

const MINUTE_MS = 60_000
/** The simulator replays only a sample of the guided runs, so a search with fewer may have no replay. */
const RUNS_WITH_REPLAY = 1_500 * availableParallelism()
const SCALE = Number(process.env.SPLITBRAIN_SEARCH_SCALE || 1)

function protocolsIn(folder: string): string[] {
  const files = readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' }).map((name) => join(folder, name))
  return files.filter((file) => file.endsWith('.ts') && /^export default /m.test(readFileSync(join(ROOT, file), 'utf8'))).sort()
}

const GROUPS = [
  { minutes: 10, modes: ['raft', 'dynamo'] },
  { minutes: 5, modes: modeTable.filter(({ kind }) => kind === 'bundled').map(({ name }) => name) },
  // A solution needs no --stage, because it has the rules and faults of its last stage.
  { minutes: 5, modes: protocolsIn('exercises').filter((file) => file.endsWith('/solution.ts')) },
  { minutes: 1, modes: [...protocolsIn('examples/published-bugs'), 'examples/chain.ts'] },
]

for (const { minutes, modes } of GROUPS) {
  const limitMs = Math.ceil(minutes * MINUTE_MS * SCALE)
  test.each(modes)('finds nothing in %s', { timeout: limitMs + 5 * MINUTE_MS }, async (mode) => {
    const args = ['sim', '--mode', mode, '--for', `${limitMs}ms`, '--seeds', String(NEW_SEED)]
    process.stdout.write(`splitbrain ${args.join(' ')}\n`)
    // The command runs in the repository, so that a finding outlives the temporary folder of the tests.
    const { code, out, err } = await runBuilt([...args, '--json', '-'], '', ROOT)
    expect(code, err).toBe(0)
    const { diverged, succeeded, replayed, runs } = JSON.parse(out).search
    expect(diverged, err).toBe(0)
    expect(succeeded, err).toBeGreaterThan(0)
    if (runs >= RUNS_WITH_REPLAY) expect(replayed, err).toBeGreaterThan(0)
  })
}
