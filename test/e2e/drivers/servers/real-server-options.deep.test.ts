/** Tests, through the command line, what users see of real servers apart from their answers: `run --bin`, Sentinels, and the logs' view. */

import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { describeWith } from '../../../needs.ts'
import { freshFolder, runBuilt } from '../../built-cli-runner.ts'

test.each([
  [['smoke', '--bin', '/bin/sh'], /none of these labs uses such a mode/],
  [['real/async-failover', '--bin', '/bin/sh'], /the labs run redis and postgres/],
  [['etcd', '--bin', ''], /--bin is empty/],
])('run refuses %j', async (args, message) => {
  expect(await runBuilt(['run', ...args], '', freshFolder())).toMatchObject({ code: 2, err: expect.stringMatching(message) })
})

describeWith('redis', 'redis mode', () => {
  test('run --bin starts that program, by a path from the working directory', async () => {
    const dir = freshFolder()
    writeFileSync(join(dir, 'my-redis'), `#!/bin/sh\ntouch '${dir}/started'\nexec redis-server "$@"\n`, { mode: 0o755 })
    const { code, out } = await runBuilt(['run', 'redis/empty-restart', '--bin', 'my-redis'], '', dir)
    expect(code, out).toBe(0)
    expect(existsSync(join(dir, 'started'))).toBe(true)
  })

  test('status lists the Sentinels, and view 4 has the log of every process', async () => {
    const dir = freshFolder()
    const { out } = await runBuilt(['--mode', 'redis'], 'expect healthy within 20s\nstatus\nwait 1s', dir)
    for (const id of ['s1', 's2', 's3']) expect(out).toMatch(new RegExp(`^${id} +127\\.\\S+:26\\d+ `, 'm'))
    const events = readFileSync(join(dir, '.splitbrain/latest/events.jsonl'), 'utf8').split('\n')
    const view = events.findLast((line) => line.includes('"drawn"'))
    for (const id of ['n1', 'n2', 'n3', 's1', 's2', 's3']) expect(view).toMatch(new RegExp(`"${id}  \\d+:[MSXC] `))
  })
})
