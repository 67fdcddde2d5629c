/** Runs the labs that must not pass through the built command, on the simulated computer and on real processes. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { commonSubjectsOf } from '../../../../src/lab/language/parser/expectation-parser.ts'
import { loadMode } from '../../../../src/modes/load-mode.ts'
import type { SuiteResult } from '../../../../src/report/result.ts'
import { freshFolder, ROOT, runBuilt } from '../../built-cli-runner.ts'
import { EARLY_CLAIMS, type FailingLab, LINK_FAULTS, RULES, STALE_PASSES, SUBJECTS, WARNINGS } from './labs.ts'

const SERVICE = 'ports: { client: 17080 }\nnodes: 1\nenv: { HOST: "{real}", PORT: "{port.client}" }\nstart: [node, ./app.mjs]\n'
/** These run on real processes in every round of CI, and the others in the deep round. */
const REAL_IN_CI = [
  'healthy',
  'local',
  'hung',
  'verdict',
  'for',
  'always',
  'leaders',
  'hints',
  'a successor',
  'a latency',
  'a partition that is healed at once',
  'a slow disk without a write',
]

interface Outcome {
  readonly code: number | null
  readonly out: string
  readonly suite: SuiteResult
  /** The line of the marked command. */
  readonly line: number
}

async function runLab({ front = [], steps, needsProcesses }: Omit<FailingLab, 'reason'>, flags: readonly string[]): Promise<Outcome> {
  const dir = freshFolder()
  const defaults = ['mode: raft', 'nodes: 1'].filter((usual) => !front.some((line) => line.split(':')[0] === usual.split(':')[0]))
  const head = ['---', ...defaults, ...front, 'seed: 1', 'checks: none', '---', '```lab']
  const body = steps.map((step) => (step.startsWith('=') ? step.slice(1) : `> ${step.replace(/^!/, '')}`))
  writeFileSync(join(dir, 'lab.md'), [...head, ...body, '```', ''].join('\n'))
  if (needsProcesses) {
    writeFileSync(join(dir, 'service.yaml'), SERVICE)
    cpSync(join(ROOT, 'test/fixtures/orders-app.mjs'), join(dir, 'app.mjs'))
    cpSync(join(ROOT, 'examples/maelstrom'), join(dir, 'maelstrom'), { recursive: true })
  }
  const { code, out, err } = await runBuilt(['run', 'lab.md', '--strict', '--json', 'result.json', ...flags], '', dir)
  expect(code, err).not.toBe(2)
  const [suite] = JSON.parse(readFileSync(join(dir, 'result.json'), 'utf8')).suites
  return { code, out, suite, line: head.length + steps.findIndex((step) => step.startsWith('!')) + 1 }
}

function expectFailure({ code, out, suite, line }: Outcome, reason: RegExp): void {
  const commands = suite.cases.flatMap((block) => block.commands)
  const lineOf = (rule: string): number | undefined => commands.find(({ command }) => command === rule)?.line
  const failures = [
    ...commands.filter(({ passed }) => !passed).map((failed) => [failed.line, failed.actual]),
    ...suite.checks.filter(({ passed }) => !passed).map(({ name, why }) => [lineOf(name), why]),
  ]
  expect([code, failures], out).toEqual([1, [[line, expect.stringMatching(reason)]]])
}

function expectWarning({ code, out, suite, line }: Outcome, reason: RegExp): void {
  expect([code, suite.warnings, suite.exercised?.faults], out).toMatchObject([4, [{ line, code: expect.stringMatching(reason) }], []])
}

function expectStalePass({ code, out, suite, line }: Outcome, reason: RegExp): void {
  expect([code, suite.warnings], out).toMatchObject([4, [{ line, code: expect.stringMatching(reason) }]])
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
    if (!lab.needsProcesses) test(`${name}, simulated`, async () => judge(await runLab(lab, ['--simulated']), lab.reason))
    const tier = REAL_IN_CI.includes(name) ? {} : { tags: 'deep' }
    test.runIf(!lab.needsProcesses || process.platform === 'linux')(`${name}, on real processes`, tier, async () =>
      judge(await runLab(lab, []), lab.reason),
    )
  }
})

describe('a similar lab that is right passes strictly', () => {
  async function faultsOf(steps: readonly string[], ...front: readonly string[]): Promise<readonly string[] | undefined> {
    const { code, out, suite } = await runLab({ front, steps }, ['--simulated'])
    expect(code, out).toBe(0)
    return suite.exercised?.faults.map(({ command }) => command)
  }

  test('each network fault with a request on its link', async () => {
    const steps = LINK_FAULTS.flatMap((fault) => [fault, 'put a 1 as=c7', '=*', 'put a 2 as=c7', '=*', 'recover'])
    expect(await faultsOf(steps)).toEqual(LINK_FAULTS)
  })

  test('chaos without any request', async () => {
    expect(await faultsOf(['chaos start faults=cut,loss every=200ms', 'wait 3s', 'chaos stop'], 'nodes: 5')).not.toEqual([])
  })

  test('a claim about an effect that soon passes', async () => {
    expect(await faultsOf(['kill leader', 'kill random(1)', 'expect leaders = 0', 'expect leaders = 1'], 'nodes: 5')).toHaveLength(2)
  })

  test('a claim about the moment before a fault shows, with "for"', async () => {
    expect(await faultsOf(['isolate all', 'expect leaders = 1 for 10ms', 'expect leaders = 0'], 'nodes: 3')).toHaveLength(1)
  })

  test('each fault of a disk or clock with a write', async () => {
    const faults = ['disk n1 slow=50ms', 'clock n1 +5s', 'disk n1 full', 'disk n1 fail']
    expect(await faultsOf(faults.flatMap((fault) => [fault, 'put a 1', '=*', 'recover']))).toEqual(faults)
  })

  test('counters and a latency after "mark"', async () => {
    const claims = ['expect acked >= 20', 'expect latency(p50) < 1s', 'expect unserved-ops = 0']
    expect(await faultsOf(['load start', 'wait 1s', 'kill follower', 'mark', ...claims], 'nodes: 3')).toHaveLength(1)
  })

  test('a limit right after a fault and "mark", since it is watched', async () => {
    expect(await faultsOf(['put a 1', 'kill follower', 'mark', 'expect elections = 0'], 'nodes: 3')).toHaveLength(1)
  })

  test('a claim that cannot wait for a request gets a note', async () => {
    const steps = ['put a 1', 'let old = leader', 'cut $old | followers', 'put a 2 &', '=*', '!expect role($old) = leader', 'wait 1s']
    const { code, suite, line } = await runLab({ front: ['nodes: 3'], steps }, ['--simulated'])
    expect([code, suite.notes]).toMatchObject([0, [{ code: 'not-watched', line }]])
  })

  test('only a claim that held before the change waits, and its answer names the change', async () => {
    const steps = ['put a 1', 'let old = leader', 'kill follower', 'expect failed = 1', 'expect leader = $old', 'expect leaders = 1']
    const { code, suite } = await runLab({ front: ['nodes: 3'], steps }, ['--simulated'])
    const waitedFor = suite.cases[0]?.commands.slice(3).map(({ facts }) => facts?.waitedFor)
    expect([code, waitedFor]).toEqual([0, [undefined, 'kill follower', undefined]])
  })

  test('a claim that the next change, a scheduled repair, makes false', async () => {
    const steps = ['put a 1', 'let behind = follower', 'expect local(a, all) = 1', 'cut $behind | rest', 'put a 2', 'after 1s heal']
    const claim = ['set reads=lease', 'expect local(a, $behind) = 1', 'expect local(a, $behind) = 2']
    expect(await faultsOf([...steps, ...claim], 'nodes: 3')).toHaveLength(1)
  })

  test('a claim about a fault whose repair is scheduled', async () => {
    const steps = ['put a 1', 'let old = leader', 'let down = follower', 'kill $down', 'after 5s restart $down', 'expect leader = $old']
    expect(await faultsOf([...steps, 'wait 1s', 'expect degraded', 'expect healthy within 10s'], 'nodes: 3')).toHaveLength(1)
  })

  test('a successor that takes longer than the default time', async () => {
    expect(await faultsOf(['put a 1', 'kill n1', 'expect primary != n1'], 'mode: primary', 'nodes: 3', 'lease: 4s')).toHaveLength(1)
  })

  test('a very long timeout after a fault that is over', async () => {
    const steps = ['put a 1', 'restart n3', 'expect primary = n1']
    expect(await faultsOf(steps, 'mode: primary', 'nodes: 3', 'silence: 40s')).toHaveLength(1)
  })

  test('a mode\'s subject with the name of the statement "used"', async () => {
    expect(await faultsOf(['submit web', 'expect used(n1) != none'], 'mode: borg', 'nodes: 3')).toEqual([])
  })

  test('a comparison with no leader', async () => {
    expect(await faultsOf(['kill n1', 'expect leader = none'])).toHaveLength(1)
  })

  test('the removal of a node, which counts as a fault', async () => {
    expect(await faultsOf(['put a 1', 'remove n5'], 'mode: dynamo', 'nodes: 5')).toEqual(['remove n5'])
  })
})
