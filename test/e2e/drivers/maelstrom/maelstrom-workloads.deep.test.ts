import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'vitest'
import { ROOT, runBuilt } from '../../built-cli-runner.ts'

// The first four workloads wait 10 s before their final reads, so they start first and wait together.
test.concurrent.for([
  ['broadcast', 'broadcast', ':stable-latencies'],
  ['g-set', 'g-set', ':stable-latencies'],
  ['g-counter', 'counter', ':final-reads'],
  ['pn-counter', 'counter', ':final-reads'],
  ['echo', 'echo', ':errors'],
  ['unique-ids', 'unique-ids', ':acknowledged-count'],
  ['lin-kv', 'lin-kv', ':failures'],
] as const)('a correct node passes the workload %s as a real process', async ([workload, node, field], { expect }) => {
  const bin = join(ROOT, 'test', 'fixtures', 'maelstrom-nodes', `${node}.mjs`)
  const options = ['--node-count', '2', '--time-limit', '2', '--rate', '200']
  const { code, out, err, dir } = await runBuilt(['maelstrom', 'test', '-w', workload, '--bin', bin, ...options])
  expect(code, out + err).toBe(0)
  expect(readFileSync(join(dir, 'store', 'latest', 'results.edn'), 'utf8')).toContain(field)
})
