/** Tests the table behind `npm test -- --changed`. */
import { existsSync, readdirSync } from 'node:fs'
import { expect, test } from 'vitest'
import { affectedLabs, affectedTests, beginsWith, TESTS_OF, TESTS_OF_PART } from './affected.mjs'
import { testFiles } from './tiers.mjs'

const ALL = testFiles('.', ['quick', 'slow', 'deep'])

test('each source folder has a row, and each row has its folder', () => {
  const folders = readdirSync('src', { withFileTypes: true }).flatMap((entry) => (entry.isDirectory() ? `src/${entry.name}` : []))
  expect(folders.filter((folder) => !(folder in TESTS_OF))).toEqual([])
  expect(Object.keys(TESTS_OF).filter((path) => !existsSync(path))).toEqual([])
})

test('each part exists, and stands after the parts that hold it', () => {
  const parts = Object.keys(TESTS_OF_PART)
  expect(parts.filter((path) => !existsSync(path) && !existsSync(`${path}.ts`))).toEqual([])
  expect(parts).toEqual(parts.toSorted())
})

test('each entry names some test', () => {
  const entries = Object.values({ ...TESTS_OF, ...TESTS_OF_PART }).flat()
  expect(entries.filter((beginning) => !ALL.some((path) => beginsWith(path, beginning)))).toEqual([])
})

test.each([
  ['src/chaos/minimise/recording/recording.ts', 'test/e2e/chaos/minimise/minimise.slow.test.ts', 'test/util/crc32.test.ts'],
  ['src/lab/commands/membership/service-membership.ts', 'test/e2e/drivers/servers/actions.test.ts', 'test/e2e/cli/chaos.slow.test.ts'],
  ['src/lab/commands/action-command.ts', 'test/e2e/drivers/servers/actions.test.ts', 'test/e2e/lab/commands/why.slow.test.ts'],
  ['src/checkers/locks/lock-model.ts', 'test/checkers/locks.test.ts', 'test/checkers/tables.test.ts'],
  ['src/marking/answer-key.ts', 'test/e2e/course/autograder.deep.test.ts', 'test/e2e/cli/chaos.slow.test.ts'],
  ['src/modes/dynamo/any.ts', 'test/e2e/lab/modes/dynamo-cluster.slow.test.ts', 'test/e2e/lab/modes/primary-cluster.slow.test.ts'],
  ['test/e2e/lab/stalled-lab.ts', 'test/e2e/lab/expect/stall-excuse.slow.test.ts', 'test/e2e/chaos/minimise/minimise.slow.test.ts'],
  ['test/fixtures/patient/server.mjs', 'test/e2e/cli/chaos-failover-time.slow.test.ts', 'test/e2e/cli/chaos.slow.test.ts'],
  ['docs/guides/faults.md', 'test/report/formats/shiviz.test.ts', 'test/e2e/cli/chaos.slow.test.ts'],
  ['labs/smoke.md', 'test/runner/bundled-labs.test.ts', 'test/e2e/cli/chaos.slow.test.ts'],
  ['docs/guides/ci.md', 'test/docs/references.test.ts', 'test/e2e/cli/chaos.slow.test.ts'],
])('%s affects %s, and not %s', (changed, affected, other) => {
  const tests = affectedTests('.', [changed])
  expect([tests.includes(affected), tests.includes(other), ALL.includes(other)]).toEqual([true, false, true])
})

test('a changed test affects only itself, and no change affects nothing', () => {
  expect([affectedTests('.', [ALL[0]]), affectedTests('.', [])]).toEqual([[ALL[0]], []])
})

test.each(['package.json', 'test/scratch.ts', 'test/constant-exports.ts'])('%s affects all tests', (changed) => {
  expect(affectedTests('.', [changed])).toEqual(ALL)
})

test('leaves out the deep files on request, and has a lab for a change to a protocol', () => {
  expect(affectedTests('.', ['package.json'], ['quick', 'slow']).filter((path) => path.includes('.deep.'))).toEqual([])
  expect(affectedLabs('.', ['src/modes/chord/node.ts'])).toEqual([expect.stringMatching(/^labs\/chord\//)])
  expect(affectedLabs('.', ['src/modes/raft/node.ts', 'src/modes/shared/any.ts'])).toHaveLength(1)
})

test('a lab is affected by its own text, and by a program in its folder', () => {
  expect(affectedLabs('.', ['labs/smoke.md'])).toEqual(['labs/smoke.md'])
  const folders = affectedLabs('.', ['labs/applications/bullmq.mjs']).map((lab) => lab.split('/')[1])
  expect(new Set(folders)).toEqual(new Set(['applications']))
})
