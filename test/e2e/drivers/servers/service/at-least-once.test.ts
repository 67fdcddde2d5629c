/** Checks a broker without leases through the built command. */

import { readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { describe, expect, test } from 'vitest'
import { deepOnly } from '../../../../depth.ts'
import { everyNth, SLOW } from '../../../../quick-tier.ts'
import { freshFolder, ROOT, runBuilt } from '../../../built-cli-runner.ts'

const PUSHES = ['push mail a via=n1', 'push mail b via=n2', 'push news c via=n2'].map((push) => `${push} timeout=60s`)

async function play(flaw, ...commands) {
  const dir = freshFolder()
  const front = `mode: ${join(ROOT, 'test/fixtures/broker/service.yaml')}\nflaw: ${flaw}`
  writeFileSync(join(dir, 'lab.md'), `---\n${front}\n---\n~~~lab\n> ${[...PUSHES, ...commands].join('\n> ')}\n~~~\n`)
  const { code, out } = await runBuilt(['run', 'lab.md', '--json', '-'], '', dir)
  const [suite] = JSON.parse(out).suites
  return { code, suite, folder: resolve(dir, suite.folder), check: suite.checks.find(({ name }) => name === 'at-least-once') }
}

describe.runIf(process.platform === 'linux')('at-least-once', () => {
  const cases = [
    ['invents', 1, ['take']],
    ...deepOnly(['repeats', 0, []]),
    ['none', 0, []],
    ...deepOnly(['loses', 1, ['push b', 'take']], ['endless', 0, []]),
  ]
  test.each(everyNth(5, cases))('of a broker with the flaw %s exits with %i', async (flaw, exitCode, proof) => {
    const { code, check, folder } = await play(flaw)
    const invoked = check.witness.filter(({ type }) => type === 'invoke').map(({ f, value }) => (f === 'push' ? `${f} ${value}` : f))
    expect([code, invoked], check.why).toEqual([exitCode, proof])
    expect(readFileSync(join(folder, 'clients/c0/operations'), 'utf8')).toBe('push\npush\npush\n')
  })

  test.skipIf(SLOW.skip)('has no verdict while a node that may hold a message is paused', async () => {
    const { suite, check } = await play('none', 'sleep n2', 'check at-least-once')
    expect([suite.cases[0].commands.at(-1).verdicts[0].verdict, check.verdict]).toEqual(['unknown', 'valid'])
  })
})
