/** Tests that the shortest run of each workload tells a correct node from one that does none of the work. */
import { join } from 'node:path'
import { describe, test } from 'vitest'
import { WORKLOAD_NAMES } from '../../../../src/modes/maelstrom/settings.ts'
import { ROOT, runBuilt } from '../../built-cli-runner.ts'

/** The weakest model lets the most nodes pass. */
const SHORTEST = '--time-limit 1 --rate 1 --seed 1 --consistency-models read-uncommitted'

function run(node: string, workload: string, words: string) {
  const bin = join(ROOT, 'test/fixtures/maelstrom-nodes', `${node}.mjs`)
  return runBuilt(['maelstrom', 'test', '--bin', bin, '-w', workload, ...`${SHORTEST} ${words}`.split(' ')])
}

describe.concurrent('maelstrom test', () => {
  test.for(WORKLOAD_NAMES)('passes a correct %s node under a partition', async (workload, { expect }) => {
    const { code, out } = await run(workload.endsWith('counter') ? 'counter' : workload, workload, '--node-count 2 --nemesis partition')
    expect(code, out).toBe(0)
  })

  const wrong = WORKLOAD_NAMES.flatMap((workload) => ['empty', 'everything', 'refusing'].map((kind) => ({ workload, kind })))
  test.for(wrong)('fails the trivial $workload node $kind', async ({ workload, kind }, { expect }) => {
    const { code, out } = await run('trivial', workload, `--node-count 1 ${kind} ${workload}`)
    expect(code, out).toBe(1)
  })
})
