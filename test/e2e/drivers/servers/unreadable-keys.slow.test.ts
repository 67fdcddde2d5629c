/** Tests through the real command that a key which stays refused is lost data, and that nothing else is. */
import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { describe, expect, test } from 'vitest'
import { skipIfStalled } from '../../../stalls.ts'
import { onRefusingService } from './refusing-service.ts'

const OLD = 'put old 1 timeout=30s'
const STEPS = [OLD, 'put new 2 timeout=30s', 'restart n1']

/** Without a `context`, a stall excuses nothing. */
async function run(context, flaw, steps = STEPS, flags = '') {
  const ran = await onRefusingService(`run lab.md --set flaw=${flaw}${flags}`, steps)
  if (context !== null) skipIfStalled(ran.suite, context)
  return { ...ran, check: ran.suite.checks.find(({ name }) => name === 'nothing-lost') }
}

describe.runIf(process.platform === 'linux').concurrent('an acknowledged key that every node refuses', { timeout: 600_000 }, () => {
  test('is lost if that lasts', async (context) => {
    const { code, err, check } = await run(context, 'gone')
    expect([code, check.verdict, check.kind, check.key], err).toEqual([1, 'invalid', 'unreadable', 'old'])
    const answers = check.witness.filter(({ type }) => type !== 'invoke')
    expect(answers[0]).toMatchObject({ f: 'put', key: 'old', type: 'ok' })
    for (const node of ['n1', 'n2'])
      expect(answers.slice(1).filter((answer) => answer.node === node)).toMatchObject([
        { key: 'old', type: 'fail', errorText: 'status 500' },
        { key: 'new', type: 'ok', value: '2' },
      ])
    expect(answers[1].time - answers[0].time).toBeGreaterThan(60e9)
  })

  test('passes if it returns', async (context) => {
    const { code, err, check, suite } = await run(context, 'slow')
    expect([code, check.verdict], err).toEqual([0, 'valid'])
    expect(suite.clientErrors[0].text).toBe('status 500')
  })

  test('is lost in a lab without another key, and gets a report', { tags: 'deep' }, async (context) => {
    const { code, err, dir, suite, check } = await run(context, 'gone', [OLD, 'restart n1'], ' --minimise --minimise-time 1s')
    expect([code, check.kind], err).toEqual([1, 'unreadable'])
    expect(readFileSync(resolve(dir, suite.folder, 'bug-report.md'), 'utf8')).toMatch(/n2 .*splitbrain-unwritten +status 500/)
  })

  test('is lost in a set too', { tags: 'deep' }, async (context) => {
    const steps = ['append old 1, timeout=30s', 'append new 2, timeout=30s', 'restart n1']
    const { code, err, suite } = await onRefusingService('run lab.md --set flaw=gone', steps, {
      operations: ['get', 'append'],
      check: 'set',
    })
    skipIfStalled(suite, context)
    expect([code, suite.checks.find(({ name }) => name === 'set').kind], err).toEqual([1, 'unreadable'])
  })

  test.for([
    ['its shard says that it is loading', 'loading', STEPS],
    ['the nodes serve no other key', 'outage', STEPS],
    ['it was deleted', 'gone', [...STEPS, 'del old timeout=30s']],
    ['the lab has wiped a node', 'gone', [...STEPS, 'wipe n2']],
    ['the lab has cut the power', 'gone', [...STEPS, 'powercut n2']],
  ])('has no verdict if %s', { tags: 'deep' }, async ([, flaw, steps]) => {
    const { code, err, check } = await run(null, flaw, steps)
    expect([code, check.verdict], err).toEqual([4, 'unknown'])
  })
})
