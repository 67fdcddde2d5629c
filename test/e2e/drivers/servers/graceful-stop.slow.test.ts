import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { Lab } from '../../../../src/lab/lab.ts'
import { optionsFromSettings } from '../../../../src/lab/run/options-from-settings.ts'
import { loadMode } from '../../../../src/modes/load-mode.ts'
import { operatedService } from './operated-service.ts'

const SERVER = 'node ./server.mjs {name} {real}:{port.client} {dir} {members} none'
const codesOf = ({ notes = [] }) => notes.map(({ code }) => code)

describe.runIf(process.platform === 'linux')('a graceful stop', () => {
  test('shows a loss of writes that SIGKILL does not', async () => {
    const { splitbrain, dir } = operatedService({ nodes: 1 })
    const steps = ['put a 1 timeout=30s', 'restart n1', 'get a timeout=30s\n1', 'restart n1 as=graceful', 'get a timeout=30s\nnone']
    writeFileSync(join(dir, 'lab.md'), `---\nmode: ./service.yaml\nflaw: bad-shutdown\n---\n~~~lab\n> ${steps.join('\n> ')}\n~~~\n`)
    const { code, err, suite } = await splitbrain('run lab.md')
    expect([code, suite.cases[0].status, suite.incidents], err).toEqual([1, 'passed', []])
  })

  test('gives a server that ignores its signal SIGKILL after the grace period', { tags: 'deep' }, async () => {
    const { run } = operatedService({ nodes: 1, stop: { within: '200ms' } })
    const { code, err, suite } = await run(
      ['kill n1 as=graceful\n*SIGKILL*', 'restart n1', 'put a 1 timeout=30s'],
      '--set flaw=ignores-sigterm',
    )
    expect([code, codesOf(suite), suite.incidents], err).toEqual([0, ['unclean-stop'], []])
  })

  test('goes on after ctrl-C, without SIGKILL', async () => {
    const shutdown = 'touch stopping; until test -e may-exit; do sleep 0.05; done; touch flushed; exit'
    const { dir } = operatedService({ nodes: 1, start: ['sh', '-c', `trap '${shutdown}' TERM; ${SERVER} & wait`] })
    const options = optionsFromSettings(await loadMode(join(dir, 'service.yaml')), [])
    const lab = await Lab.open({ ...options, baseDir: dir, attach: false, patience: 3 })
    onTestFinished(() => lab.close())
    const ctrlC = new AbortController()
    const stop = lab.execute(lab.parse('kill n1 as=graceful'), { signal: ctrlC.signal })
    await expect.poll(() => existsSync(join(dir, 'stopping')), { timeout: 20_000 }).toBe(true)
    ctrlC.abort()
    expect((await stop).status).toBe('unknown')
    writeFileSync(join(dir, 'may-exit'), '')
    expect((await lab.execute(lab.parse('restart n1'))).status).toBe('ok')
    expect(existsSync(join(dir, 'flushed'))).toBe(true)
  })

  test("sends the file's signal, also to a paused server, and a rolling restart waits for each server", async () => {
    const { dir, run } = operatedService({
      nodes: 2,
      start: ['sh', '-c', `trap 'echo stop {name} >> steps; exit' USR2; ${SERVER} & wait`],
      stop: { signal: 'SIGUSR2' },
      'after-start': ['sh', '-c', 'echo start {name} >> steps'],
      health: { run: ['test', '!', '-e', 'sick-{name}'] },
    })
    const { code, err, suite } = await run([
      'exec rm steps',
      'sleep n2',
      'restart n2 as=graceful',
      'restart all as=rolling',
      'exec touch sick-n1',
      'restart all as=rolling timeout=500ms\nfail not-serving*',
      'exec rm sick-n1',
      'put a 1 timeout=30s',
    ])
    const steps = ['n2', 'n1', 'n2', 'n1'].map((id) => `stop ${id}\nstart ${id}\n`).join('')
    expect([code, codesOf(suite), suite.incidents, readFileSync(join(dir, 'steps'), 'utf8')], err).toEqual([0, [], [], steps])
  })
})
