import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { toJunit } from '../../../src/report/formats/junit.ts'
import type { SuiteResult } from '../../../src/report/result.ts'
import { escapeControls } from '../../../src/util/control-characters.ts'
import { codePoint } from '../../code-point.ts'
import { block, check, failedBlock, run, suite } from '../result-fixtures.ts'
import { type Element, parseXml } from '../xml-validator.ts'

function only(...suites: readonly SuiteResult[]): Element {
  const found = parseXml(toJunit(run(...suites))).children[0]
  if (found === undefined) throw new Error('no testsuite')
  return found
}

const cases = (element: Element): readonly Element[] => element.children.filter((child) => child.name === 'testcase')
const outcome = (element: Element | undefined): readonly string[] =>
  (element?.children ?? []).map((child) => `${child.name} ${child.attributes.type ?? ''}`)

describe('the mapping of LANGUAGE §5', () => {
  const element = only(
    suite({
      cases: [
        block(),
        failedBlock,
        block({ status: 'unknown', why: 'too few operations' }),
        block({ status: 'environment', why: 'no ports' }),
        block({ status: 'skipped' }),
      ],
      checks: [check(), check({ name: 'nothing-lost', verdict: 'unknown', why: 'out of time' })],
    }),
  )

  it('fail, unknown, environment and not run each have their own element', () => {
    expect(cases(element).map(outcome)).toEqual([
      [],
      ['failure failed'],
      ['failure unknown'],
      ['error environment'],
      ['skipped '],
      [],
      ['failure unknown'],
    ])
  })

  it('suite counts match the test cases', () => {
    expect(element.attributes).toMatchObject({ tests: '7', failures: '3', errors: '1', skipped: '1', time: '9.100' })
  })

  it('a failure lists command, expected, actual, events, stall and the command to reproduce it', () => {
    const failure = cases(element)[1]?.children[0]
    expect(failure?.attributes.message).toBe('get city: none')
    expect(failure?.text.split('\n')).toEqual([
      'command   get city',
      'expected  Oslo OR Bergen',
      'actual    none',
      'the machine stalled 900 ms (lab, +1.100s)',
      'last events',
      '  # +1.204s n5 became leader, term 5',
      'again     splitbrain run labs/raft.md --seed 7',
    ])
  })

  it('includes file, line, seed and settings', () => {
    expect(cases(element)[1]?.attributes).toMatchObject({ file: 'labs/raft.md', line: '20', name: 'The logs grow' })
    const properties = element.children.find((child) => child.name === 'properties')?.children.map((one) => one.attributes)
    expect(properties).toContainEqual({ name: 'seed', value: '7' })
    expect(properties).toContainEqual({ name: 'preset', value: 'paper' })
  })

  it('an unexplained crash or finding is a separate failure', () => {
    const finding = { time: 1_000_000, kind: 'finding', text: 'FINDING unhealthy', explained: null } as const
    const last = cases(only(suite({ incidents: [finding, { ...finding, explained: 'set election' }] }))).slice(2)
    expect(last.map(outcome)).toEqual([['failure finding']])
    expect(last[0]?.attributes.name).toBe('no worse than the faults allow')
  })

  it('class and name are unique across repeated headings, crashes, modes and rounds', () => {
    const death = { time: 1, kind: 'death', text: 'n1 crashed', explained: null } as const
    const twins = { cases: [block({ line: 12 }), block({ line: 20 })], incidents: [death, { ...death, time: 2 }] }
    const suites = parseXml(toJunit(run(suite(twins), suite({ ...twins, mode: 'dynamo' }), suite({ ...twins, round: 2 })))).children
    const known = suites.flatMap(cases).map(({ attributes: { classname, name } }) => `${classname}: ${name}`)
    expect(known).toHaveLength(15)
    expect(new Set(known).size).toBe(15)
    expect(known).toContain('labs.raft [raft]: One crash every three seconds (2)')
  })

  it.each([
    ['labs/smoke.md', 'labs', 'smoke [raft]'],
    ['labs/dynamo/v1.2.md', 'labs.dynamo', 'v1·2 [raft]'],
    ['smoke.md', '', 'smoke [raft]'],
    ['/tmp/my labs/a.md', 'tmp.my labs', 'a [raft]'],
    ['../a.md', '··', 'a [raft]'],
    ['-', '', '- [raft]'],
  ])('Jenkins reads package and class of %s at the last dot', (file, packageName, name) => {
    const { classname = '' } = cases(only(suite({ file })))[0]?.attributes ?? {}
    const dot = classname.lastIndexOf('.')
    expect([classname.slice(0, Math.max(dot, 0)), classname.slice(dot + 1)]).toEqual([packageName, name])
  })

  it.each([
    [{ file: 'labs/a.md' }, 'labs.a [raft heartbeat=0·05s]'],
    [{ testName: 'chaos.round-1' }, 'chaos.round-1 [raft heartbeat=0·05s]'],
  ])('a dot in the configuration does not split the class of %j', (named, classname) => {
    const configured = only(suite({ ...named, configuration: 'raft heartbeat=0.05s' }))
    expect(cases(configured)[0]?.attributes.classname).toBe(classname)
    expect(configured.attributes.name).toContain('heartbeat=0.05s')
  })

  it('the failure body contains the reason, since GitLab shows only the body', () => {
    const broken = suite({
      cases: [failedBlock, block({ status: 'environment', why: 'no ports' })],
      checks: [check({ verdict: 'invalid', why: 'c1 read what nobody wrote', passed: false })],
      incidents: [{ time: 1, kind: 'death', text: 'n1 crashed', explained: null }],
      cut: 'time-limit',
    })
    const bodies = cases(only(broken)).map((one) => one.children[0]?.text)
    expect(bodies).toHaveLength(5)
    for (const [i, reason] of ['actual    none', 'no ports', 'c1 read what nobody wrote', 'n1 crashed', 'reached its time limit'].entries())
      expect(bodies[i]).toContain(reason)
  })

  it('a time limit is reported as a failure and an interruption as an error', () => {
    expect(
      cases(only(suite({ cut: 'time-limit' })))
        .map(outcome)
        .at(-1),
    ).toEqual(['failure time-limit'])
    expect(
      cases(only(suite({ cut: 'interrupted' })))
        .map(outcome)
        .at(-1),
    ).toEqual(['error interrupted'])
  })
})

describe('any text gives well-formed XML', () => {
  it('control characters are escaped and all other text round-trips', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: codePoint }), (text) => {
        const command = { line: 1, command: text, passed: false, expected: text, actual: text, lateMs: 0, ms: 1 }
        const element = only(suite({ title: text, cases: [block({ status: 'failed', heading: text, why: text, commands: [command] })] }))
        expect(cases(element)[0]?.attributes.name).toBe(escapeControls(text))
      }),
    )
  })

  it('a lone surrogate is escaped', () => {
    expect(cases(only(suite({ cases: [block({ heading: 'a\ud800b' })] })))[0]?.attributes.name).toBe('a\\ud800b')
  })

  it('the test XML parser rejects malformed XML', () => {
    for (const broken of ['<a>', '<a></b>', '<a b="&x;"/>', '<a>&</a>', '<a b="1" b="2"/>', '<a/><b/>', '<a>\x01</a>']) {
      expect(() => parseXml(broken)).toThrow()
    }
  })
})
