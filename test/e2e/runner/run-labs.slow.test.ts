/** Tests how labs run, where they stop, and with which exit code (LANGUAGE §4 and §5). */
import { existsSync, readdirSync, readFileSync, readlinkSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { expect, test } from 'vitest'
import { exitOfRun, exitOfSuite } from '../../../src/report/exit-codes.ts'
import { toJunit } from '../../../src/report/formats/junit.ts'
import { progressLines } from '../../../src/report/formats/terminal.ts'
import { freshFolder, stillOpen } from '../../lab/real-lab.ts'
import { block, labText, run } from '../../runner/run-labs-fixture.ts'

const PUT = '> put city Oslo timeout=10s'

test('a lab stops at its first failure, skips later blocks and still runs checkers; each outcome has its exit code', async () => {
  const ran = await run(
    {
      'stops.md': labText(
        block('Good', [PUT, '> get city', 'Bergen OR Oslo']) +
          block('Bad', ['> get city', 'Turku', '> put city Espoo']) +
          block('Never', ['> get city']),
      ),
      'unknown.md': labText(block('Nothing was asked', ['> expect linearizable']), 'checks: none'),
      'none.md': labText(block('No checks', [PUT]), 'checks: none'),
      'violates.md': labText(block('A background write fails', ['> wake n1 &', '> wait 300ms']) + block('Never', [PUT])),
    },
    { jobs: 2 },
  )
  const stopped = ran.suite('stops.md')
  expect(stopped.cases.map(({ status }) => status)).toEqual(['passed', 'failed', 'skipped'])
  expect(stopped.cases[1]).toMatchObject({ why: expect.stringMatching(/^get city: expected Turku, got Oslo/), heading: 'Bad' })
  expect(stopped.cases[1]?.commands).toMatchObject([{ command: 'get city', passed: false, expected: 'Turku', actual: 'Oslo', line: 17 }])
  expect(stopped.checks).toMatchObject([
    { name: 'termination', verdict: 'valid' },
    { name: 'nothing-lost', verdict: 'valid' },
    { name: 'linearizable', verdict: 'valid' },
  ])
  expect(exitOfSuite(stopped)).toBe(1)
  expect(stopped.reproduce).toMatch(/^splitbrain run \S*stops\.md --seed \d+$/)
  expect(ran.suite('unknown.md').cases).toMatchObject([
    { status: 'unknown', why: expect.stringContaining('no operation was acknowledged') },
  ])
  expect(exitOfSuite(ran.suite('unknown.md'))).toBe(4)
  expect(ran.suite('none.md')).toMatchObject({ checks: [], cut: 'none' })
  expect(exitOfSuite(ran.suite('none.md'))).toBe(0)
  expect(ran.suite('violates.md').cases).toMatchObject([{ status: 'failed', why: 'wake n1: refused: n1 is live' }, { status: 'skipped' }])
  expect(exitOfRun(ran.run)).toBe(1)
  expect(ran.events.filter(({ type }) => type === 'case-end')).toHaveLength(7)
  const junit = toJunit(ran.run)
  for (const part of ['<failure type="failed"', '<failure type="unknown"', '<skipped', 'expected Turku, got Oslo'])
    expect(junit).toContain(part)
  const kept = JSON.parse(readFileSync(join(stopped.folder ?? '', 'result.json'), 'utf8'))
  expect(kept).toMatchObject({ status: 'failed', cut: 'none' })
  for (const file of ['events.jsonl', 'history.jsonl']) expect(existsSync(join(stopped.folder ?? '', file))).toBe(true)
})

test('a check block uses the counts and commands of its todo block, not its own', { tags: 'deep' }, async () => {
  const todo = (lines: string[]): string =>
    labText(
      block('Do', lines, 'lab todo crash') +
        block('Between', [PUT]) +
        block('Judge', ['> expect faults <= 1', '> expect not used restart'], 'lab check crash'),
      'nodes: 3',
    )
  const ran = await run(
    {
      'fair.md': todo([PUT, '> kill follower']),
      'often.md': todo(['> kill follower', '> mark', '> wake last', 'refused: *', '> sleep follower for=1s']),
      'means.md': todo(['> kill follower', '> at 0s restart last']),
    },
    { jobs: 2 },
  )
  const last = (name: string) => ran.suite(name).cases.at(-1)
  expect(last('fair.md')).toMatchObject({ status: 'passed' })
  expect(
    ran
      .suite('often.md')
      .cases.map(({ why }) => why)
      .find((why) => why !== null),
  ).toContain('faults = 2')
  expect(last('means.md')?.why).toContain('restart was used')
})

test('the time limit exits with 124 without failing the block; ctrl-C exits with 130 and skips the checks', async () => {
  const slow = labText(block('Long', [PUT, '> wait 60s']) + block('Never', [PUT]), 'limit: 3s')
  const late = await run({ 'slow.md': slow })
  expect(late.suite()).toMatchObject({
    cut: 'time-limit',
    cases: [{ status: 'skipped', why: 'the time limit ended this block early, during wait 60s' }, { status: 'skipped' }],
  })
  expect(late.suite().checks.map(({ verdict }) => verdict)).toEqual(['valid', 'valid', 'valid'])
  expect(exitOfRun(late.run)).toBe(124)
  const [file = '', line] = [late.suite().file, slow.split('\n').indexOf('> wait 60s') + 1]
  expect(late.events.flatMap((event) => progressLines(event, 1))).toEqual(
    expect.arrayContaining([
      '  - Long  skipped: the time limit ended this block early, during wait 60s',
      expect.stringMatching(/^ {2}stopped at its time limit after /),
      `    ${file}:${line}  wait 60s was running`,
    ]),
  )
  const junit = toJunit(late.run)
  expect(junit).toContain('<skipped message="the time limit ended this block early, during wait 60s"/>')
  expect(junit).toContain(`<failure type="time-limit" message="the lab reached its time limit: ${file}:${line}  wait 60s was running">`)

  const controller = new AbortController()
  const stopped = await run(
    { 'a.md': labText(block('Quick', [PUT]) + block('Long', ['> wait 60s'])), 'b.md': labText(block('Never', [PUT])) },
    {},
    controller.signal,
    (event) => {
      if (event.type === 'case-end') controller.abort()
    },
  )
  expect(stopped.run.suites).toHaveLength(1)
  expect(stopped.suite()).toMatchObject({ cut: 'interrupted', checks: [] })
  expect(exitOfRun(stopped.run)).toBe(130)
})

test('the time limit covers only the blocks: settling afterwards may take longer', { tags: 'deep' }, async () => {
  const steps = [PUT, '> always failed = 0 within 60s', '> sleep n1 for=7s']
  const ran = await run({ 'a.md': labText(block('It wakes by itself', steps), 'limit: 7s', 'checks: none') })
  expect(ran.suite()).toMatchObject({ cut: 'none', checks: [{ name: 'always failed = 0 within 60s', verdict: 'valid' }] })
  expect(exitOfRun(ran.run)).toBe(0)
})

test('ctrl-C also aborts the final checks', { tags: 'deep' }, async () => {
  const controller = new AbortController()
  const steps = [PUT, '> always failed = 0 within 5m', '> kill n1']
  const ran = await run({ 'a.md': labText(block('Nobody restarts it', steps), 'checks: none') }, {}, controller.signal, ({ type }) => {
    // Abort after the last block, when the run is only waiting for the `always` rule to finish.
    if (type === 'case-end') setImmediate(() => controller.abort())
  })
  expect(ran.suite()).toMatchObject({ cut: 'interrupted', cases: [{ status: 'passed' }], checks: [] })
  expect(exitOfRun(ran.run)).toBe(130)
})

test('a time limit reached during a cluster reset is reported as a time limit', { tags: 'deep' }, async () => {
  const resets = Array.from({ length: 100 }, () => '> reset')
  const ran = await run({ 'a.md': labText(block('Nothing but resets', resets), 'limit: 5s') })
  expect(ran.suite()).toMatchObject({ cut: 'time-limit', cases: [{ status: 'skipped' }], checks: [] })
  expect(exitOfRun(ran.run)).toBe(124)
  expect(stillOpen(ran.folder)).toEqual([])
})

test('an environment error exits with 3; a bad file, seed or tag is a usage error before anything starts', async () => {
  const file = labText(block('Any', [PUT]))
  const ran = await run({ 'a.md': file }, { baseDir: '/dev/null' })
  expect(ran.suite()).toMatchObject({ cases: [{ status: 'environment' }], checks: [], folder: null })
  expect(exitOfRun(ran.run)).toBe(3)
  expect(toJunit(ran.run)).toContain('<error type="environment"')
  await expect(run({ 'a.md': file, 'b.md': labText(block('Bad', ['> putt city Oslo'])) })).rejects.toMatchObject({
    code: 'usage',
    message: expect.stringMatching(/b\.md:\d+: .*Did you mean put city Oslo\?/),
  })
  await expect(run({ 'a.md': file }, { seed: 'seven' })).rejects.toMatchObject({ code: 'usage' })
  await expect(run({ 'a.md': file }, { tags: ['nightly'] })).rejects.toMatchObject({ code: 'usage' })
  await expect(run({ 'b.md': labText(block('x', [PUT]), 'bug: double-vote', 'bug-on: n9') })).rejects.toMatchObject({ code: 'usage' })
})

test('always rules and expected violations are listed among the checks', async () => {
  const ran = await run(
    {
      'broken.md': labText(
        block('Arm', [PUT, '> always failed = 0', '> always leaders <= 1', '> kill n1', '> wait 300ms', '> restart n1']),
      ),
      'stale.md': labText(
        block('Cut the leader off', [
          '> put city Oslo as=c1 timeout=10s',
          '> get city as=c2 via=leader timeout=10s',
          'Oslo',
          '> let old = leader',
          '> partition $old c2 | rest c1',
          '> put city Bergen as=c1 timeout=10s',
          '> get city as=c2 via=$old',
          'Oslo',
        ]) + block('Judge', ['> expect not linearizable']),
        'nodes: 3',
        'bug: local-reads',
        'check-quorum: off',
      ),
    },
    { jobs: 2 },
  )
  const broken = ran.suite('broken.md')
  expect(broken.cases).toMatchObject([{ status: 'passed' }])
  expect(broken.checks.slice(3)).toMatchObject([
    { name: 'always failed = 0', verdict: 'invalid', passed: false, why: 'failed = 1' },
    { name: 'always leaders <= 1', verdict: 'valid', passed: true },
  ])
  expect(exitOfSuite(broken)).toBe(1)
  const stale = ran.suite('stale.md')
  expect(stale.cases.map(({ status, why }) => why ?? status)).toEqual(['passed', 'passed'])
  const judged = stale.checks.find(({ name }) => name === 'linearizable')
  expect(judged).toMatchObject({ verdict: 'invalid', passed: true })
  expect(judged?.witness.length).toBeGreaterThan(0)
  expect(exitOfSuite(stale)).toBe(0)
})

test('repeat, until-fail, bail and seed control the number of rounds, when to stop, and the seeds', async () => {
  const good = labText(block('Good', [PUT]), 'checks: none')
  const bad = labText(block('Bad', ['> expect failed = 1 within 10ms']), 'checks: none')
  const twice = await run({ 'a.md': good }, { repeat: 2, seed: '42' })
  expect(twice.run.suites.map(({ round, seed }) => [round, seed])).toEqual([
    [1, '42'],
    [2, '42'],
  ])
  expect(twice.suite().reproduce).toContain('--seed 42')
  expect((await run({ 'a.md': bad, 'b.md': good }, { bail: true })).run.suites).toHaveLength(1)
  expect((await run({ 'a.md': bad }, { untilFail: true })).run.suites).toHaveLength(1)
  const { folder } = twice
  expect(readlinkSync(join(folder, '.splitbrain', 'latest'))).toBe(join('runs', basename(twice.run.suites[1]?.folder ?? '')))
  expect(readdirSync(join(folder, '.splitbrain', 'runs'))).toHaveLength(2)
})

test('a file runs once per listed mode; a duplicate or unknown mode is refused', async () => {
  await expect(run({ 'a.md': labText(block('x', [PUT]), 'mode: [raft, paxos]') })).rejects.toMatchObject({ code: 'usage' })
  const ran = await run({
    'a.md': labText(block('All', [PUT]) + block('Raft only', ['> expect leaders = 1'], 'lab raft'), 'mode: [raft]', 'checks: none'),
  })
  expect(ran.suite()).toMatchObject({ mode: 'raft', cases: [{ status: 'passed' }, { heading: 'Raft only', status: 'passed' }] })
})

test('update rewrites all mismatched answers in one run, and leaves assertions unchanged', async () => {
  const text = labText(
    block('Ask', [PUT, 'nope', '> get city', 'Turku', '> get none', 'none', '> wake n1', 'refused: *', '> expect failed = 0']),
    'checks: none',
  )
  const ran = await run({ 'a.md': text }, { update: true })
  expect(ran.suite().cases).toMatchObject([{ status: 'passed' }])
  const updated = readFileSync(join(ran.folder, 'a.md'), 'utf8')
  expect(updated).toContain(`${PUT}\nok\n> get city\nOslo\n> get none\nnone\n> wake n1\nrefused: *\n> expect failed = 0\n`)
  writeFileSync(join(ran.folder, 'b.md'), text.replace('failed = 0', 'failed = 1 within 10ms'))
  const wrong = await run({ 'b.md': readFileSync(join(ran.folder, 'b.md'), 'utf8') }, { update: true })
  expect(exitOfRun(wrong.run)).toBe(1)
  expect(readFileSync(join(wrong.folder, 'b.md'), 'utf8')).toContain('> expect failed = 1 within 10ms\n```')
})

test('a lab that runs itself is refused, also indirectly and after a reset; running another lab twice is allowed', {
  tags: 'deep',
}, async () => {
  const folder = freshFolder()
  const asks = (heading: string, ...names: string[]): string =>
    labText(block(heading, ['> reset', ...names.map((name) => `> run ${join(folder, name)}`)]), 'checks: none')
  writeFileSync(join(folder, 'self.md'), asks('Itself', 'self.md'))
  writeFileSync(join(folder, 'there.md'), asks('There', 'back.md'))
  writeFileSync(join(folder, 'back.md'), asks('Back', 'there.md'))
  writeFileSync(join(folder, 'plain.md'), labText(block('Plain', [PUT]), 'checks: none'))
  writeFileSync(join(folder, 'twice.md'), asks('Twice', 'plain.md', 'plain.md'))
  const why = async (name: string): Promise<string | null | undefined> => {
    const ran = await run({}, { paths: [join(folder, name)] })
    return ran.suite().cases[0]?.why
  }
  expect(await why('self.md')).toMatch(/^run \S*self\.md: refused: \S*self\.md runs itself$/)
  expect(await why('there.md')).toMatch(/^run \S*back\.md: fail lab: .*there\.md runs itself$/)
  expect(await why('twice.md')).toBeNull()
})

test('--patience scales within and operation timeouts, and appears in the reproduce command', async () => {
  const ran = await run(
    { 'a.md': labText(block('Late', ['> after 700ms kill n1', '> expect failed = 1 within 300ms']), 'checks: none') },
    { patience: 20 },
  )
  expect(ran.suite().cases).toMatchObject([{ status: 'passed' }])
  expect(ran.suite().reproduce).toMatch(/--patience 20$/)
})
