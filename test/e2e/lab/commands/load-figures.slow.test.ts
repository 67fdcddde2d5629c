/** Tests where the figures of a load are shown: in a pipe, in the report of a running session, and in the tables of a run. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { freshFolder, runBuilt } from '../../built-cli-runner.ts'

async function runLab(front: string, steps: readonly string[]) {
  const dir = freshFolder()
  writeFileSync(join(dir, 'a.md'), `---\n${front}\n---\n\`\`\`lab\n${steps.map((step) => `> ${step}\n`).join('')}\`\`\`\n`)
  const { out } = await runBuilt(['run', 'a.md', '--simulated', '--seed', '1', '--json', 'a.json'], '', dir)
  return { out, suites: JSON.parse(readFileSync(join(dir, 'a.json'), 'utf8')).suites }
}

test('a pipe gets the answer of "load stop" and its table as comments, and the report has the p99 from the due time', async () => {
  const dir = freshFolder()
  const steps = ['load start rate=100/s', 'wait 1s', 'sleep all for=2s', 'wait 3s', 'load stop', 'report']
  const { out } = await runBuilt(['--nodes', '3', '--simulated'], `${steps.join('\n')}\n`, dir)
  const [, acked, dueMs] = /^ok (\d+) ok, .*; p99 ([\d.]+) ms from when/m.exec(out) ?? []
  expect(out).toMatch(new RegExp(`^# requests +${acked} ok `, 'm'))
  expect(out).toMatch(new RegExp(`^# since due +p99 > ${dueMs} ms$`, 'm'))
  const [, file] = /wrote (\S+report\.html)/.exec(out) ?? []
  const section = /<section id="load".*?<figure>/s.exec(readFileSync(join(dir, file), 'utf8'))?.[0]
  expect(section).toContain(`p99 ${dueMs} ms`)
})

test('the table of several modes counts conflicts as "load stop" does', { tags: 'deep' }, async () => {
  const { out, suites } = await runLab('mode: [raft, dynamo]\nchecks: none', ['load start keys=1', 'wait 1s', 'load stop'])
  const { ok, fail, conflicts } = suites[0].operations
  expect(conflicts).toBeGreaterThan(0)
  expect(fail).toBe(conflicts)
  expect(JSON.stringify(suites[0].cases)).toContain(`${ok} ok, 0 fail, 0 unknown, ${conflicts} conflicts`)
  expect(out).toMatch(new RegExp(`operations +${ok} ok, ${conflicts} conflicts `))
})

test('the comparison marks the p99 of an overloaded configuration as a lower bound', async () => {
  const steps = ['disk all slow=50ms', 'load start rate=100/s mix=put:100 clients=2', 'wait 3s', 'load stop']
  const { out, suites } = await runLab('mode: [raft, dynamo]\nmatrix:\n  - raft\n  - dynamo w=1', steps)
  expect(suites[0].requests.isDueP99LowerBound).toBe(true)
  expect(suites[0].figures.whole.latency.write.p99.isLowerBound).toBe(true)
  expect(out).toMatch(/^raft.*\n?.* >1\.\ds/m)
})

test('rate=0 says that there is no limit', { tags: 'deep' }, async () => {
  const { suites } = await runLab('mode: raft\nnodes: 3', ['load start rate=0\nok *no limit*', 'wait 300ms', 'load stop'])
  expect(suites[0].status).toBe('passed')
})
