/** Tests that a limit of the realm gives no verdict, and which seeds of an object role run twice. */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { loadSimulatedMode } from '../../../src/modes/load-simulation.ts'
import type { SimReport } from '../../../src/sim/cli/json-report.ts'
import { simulate } from '../../../src/sim/simulate.ts'
import { freshFolder, type Ran, ROOT, runBuilt } from '../built-cli-runner.ts'

const PACKAGE = `const fs = require('node:fs')
try { fs.readFileSync('settings.txt') } catch {}
const deep = (depth) => (depth === 0 ? fs.readFileSync('data.txt') : [deep(depth - 1)])
exports.read = () => deep(30)
`

/** The statement is on line 7. */
function protocolWith(statement: string, imports = ''): string {
  return `import fs from 'node:fs'; ${imports}
import { protocol } from 'splitbrain/protocol'
const p = protocol()
const server = p.objectRole({}, {
  create: () => ({}),
  async request(object, op, me) {
    ${statement}
  },
})
const history = { 'a put returns nothing': (ops) => ops.every(({ result }) => result === null) }
export default p.define({ roles: { n1: server }, history, operations: ['put'], checks: [], bugs: ['unused'] })
`
}

function folderWith(source: string): string {
  const dir = freshFolder()
  writeFileSync(join(dir, 'mine.js'), source)
  mkdirSync(join(dir, 'node_modules/probing'), { recursive: true })
  writeFileSync(join(dir, 'node_modules/probing/index.js'), PACKAGE)
  return dir
}

function run(command: string, dir: string): Promise<Ran> {
  return runBuilt([...command.split(' '), '--mode', './mine.js'], '', dir)
}

async function sim(flags: string, dir: string): Promise<{ code: Ran['code']; report: SimReport }> {
  const { code } = await run(`sim ${flags} --json report.json`, dir)
  return { code, report: JSON.parse(readFileSync(join(dir, 'report.json'), 'utf8')) }
}

const READ = "fs.readFileSync('data.txt')"
const IMPORT = "import probing from 'probing'"

async function expectRefusal(statement: string, caught: boolean, imports = ''): Promise<void> {
  const { code, report } = await sim('--seeds 1..2 --jobs 1', folderWith(protocolWith(statement, imports)))
  expect(report).toMatchObject({ valid: 0, invalid: [], unknown: [1, 2] })
  expect(report.refusals?.[0]).toEqual({ seed: 1, caught, why: expect.stringContaining('mine.js:7') })
  expect(code).toBe(4)
}

test('a refusal gives no verdict, and names the line', () => expectRefusal(READ, false))

test('a caught refusal is no pass', () => expectRefusal(`try { ${READ} } catch {}`, true))

test.for<[string, string, boolean, string?]>([
  ['another exception', `try { ${READ} } catch { throw new Error('no storage') }`, true],
  ['a failed assertion', `try { ${READ} } catch { me.assert(false, 'storage works') }`, true],
  ['the network', "await fetch('http://127.0.0.1:1')", false],
  ['a refusal in a timer', `setTimeout(() => ${READ}, 5)`, false],
  ['a caught rejection', `await (async () => ${READ})().catch(() => {})`, true],
  ['a refusal deep in a package', 'probing.read()', false, IMPORT],
])('%s gives no verdict', { tags: ['deep'] }, ([, statement, caught, imports]) => expectRefusal(statement, caught, imports))

test('a refusal that a package catches while it loads is a note, and hides no violation', async () => {
  const passed = await sim('--seeds 1 --jobs 1', folderWith(protocolWith('', IMPORT)))
  expect(passed).toMatchObject({ code: 0, report: { valid: 1, notes: [expect.stringContaining('probing/index.js:2')] } })
  const failed = await sim('--seeds 1 --jobs 1', folderWith(protocolWith("throw new Error('wrong')", IMPORT)))
  expect(failed).toMatchObject({ code: 1, report: { invalid: [1] } })
})

test('every way to run a seed or a schedule gives no verdict after a refusal', { tags: ['deep'] }, async () => {
  const dir = folderWith(protocolWith("throw new Error('wrong')"))
  expect((await run('sim --seeds 1 --minimise --save one.schedule', dir)).code).toBe(1)
  writeFileSync(join(dir, 'mine.js'), protocolWith(`try { ${READ} } catch {}`))
  const unknown = { code: 4, out: expect.stringContaining('mine.js:7') }
  for (const flags of ['--seeds 1 --trace', '--seeds 1 --minimise', '--for 1s --jobs 1', '--all-bugs --seeds 1..2'])
    expect(await run(`sim ${flags}`, dir), flags).toMatchObject(unknown)
  for (const command of ['sim --schedule', 'run', 'debug'])
    expect(await runBuilt([...command.split(' '), 'one.schedule'], '', dir), command).toMatchObject(unknown)
})

test('assertProtocol rejects a refusal as unknown', { tags: ['deep'] }, async () => {
  const { assertProtocol }: typeof import('../../../src/api-types.ts') = await import(join(ROOT, 'dist', 'api.js'))
  const file = join(folderWith(protocolWith(READ)), 'mine.js')
  const unknown = { code: 'unknown', message: expect.stringContaining('mine.js:7') }
  await expect(assertProtocol(file, { seeds: 1, repeatAll: true })).rejects.toMatchObject(unknown)
})

test('for marking, a refusal is an ordinary error', { tags: ['deep'] }, async () => {
  const verdictOf = async (statement: string): Promise<string> => {
    const mode = await loadSimulatedMode('./mine.js', folderWith(protocolWith(statement)), { refusalsAreMistakes: true })
    return simulate({ mode, seed: 1 }).verdict
  }
  expect([await verdictOf(READ), await verdictOf(`try { ${READ} } catch {}`)]).toEqual(['invalid', 'valid'])
})

test('the same call in a plain role is still a mistake', { tags: ['deep'] }, async () => {
  const plain = `roles: { n1: p.role({}, { request() { ${READ} } }), n2: server }, nodes: 2`
  const { code, report } = await sim('--seeds 1', folderWith(protocolWith('').replace('roles: { n1: server }', plain)))
  expect([code, report.invalid, report.refusals]).toEqual([1, [1], undefined])
})

test('the first seeds and a sample run twice, whatever the threads and shards', { tags: ['deep'] }, async () => {
  const dir = folderWith(protocolWith(''))
  const repeated = async (flags: string): Promise<number> => (await sim(flags, dir)).report.repeated ?? 0
  const whole = await repeated('--seeds 1..60 --jobs 1')
  expect(whole).toBeGreaterThan(10)
  expect(whole).toBeLessThan(30)
  expect((await repeated('--seeds 1..60 --jobs 2 --shard 1/2')) + (await repeated('--seeds 1..60 --jobs 1 --shard 2/2'))).toBe(whole)
})

test('--repeat-all runs the seeds outside the sample twice', { tags: 'deep' }, async () => {
  const dir = folderWith(protocolWith(''))
  const flags = '--seeds 1..20 --shard 10/10 --jobs 1'
  expect((await sim(flags, dir)).report.repeated).toBeLessThan(2)
  expect((await sim(`${flags} --repeat-all`, dir)).report.repeated).toBe(2)
})

test('a failing seed runs twice, also outside the sample', { tags: ['deep'] }, async () => {
  const { report } = await sim('--seeds 1..40 --shard 4/4 --jobs 1', folderWith(protocolWith("throw new Error('wrong')")))
  expect([report.invalid.length, report.repeated]).toEqual([10, 10])
})
