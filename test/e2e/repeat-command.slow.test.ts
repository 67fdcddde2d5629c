/** Vitest passes if `-t` matches no test, so a wrong command under a `FAILED` line would suggest that the failure is gone. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { readTests } from '../harness/reports.mjs'
import { run } from '../start.ts'
import { freshFolder, ROOT } from './built-cli-runner.ts'

const TESTS = `describe('outer', () => describe('inner', () => {
  test("it's 1 + 1", () => expect(1 + 1).toBe(3))
  test('another', () => {})
}))`

test('the command under a failure runs that test again, and no other', () => {
  const cwd = freshFolder()
  const [vitest, reporter] = ['node_modules/vitest/vitest.mjs', 'test/harness/json-reporter.mjs'].map((path) => join(ROOT, path))
  const script = `node '${vitest}' run --globals --reporter='${reporter}' --outputFile report.json`
  writeFileSync(join(cwd, 'package.json'), JSON.stringify({ scripts: { 'test:one': script } }))
  writeFileSync(join(cwd, 'a.test.js'), TESTS)
  const resultOf = (command: string) => {
    run('sh', ['-c', command], { cwd })
    return readTests(JSON.parse(readFileSync(join(cwd, 'report.json'), 'utf8')), {})
  }
  const [{ name, again }] = resultOf('npm run test:one').failures
  expect(resultOf(again)).toMatchObject({ passed: [], failures: [{ name }] })
})
