/** Tests where the figures of a load are shown: in a pipe, and in the tables of a run. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { describeWith } from '../../../needs.ts'
import { freshFolder, ROOT, runBuilt } from '../../built-cli-runner.ts'
import { simulatedTable } from '../../simulated-table.ts'

async function runLab(front: string, steps: readonly string[]) {
  const dir = freshFolder()
  writeFileSync(join(dir, 'a.md'), `---\n${front}\n---\n\`\`\`lab\n${steps.map((step) => `> ${step}\n`).join('')}\`\`\`\n`)
  const { out } = await runBuilt(['run', 'a.md', '--simulated', '--seed', '1', '--json', 'a.json'], '', dir)
  return { out, suites: JSON.parse(readFileSync(join(dir, 'a.json'), 'utf8')).suites }
}

test('a pipe gets the answer of "load stop" and its table as comments, with the p99 of "due-latency"', async () => {
  const steps = ['load start rate=50/s', 'wait 1s', 'kill n1 n2 for=2s', 'wait 3s', 'load stop', 'let tail = due-latency(p99)']
  const { out } = await runBuilt(['--nodes', '3', '--simulated'], `${steps.join('\n')}\n`, freshFolder())
  const [, acked, ms] = /^ok (\d+) ok, .* p99 ([\d.]+) ms$/m.exec(out) ?? []
  expect(out).toMatch(new RegExp(`^# requests +${acked} ok `, 'm'))
  expect(Number(/\$tail is ([\d.]+)/.exec(out)?.[1]).toFixed(1)).toBe(ms)
})

test('the table of several modes counts conflicts as "load stop" does', { tags: 'deep' }, async () => {
  const { out, suites } = await runLab('mode: [raft, dynamo]\nchecks: none', ['load start keys=1', 'wait 1s', 'load stop'])
  const { ok, fail, conflicts } = suites[0].operations
  expect(conflicts).toBeGreaterThan(0)
  expect(fail).toBe(conflicts)
  expect(JSON.stringify(suites[0].cases)).toContain(`${ok} ok, 0 fail, 0 unknown, ${conflicts} conflicts`)
  expect(out).toMatch(new RegExp(`operations +${ok} ok, ${conflicts} conflicts `))
})

test('a matrix varies the rate of a load', async () => {
  const { suites } = await runLab('mode: raft\nnodes: 1\nmatrix:\n  - load-rate=20/s\n  - load-rate=80/s', [
    'load start',
    'wait 1s',
    'load stop',
  ])
  expect(suites.map(({ figures }) => Math.round(figures.whole.due / 10))).toEqual([2, 8])
})

test('rate=0 says that there is no limit', { tags: 'deep' }, async () => {
  const { suites } = await runLab('mode: raft\nnodes: 3', ['load start rate=0\nok *no limit*', 'wait 300ms', 'load stop'])
  expect(suites[0].status).toBe('passed')
})

const fixture = (name) => join(ROOT, `test/fixtures/load/${name}.md`)

describe("the figures are the store's", () => {
  const add = simulatedTable()
  const [slow, dead, neverSent, lost] = ['slow-answers', 'all-dead', 'never-sent', 'primary-lost-writes'].map((name) =>
    add(readFileSync(fixture(name), 'utf8')),
  )

  test('slow answers are all served', async () => {
    const { status, figures } = await slow()
    const { due, served } = figures.periods[1]
    expect([status, served, due >= 250]).toEqual(['passed', due, true])
  })

  test('answers after the deadline are not served', async () => {
    const { status, figures } = await dead()
    const [{ due, served }] = figures.periods
    expect([status, served < due / 2]).toEqual(['failed', true])
  })

  test('a load that could not send its requests decides nothing', async () => {
    const { status, cases } = await neverSent()
    expect([status, cases[0].commands.at(-1).command]).toEqual(['unknown', 'expect unserved-ops = 0'])
  })

  test('the writes that a primary discarded are lost', async () => {
    expect((await lost()).figures.whole.lostWrites.atLeast).toBeGreaterThanOrEqual(50)
  })
})

describeWith('redis', 'a real Redis', () => {
  test('loses acknowledged writes under the default load', { tags: 'deep' }, async () => {
    const { code, out } = await runBuilt(['run', fixture('redis-lost-writes'), '--json', '-'], '', freshFolder())
    expect([code, JSON.parse(out).suites[0].figures.whole.lostWrites.atLeast > 0]).toEqual([1, true])
  })
})
