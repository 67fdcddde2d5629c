import { spawnSync } from 'node:child_process'
import { expect, test } from 'vitest'

function checkPuts(count: number) {
  const value = { items: Array.from({ length: 100 }, () => ({})) }
  const operation = (f: string) => ['invoke', 'ok'].map((type) => `${JSON.stringify({ process: 0, type, f, value })}\n`).join('')
  return spawnSync(process.execPath, ['bin/splitbrain.js', 'check', '-', '--model', 'kv'], {
    input: operation('put').repeat(count) + operation('get'),
    env: { ...process.env, NODE_OPTIONS: '--max-old-space-size=24' },
    encoding: 'utf8',
  })
}

test('a check that runs out of memory is unknown, and says how to raise the limit', () => {
  expect(checkPuts(10).status).toBe(0)
  const { status, stdout, stderr } = checkPuts(10_000)
  expect({ status, stderr }).toEqual({ status: 4, stderr: '' })
  expect(stdout).toMatch(/^kv: unknown: the check ran out of memory .* NODE_OPTIONS=--max-old-space-size=\d+\n$/)
})
