/** Tests the built API under the conditions of a user's test suite: fake timers, and labs that are never closed. */

import { existsSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { execa } from 'execa'
import { afterEach, expect, test, vi } from 'vitest'
import { describeWith } from '../needs.ts'
import { skipUnlessLinux } from '../platform.ts'
import { freshFolder, ROOT } from './built-cli-runner.ts'

const API = join(ROOT, 'dist', 'api.js')
const IMPORT = `const { openLab } = await import(${JSON.stringify(API)})`
const OPEN = "const lab = await openLab({ nodes: 1, settings: { preset: 'fast' }, patience: 5 })"

async function runProgram(...lines: readonly string[]) {
  const cwd = freshFolder()
  const options = { cwd, env: { XDG_STATE_HOME: cwd }, reject: false, timeout: 50_000 }
  return {
    ...(await execa(process.execPath, ['--input-type=module', '-e', lines.join(';\n')], options)),
    run: join(cwd, '.splitbrain/latest'),
  }
}

/** Whether the process exists and is no zombie. */
function isRunning(pid: string): boolean {
  return existsSync(`/proc/${pid}/cmdline`) && readFileSync(`/proc/${pid}/cmdline`, 'utf8') !== ''
}

afterEach(() => void vi.useRealTimers())

const FAKE = "(await import('node:test')).mock.timers.enable()"

test.each([
  ['before the import', [FAKE, IMPORT, OPEN]],
  ['after openLab', [IMPORT, OPEN, FAKE]],
])("node:test's fake timers %s do not stop a lab", async (_, start) => {
  const { stdout, exitCode } = await runProgram(
    ...start,
    "console.log((await lab.client('c1').put('a', 1)).status, (await lab.do('wait 50ms')).status)",
    'await lab.close()',
  )
  expect([stdout, exitCode]).toEqual(['ok ok', 0])
})

test("under vitest's fake timers a transaction is retried, and an operation times out", async () => {
  vi.useFakeTimers()
  const { openLab } = (await import(API)) as typeof import('../../src/api-types.ts')
  await using lab = await openLab({
    mode: 'sharded',
    nodes: 2,
    settings: { replicas: '1' },
    patience: 5,
    attach: false,
    baseDir: freshFolder(),
  })
  await lab.expect('healthy within 10s')
  let attempts = 0
  await lab.client('c1').transaction(
    async (tx) => {
      await tx.get('k')
      if (++attempts === 1) await lab.client('c2').put('k', 'other')
      await tx.put('k', 'mine')
    },
    { isolation: 'snapshot' },
  )
  expect(attempts).toBe(2)
  await lab.do('sleep all')
  expect((await lab.client('c3').put('k', 1, { timeout: '50ms' })).status).not.toBe('ok')
})

test.each([
  ['has nothing left to do', '', 0],
  ['throws', "throw new Error('assertion failed')", 1],
  ['exits', 'process.exit(3)', 3],
])('a program that %s ends although its lab is open, and leaves no node', async (_, end, code) => {
  skipUnlessLinux('the program finds its children in /proc')
  const { stdout, exitCode } = await runProgram(
    IMPORT,
    OPEN,
    "await lab.do('wait 200ms')",
    "await lab.do('sleep n1')",
    "const { readFileSync, readdirSync } = await import('node:fs')",
    "console.log(readdirSync('/proc/self/task').map((id) => readFileSync('/proc/self/task/' + id + '/children', 'utf8')).join('').trim())",
    end,
  )
  expect(exitCode).toBe(code)
  expect(stdout).toMatch(/^\d+( \d+)+$/)
  await expect.poll(() => stdout.split(' ').filter(isRunning), { timeout: 20_000 }).toEqual([])
})

test('a program stays alive for an event, and its unclosed lab leaves a result that git ignores', async () => {
  const { stdout, run } = await runProgram(
    IMPORT,
    OPEN,
    "await lab.do('after 300ms kill n1')",
    "console.log(await new Promise((resolve) => { const off = lab.on('fault', ({ command }) => { off(); resolve(command) }) }))",
  )
  expect(stdout).toBe('kill n1')
  expect(existsSync(join(run, 'result.json'))).toBe(true)
  expect(readFileSync(join(run, '../.gitignore'), 'utf8')).toBe('*\n')
})

test('a lab that only its listener keeps alive is named', async () => {
  const { stderr, exitCode } = await runProgram(
    IMPORT,
    OPEN,
    "lab.on('health', () => {})",
    'const write = process.stderr.write.bind(process.stderr)',
    'process.stderr.write = (...args) => { void lab.close(); return write(...args) }',
  )
  expect([stderr, exitCode]).toEqual([expect.stringMatching(/^splitbrain: the lab in \S+ is still open/), 0])
})

test('an aborted signal closes the lab', async () => {
  const { stdout } = await runProgram(
    IMPORT,
    'const stop = new AbortController()',
    'const lab = await openLab({ nodes: 1, signal: stop.signal })',
    'stop.abort()',
    "console.log((await lab.do('get k')).text)",
  )
  expect(stdout).toBe('the lab is closed')
})

test('a lab opened with an already aborted signal is closed', async () => {
  const { stdout } = await runProgram(
    IMPORT,
    'const lab = await openLab({ nodes: 1, signal: AbortSignal.abort() })',
    "console.log((await lab.do('status')).text)",
  )
  expect(stdout).toBe('the lab is closed')
})

test('a long-lived signal keeps no listener of a closed lab', async () => {
  const { stdout } = await runProgram(
    IMPORT,
    "import { getEventListeners } from 'node:events'",
    'const { signal } = new AbortController()',
    'const lab = await openLab({ nodes: 1, signal })',
    "const whileOpen = getEventListeners(signal, 'abort').length",
    'await lab.close()',
    "console.log([whileOpen, getEventListeners(signal, 'abort').length].join())",
  )
  expect(stdout).toBe('1,0')
})

describeWith('postgres', "the manual's test of an application", () => {
  test('passes as it is printed', async () => {
    const manual = readFileSync(join(ROOT, 'docs/guides/api.md'), 'utf8')
    const [, code = ''] = /## An application in the test's process.*?```js\n(.*?)```/s.exec(manual) ?? []
    const pg = createRequire(import.meta.url).resolve('pg')
    const { stdout, exitCode } = await runProgram(code.replace("'splitbrain'", JSON.stringify(API)).replace("'pg'", JSON.stringify(pg)))
    expect(exitCode, stdout).toBe(0)
    expect(stdout).toMatch(/ pass 1$/m)
  })
})
