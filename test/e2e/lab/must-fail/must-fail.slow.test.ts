/** Runs the labs that must not pass through the built command, on the simulated computer and on real processes. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { commonSubjectsOf } from '../../../../src/language/parser/expectation-parser.ts'
import { loadMode } from '../../../../src/modes/load-mode.ts'
import type { SuiteResult } from '../../../../src/report/result.ts'
import { reasonsOf } from '../../../harness/reports.mjs'
import { skipIfStalled } from '../../../stalls.ts'
import { freshFolder, ROOT, runBuilt } from '../../built-cli-runner.ts'
import { simulatedTable } from '../../simulated-table.ts'
import { EARLY_CLAIMS, type FailingLab, LINK_FAULTS, RULES, STALE_PASSES, SUBJECTS, WARNINGS } from './labs.ts'

const SERVICE = 'ports: { client: 17080 }\nnodes: 1\nenv: { HOST: "{real}", PORT: "{port.client}" }\nstart: [node, ./app.mjs]\n'
/** These run on real processes in every round of CI, and the others in the deep round. */
const REAL_IN_CI = ['healthy', 'local', 'hung', 'verdict', 'for', 'always', 'leaders', 'a partition that is healed at once']

interface Outcome {
  readonly suite: SuiteResult
  /** The line of the marked command. */
  readonly line: number | undefined
}

function textOf({ front = [], steps }: Omit<FailingLab, 'reason'>) {
  const defaults = ['mode: raft', 'nodes: 1'].filter((usual) => !front.some((line) => line.split(':')[0] === usual.split(':')[0]))
  const head = ['---', ...defaults, ...front, 'seed: 1', 'checks: none', '---', '```lab']
  const body = steps.map((step) => (step.startsWith('=') ? step.slice(1) : `> ${step.replace(/^!/, '')}`))
  const marked = steps.findIndex((step) => step.startsWith('!'))
  return { text: [...head, ...body, '```', ''].join('\n'), line: marked < 0 ? undefined : head.length + marked + 1 }
}

const add = simulatedTable()

function simulated(lab: Omit<FailingLab, 'reason'>): () => Promise<Outcome> {
  const { text, line } = textOf(lab)
  const result = add(text)
  return async () => ({ suite: await result(), line })
}

async function runOnProcesses(lab: FailingLab): Promise<Outcome> {
  const dir = freshFolder()
  const { text, line } = textOf(lab)
  writeFileSync(join(dir, 'lab.md'), text)
  if (lab.needsProcesses) {
    writeFileSync(join(dir, 'service.yaml'), SERVICE)
    cpSync(join(ROOT, 'test/fixtures/orders-app.mjs'), join(dir, 'app.mjs'))
    cpSync(join(ROOT, 'examples/maelstrom'), join(dir, 'maelstrom'), { recursive: true })
  }
  const { code, err } = await runBuilt(['run', 'lab.md', '--json', 'result.json'], '', dir)
  expect(code, err).not.toBe(2)
  const [suite] = JSON.parse(readFileSync(join(dir, 'result.json'), 'utf8')).suites
  expect(code, err).toBe(suite.status === 'failed' ? 1 : 4)
  return { suite, line }
}

function expectFailure({ suite, line }: Outcome, reason: RegExp): void {
  const commands = suite.cases.flatMap((block) => block.commands)
  const lineOf = (rule: string): number | undefined => commands.find(({ command }) => command === rule)?.line
  const failures = [
    ...commands.filter(({ passed }) => !passed).map((failed) => [failed.line, failed.actual]),
    ...suite.checks.filter(({ passed }) => !passed).map(({ name, why }) => [lineOf(name), why]),
  ]
  expect([suite.status, failures], reasonsOf(suite).join('\n')).toEqual(['failed', [[line, expect.stringMatching(reason)]]])
}

function expectWarning({ suite, line }: Outcome, reason: RegExp): void {
  expect([suite.status, suite.warnings, suite.exercised?.faults], reasonsOf(suite).join('\n')).toMatchObject([
    'unknown',
    [{ line, code: expect.stringMatching(reason) }],
    [],
  ])
}

function expectStalePass({ suite, line }: Outcome, reason: RegExp): void {
  const warnings = suite.warnings?.map((warning) => [warning.line, warning.code])
  expect([suite.status, warnings], reasonsOf(suite).join('\n')).toEqual(['unknown', [[line, expect.stringMatching(reason)]]])
}

test('every kind of subject has a lab that must fail', async () => {
  const modes = await Promise.all(['raft', 'dynamo', 'primary', 'sharded', 'jobs', 'gfs', 'redis'].map((name) => loadMode(name)))
  const kinds = modes.flatMap((mode) => [
    ...commonSubjectsOf(mode).map(([written]) => written.replace(/[( ].*/, '')),
    ...mode.subjects.map(({ args }) => (args.length === 0 ? 'of the cluster' : `of a ${typeof args === 'string' ? args : 'text'}`)),
  ])
  expect(new Set(Object.keys(SUBJECTS))).toEqual(new Set([...kinds, 'live check', 'verdict']))
})

describe.each([
  ['a subject', SUBJECTS, expectFailure],
  ['a rule', RULES, expectFailure],
  ['an early claim', EARLY_CLAIMS, expectFailure],
  ['a stale pass', STALE_PASSES, expectStalePass],
  ['a warning', WARNINGS, expectWarning],
])('%s', (_, labs, judge) => {
  for (const [name, lab] of Object.entries(labs)) {
    const outcome = lab.needsProcesses ? null : simulated(lab)
    if (outcome !== null) test(`${name}, simulated`, async () => judge(await outcome(), lab.reason))
    const tier = REAL_IN_CI.includes(name) ? {} : { tags: 'deep' }
    test.runIf(!lab.needsProcesses || process.platform === 'linux')(`${name}, on real processes`, tier, async (context) => {
      const ran = await runOnProcesses(lab)
      skipIfStalled(ran.suite, context)
      judge(ran, lab.reason)
    })
  }
})

describe('a similar lab that is right passes', () => {
  function passes(name: string, front: readonly string[], steps: readonly string[], judge: (outcome: Outcome) => void): void {
    const result = simulated({ front, steps })
    test(name, async () => {
      const outcome = await result()
      expect(outcome.suite.status, reasonsOf(outcome.suite).join('\n')).toBe('passed')
      judge(outcome)
    })
  }

  const faultsOf = ({ suite }: Outcome) => suite.exercised?.faults.map(({ command }) => command)
  const withFaults = (faults: readonly string[]) => (outcome: Outcome) => expect(faultsOf(outcome)).toEqual(faults)
  const withFaultCount = (count: number) => (outcome: Outcome) => expect(faultsOf(outcome)).toHaveLength(count)
  const THREE = ['nodes: 3']
  const FIVE = ['nodes: 5']
  const DISK_AND_CLOCK = ['disk n1 slow=50ms', 'clock n1 +5s', 'disk n1 full', 'disk n1 fail']

  passes(
    'each network fault with a request on its link',
    [],
    [...LINK_FAULTS.flatMap((fault) => [fault, 'put a 1 as=c7', '=*', 'put a 2 as=c7', '=*', 'recover']), 'expect healthy'],
    withFaults(LINK_FAULTS),
  )

  passes(
    'chaos without any request',
    FIVE,
    ['chaos start faults=cut,loss every=200ms', 'wait 3s', 'chaos stop', 'expect healthy'],
    (outcome) => expect(faultsOf(outcome)).not.toEqual([]),
  )

  passes(
    'a claim about an effect that soon passes',
    FIVE,
    ['kill leader', 'kill random(1)', 'expect leaders = 0', 'expect leaders = 1'],
    withFaultCount(2),
  )

  passes(
    'a claim about the moment before a fault shows, with "for"',
    THREE,
    ['isolate all', 'expect leaders = 1 for 10ms', 'expect leaders = 0'],
    withFaultCount(1),
  )

  passes(
    'each fault of a disk or clock with a write',
    [],
    [...DISK_AND_CLOCK.flatMap((fault) => [fault, 'put a 1', '=*', 'recover']), 'expect healthy'],
    withFaults(DISK_AND_CLOCK),
  )

  passes(
    'counters and a latency after "mark"',
    THREE,
    ['load start', 'wait 1s', 'kill follower', 'mark', 'expect acked >= 20', 'expect latency(p50) < 1s', 'expect unserved-ops = 0'],
    withFaultCount(1),
  )

  passes(
    'a limit right after a fault and "mark", since it is watched',
    THREE,
    ['put a 1', 'kill follower', 'mark', 'expect elections = 0'],
    withFaultCount(1),
  )

  passes(
    'only a claim that held before the change waits, and its answer names the change',
    THREE,
    ['put a 1', 'let old = leader', 'kill follower', 'expect failed = 1', 'expect leader = $old', 'expect leaders = 1'],
    ({ suite }) =>
      expect(suite.cases[0]?.commands.slice(3).map(({ facts }) => facts?.waitedFor)).toEqual([undefined, 'kill follower', undefined]),
  )

  const BEHIND = ['put a 1', 'let behind = follower', 'expect local(a, all) = 1', 'cut $behind | rest', 'put a 2', 'after 1s heal']
  passes(
    'a claim that the next change, a scheduled repair, makes false',
    THREE,
    [...BEHIND, 'set reads=lease', 'expect local(a, $behind) = 1', 'expect local(a, $behind) = 2'],
    withFaultCount(1),
  )

  const DOWN = ['put a 1', 'let old = leader', 'let down = follower', 'kill $down', 'after 5s restart $down', 'expect leader = $old']
  passes(
    'a claim about a fault whose repair is scheduled',
    THREE,
    [...DOWN, 'wait 1s', 'expect degraded', 'expect healthy within 10s'],
    withFaultCount(1),
  )

  passes(
    'a successor that takes longer than the default time',
    ['mode: primary', ...THREE, 'lease: 4s'],
    ['put a 1', 'kill n1', 'expect primary != n1'],
    withFaultCount(1),
  )

  passes(
    'a very long timeout after a fault that is over',
    ['mode: primary', ...THREE, 'silence: 40s'],
    ['put a 1', 'restart n3', 'expect primary = n1'],
    withFaultCount(1),
  )

  passes(
    'a mode\'s subject with the name of the statement "used"',
    ['mode: borg', ...THREE],
    ['submit web', 'expect used(n1) != none'],
    withFaults([]),
  )

  passes('a comparison with no leader', [], ['kill n1', 'expect leader = none'], withFaultCount(1))

  passes('the removal of a node, which counts as a fault', ['mode: dynamo', ...FIVE], ['put a 1', 'remove n5'], withFaults(['remove n5']))
})
