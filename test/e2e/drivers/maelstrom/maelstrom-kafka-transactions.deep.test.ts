/** Runs the built `splitbrain maelstrom test` on real kafka and transaction nodes. */

import { execFile } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { ROOT } from '../../built-cli-runner.ts'

const folder = mkdtempSync(join(tmpdir(), 'splitbrain-maelstrom-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

/** Runs the workload's test node for two seconds. `more` holds further options, and the name of a planted bug. */
function run(workload: string, ...more: string[]): Promise<{ code: unknown; output: string; read: (file: string) => string }> {
  const cwd = mkdtempSync(join(folder, 'run-'))
  const bin = join(ROOT, 'test/fixtures/maelstrom-nodes', `${workload}.mjs`)
  const options = '--node-count 2 --concurrency 2n --time-limit 2 --rate 500 --key-count 2 --seed 1'.split(' ')
  const args = [join(ROOT, 'bin/splitbrain.js'), 'maelstrom', 'test', '-w', workload, '--bin', bin, ...options, ...more]
  const read = (file: string): string => readFileSync(join(cwd, 'store/latest', file), 'utf8')
  return new Promise((resolve) =>
    execFile(process.execPath, args, { cwd }, (error, stdout, stderr) =>
      resolve({ code: error?.code ?? 0, output: stdout + stderr, read }),
    ),
  )
}

test.concurrent('kafka passes a node that refuses some commits, and fails one that invents committed offsets', async () => {
  // Only an assign asks for committed offsets. With this seed one comes so early that a busy machine also reaches it.
  const options = ['--seed', '50']
  const [correct, inventing] = await Promise.all([run('kafka', ...options, 'refuse-commits'), run('kafka', ...options, 'invent-commits')])
  expect(correct).toMatchObject({ code: 0, output: expect.stringContaining('Everything looks good!') })
  expect(inventing).toMatchObject({ code: 1, output: expect.stringMatching(/no\s+client\s+had\s+committed/) })
})

test.concurrent('txn-rw-register passes the correct node', async () => {
  expect(await run('txn-rw-register')).toMatchObject({ code: 0, output: expect.stringContaining('Everything looks good!') })
})

test.concurrent('txn-list-append finds a stale read, and the report draws its cycle', async () => {
  const { code, read } = await run('txn-list-append', 'cached-reads')
  expect(code).toBe(1)
  expect(read('results.edn')).toContain(':G-single-item-realtime')
  expect(read('report.html')).toContain('it ends before the start of')
})
