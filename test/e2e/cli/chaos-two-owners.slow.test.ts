/** Tests through the built command that the search of `chaos` exposes two owners of a shard. */
import { resolve } from 'node:path'
import { expect, test } from 'vitest'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'

const LONG = { timeout: 400_000 }

async function search(file: string, bug: string) {
  const flags = ['--mode', resolve('test/fixtures/protocols', file), '--set', `bug=${bug}`, '--seed', '7101', '--rounds', '0']
  const dir = freshFolder()
  const { code, out } = await runBuilt(['chaos', ...flags, '--patience', '5', '--json', '-'], '', dir)
  const [{ search, folder }] = JSON.parse(out).searches
  if (code === 1) expect((await runBuilt(['run', resolve(dir, folder, 'run.schedule')], '', dir)).code).toBe(1)
  return [code, search.finding?.rule]
}

test('by a read-back', { ...LONG, tags: 'deep' }, async () => {
  expect(await search('sharder.ts', 'stale-stopped')).toEqual([1, 'linearizable'])
})

test('by a rule that reads the clocks', { ...LONG, tags: 'deep' }, async () => {
  expect(await search('sharder-lease.ts', 'forget-leases')).toEqual([1, 'one node has a running lease'])
})

test('and does not accuse the correct sharder', { ...LONG, tags: 'deep' }, async () => {
  expect(await search('sharder-lease.ts', 'none')).toEqual([0, undefined])
})
