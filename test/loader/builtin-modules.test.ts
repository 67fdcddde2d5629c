/** A protocol gets only what is listed as deterministic. */
import { builtinModules } from 'node:module'
import { expect, it } from 'vitest'
import { DETERMINISTIC_MODULES, RESTRICTED_MODULES, refusedMembers } from '../../src/loader/builtin-modules.ts'
import { enginesFor } from './engines.ts'
import { register } from './protocol-files.ts'

it("each of Node's modules is in exactly one list", () => {
  const names = builtinModules.map((name) => name.replace(/^node:/, ''))
  expect(names.filter((name) => DETERMINISTIC_MODULES.has(name) === Object.hasOwn(RESTRICTED_MODULES, name))).toEqual([])
})

it.each(['util', 'future'])('a new function of the module %s is refused', (name) => {
  expect(refusedMembers(name, { added: () => 1 }).added).toThrow(`${name}.added()`)
})

const firstSeed = async (parts) => (await enginesFor({ 'a.ts': register(parts) })).sim(1, true)

it.each([
  ["import { debounce } from 'node:util'", 'debounce(() => {}, 5)()', 'util.debounce()'],
  ["import { DatabaseSync } from 'node:sqlite'", "new DatabaseSync(':memory:')", 'sqlite.DatabaseSync()'],
  ["import { writeFileSync } from 'node:fs'", "writeFileSync('a', '')", 'fs.writeFileSync()'],
  ["import fs from 'node:fs'", "fs.promises.writeFile('a', '')", 'fs.promises.writeFile()'],
  ['', "process.getBuiltinModule('node:child_process').execSync('true')", 'child_process.execSync()'],
  ['', 'process.kill(0, 0)', 'process.kill()'],
  ['', 'new MessageChannel()', 'MessageChannel is not a constructor'],
])('a handler cannot use %s %s', async (top, start, cause) => {
  expect((await firstSeed({ top, start })).outcome).toContain(cause)
})

it.each([
  ['', "process.getBuiltinModule('node:crypto').randomUUID()"],
  ["import { createRequire } from 'node:module'", "createRequire(import.meta.url)('crypto').randomUUID()"],
  ["import { createHistogram } from 'node:perf_hooks'", '((h) => (h.recordDelta(), h.recordDelta(), h.max))(createHistogram())'],
])('a seed repeats %s %s', async (top, draw) => {
  const { sim } = await enginesFor({ 'a.ts': register({ top, start: `console.log(${draw})` }) })
  const { outcome, rows } = sim(1, true)
  expect([outcome, rows.some((row) => row.includes('prints')), rows]).toEqual(['valid', true, sim(1, true).rows])
})
