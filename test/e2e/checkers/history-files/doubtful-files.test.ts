/** Checks files that lack a field or a part, with the built command. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { checkHistory } from '../../../../src/api.ts'
import { freshFolder, ROOT, runBuilt } from '../../built-cli-runner.ts'

const FOLDER = join(ROOT, 'test/fixtures/checkers/fields')

test.concurrent.each([
  ['val-field.jsonl', 'kv', 2, /"value".*"val"/],
  ['timestamp-field.jsonl', 'kv', 2, /"time".*"timestamp"/],
  ['no-process.edn', 'list-append', 2, /"process" is absent/],
  ['timeout-as-fail.edn', 'register', 1, /^(?!.*refused).*timeout.*:info/i],
])('%s as %s exits with %i', async (file, model, exitCode, message) => {
  const { code, out, err } = await runBuilt(['check', join(FOLDER, file), '--model', model])
  expect(code).toBe(exitCode)
  expect(out + err).toMatch(message)
})

const entry = (type: string, f: string, value: number | null): string => JSON.stringify({ process: 0, type, f, value })
const WHOLE = [entry('invoke', 'write', 1), entry('ok', 'write', 1), entry('invoke', 'read', null), entry('ok', 'read', 1)]
const CUT_OFF = [...WHOLE, entry('invoke', 'read', null), entry('ok', 'read', 2).slice(0, -1)]

test.concurrent.each([
  ['truncated-history', 'register', CUT_OFF],
  ['nothing-judged', 'availability', WHOLE],
])('the warning %s costs the verdict, except with --no-strict', async (warning, model, lines) => {
  const check = (...flags: string[]) => runBuilt(['check', '-', '--model', model, ...flags], lines.join('\n'))
  const err = expect.stringContaining(`[${warning}]`)
  expect(await check()).toMatchObject({ code: 4, err })
  expect(await check('--no-strict')).toMatchObject({ code: 0, err })
})

test('checkHistory has no verdict on a file that is cut off, unless it is not strict', async () => {
  const file = join(freshFolder(), 'history.jsonl')
  writeFileSync(file, CUT_OFF.join('\n'))
  const warnings = [{ code: 'truncated-history', line: 6 }]
  expect(await checkHistory(file, { model: 'register' })).toMatchObject({ verdict: 'unknown', warnings })
  expect(await checkHistory(file, { model: 'register', strict: false })).toMatchObject({ verdict: 'valid', warnings })
})
