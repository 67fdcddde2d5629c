/** Tests that the generated pages are current. `npm run docs` runs this file with --update, which rewrites them. */
import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { expect, test } from 'vitest'
import { modes } from '../../src/modes/core-modes.ts'
import { loadMode } from '../../src/modes/load-mode.ts'
import { MODE_NAMES } from '../../src/modes/mode-table.ts'
import { readLessonIndex } from '../../src/runner/lesson-index.ts'
import { bugsReference } from './bugs-reference.ts'
import { cliReference } from './cli-reference.ts'
import { codesReference } from './codes-reference.ts'
import { commandsReference } from './commands-reference.ts'
import { resultsReference } from './results-reference.ts'
import { settingsReference } from './settings-reference.ts'
import { syllabus } from './syllabus.ts'

const MARKER = '<!-- `npm run docs` generates the rest of this page. -->'
const RESULT_TYPES = {
  JsonResult: 'src/report/formats/json.ts',
  SimReport: 'src/sim/cli/json-report.ts',
  ExploreReport: 'src/explore/output/explore-report.ts',
}

const load = (names: readonly string[]) => Promise.all(names.map((name) => loadMode(name)))
const raft = await loadMode('raft')
const others = await load(['dynamo', 'primary', 'sharded', 'jobs', 'maelstrom', 'etcd', 'redis', 'postgres'])
const paperModes = await load(['nfs', 'memcache', 'bayou', 'borg', 'gfs', 'chord', 'pbft', 'bitcoin'])
// Only a service file gives a mode `act`, and its own `leave` and `join`.
const service = { ...(await loadMode(resolve('test/docs/service.yaml'))), name: 'a service file' }

test.each([
  ['reference/bugs', bugsReference([...modes.values()])],
  ['reference/cli', cliReference(raft)],
  ['reference/codes', codesReference(readFileSync('src/report/warning.ts', 'utf8'))],
  ['reference/commands', commandsReference([raft, ...others], paperModes, service)],
  ['reference/results', resultsReference(RESULT_TYPES)],
  ['reference/settings', settingsReference(raft, [...others, ...paperModes])],
  ['teaching/syllabus', syllabus(readLessonIndex())],
])('docs/%s.md is current; if not, run npm run docs', async (name, generated) => {
  const path = resolve(`docs/${name}.md`)
  const [introduction] = readFileSync(path, 'utf8').split(MARKER)
  await expect(`${introduction}${MARKER}\n\n${generated}\n`).toMatchFileSnapshot(path)
})

test('the pages cover every built-in mode', () => {
  expect(MODE_NAMES.toSorted()).toEqual([raft, ...others, ...paperModes].map(({ name }) => name).sort())
})

test('a code without a doc comment is refused', () => {
  expect(() => codesReference("type WarningCode = /** Described. */ 'old' | 'new'")).toThrow("'new'")
})

test('a field without a doc comment is refused', () => {
  expect(() => resultsReference({ Result: 'test/docs/fixtures/undocumented-result.ts' })).toThrow(/: Part\.bare$/)
})
