/** Tests that `splitbrain run` does not pass a lab whose server is not installed. */
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { lessonLoadError } from '../../src/course/lessons/catalogue.ts'
import { exitOfRun } from '../../src/report/exit-codes.ts'
import { toJson } from '../../src/report/formats/json.ts'
import { toJunit } from '../../src/report/formats/junit.ts'
import type { RunResult } from '../../src/report/result.ts'
import { type RunLabsRequest, runLabs } from '../../src/runner/run-labs.ts'
import { exit } from '../../src/util/exit-code-table.ts'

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

afterAll(() => rmSync(folder, { recursive: true }))

test('the reports name the missing program, and no run folder is left', async () => {
  const result = await run(absent)
  expect(exitOfRun(result)).toBe(exit.environment)
  expect(JSON.parse(toJson(result)).suites).toMatchObject([{ status: 'environment', lacksProgram: true }])
  expect(toJunit(result)).toMatch(new RegExp(`<error [^>]*${MESSAGE}`))
  expect(readdirSync(folder)).not.toContain('.splitbrain')
})

test('--repeat ends after one round without the program', async () => {
  expect((await run(absent, { repeat: 3 })).suites).toHaveLength(1)
})

test('a wrong path in bin is not a missing program', async () => {
  const [suite] = JSON.parse(toJson(await run(labWith('wrong-path.md', 'mode: etcd\nbin: ./no-etcd')))).suites
  expect([suite.status, suite.lacksProgram]).toEqual(['environment', undefined])
})

test('play names the missing program before it opens a lab', async () => {
  expect((await lessonLoadError(absent))?.message).toContain(MESSAGE)
})
