/** Runs whole labs about the waits of `expect`, the rules of health, and the notes of a result, on the simulated computer. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { everyNth, quickOr } from '../../../quick-tier.ts'
import { freshFolder, ROOT, runBuilt } from '../../built-cli-runner.ts'
import { simulatedTable } from '../../simulated-table.ts'

const FOLDER = join(ROOT, 'test/fixtures/core-lab')
const RUNS = readFileSync(join(FOLDER, 'runs.tsv'), 'utf8')
  .trim()
  .split('\n')
  .map((line) => line.split('\t').toReversed())

async function runFile(file, ...flags) {
  const dir = freshFolder()
  const { code, out } = await runBuilt(['run', file, '--simulated', '--seed', '1', '--json', '-', ...flags], '', dir)
  const [suite] = JSON.parse(out).suites
  return { code, dir, ...outcomeOf(suite) }
}

function outcomeOf(suite) {
  const failed = suite.cases.flatMap((block) => block.commands).find(({ passed }) => !passed)?.command
  return { suite, status: suite.status, failed, notes: (suite.notes ?? []).map((note) => note.code) }
}

const add = simulatedTable('--seed', '1')

/** A step that starts with `=` is an expected answer. */
function testSteps(name, front, steps, judge) {
  const lines = steps.split('; ').map((step) => (step.startsWith('=') ? step.slice(1) : `> ${step}`))
  const result = add(['---', ...front, '---', '# Lab', '```lab', ...lines, '```', ''].join('\n'))
  test(name, async () => judge(outcomeOf(await result())))
}

const RAFT = ['mode: raft', 'nodes: 3']
const DYNAMO = ['mode: dynamo', 'nodes: 3', 'quorum: strict']
const LONE_READ = 'get k via=n3; =fail no-quorum'

for (const [line, exitCode] of everyNth(13, RUNS)) {
  const [command, file, ...flags] = line.split(' ')
  const result = command === 'run' && add(readFileSync(join(FOLDER, file), 'utf8'))
  test(`${line} exits with ${exitCode}`, async () => {
    if (result) expect((await result()).status).toBe({ 0: 'passed', 1: 'failed', 4: 'unknown' }[exitCode])
    else expect((await runBuilt([command, join(FOLDER, file), ...flags])).code).toBe(Number(exitCode))
  })
}

describe('a wait that expect adds leaves time for', () => {
  const cases = [
    ['a short fault', DYNAMO, `put k old w=3; partition n1 n2 | n3 for=1500ms; expect not unhealthy; ${LONE_READ}`],
    ['several claims', DYNAMO, `put k old w=3; partition n1 n2 | n3 for=2s; ${'expect not unhealthy; '.repeat(5)}${LONE_READ}`],
    ['a scheduled repair', DYNAMO, `put k old w=3; partition n1 n2 | n3; after 2s heal; expect not unhealthy; ${LONE_READ}; wait 2s`],
    ['a renewed lease', RAFT, 'lock d for=1s as=c1; renew d for=2s as=c1; kill follower; expect leaders = 1; lock d as=c2; =fail held'],
    ['a load', RAFT, 'load start for=3s; kill follower; expect leaders = 1; mark; wait 500ms; expect acked > 0'],
  ]
  for (const [name, front, steps] of everyNth(5, cases))
    testSteps(name, front, steps, ({ status, failed }) => {
      expect([status, failed]).toEqual(['passed', undefined])
    })
})

describe('a request that a wait has delayed past the end of a fault', () => {
  const cases = [
    ['gets a warning if it was sent too late', 'wait 2500ms; put k w via=n2', ['fault-never-struck']],
    ['gets a warning if it would have timed out', 'put k w via=n2', ['fault-never-struck']],
    ['gets none if it would have waited for the end anyway', 'put k w via=n2 timeout=9s', []],
    ['gets none after the lab has waited for the end itself', 'expect healthy within 9s; put k w via=n2', []],
    ['gets none after a wait that is long enough', 'wait 4100ms; put k w via=n2', []],
  ]
  for (const [name, steps, codes] of everyNth(5, cases))
    testSteps(name, DYNAMO, `put k v w=3; sleep n2 for=4s; expect not unhealthy; ${steps}`, ({ suite, failed }) => {
      expect([failed, (suite.warnings ?? []).map(({ code }) => code)]).toEqual([undefined, codes])
    })
})

describe('a claim is still refuted', () => {
  const cases = [
    ['under a fault that ends before a timeout', 'put a 1; mark; kill leader for=400ms', 'expect elections = 0'],
    ['under a short pause', 'put a 1; let old = leader; sleep leader for=900ms', 'expect leader = $old'],
    ['by requests that time out late', 'load start; wait 1s; mark; isolate all for=4s', 'expect unserved-ops = 0'],
    ['beside a lease that ends before a timeout', 'put a 1; lock d for=400ms; isolate all', 'expect leaders = 1'],
    ['beside a load that ends', 'put a 1; let old = leader; load start for=100ms; isolate leader', 'expect leader = $old'],
    ['after a lease was given back', 'lock d for=500ms; unlock d; disk all slow=4s; load start', 'expect unserved-ops = 0'],
  ]
  for (const [name, steps, claim] of everyNth(6, cases))
    testSteps(name, RAFT, `${steps}; ${claim}`, ({ status, failed }) => expect([status, failed]).toEqual(['failed', claim]))
})

describe('results', () => {
  test('fail for a broken rule that no check asked for, and name it on the report', async () => {
    const { code, dir, suite } = await runFile(join(FOLDER, 'two-leaders-one-term.md'), '--report', 'r')
    expect([code, suite.checks.at(-1)]).toMatchObject([1, { name: 'invariants', kind: 'at most one leader in each term' }])
    const page = readdirSync(join(dir, 'r')).find((name) => name.endsWith('.html'))
    const [aboveSections] = readFileSync(join(dir, 'r', page), 'utf8').split('<nav')
    expect(aboveSections).toContain('at most one leader in each term')
  })

  testSteps('have no wait for the health after a load', RAFT, 'load start; wait 1s; load stop; expect healthy', ({ suite }) =>
    expect([suite.status, suite.cases[0].commands.at(-1).facts?.waitedFor]).toEqual(['passed', undefined]),
  )

  testSteps(
    'have that wait if a change came just before',
    RAFT,
    'load start; link n1 | n2 delay=1ms; load stop; expect healthy',
    ({ suite }) => expect(suite.cases[0].commands.at(-1).facts?.waitedFor).toBe('load stop'),
  )

  test('name the waits before a failure, at the line that failed', { tags: 'deep' }, async () => {
    const { suite } = await runFile(join(FOLDER, 'a1-wait-outlasts-partition-passes.md'))
    expect(suite.notes).toContainEqual(
      expect.objectContaining({ code: 'added-waits', line: 12, message: expect.stringContaining('line 11') }),
    )
  })

  for (const file of quickOr([], ['c1-request-ends-the-watch.md', 'c2-stale-after-restart.md'])) {
    const result = add(readFileSync(join(FOLDER, file), 'utf8'))
    test(`do not pass ${file}, whose watch was cut short`, async () => {
      expect(['failed', 'unknown']).toContain(outcomeOf(await result()).status)
    })
  }

  const cases = [
    ['is unknown if it asks for a check but sends no request', [...RAFT, 'checks: linearizable'], 'kill leader', 'unknown'],
    ['passes if it expects that no request succeeds', RAFT, 'kill all; put a 1; =fail timeout', 'passed'],
    ['gets a warning if nothing succeeded after its fault', RAFT, 'load start; wait 1s; kill n1 n2; expect acked >= 5', 'unknown'],
    [
      'needs no wait for a repair that ends a known failure',
      [...RAFT, 'limit: 2s'],
      'put a 1; kill follower; restart last; expect healthy',
      'passed',
    ],
    ['finds Raft unhealthy at once without a majority', RAFT, 'put a 1; isolate all; expect unhealthy for 3s', 'passed'],
  ]
  for (const [name, front, steps, wanted] of everyNth(6, cases))
    testSteps(`a lab ${name}`, front, steps, ({ status, failed }) => expect([status, failed]).toEqual([wanted, undefined]))
})
