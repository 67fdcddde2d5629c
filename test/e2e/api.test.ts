/** Tests the programmatic API of the built package. */

import { join } from 'node:path'
import { expect, test } from 'vitest'
import { SLOW } from '../quick-tier.ts'
import { freshFolder, ROOT } from './built-cli-runner.ts'

test('expect throws an error with the expectation, the actual value and the run folder', async () => {
  const { LabFailure, openLab } = (await import(join(ROOT, 'dist', 'api.js'))) as typeof import('../../src/api-types.ts')
  const lab = await openLab({ nodes: 3, settings: { preset: 'fast' }, baseDir: freshFolder() })
  try {
    await lab.do('put city Oslo')
    const failure = await lab.expect('leaders = 2 within 100ms').catch((error: unknown) => error)
    expect(failure).toBeInstanceOf(LabFailure)
    expect(failure).toMatchObject({
      name: 'LabFailure',
      code: 'expectation',
      expected: 'leaders = 2 within 100ms',
      actual: expect.stringContaining('leaders = 1'),
      reportPath: lab.folder,
    })
    await expect(lab.do('putt city Oslo')).rejects.toMatchObject({ code: 'usage' })
  } finally {
    await lab.close()
  }
})

test('two labs in one process do not disturb each other', SLOW, async () => {
  const { openLab } = (await import(join(ROOT, 'dist', 'api.js'))) as typeof import('../../src/api-types.ts')
  const baseDir = freshFolder()
  const [one, two] = await Promise.all([openLab({ nodes: 3, baseDir }), openLab({ nodes: 3, baseDir })])
  try {
    await Promise.all([one.do('put city Oslo'), two.do('put city Bergen')])
    await one.do('kill all')
    expect(await two.do('get city')).toMatchObject({ status: 'ok', value: 'Bergen' })
    expect(one.folder).not.toBe(two.folder)
  } finally {
    await Promise.all([one.close(), two.close()])
  }
})

test('a node with a corrupt log refuses to start, and the lab continues without it', SLOW, async () => {
  const { openLab } = (await import(join(ROOT, 'dist', 'api.js'))) as typeof import('../../src/api-types.ts')
  const lab = await openLab({ nodes: 3, settings: { preset: 'fast' }, baseDir: freshFolder() })
  try {
    await lab.do('put city Oslo timeout=10s')
    await lab.do('expect local(city, all) = Oslo within 5s')
    await lab.do('disk n3 flip')
    const answer = await lab.do('restart n3')
    expect(answer).toMatchObject({ status: 'fail', code: 'halted' })
    expect(answer.text).toMatch(/^n3 did not start: log is damaged at byte \d+: .*; to start it with an empty disk: wipe n3$/)
    expect(await lab.do('get city timeout=10s')).toMatchObject({ status: 'ok', value: 'Oslo' })
    const recovered = await lab.do('recover')
    expect(recovered).toMatchObject({ status: 'fail', text: expect.stringContaining('n3 did not start: log is damaged') })
  } finally {
    await lab.close()
  }
})

test('a torn power cut reports what was lost, and each node reports what it truncated', async () => {
  const { openLab } = (await import(join(ROOT, 'dist', 'api.js'))) as typeof import('../../src/api-types.ts')
  const lab = await openLab({ nodes: 3, settings: { preset: 'fast' }, baseDir: freshFolder() })
  try {
    await lab.do('put city Oslo timeout=10s')
    await lab.do('disk all slow=30s')
    expect(await lab.do('put city Bergen timeout=1s')).toMatchObject({ status: 'unknown' })
    const cut = await lab.do('powercut all torn')
    expect(cut.text).toMatch(/^cut the power of .*, lost \d+ of \d+ bytes written; undo: restart n1 n2 n3$/)
    await lab.do('disk all ok')
    await lab.do('restart all')
    expect(await lab.do('get city timeout=10s')).toMatchObject({ status: 'ok', value: 'Oslo' })
    expect((await lab.do('events')).value).toMatch(
      /n1 removed an incomplete write of \d+ bytes from its log, because it was never synced$/m,
    )
  } finally {
    await lab.close()
  }
})

test('a program can acquire a lock and consume a queue', async () => {
  const { openLab } = (await import(join(ROOT, 'dist', 'api.js'))) as typeof import('../../src/api-types.ts')
  const lab = await openLab({ nodes: 3, settings: { preset: 'fast' }, baseDir: freshFolder() })
  try {
    const [c1, c2] = [lab.client('c1'), lab.client('c2')]
    expect(await c1.lock('printer', { for: '60s', timeout: '10s' })).toMatchObject({ status: 'ok', facts: { token: 1, holder: 'c1' } })
    expect(await c2.lock('printer')).toMatchObject({ status: 'fail', code: 'held', facts: { token: 1, holder: 'c1' } })
    expect(await c2.put('file', 'x', { fence: 'printer:2' })).toMatchObject({ status: 'fail', code: 'old-token' })
    expect(await c1.put('file', 'y', { fence: 'printer:1' })).toMatchObject({ status: 'ok' })
    expect(await c1.unlock('printer')).toMatchObject({ status: 'ok' })
    await c2.push('jobs', 'resize 7')
    const { facts = {} } = await c1.take('jobs', { for: '60s' })
    expect(facts).toMatchObject({ text: 'resize 7', receipt: '1.1' })
    expect(await c1.done('jobs', String(facts.receipt))).toMatchObject({ status: 'ok' })
    expect((await lab.check('queue')).verdict).toBe('valid')
    expect((await lab.check('locks')).verdict).toBe('valid')
  } finally {
    await lab.close()
  }
})
