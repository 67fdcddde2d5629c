/** Tests through the real command that what served before a fault must serve again, and that a refusal is never taken for lost data. */

import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { deepOnly } from '../../../depth.ts'
import { skipIfStalled } from '../../../stalls.ts'
import { ROOT } from '../../built-cli-runner.ts'
import { onRefusingService } from './refusing-service.ts'

/** No command of these labs goes to n2. */
const KEYS = ['put old 1 via=n1 timeout=30s', 'put new 2 via=n1 timeout=30s', 'restart n2']
/** With `exec`, the lab writes no key of its own, so only the history shows that n2 took writes. */
const SEES_ALL = ['put old 0 via=n2 timeout=30s', ...KEYS, 'exec true\n*']
const IDS = ['write via=n1 timeout=30s', 'restart n2']
const SHORT = { 'recovery-time': '1s' }
const HTTP = {
  ...{ client: undefined, operations: undefined, check: undefined },
  write: 'POST /ids/{id}',
  read: { request: 'GET /ids', ids: 'lines', pages: 'none', within: '100ms' },
}

async function run(context, flags, steps, keys) {
  const { code, err, suite } = await onRefusingService(`run lab.md --set flaw=${flags}`, steps, keys)
  skipIfStalled(suite, context)
  const check = (wanted) => suite.checks.find(({ name }) => name === wanted)
  return { code, err, recovers: check('recovers'), lost: check('nothing-lost').verdict }
}

async function expectFailure(context, flaw, steps, keys, finding) {
  const { code, err, recovers, lost } = await run(context, flaw, steps, { ...SHORT, ...keys })
  expect({ code, recovers }, err).toMatchObject({ code: 1, recovers: { verdict: 'invalid', ...finding } })
  expect(recovers.why).toMatch(/did not recover.*recovery-time/)
  if (finding.kind === 'node') expect(recovers.why).toContain('out-of-service')
  expect(lost).not.toBe('invalid')
}

const N2 = { kind: 'node', rows: expect.arrayContaining([['n2', expect.stringMatching(/refused|silent/), expect.any(String)]]) }
const OLD = { kind: 'key', key: 'old' }

describe.runIf(process.platform === 'linux').concurrent('after a restart', { timeout: 300_000 }, () => {
  test.for([
    ['a node that refuses all requests', 'node', KEYS, {}, N2],
    ...deepOnly(
      ['a node that refuses only writes', 'writes', KEYS, {}, N2],
      ['a node that refuses only writes, in a lab with exec', 'writes', SEES_ALL, {}, N2],
    ),
    ['a key that warms up for longer than the recovery time', 'warming', KEYS, {}, OLD],
  ])('%s did not recover', ([, ...rest], context) => expectFailure(context, ...rest))

  test.for([
    ['a node that refuses only reads', 'reads', KEYS, {}, N2],
    ['a node that hangs', 'hangs', KEYS, {}, N2],
    ['a node of the cluster after a reset', 'node', ['reset', ...KEYS], {}, N2],
    ['a node beside one that was wiped', 'node', [...KEYS, 'wipe n3'], { nodes: 3 }, N2],
    ['a key that cannot be read', 'gone', KEYS, {}, OLD],
    ['a key that cannot be written', 'unwritable', KEYS, {}, OLD],
    ['a node that refuses HTTP reads', 'reads', IDS, HTTP, N2],
    ['a node that refuses HTTP writes', 'writes', IDS, HTTP, N2],
  ])('%s did not recover', { tags: 'deep' }, ([, ...rest], context) => expectFailure(context, ...rest))

  test.for([
    ...deepOnly(
      ['a key that warms up in the raised recovery time', 'warming --set recovery-time=1m', KEYS, {}],
      ['a node that the lab calls out of service', 'node --set out-of-service=n2', KEYS, {}],
    ),
    ['a leader that has become a follower, which never serves', 'leader', KEYS, {}],
  ])('%s passes', async ([, flags, steps, keys], context) => {
    expect(await run(context, flags, steps, { ...SHORT, ...keys })).toMatchObject({ code: 0, recovers: undefined, lost: 'valid' })
  })

  test.for([
    ['a key that warms up in the default time, with a check in the last line', 'warming', [...KEYS, 'expect nothing-lost'], {}],
    ['a store that accepts only the first write of a key', 'write-once', KEYS, SHORT],
    ['a wiped node that refuses', 'node', [...KEYS, 'wipe n2'], SHORT],
    ['an HTTP service whose leader has moved', 'leader', IDS, { ...SHORT, ...HTTP }],
  ])('%s passes', { tags: 'deep' }, async ([, flags, steps, keys], context) => {
    expect(await run(context, flags, steps, keys)).toMatchObject({ code: 0, recovers: undefined, lost: 'valid' })
  })

  test.for([
    ['locks', ['lock', 'unlock'], 'lock printer', 'unlock', 'node'],
    ...deepOnly(
      ['locks', ['lock', 'unlock'], 'lock printer', 'lock', 'key'],
      ['queues', ['push', 'take', 'done', 'queue'], 'push mail hello', 'push', 'key'],
    ),
  ] as const)('a service of %s with %j that refuses one write did not recover: %s, %s', async ([, operations, step, f, kind], context) => {
    const start = ['node', join(ROOT, 'test/fixtures/coordination-service/server.mjs'), '{real}:{port.client}', '{dir}']
    const keys = { ...SHORT, nodes: 1, start, operations, check: undefined, env: { BUGS: `refuses-${f}` } }
    const { code, err, suite } = await onRefusingService('run lab.md', [`${step} timeout=30s\n*`, 'restart n1'], keys)
    skipIfStalled(suite, context)
    expect(code, err).toBe(1)
    expect(suite.checks.find(({ name }) => name === 'recovers')).toMatchObject({ verdict: 'invalid', kind })
  })

  test('a node that first refuses and then lacks a write has lost it', { tags: 'deep' }, async (context) => {
    expect(await run(context, 'forgets', KEYS, {})).toMatchObject({ code: 1, recovers: undefined, lost: 'invalid' })
  })

  test('a key that may be gone with a wiped disk has no verdict', { tags: 'deep' }, async (context) => {
    expect(await run(context, 'gone', [...KEYS, 'wipe n2'], SHORT)).toMatchObject({ code: 4, recovers: undefined, lost: 'unknown' })
  })
})
