/** Tests that a run does not pass merely because a problem went unchecked. */

import { realpathSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { flipBit } from '../../../../src/cluster/disk-faults.ts'
import { seededRandom } from '../../../../src/protocol/random.ts'
import { exitOfSuite } from '../../../../src/report/exit-codes.ts'
import type { CheckResult, RunEvent, SuiteResult } from '../../../../src/report/result.ts'
import { IncidentCollector } from '../../../../src/runner/incident-collector.ts'
import { freshFolder, openSmall } from '../../../lab/real-lab.ts'
import { needs } from '../../../needs.ts'
import { block, labText, run } from '../../../runner/run-labs-fixture.ts'
import { run as runProgram } from '../../../start.ts'

const PUT = '> put city Oslo timeout=10s'

/** Runs one lab file, and calls `deed` to interfere with the run from outside once its first block has ended. */
async function behindItsBack(text: string, deed: (runFolder: string, event: RunEvent) => void): Promise<SuiteResult> {
  const baseDir = freshFolder()
  let done = false
  const ran = await run({ 'a.md': text }, { baseDir }, undefined, (event) => {
    if (event.type !== 'case-end' || done) return
    done = true
    deed(join(baseDir, '.splitbrain', 'latest'), event)
  })
  return ran.suite()
}

/** Flips a bit in n1's data files without the lab's knowledge. */
function rot(runFolder: string): void {
  flipBit('n1', join(runFolder, 'data', 'n1'), seededRandom('rot'))
}

/** Kills n3 without the lab's knowledge, as the kernel's OOM killer or a runtime crash would. */
function crash(runFolder: string): void {
  const { stdout } = runProgram('ps', ['-eo', 'pid=,args='])
  const mine = stdout.split('\n').filter((line) => line.includes(realpathSync(runFolder)) && line.includes('"id":"n3"'))
  expect(mine).toHaveLength(1)
  process.kill(Number.parseInt(mine[0] ?? '', 10), 'SIGKILL')
}

const termination = ({ checks }: SuiteResult): CheckResult | undefined => checks.find(({ name }) => name === 'termination')

test('a store that does not recover after its last fault fails, even if every answer was right', async () => {
  const suite = await behindItsBack(labText(block('Write', [PUT]) + block('Crash', ['> kill n1'])), rot)
  expect(suite.cases.map(({ status }) => status)).toEqual(['passed', 'passed'])
  expect(termination(suite)).toMatchObject({ verdict: 'invalid', passed: false, why: expect.stringContaining('log is damaged') })
  expect(suite.incidents).toMatchObject([{ kind: 'death', text: expect.stringMatching(/^n1 halted: log is damaged/), explained: null }])
  expect(exitOfSuite(suite)).toBe(1)
})

test('termination: a healthy end is valid, and damage caused by the lab itself is reported as such', async () => {
  const ran = await run(
    {
      'calm.md': labText(block('Write', [PUT])),
      'flip.md': labText(block('Flip', [PUT, '> expect uncommitted(all) = 0 within 5s', '> disk n1 flip', '> kill n1']), 'nodes: 3'),
    },
    { jobs: 2 },
  )
  expect(termination(ran.suite('calm.md'))).toMatchObject({ verdict: 'valid', passed: true })
  const flipped = ran.suite('flip.md')
  expect(termination(flipped)).toMatchObject({
    verdict: 'invalid',
    passed: true,
    why: expect.stringMatching(/log is damaged.*; recovery is not expected, because an injected fault damaged n1$/),
    excused: true,
  })
  expect(flipped.incidents).toMatchObject([{ kind: 'death', explained: 'disk flip' }])
  expect(exitOfSuite(flipped)).toBe(0)
})

test('a fault scheduled with after does not fire during the termination check', async () => {
  // The fault that never strikes gets a warning.
  const { suite } = await run({ 'late.md': labText(block('Write', [PUT, '> after 100ms kill all']), 'strict: false') })
  expect(termination(suite())).toMatchObject({
    verdict: 'valid',
    why: expect.stringMatching(/^(cancelled 1 scheduled fault|restarted n1); healthy$/),
  })
  expect(exitOfSuite(suite())).toBe(0)
})

test('a spontaneous node crash fails a lab whose blocks and checks all pass, in every report format', async () => {
  needs('ps')
  const text = labText(
    block('Write', [PUT]) + block('Go on', ['> expect failed = 1 within 20s', '> put city Bergen timeout=10s']),
    'nodes: 3',
  )
  const suite = await behindItsBack(text, crash)
  expect(suite.cases.map(({ why, status }) => why ?? status)).toEqual(['passed', 'passed'])
  expect(suite.checks.map(({ passed }) => passed)).toEqual([true, true, true])
  expect(suite.incidents).toMatchObject([{ kind: 'death', text: expect.stringMatching(/^n3 crashed: signal SIGKILL/), explained: null }])
  expect(exitOfSuite(suite)).toBe(1)
})

test('a finding fails a lab, unless the lab runs a deliberate bug', async () => {
  for (const [bug, explained] of [
    ['none', null],
    ['local-reads', 'the bug switched on for this run: local-reads'],
  ] as const) {
    const lab = await openSmall({ nodes: 1, settings: { bug } })
    const witness = new IncidentCollector({ mode: 'raft', nodes: 1, seed: null, settings: {}, given: [], parts: [] }, () => 5)
    witness.subscribe(lab)
    lab.run.events.emit('finding', 'FINDING unhealthy')
    await lab.close()
    expect(witness.incidents).toEqual([{ time: 5, kind: 'finding', text: 'FINDING unhealthy', explained }])
  }
})
