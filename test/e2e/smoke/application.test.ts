/** Runs an application beside real servers through the built command, with `--app`, `switchover` and `exec`. */
import { copyFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { describeWith } from '../../needs.ts'
import { freshFolder, ROOT, runBuilt } from '../built-cli-runner.ts'

const WRITE = 'write timeout=20s'
const APP = ['--app', 'node app.mjs', '--app-write', 'POST /orders/{id}', '--app-read', 'GET /orders', '--app-env', 'PING=/version']

describeWith('etcd', 'an application', () => {
  test('passes a switchover, and fails once it stores a write twice', async () => {
    const folder = freshFolder()
    copyFileSync(join(ROOT, 'test/fixtures/orders-app.mjs'), join(folder, 'app.mjs'))
    const script = [WRITE, WRITE, 'switchover', WRITE, 'check', 'exec echo twice > orders.txt.bug', WRITE, 'check']
    const { code, out, err } = await runBuilt(['--mode', 'etcd', ...APP], script.join('\n'), folder)
    expect(out + err).toMatch(/nothing-lost: valid.*no-duplicates: valid.*no-duplicates: invalid/s)
    expect(out).toMatch(/^ok n\d is the leader/m)
    expect(code).toBe(1)
  })
})
