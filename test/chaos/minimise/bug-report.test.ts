import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { readRecording } from '../../../src/chaos/minimise/recording/recording.ts'
import { failureSiteOf } from '../../../src/chaos/minimise/report/failure-site.ts'
import { faultsInForce } from '../../../src/chaos/minimise/report/faults-in-force.ts'
import { linesBeforeFailure } from '../../../src/chaos/minimise/report/log-excerpts.ts'
import { readLogs } from '../../../src/chaos/minimise/report/node-logs.ts'
import { otherFindings } from '../../../src/chaos/minimise/report/other-findings.ts'
import { actionsIn } from '../../../src/chaos/minimise/report/recorded-actions.ts'
import { originalLab, shrunkLab } from '../../../src/chaos/minimise/report/reported-lab.ts'
import { TimeLineExcerpt } from '../../../src/chaos/minimise/report/time-line-excerpt.ts'
import { writeReport } from '../../../src/chaos/minimise/report/write-report.ts'

const RELEASES = join(import.meta.dirname, '../../fixtures/releases')
const IDS = ['n1', 'n2', 'n3']
const SECOND = 1e9
const scratch = () => mkdtempSync(join(tmpdir(), 'bug-report-'))
const at = (seconds, type, fields = {}) => ({ time: seconds * SECOND, type, ...fields })
const act = (seconds, command, status, value) => [
  at(seconds, 'command', { text: command, isOfOperator: true }),
  at(seconds + 1, 'answer', { command, sinceNs: seconds * SECOND, answer: { status, value } }),
]

function siteOf(finding, events) {
  const whole = { kind: null, why: '', witness: [], ...finding }
  const { momentsNs, nodes } = failureSiteOf(whole, whole, { events, ids: IDS, actions: actionsIn(events, IDS) })
  return [momentsNs.map((timeNs) => timeNs / SECOND), nodes]
}

describe('the moments and the nodes of a failure', () => {
  test('of a lost write are those of the write and the next repair, and not those of the final read', () => {
    const witness = [at(40, 'ok', { f: 'put', node: 'n3' }), at(400, 'ok', { f: 'get', node: 'n3', client: 'c90' })]
    const events = [
      ...act(1, 'act n1 move', 'ok', 'key k3'),
      ...act(35, 'act n2 move', 'ok', 'key k3'),
      at(45, 'undone'),
      at(300, 'undone'),
    ]
    expect(siteOf({ check: 'nothing-lost', witness, verdict: { key: 'k3' } }, events)).toEqual([
      [40, 48],
      ['n3', 'n2'],
    ])
  })

  test('of an outage begin when a node stopped answering for good', () => {
    const samples = [IDS, ['n1', 'n3'], IDS, ['n1', 'n2'], [], ['n1', 'n2']].map((answering, step) =>
      at(10 * step, 'cluster', { answering }),
    )
    expect(siteOf({ check: 'termination' }, [...samples, at(55, 'undone'), at(400, 'answer')])).toEqual([[30, 58, 400], ['n3']])
  })

  test('of an outage come from the health if all nodes answer', () => {
    const health = ['degraded', 'healthy', 'degraded', 'unhealthy'].map((state, step) =>
      at(10 * step, 'health', { which: 'observed', state }),
    )
    const events = [...health, at(400, 'cluster', { answering: IDS })]
    expect(siteOf({ check: 'termination', why: 'n2 is behind' }, events)).toEqual([[20, 400, 400], ['n2']])
  })

  test('of an unknown kind follow the action or the nodes that its text names', () => {
    const events = ['fail', 'ok', 'fail', 'fail'].flatMap((status, step) => act(10 * step, `act n${(step % 3) + 1} compact`, status))
    expect(siteOf({ check: 'new', why: '"compact" is stuck' }, events)).toEqual([
      [21, 31],
      ['n3', 'n1'],
    ])
    expect(siteOf({ check: 'new', why: 'n2 and n31 refuse' }, events)).toEqual([[31], ['n2']])
  })
})

describe('the lines before a failure', () => {
  async function linesAt(seconds, text, sizes, { mask = (same) => same, fatal = undefined } = {}) {
    const folder = scratch()
    mkdirSync(join(folder, 'nodes'))
    writeFileSync(join(folder, 'nodes/n1.log'), text)
    const samples = sizes.map((size, step) => `${JSON.stringify({ time: 10 * step * SECOND, sizes: { n1: size } })}\n`)
    if (sizes.length > 0) writeFileSync(join(folder, 'log-sizes.jsonl'), samples.join(''))
    const [log] = await readLogs(folder, [seconds * SECOND], mask, [])
    return linesBeforeFailure(log, fatal).map((line) => line.text)
  }

  test('are not those that a full log has put at the same offsets', async () => {
    expect(await linesAt(5, 'c\nd\n', [4, 8, 2, 4])).toEqual([])
    expect(await linesAt(25, 'c\nd\n', [4, 8, 2, 4])).toEqual(['c'])
  })

  test('keep their times if a mask replaces several lines', async () => {
    const mask = (text) => text.replace('x\ny\nz', 'SECRET')
    expect(await linesAt(15, 'x\ny\nz\nb\nc\n', [6, 8, 10], { mask })).toEqual(['b', 'SECRET'])
  })

  test('end at the fatal line in a run that recorded no sizes', async () => {
    expect(await linesAt(0, 'a\nb\npanic\nmemory test\n', [], { fatal: 'panic' })).toEqual(['b', 'a'])
  })

  test('are not crowded out by a line that repeats', async () => {
    const polls = Array.from({ length: 100 }, (_, count) => `poll ${count}\n`).join('')
    expect(await linesAt(0, `cause\n${polls}`, [])).toEqual(['poll 99', 'poll 98', 'poll 97', expect.stringContaining('97'), 'cause'])
  })
})

describe('the faults in force', () => {
  const sample = (seconds, ...faults) => at(seconds, 'cluster', { faults })
  const crash = (seconds, node) => at(seconds, 'exit', { node, reason: 'crashed' })

  test('lack the processes that have ended by themselves', () => {
    const events = [sample(0), crash(1, 'n3'), at(2, 'fault'), crash(3, 'n1'), sample(4, 'n1 dead', 'n2 dead', 'n3 dead')]
    expect(faultsInForce(events, 3 * SECOND)).toEqual(['n2 dead'])
  })

  test('have a process that was killed after an earlier crash', () => {
    const events = [crash(1, 'n1'), sample(2, 'n1 dead'), sample(3), at(4, 'fault'), sample(5, 'n1 dead')]
    expect(faultsInForce(events, 6 * SECOND)).toEqual(['n1 dead'])
  })
})

test('the time line counts as left out only what preceded the failure', () => {
  function countsAt(seconds) {
    const faults = Array.from({ length: 30 }, (_, step) => ({ timeNs: (step + 1) * SECOND, source: 'lab', text: 'kill n1' }))
    const timeLine = { faults, actions: [], requests: [{ timeNs: 0, source: 'c1', text: 'get k' }], others: [], logs: [] }
    const excerpt = new TimeLineExcerpt({ timeLine, site: { momentsNs: [seconds * SECOND], nodes: [] }, words: [] })
    return excerpt
      .lines(100)
      .join()
      .match(/\d+ of \d+/g)
  }
  expect([countsAt(0), countsAt(5), countsAt(25)]).toEqual([null, null, ['5 of 25']])
})

test('a further finding has the lines that its node logged before it', async () => {
  const runFolder = scratch()
  mkdirSync(join(runFolder, 'nodes'))
  writeFileSync(join(runFolder, 'nodes/n1.log'), 'all is well\n')
  writeFileSync(join(runFolder, 'nodes/n2.log'), 'no key\nlater\n')
  const samples = [at(9, 'sizes', { sizes: { n1: 12, n2: 7 } }), at(50, 'sizes', { sizes: { n1: 12, n2: 13 } })]
  writeFileSync(join(runFolder, 'log-sizes.jsonl'), samples.map((one) => `${JSON.stringify(one)}\n`).join(''))
  const others = [{ check: 'new', kind: null, why: 'n2 refuses', witness: [] }]
  const record = { events: [at(10, 'check', { name: 'new' })], ids: IDS, actions: [] }
  const { withLogs, details } = await otherFindings({ others, runFolder, recording: { mode: {}, result: null } }, record, (same) => same)
  for (const { lines } of [withLogs, details[0]]) expect(lines.slice(1).map((line) => line.trim())).toEqual(['n2  no key'])
})

describe('a report', () => {
  const violation = { check: 'a-later-check', kind: null, cause: null, witness: [], why: `n1 ${'is wrong '.repeat(900)}` }
  const releases = readdirSync(RELEASES).filter((name) => existsSync(join(RELEASES, name, 'stored/raft/events.jsonl')))

  async function reportOf(release, labOf) {
    const folder = join(scratch(), 'run')
    cpSync(join(RELEASES, release, 'stored/raft'), folder, { recursive: true })
    const recording = await readRecording(folder)
    const { file } = await writeReport(folder, recording, labOf(originalLab(recording, folder, violation, 'none')), {})
    return { report: readFileSync(file, 'utf8'), files: readdirSync(join(folder, 'bug-report')) }
  }

  test.each(releases)('of a run of release %s is short, and lists its files', async (release) => {
    const { report, files } = await reportOf(release, (lab) => lab)
    expect(report.trimEnd().split('\n').length).toBeLessThanOrEqual(150)
    expect(report).toMatch(/ ms {2}lab /)
    expect(files).toContain('original.md')
    for (const name of files) expect(report).toContain(name)
  })

  test('of a lab that failed in no trial says that it failed during the shrinking, and repeats it until it fails', async () => {
    const { report } = await reportOf('dcac2db1', ({ script, result }) =>
      shrunkLab({
        failing: { script, replays: [{ conditions: { isSimulated: false } }] },
        example: { result, violation },
        real: { failed: 0, of: 4 },
        simulated: null,
        exitCodeWithoutBug: null,
      }),
    )
    expect(report).toMatch(/^real .*0 of 4.*shrinking/m)
    expect(report).toContain('run minimal.md --repeat 20 --bail')
  })
})
