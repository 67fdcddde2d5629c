/** Tests a user's protocol file outside the repository, through the built CLI. */

import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { execa } from 'execa'
import { expect, test } from 'vitest'
import { folderWith, register } from '../../loader/protocol-files.ts'

const cliIn =
  (cwd: string) =>
  (line: string, input = '') =>
    execa(process.execPath, [resolve('bin/splitbrain.js'), ...line.split(' ')], { cwd, input, reject: false, all: true })

test('a run folder is read without executing its protocol file, and resumed with it', async () => {
  const top = "require('node:fs').writeFileSync(__dirname + '/ran', '')"
  const folder = folderWith({ 'mine.ts': register({ top, start: "console.log('up')" }), 'labs/keep': '' })
  const cli = cliIn(folder)
  const session = await cli('--mode ./mine.ts', 'put a 1\nget a\nstderr n1\nsave labs/saved.md\n')
  expect(session.all).toContain('n1:\nmine.ts:5: up')
  expect(readFileSync(join(folder, 'labs/saved.md'), 'utf8')).toContain('mode: ../mine.ts')

  expect((await cli('sim --mode ./mine.ts --seeds 1 --trace')).all).toMatch(/n1 starts\n.* prints mine\.ts:5: up/)

  rmSync(join(folder, 'ran'))
  for (const line of ['report latest', 'replay latest', 'check latest --model kv', 'clocks latest', 'top']) {
    const { exitCode, all } = await cli(line)
    if (/^(?:report|check)/.test(line)) expect(exitCode, all).toBe(0)
    expect(existsSync(join(folder, 'ran')), line).toBe(false)
  }

  renameSync(join(folder, 'mine.ts'), join(folder, 'moved.ts'))
  expect(await cli('--resume latest')).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('mine.ts is gone') })
  expect((await cli('--resume latest --mode ./moved.ts', 'get a\n')).all).toMatch(/1 server, \.\/moved\.ts.*^1$/ms)
  expect(existsSync(join(folder, 'ran'))).toBe(true)

  renameSync(join(folder, 'moved.ts'), join(folder, 'mine.ts'))
  const run = await cli('run labs/saved.md --update')
  expect(run.exitCode, run.all).toBe(0)
})

test("a restarted node keeps its cluster's version of the protocol file, and reset picks up an edit", async () => {
  const folder = folderWith({ 'mine.ts': register({ start: "console.log('first version')" }) })
  const lab = execa(process.execPath, [resolve('bin/splitbrain.js'), '--mode', './mine.ts'], { cwd: folder, reject: false, all: true })
  let output = ''
  lab.all.on('data', (chunk) => {
    output += chunk
  })
  const type = async (lines: string, awaited: RegExp): Promise<void> => {
    output = ''
    lab.stdin.write(lines)
    await expect.poll(() => output, { timeout: 30_000 }).toMatch(awaited)
  }
  try {
    await type('put a 1\n', /^ok/m)
    writeFileSync(join(folder, 'mine.ts'), register({ top: 'const = 1' }))
    await type('restart n1\nget a\nstderr n1\n', /^mine\.ts:5: first version\nmine\.ts:5: first version/m)
    await type('reset\nget a\n', /mine\.ts:2: syntax error.*^1$/ms)
    writeFileSync(join(folder, 'mine.ts'), register({ start: "console.log('second version')" }))
    await type('reset\nput a 2\nstderr n1\n', /^mine\.ts:5: second version/m)
  } finally {
    lab.stdin.end()
    await lab
  }
})

test('a file in sloppy mode runs, and its change to a value outside the node is reported', async () => {
  const protocol = register({ top: "import { run } from './old.cjs'", start: 'run()' })
  const exitCodeWith = async (body: string) => {
    const old = `var table = {}\nexports.run = function () { for (i = 0; i < 010; i++) ${body} }`
    return (await cliIn(folderWith({ 'mine.ts': protocol, 'old.cjs': old }))('sim --mode ./mine.ts --seeds 1')).exitCode
  }
  expect([await exitCodeWith('with (table) last = i'), await exitCodeWith('table.last = i')]).toEqual([0, 1])
})
