import { linkSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { errorReport } from '../../../src/cli/output/error-reports.ts'
import { toJson } from '../../../src/report/formats/json.ts'
import { toJunit } from '../../../src/report/formats/junit.ts'
import { shivizLog } from '../../../src/report/formats/shiviz.ts'
import { indexPage } from '../../../src/report/page/index-page.ts'
import { guardOutputs, OutputRefused } from '../../../src/util/io/output-guard.ts'
import { type OutputKind, outputKinds } from '../../../src/util/io/output-kinds.ts'
import { run, suite } from '../../report/result-fixtures.ts'

const folder = mkdtempSync(join(tmpdir(), 'splitbrain-guard-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

const at = (name: string): string => `${folder}/${name}`
const output = (path: string, kind: OutputKind = outputKinds.json) => ({ option: '--out', path, kind })

mkdirSync(at('deep/er'), { recursive: true })
writeFileSync(at('input'), '')
writeFileSync(at('lab.md'), '# mine')
linkSync(at('input'), at('hard'))
symlinkSync('input', at('soft'))
symlinkSync('deep/er', at('shortcut'))
symlinkSync('new', at('dangling'))
symlinkSync('loop', at('loop'))

it.each(['input', './input', 'hard', 'soft', 'deep/../input', 'shortcut/../../input', 'missing/../input'])('%s is the input', (name) => {
  expect(() => guardOutputs([output(at(name))], { paths: [at('input')] })).toThrow(OutputRefused)
  expect(() => guardOutputs([output(at(name))], { paths: [at('lab.md')] })).not.toThrow()
})

it('finds a file behind a folder that the writer would create', () => {
  expect(() => guardOutputs([output(at('missing/more/../../lab.md'))])).toThrow(OutputRefused)
})

it.each(['new', 'dangling', 'shortcut/../../new'])('%s cannot be a second output beside a file that does not exist yet', (name) => {
  expect(() => guardOutputs([output(at('new')), output(at(name), outputKinds.junit)])).toThrow(OutputRefused)
  expect(() => guardOutputs([output(at('new')), output(at(name))])).not.toThrow()
})

it.each(['/dev/null', '/dev/stdout'])('lets two outputs go to %s', (path) => {
  expect(() => guardOutputs([output(path), output(path, outputKinds.junit)])).not.toThrow()
})

it('leaves a loop of links to the writer', () => {
  expect(() => guardOutputs([output(at('loop'))])).not.toThrow()
})

const result = run(suite())
const EVENT = { id: 'n1', name: 'n1/2:4', stamp: '4 n1/2:4', what: 'vote', to: null, atNs: 0, arrivedNs: null }
const LAUNCH_SCRIPTS = 'src/marking/platforms/launch-scripts.ts'
const withSortedKeys = (text: string): string => JSON.stringify(Object.fromEntries(Object.entries(JSON.parse(text)).sort()), null, '\t')
const errorReports = Object.values(outputKinds).flatMap((kind) => {
  const text = errorReport(kind, { exitCode: 2, message: 'no lab' }, {})
  return text === null ? [] : [{ kind, text }]
})

it.each([
  { kind: outputKinds.json, text: toJson(result) },
  { kind: outputKinds.json, text: toJson(result).slice(0, 100) },
  { kind: outputKinds.json, text: JSON.stringify(JSON.parse(toJson(result))) },
  { kind: outputKinds.junit, text: toJunit(result).replaceAll('\n', '\r\n') },
  { kind: outputKinds.page, text: indexPage(result, []) },
  { kind: outputKinds.shiviz, text: shivizLog([]) },
  { kind: outputKinds.shiviz, text: shivizLog([EVENT]) },
  { kind: outputKinds.gradescope, text: /echo '(\{.*\})'/.exec(readFileSync(LAUNCH_SCRIPTS, 'utf8'))?.[1] ?? '?' },
  ...errorReports,
  ...errorReports.filter(({ text }) => text.startsWith('{')).map(({ kind, text }) => ({ kind, text: withSortedKeys(text) })),
])('replaces $kind.name only with the same kind (%#)', ({ kind, text }) => {
  writeFileSync(at('earlier'), text)
  expect(() => guardOutputs([output(at('earlier'), kind)])).not.toThrow()
  expect(() => guardOutputs([output(at('earlier'), outputKinds.schedule)])).toThrow(OutputRefused)
})

it.each([
  { kind: outputKinds.json, text: '{\n  "name": "mine",\n  "last": {\n    "format": 1,\n    "exitCode": 0\n  }\n}' },
  { kind: outputKinds.junit, text: '<?xml version="1.0"?>\n<testsuites name="jest tests">' },
  { kind: outputKinds.page, text: '<!doctype html>\n<html lang="en"><head><title>mine</title>' },
  { kind: outputKinds.schedule, text: 'Notes\n\nsplitbrain schedule 1\n' },
  { kind: outputKinds.gradescope, text: '{"name": "mine", "scripts": {"tests": "vitest"}}' },
  { kind: outputKinds.gradescope, text: '{ "tests": ["my own list"], "note": "not a result" }' },
  { kind: outputKinds.gradescope, text: '{"score": 9, "output": "marked by hand", "stdout_visibility": "hidden", "tests": []}' },
  { kind: outputKinds.gradescope, text: '{"output": "dist", "ada": {"id": 1, "extra_data": {"not_marked": true}}}' },
  { kind: outputKinds.json, text: '{"format": "json", "exitCode": 1, "node": "v22"}' },
  { kind: outputKinds.json, text: '{"name":"mine","last":{"a":1,"format":1,"exitCode":0,"node":"v22"}}' },
  { kind: outputKinds.json, text: '{"kind": "sim", "mode": "raft", "bug": "none", "seeds": "1..9"}' },
  { kind: outputKinds.json, text: toJson(result).repeat(2) },
  { kind: outputKinds.json, text: `[${toJson(result)}]` },
  { kind: outputKinds.classroom50, text: 'Our grader writes {"schema": "classroom50/result/v1"}.' },
  { kind: outputKinds.classroom50, text: '{"schema": "classroom50/result/v1", "classroom": "a template"}' },
  { kind: outputKinds.releaseBody, text: '# Notes\n\nA release ends with:\n\n    marked by Splitbrain 0.2.0\n' },
  { kind: outputKinds.shiviz, text: `${shivizLog([])}server {"server":1}\nInitialization Complete\n` },
  { kind: outputKinds.schedule, text: 'splitbrain schedule 2 is the one to show in class\n' },
])("keeps a user's file that resembles $kind.name", ({ kind, text }) => {
  writeFileSync(at('similar'), text)
  expect(() => guardOutputs([output(at('similar'), kind)])).toThrow(OutputRefused)
})

it('replaces the results and schedules of earlier releases', () => {
  const root = 'test/fixtures/releases'
  const stored = readdirSync(root, { recursive: true, encoding: 'utf8' }).filter((name) => /\/(?:run|sim)\.json$|\.schedule$/.test(name))
  expect(stored.length).toBeGreaterThan(5)
  for (const name of stored) guardOutputs([output(join(root, name), name.endsWith('.json') ? outputKinds.json : outputKinds.schedule)])
})
