import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { runBuilt } from '../built-cli-runner.ts'

test('the run folder of a lab without a verdict has the status of --json', async () => {
  const lab = '---\nmode: raft\nnodes: 1\n---\n~~~lab\n> put a 1\n> after 5s kill n1\n~~~\n'
  const { out, dir } = await runBuilt(['run', '-', '--simulated', '--json', '-'], lab)
  const stored = JSON.parse(readFileSync(join(dir, '.splitbrain/latest/result.json'), 'utf8'))
  expect([JSON.parse(out).suites[0].status, stored.status]).toEqual(['unknown', 'unknown'])
})
