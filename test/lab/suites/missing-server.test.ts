/** Tests that `splitbrain run` skips a lab whose server is not installed, and how the reports show the skip. */
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, beforeEach, expect, test, vi } from 'vitest'
import { lessonLoadError } from '../../../src/course/lessons/catalogue.ts'
import { type RunLabsRequest, runLabs } from '../../../src/lab/suites/run-labs.ts'
import { exitOfRun } from '../../../src/report/exit-codes.ts'
import { toJson } from '../../../src/report/formats/json.ts'
import { toJunit } from '../../../src/report/formats/junit.ts'
import { formatVerdictTable } from '../../../src/report/formats/terminal.ts'
import type { RunResult } from '../../../src/report/result.ts'
import { exit } from '../../../src/util/exit-code-table.ts'

const folder = mkdtempSync(join(tmpdir(), 'splitbrain-missing-'))
const MESSAGE = 'cannot find the program no-such-server'
writeFileSync(join(folder, 'absent.yaml'), 'ports: { client: 14000 }\nstart: [no-such-server]\n')

function labWith(name: string, frontMatter: string): string {
  writeFileSync(join(folder, name), `---\n${frontMatter}\n---\n# Lab\n\`\`\`lab\n> status\n\`\`\`\n`)
  return join(folder, name)
}

const absent = labWith('absent.md', 'mode: ./absent.yaml')

function run(file: string, more: Partial<RunLabsRequest> = {}): Promise<RunResult> {
  const once = { jobs: 1, repeat: 1, untilFail: false, bail: false, patience: 1, seed: null, update: false }
  return runLabs({ paths: [file], stdin: null, tags: [], baseDir: folder, ...once, ...more }, () => {}, new AbortController().signal)
}

beforeEach(() => void vi.stubEnv('SPLITBRAIN_REQUIRE_SERVERS', ''))
afterEach(() => void vi.unstubAllEnvs())
afterAll(() => rmSync(folder, { recursive: true }))

test('every report shows the skip with its reason, and no run folder is left', async () => {
  const result = await run(absent)
  expect(formatVerdictTable(result).join('\n')).toMatch(new RegExp(`skipped\n\n- skipped: ${MESSAGE}.*\n0 of 1 passed in .*, 1 skipped$`))
  expect(JSON.parse(toJson(result)).suites).toMatchObject([{ status: 'skipped', skipped: expect.stringContaining(MESSAGE) }])
  expect(toJunit(result)).toContain(`<skipped message="${MESSAGE}`)
  expect(readdirSync(folder)).not.toContain('.splitbrain')
})

test('a run exits with 3 if it skipped everything, and with 0 if another lab passed', async () => {
  const result = await run(absent)
  const passed = result.suites.map(({ skipped: _reason, ...suite }) => suite)
  expect(exitOfRun(result)).toBe(exit.environment)
  expect(exitOfRun({ ...result, suites: [...result.suites, ...passed] })).toBe(exit.passed)
})

test('--until-fail ends after one round of skips', async () => {
  expect((await run(absent, { untilFail: true })).suites).toHaveLength(1)
})

test('SPLITBRAIN_REQUIRE_SERVERS=1 turns the skip into an error', async () => {
  vi.stubEnv('SPLITBRAIN_REQUIRE_SERVERS', '1')
  expect(JSON.parse(toJson(await run(absent))).suites).toMatchObject([{ status: 'environment' }])
})

test('a wrong path in bin is an error, not a skip', async () => {
  const result = await run(labWith('wrong-path.md', 'mode: etcd\nbin: ./no-etcd'))
  expect(JSON.parse(toJson(result)).suites).toMatchObject([{ status: 'environment' }])
})

test('play names the missing program before it opens a lab', async () => {
  expect((await lessonLoadError(absent))?.message).toContain(MESSAGE)
})
