/** The report of a long and noisy original run is short, and still has its evidence. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { describe, expect, test } from 'vitest'
import { operatedService } from './operated-service.ts'

const URL = 'http://{real}:{port.client}'
const NOISY = {
  nodes: 1,
  leader: undefined,
  start: ['node', './noisy-server.mjs', '{real}:{port.client}'],
  env: { ADMIN_TOKEN: 'hush-admin-1' },
  actions: {
    ...Object.fromEntries(['chatter', 'forget', 'crash'].map((name) => [name, ['node', './admin.mjs', `${URL}/${name}`]])),
    move: ['sh', '-c', 'echo "moved key k{number} as $ADMIN_TOKEN"'],
  },
}
const moves = (from, count) => Array.from({ length: count }, (_, at) => `act n1 move number=${from + at}\n*`)
const chatter = (count) => Array.from({ length: count }, () => 'act n1 chatter')

/** No replay can end within the time limit, so the report is that of the original run. */
async function reportOf(steps) {
  const { dir, splitbrain } = operatedService(NOISY)
  writeFileSync(join(dir, 'lab.md'), `---\nmode: ./service.yaml\n---\n~~~lab\n> ${steps.join('\n> ')}\n~~~\n`)
  const { code, err, suite } = await splitbrain('run lab.md --minimise --minimise-time 1ms')
  expect(code, err).toBe(1)
  const read = (name) => readFileSync(resolve(dir, suite.folder, name), 'utf8')
  const report = read('bug-report.md')
  const lines = report.trimEnd().split('\n')
  expect(lines.length).toBeLessThanOrEqual(150)
  expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(320)
  const inFolder = (name) => {
    expect(report).toContain(name)
    const text = read(`bug-report/${name}`)
    expect(text).not.toContain('hush')
    return text
  }
  expect(report).not.toContain('hush')
  return { report, inFolder }
}

const countOf = (text, pattern) => text.match(pattern)?.length ?? 0

describe.runIf(process.platform === 'linux')('the report of a noisy original run', () => {
  test('has the stack of a crash, the lines before it, and the last actions with their output', { tags: 'deep' }, async () => {
    const crash = ['act n1 crash\n*', 'expect unhealthy within 60s', 'restart n1']
    const { report, inFolder } = await reportOf([...moves(1, 100), ...chatter(3), ...moves(777, 1), ...crash])
    expect(report).toMatch(/act n1 move number=777 .*moved key k777/)
    expect(report).toContain('95 of 105 earlier actions')
    const counts = [/n1 +last step/g, /crashed frame/g, /idle frame|memory test|first second|^> act/gm].map((one) => countOf(report, one))
    expect(counts).toEqual([20, 8, 0])

    expect(countOf(inFolder('original.md'), /^> act/gm)).toBe(105)
    expect(countOf(inFolder('evidence-time-line.txt'), /lab +act n1 move .*moved key/g)).toBe(101)
    expect(countOf(inFolder('evidence-n1.log'), /^memory test/gm)).toBe(400)
    expect(countOf(inFolder('evidence-details.md'), /^idle frame/gm)).toBe(40)
  })

  test('has the time of a stale read and the action that names its key, however long the run goes on', async () => {
    const loss = ['put k5 kept timeout=30s', ...moves(5, 1), ...moves(50, 30), 'act n1 forget', 'get k5 timeout=30s\n*']
    // The noise after the read must come later than the next sample of the log's size, which is at most 800 ms away.
    const { report } = await reportOf([...chatter(2), ...loss, 'put k5 again timeout=30s', 'wait 1s', ...moves(100, 30), ...chatter(3)])
    expect(report).toMatch(/act n1 move number=5 .*moved key k5 /)
    expect(countOf(report, /n1 +last step/g)).toBeGreaterThanOrEqual(15)
    expect(report).not.toMatch(/number=1\d\d/)
  })
})
