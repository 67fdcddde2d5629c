/** Runs `.ci/check-version` in a small repository. */
import { cpSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execaSync } from 'execa'
import { expect, test } from 'vitest'
import { needs } from '../../needs.ts'
import { freshFolder, ROOT } from '../built-cli-runner.ts'

test('a released version may name only its own commit', () => {
  const cwd = freshFolder()
  cpSync(join(ROOT, '.ci/check-version'), join(cwd, '.ci/check-version'))
  const env = { PATH: process.env.PATH, GIT_CONFIG_NOSYSTEM: '1' }
  const run = execaSync({ cwd, env, extendEnv: false })
  const commit = (manifest: object): void => {
    writeFileSync(join(cwd, 'package.json'), JSON.stringify(manifest))
    run('git', ['add', '.'])
    run('git', ['-c', 'user.name=Ada', '-c', 'user.email=ada@example.com', 'commit', '-m', 'Change'])
  }
  const check = (...tag: string[]) => run('bash', ['.ci/check-version', ...tag], { reject: false }).exitCode
  needs('git')
  run('git', ['init'])
  commit({ version: '1.0.0' })
  expect(check()).toBe(0)
  run('git', ['tag', 'v1.0.0'])
  expect([check(), check('v1.0.0'), check('v1.1.0')]).toEqual([0, 0, 1])
  commit({ version: '1.0.0', description: 'changed' })
  expect(check()).toBe(1)
  commit({ version: '1.0.1', description: 'changed' })
  expect(check()).toBe(0)

  const untagged = run('git', ['rev-parse', '--short=8', 'HEAD']).stdout
  mkdirSync(join(cwd, 'test/fixtures/releases', untagged), { recursive: true })
  expect(check()).toBe(0)
  commit({ version: '1.0.1', description: 'changed again' })
  expect(check()).toBe(1)
  commit({ version: '1.0.2', description: 'changed again' })
  expect(check()).toBe(0)
})
