/** From an operator's actions under chaos to a report whose folder runs. */
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { describe, expect, test } from 'vitest'
import { operatedService } from './operated-service.ts'

const ROUND = 'chaos --mode ./service.yaml --seed 1 --rounds 1 --short-labs 0'
const FLAWED = '--set flaw=unsafe-compaction'
const ASSERTION = 'a compaction was left unfinished'
const codesOf = (list = []) => list.map(({ code }) => code)

describe.runIf(process.platform === 'linux')('a service with actions', () => {
  test('crashes in a round, whose report has the assertion and its stack', async () => {
    const { dir, splitbrain } = operatedService()
    const { code, err, suite } = await splitbrain(`${ROUND} --faults kill,delay ${FLAWED} --with-logs`)
    expect([code, suite.incidents[0]?.signature], err).toEqual([1, expect.stringContaining(ASSERTION)])
    expect(suite.exercised.chaos.actions.compact.runs).toBeGreaterThan(0)
    const report = readFileSync(resolve(dir, suite.folder, 'bug-report.md'), 'utf8')
    expect(report.split('\n')[3]).toContain(ASSERTION)
    expect(report).toMatch(/at recover .*server\.mjs/)
    expect(report).toMatch(/ lab +act n\d compact other=n\d number=\d+ /)
    expect(report).toMatch(/ n\d +CRITICAL: compacting/)
    const lab = readFileSync(resolve(dir, suite.folder, 'bug-report/original.md'), 'utf8')
    expect(lab).toMatch(/^> act n\d compact other=n\d number=\d+ &$/m)
  })

  test('has all files of its lab in the folder, no secret, and no bug where a program is missing', { tags: 'deep' }, async () => {
    const { dir, run, splitbrain } = operatedService({ init: ['cp', './users.acl', '{dir}'], env: { LOGIN: 'AUTH shop maple-otter\r\n' } })
    writeFileSync(join(dir, 'users.acl'), 'user shop on >violet-canyon ~*\n# was maple-otter, before that birch-heron\n')
    writeFileSync(join(dir, 'tool.sh'), '#!/bin/sh\n', { mode: 0o755 })
    const { suite } = await run(['exec ./tool.sh', 'act n2 compact', 'restart n2'], FLAWED, '--minimise --minimise-time 1s')
    const folder = resolve(dir, suite.folder, 'bug-report')
    for (const file of ['../bug-report.md', ...readdirSync(folder)])
      expect(readFileSync(join(folder, file), 'utf8')).not.toMatch(/maple|violet|birch/)
    const again = await splitbrain('run original.md', folder)
    expect([again.code, again.suite.incidents[0]?.signature], again.err).toEqual([1, suite.incidents[0].signature])
    rmSync(join(folder, 'tool.sh'))
    expect((await splitbrain('run original.md', folder)).code).toBe(3)
  })

  test('gets a warning for an action that never succeeds, a note on its logs, and its member back', async () => {
    const actions = { compact: ['node', './admin.mjs', 'http://{real}:{port.client}/compact'], broken: ['sh', '-c', 'touch ran; false'] }
    const { code, err, suite } = await operatedService({ actions, leave: ['touch', 'left'], join: ['true'] }).run([
      'act n1 compact',
      'chaos start faults=auto kinds=membership actions=broken failover=100ms',
      'exec until test -e left && test -e ran; do sleep 0.1; done',
      'chaos stop',
      'restart n1 n2 n3',
    ])
    expect([code, codesOf(suite.warnings), codesOf(suite.notes)], err).toEqual([4, ['action-never-succeeded'], ['alarming-log']])
    expect(suite.exercised.chaos.actions.join.successes).toBeGreaterThan(0)
  })

  test('runs an action alone if it must not overlap, and gives it a key of the load', { tags: 'deep' }, async () => {
    const work = (name, seconds) => `mkdir running/$$; sleep ${seconds}; echo ${name} $(ls running | wc -l) >> seen; rmdir running/$$`
    const actions = { alone: { run: ['sh', '-c', work('alone {key}', 0.3)], overlap: false }, other: ['sh', '-c', work('other', 2)] }
    const { dir, run } = operatedService({ actions })
    const { code, err } = await run([
      'exec mkdir running; touch seen',
      'load start clients=1 keys=1 first-key=7',
      'expect acked >= 1 within 30s',
      'chaos start faults=auto kinds=disconnect actions=alone,other failover=100ms',
      'exec until test $(grep -c alone seen) -ge 3; do sleep 0.1; done',
      'chaos stop',
    ])
    expect(code, err).toBe(0)
    expect(new Set(readFileSync(join(dir, 'seen'), 'utf8').match(/^alone.*/gm))).toEqual(new Set(['alone k7 1']))
  })

  test.for([`${FLAWED} --actions none`, '--set flaw=none'])('passes with %s', { tags: 'deep' }, async (flags) => {
    const { code, err } = await operatedService().splitbrain(`${ROUND} --faults kill,delay ${flags}`)
    expect(code, err).toBe(0)
  })

  test('loses its data in the long crash', { tags: 'deep' }, async () => {
    const { code, err } = await operatedService().splitbrain(
      `${ROUND} --faults sleep,kill --set flaw=forgets --failover-time 14s --actions none`,
    )
    expect(code, err).toBe(1)
  })
})
