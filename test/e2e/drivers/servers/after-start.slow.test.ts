import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { processStat } from '../../../../src/util/io/procfs.ts'
import { operatedService } from './operated-service.ts'

const IS_UP = 'node ./admin.mjs http://{real}:{port.client}/leader'

describe.runIf(process.platform === 'linux')('the command of after-start', () => {
  test('runs after each start, before the ready probe and setup', async () => {
    const service = operatedService({
      nodes: 1,
      'after-start': ['sh', '-c', `${IS_UP} && echo {name} >> calls`],
      ready: { run: ['sh', '-c', `${IS_UP} && test -e calls`] },
      setup: ['sh', '-c', 'echo setup >> calls'],
    })
    const { code, err } = await service.run(['restart n1', 'wipe n1', 'restart n1', 'put a 1 timeout=30s'])
    expect([code, readFileSync(join(service.dir, 'calls'), 'utf8')], err).toEqual([0, 'n1\nsetup\nn1\nn1\n'])
  })

  test('fails the start if it fails or hangs, and ends with its server', async () => {
    const script =
      'echo $$ >> pids; test ! -e fails || { echo no key; exit 7; }; test ! -e dies || kill $(cat server); test ! -e hangs || exec sleep 600'
    const { dir, run } = operatedService({
      nodes: 1,
      start: ['sh', '-c', 'echo $$ > server; exec node ./server.mjs {name} {real}:{port.client} {dir} {members} none'],
      'after-start': { run: ['sh', '-c', script], within: '2s' },
    })
    const { suite, err } = await run([
      'exec touch fails',
      'restart n1\nfail halted*after-start*exit code 7*',
      'exec mv fails hangs',
      'restart n1\nfail halted*after-start*2 s*',
      'exec touch dies',
      'restart n1\nfail halted*SIGTERM*',
      'exec for pid in $(cat pids); do while kill -0 $pid 2>/dev/null; do sleep 0.05; done; done',
    ])
    const pids = readFileSync(join(dir, 'pids'), 'utf8').trim().split('\n')
    expect([suite.cases[0].status, pids.map((pid) => processStat(Number(pid)))], err).toEqual(['passed', Array(4).fill(null)])
  })
})
