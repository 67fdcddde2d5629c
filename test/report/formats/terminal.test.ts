import { describe, expect, it } from 'vitest'
import { githubAnnotations, githubStepSummary } from '../../../src/report/formats/github-actions.ts'
import { toJson } from '../../../src/report/formats/json.ts'
import { toJunit } from '../../../src/report/formats/junit.ts'
import { repositoryRoot, withRepositoryPaths } from '../../../src/report/formats/repository-paths.ts'
import { formatVerdictTable, progressLines } from '../../../src/report/formats/terminal.ts'
import type { RunEvent, SuiteResult } from '../../../src/report/result.ts'
import { block, check, failedBlock, run, suite } from '../result-fixtures.ts'

const bad = suite({ cases: [block(), failedBlock, block({ heading: 'One back', status: 'skipped' })] })

const eventsOf = (result: SuiteResult): readonly RunEvent[] => [
  { type: 'suite-start', of: 1, ...result },
  ...result.cases.map((one): RunEvent => ({ type: 'case-end', mode: result.mode, result: one })),
  { type: 'suite-end', result },
]

const expected = [
  '',
  'labs/raft.md  How many crashes?  [raft]',
  '  ✓ One crash every three seconds  1.2s',
  '  ✗ The logs grow  1.2s',
  '  - One back  skipped',
  '  ✓ linearizable: valid (40 operations, 1 of unknown outcome)',
  '  healthy 3.0s | degraded 6.1s',
  '',
  '  labs/raft.md:22  The logs grow  failed',
  '    command   get city',
  '    expected  Oslo OR Bergen',
  '    actual    none',
  '    the machine stalled 900 ms (lab, +1.100s)',
  '    last events',
  '      # +1.204s n5 became leader, term 5',
  '    again     splitbrain run labs/raft.md --seed 7',
]

describe('text output of a run', () => {
  it('shows progress, then each failure with its location and the command to reproduce it', () => {
    expect(eventsOf(bad).flatMap((event) => progressLines(event, 1))).toEqual(expected)
  })

  it.each([
    ['', []],
    ['; note: 1 of 3', ['    why       note: 1 of 3']],
  ])('prints the sentence of a failed expect once, and keeps what the reason adds: "%s"', (more, whyLines) => {
    const sentence = 'healthy, but it is degraded'
    const answer = { actual: `fail expected: ${sentence}`, failure: { status: 'fail', code: 'expected', reason: sentence } }
    const commands = [{ line: 3, command: 'expect healthy', passed: false, expected: null, ...answer, ms: 1 }]
    const failed = block({ status: 'failed', commands, why: `expect healthy: fail: expected ${sentence}${more}` })
    const lines = progressLines({ type: 'suite-end', result: suite({ cases: [failed] }) }, 1)
    expect(lines.filter((line) => line.includes(sentence))).toHaveLength(1)
    expect(lines.filter((line) => line.startsWith('    why'))).toEqual(whyLines)
  })

  it('with parallel jobs, each suite prints in one piece when it ends', () => {
    const [start, ...rest] = eventsOf(bad)
    expect(start === undefined ? null : progressLines(start, 2)).toEqual([])
    expect(rest.flatMap((event) => progressLines(event, 2))).toEqual(expected)
  })

  it('a failed check lists its witness operations', () => {
    const witness = [{ process: 1, type: 'ok', f: 'get', key: 'x', value: '1', time: 5 }] as const
    const lines = progressLines(
      { type: 'suite-end', result: suite({ checks: [check({ verdict: 'invalid', passed: false, why: 'x was lost', witness })] }) },
      1,
    )
    expect(lines).toContain('    why       x was lost')
    expect(lines).toContain(`    ${JSON.stringify(witness[0])}`)
  })

  it('an unexplained crash is printed with the command to reproduce it; one the lab caused is not', () => {
    const death = { time: 1_204_000_000, kind: 'death', text: 'n1 crashed: signal SIGSEGV', explained: null } as const
    const lines = progressLines(
      { type: 'suite-end', result: suite({ incidents: [death, { ...death, text: 'n2', explained: 'disk flip' }] }) },
      1,
    )
    expect(lines.slice(-3)).toEqual([
      '',
      '  ✗ n1 crashed: signal SIGSEGV (+1.204s), and no command of the lab explains it',
      '    again     splitbrain run labs/raft.md --seed 7',
    ])
    expect(githubAnnotations(run(suite({ incidents: [death] })))).toEqual([
      '::error file=labs/raft.md,line=1,title=no node dies by itself [raft]::n1 crashed: signal SIGSEGV (+1.204s), and no command of the lab explains it%0Asplitbrain run labs/raft.md --seed 7',
    ])
    expect(JSON.parse(toJson(run(suite({ incidents: [death] }))))).toMatchObject({
      exitCode: 1,
      suites: [{ status: 'failed', incidents: [death] }],
    })
  })

  it('datagrams dropped by the host appear in text, JSON and JUnit, and are not a failure', () => {
    const lossy = suite({
      hostLoss: [
        { where: 'shim', datagrams: 10 },
        { where: 'n2', datagrams: 2 },
      ],
    })
    const line = 'this machine dropped 12 datagrams that no injected fault explains (shim 10, n2 2)'
    expect(progressLines({ type: 'suite-end', result: lossy }, 1)).toContain(`  ${line}`)
    expect(toJunit(run(lossy))).toContain(line)
    expect(JSON.parse(toJson(run(lossy)))).toMatchObject({ exitCode: 0, suites: [{ hostLoss: [{ datagrams: 10 }, { where: 'n2' }] }] })
  })

  it('a count of one operation uses the singular', () => {
    const end = progressLines({ type: 'suite-end', result: suite({ checks: [check({ operations: 1, open: 0 })] }) }, 1)
    expect(end.join('\n')).toContain('linearizable: valid (1 operation)')
  })

  it('an expected violation is marked as passed and labelled as expected', () => {
    const end = progressLines({ type: 'suite-end', result: suite({ checks: [check({ verdict: 'invalid', passed: true })] }) }, 1)
    expect(end.join('\n')).toMatch(/✓ linearizable: invalid, as this lab expects/)
  })

  it('a violation that injected damage excuses is not called expected', () => {
    const checks = [check({ name: 'termination', verdict: 'invalid', passed: true, excused: true })]
    const end = progressLines({ type: 'suite-end', result: suite({ checks }) }, 1)
    expect(end.join('\n')).toContain('✓ termination: invalid, as is expected with the injected faults')
  })

  it('the verdict table sets the modes side by side and counts repeats', () => {
    const other = { file: 'labs/bank.md' }
    const lines = formatVerdictTable(
      run(suite(), suite({ round: 2, cases: [failedBlock] }), suite({ ...other }), suite({ ...other, mode: 'dynamo', cut: 'time-limit' })),
    )
    expect(lines).toEqual([
      '',
      'lab           raft',
      'labs/raft.md  failed (1 of 2)',
      '',
      'lab             raft              dynamo',
      'labs/bank.md    passed            time limit',
      '  operations    40 ok, 1 unknown  40 ok, 1 unknown',
      '  linearizable  valid             valid',
      '',
      '2 of 4 passed in 9.3s',
    ])
  })
})

describe('a lab that ran in several modes', () => {
  const asked = [{ name: 'linearizable', verdict: 'valid' }] as const
  const raft = suite({
    file: 'labs/cap.md',
    checks: [check({ name: 'nothing-lost' })],
    verdicts: asked,
    operations: { ok: 12, fail: 4, info: 1 },
  })
  const dynamo = suite({
    file: 'labs/cap.md',
    mode: 'dynamo',
    checks: [check({ name: 'converged' })],
    verdicts: [{ name: 'linearizable', verdict: 'invalid' }],
    operations: { ok: 17, fail: 0, info: 0 },
  })
  const side = run(raft, dynamo, suite({ file: 'labs/one.md' }))

  it('the text table has a row per verdict and a column per mode', () => {
    expect(formatVerdictTable(side).slice(4, 10)).toEqual([
      'lab             raft                      dynamo',
      'labs/cap.md     passed                    passed',
      '  operations    12 ok, 4 fail, 1 unknown  17 ok',
      '  linearizable  valid                     invalid',
      '  nothing-lost  valid                     –',
      '  converged     –                         valid',
    ])
  })

  it('no lab gets a column for a mode that it did not run in', () => {
    const modes = { a: ['gfs'], b: ['raft', 'dynamo'], c: ['jobs'], d: ['raft', 'etcd'], e: ['dynamo', 'raft'] }
    const suites = Object.entries(modes).flatMap(([file, own]) => own.map((mode) => suite({ file, mode })))
    const lines = formatVerdictTable(run(...suites)).filter((line) => /^[a-z]/.test(line))
    expect(lines.map((line) => line.split(/ +/))).toEqual([
      ['lab', 'result', 'mode'],
      ['a', 'passed', 'gfs'],
      ['c', 'passed', 'jobs'],
      ['lab', 'raft', 'dynamo'],
      ['b', 'passed', 'passed'],
      ['e', 'passed', 'passed'],
      ['lab', 'raft', 'etcd'],
      ['d', 'passed', 'passed'],
    ])
  })

  it('JSON output contains the verdict table', () => {
    expect(JSON.parse(toJson(side))).toMatchObject({
      table: {
        modes: ['raft', 'dynamo'],
        labs: [
          {
            file: 'labs/cap.md',
            result: { raft: 'passed', dynamo: 'passed' },
            verdicts: [{}, { byMode: { raft: 'valid', dynamo: 'invalid' } }, {}, {}],
          },
          { file: 'labs/one.md', verdicts: [] },
        ],
      },
    })
  })

  it('JUnit output contains the verdict table without adding a suite', () => {
    const xml = toJunit(side)
    expect(xml).toContain('  linearizable  valid                     invalid')
    expect(xml.match(/<testsuite /g)).toHaveLength(4)
    expect(toJunit(run(raft))).not.toContain('side by side')
  })

  it('the GitHub summary contains the verdict table, with cells escaped', () => {
    expect(githubStepSummary(side)).toContain('| linearizable | valid | invalid |')
    expect(githubStepSummary(side)).toContain('|---|---|---|\n| result | passed | passed |')
    expect(githubStepSummary(run(raft))).not.toContain('linearizable')
  })

  it('the result of several rounds follows exit code precedence, not round order', () => {
    const unknown = suite({ checks: [check({ verdict: 'unknown', passed: false })] })
    const rounds = run(unknown, suite({ round: 2, cases: [failedBlock] }), suite({ round: 3 }))
    expect(formatVerdictTable(rounds)).toContain('labs/raft.md  failed (1 of 3)')
  })

  it('the result of several rounds counts those that ended as it says', () => {
    const failed = [2, 3, 4].map((round) => suite({ round, cases: [failedBlock] }))
    expect(formatVerdictTable(run(suite(), ...failed))).toContain('labs/raft.md  failed (3 of 4)')
  })

  it('the final verdict overrides earlier ones, and the result counts rounds', () => {
    const again = run(raft, suite({ ...raft, round: 2, checks: [check({ verdict: 'unknown' })] }), dynamo)
    expect(formatVerdictTable(again)).toContain('  linearizable  unknown                   invalid')
    expect(formatVerdictTable(again)).toContain('labs/cap.md     unknown (1 of 2)          passed')
  })
})

describe('JSON', () => {
  it('contains the result model, the exit code and a status for each suite', () => {
    expect(JSON.parse(toJson(run(bad)))).toMatchObject({
      format: 1,
      exitCode: 1,
      suites: [{ status: 'failed', seed: '7', cases: [{}, { status: 'failed' }, {}] }],
    })
  })
})

describe('GitHub', () => {
  it("annotates the command's line, escapes the text and emits at most ten annotations", () => {
    const odd = block({ ...failedBlock, heading: 'a: b, 100%', why: 'one\ntwo' })
    expect(githubAnnotations(run(suite({ cases: [odd] })))).toEqual([
      '::error file=labs/raft.md,line=22,title=a%3A b%2C 100%25 [raft]::one%0Atwo%0Asplitbrain run labs/raft.md --seed 7',
    ])
    expect(githubAnnotations(run(...Array.from({ length: 14 }, () => bad)))).toHaveLength(10)
  })

  it('uses repository-relative paths from any working directory, and marks no line of outside files', () => {
    const at = (file: string, here: string): string | undefined => {
      const one = run(suite({ file, cases: [{ ...failedBlock, file }] }))
      return githubAnnotations(
        withRepositoryPaths(one, repositoryRoot({ GITHUB_WORKSPACE: '/home/runner/work/course' }), here),
      )[0]?.replace(/title=.*/, '')
    }
    expect(at('raft.md', '/home/runner/work/course/labs')).toBe('::error file=labs/raft.md,line=22,')
    expect(at('/home/runner/work/course/labs/raft.md', '/home/runner/work/course/tools')).toBe('::error file=labs/raft.md,line=22,')
    expect(at('/usr/lib/node_modules/splitbrain/labs/smoke.md', '/home/runner/work/course')).toBe('::error ')
    expect(at('..x/raft.md', '/home/runner/work/course')).toBe('::error file=..x/raft.md,line=22,')
    expect(at('../raft.md', '/home/runner/work/course')).toBe('::error ')
    expect(at('-', '/home/runner/work/course')).toBe('::error ')
    expect(withRepositoryPaths(run(bad), null)).toEqual(run(bad))
  })

  it('annotates the command that failed the block, not an earlier background command that failed later', () => {
    const failed = { passed: false, expected: null, lateMs: 0, ms: 1 }
    const commands = [
      { ...failed, line: 13, command: 'put city Bergen &', actual: 'unknown timeout: no answer in 5s' },
      { ...failed, line: 14, command: 'expect healthy', actual: 'fail expected: it is not' },
    ]
    const odd = block({ status: 'failed', why: 'expect healthy: fail expected: it is not', commands, failedIndex: 1 })
    expect(githubAnnotations(run(suite({ cases: [odd] })))[0]).toContain('line=14,')
    expect(toJunit(run(suite({ cases: [odd] })))).toContain('command   expect healthy')
  })

  it('annotates a lab that reached its time limit even if every completed block passed', () => {
    expect(githubAnnotations(run(suite({ cut: 'time-limit' })))).toEqual([
      '::error file=labs/raft.md,line=1,title=within the time limit [raft]::the lab reached its time limit%0Asplitbrain run labs/raft.md --seed 7',
    ])
  })

  it("the summary has a row per suite and stays under GitHub's size limit", () => {
    expect(githubStepSummary(run(suite({ title: 'a | b' })))).toContain(
      '| a \\| b | raft | passed | 9.1s | healthy 3.0s \\| degraded 6.1s |',
    )
    const many = githubStepSummary(run(...Array.from({ length: 4000 }, () => suite({ title: 'x'.repeat(500) }))))
    expect(many.length).toBeLessThan(1_000_000)
    expect(many).toMatch(/and \d+ more/)
  })
})
