import { cpSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { run } from '../../start.ts'
import { freshFolder, ROOT } from '../built-cli-runner.ts'

const launcher = join(import.meta.dirname, '../../../bin/splitbrain.js')

/** Runs the launcher with one property of `process` overridden, to fake another Node version or platform. */
function launchAs(property: string, value: unknown) {
  const pretend = `Object.defineProperty(process, ${JSON.stringify(property)}, { value: ${JSON.stringify(value)} })`
  return run(process.execPath, ['--import', `data:text/javascript,${encodeURIComponent(pretend)}`, launcher])
}

describe('an unsupported environment gets a one-line error', () => {
  it.each(['20.19.5', '25.9.0'])('Node %s', (node) => {
    expect(launchAs('versions', { node })).toEqual({
      exitCode: 3,
      stdout: '',
      stderr: `splitbrain: needs Node 26 or newer; this is Node ${node}\n`,
    })
  })

  it('native Windows', () => {
    expect(launchAs('platform', 'win32')).toEqual({
      exitCode: 3,
      stdout: '',
      stderr: 'splitbrain: native Windows cannot stop and continue processes; use WSL\n',
    })
  })
})

it.each([
  ['a clone', 'src/build', 'npm ci && npm run build'],
  ['an installed package', 'src/modes', 'npm ci && npm run build && npm pack'],
])('without a build, %s names the commands that make one', (_, folder, commands) => {
  const root = freshFolder()
  cpSync(join(ROOT, 'bin'), join(root, 'bin'), { recursive: true })
  mkdirSync(join(root, folder), { recursive: true })
  const { exitCode, stderr } = run(process.execPath, [join(root, 'bin/splitbrain.js')])
  expect([exitCode, stderr]).toEqual([3, expect.stringContaining(`"${commands}"`)])
})
