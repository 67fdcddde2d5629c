/** Runs failing and passing labs and Maelstrom tests with the built command, and reads what their reports open on. */

import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { readRecording } from '../../../src/report/recording/run-folder-reader.ts'
import type { Explanation, TraceMessage } from '../../../src/report/recording/trace-model.ts'
import { freshFolder, ROOT, runBuilt } from '../built-cli-runner.ts'

function openFolder(): string {
  const cwd = freshFolder()
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }))
  return cwd
}

async function runLab(frontMatter: string, lines: readonly string[]) {
  const cwd = openFolder()
  writeFileSync(join(cwd, 'lab.md'), `---\n${frontMatter}\n---\n# A lab\n\`\`\`lab\n${lines.join('\n')}\n\`\`\`\n`)
  const { code, out } = await runBuilt(['run', 'lab.md', '--json', 'result.json'], '', cwd)
  const folder = join(cwd, JSON.parse(readFileSync(join(cwd, 'result.json'), 'utf8')).suites[0].folder)
  return { code, out, folder, ...(await readRecording(folder)).explanation }
}

async function runMaelstrom(workload: string, options: string) {
  const cwd = openFolder()
  const bin = join(ROOT, 'test/fixtures/maelstrom-nodes', `${workload}.mjs`)
  const { code, out } = await runBuilt(['maelstrom', 'test', '-w', workload, '--bin', bin, ...options.split(' ')], '', cwd)
  const folder = join(cwd, 'store/latest')
  return { code, out, folder, ...(await readRecording(folder)).explanation }
}

const shownMessages = ({ trace }: Pick<Explanation, 'trace'>): readonly TraceMessage[] =>
  trace?.messages.filter(({ isRoutine }) => !isRoutine) ?? []

test('a write that last-write-wins loses is shown with its setting and its own messages, also in a folder without bodies', async () => {
  const run = await runLab('mode: dynamo\nnodes: 5\nseed: 3\nversions: lww', [
    '> put list a timeout=10s',
    '> partition n1 n2 c1 | rest c2',
    '> append list +first as=c1 timeout=10s',
    '> append list +second as=c2 timeout=10s',
    '> heal',
    '> expect converged',
    '> expect nothing-lost',
  ])
  expect(run.code).toBe(1)
  expect(run.cause).toMatchObject({ rule: 'nothing-lost', responsible: { name: 'versions: lww' } })
  expect(run.out).toContain(
    "versions: lww. The later timestamp of c2's append of the value +second replaced c1's append of the value +first",
  )
  const shown = shownMessages(run)
  expect(shown.some(({ type, body }) => type === 'replicate' && JSON.stringify(body).includes('a+first'))).toBe(true)
  expect(shown.filter(({ type }) => ['gossip', 'ping', 'pong'].includes(type))).toEqual([])
  expect(run.trace?.steps.filter(({ kind }) => kind === 'fault' || kind === 'recover').map(({ text }) => text)).toEqual(
    expect.arrayContaining([expect.stringMatching(/^partition/), 'heal']),
  )
  expect(run.trace?.steps.filter(({ mark }) => mark === 'violation')).toHaveLength(1)
  expect(run.messageCounts).toContainEqual(expect.objectContaining({ type: 'ping', isRoutine: true }))

  const file = join(run.folder, 'events.jsonl')
  const withoutBodies = (key: string, value: unknown): unknown =>
    key === 'records' ? (value as unknown[][]).map((record) => record.slice(0, 7)) : value
  const lines = readFileSync(file, 'utf8').trimEnd().split('\n')
  writeFileSync(file, lines.map((line) => `${JSON.stringify(JSON.parse(line), withoutBodies)}\n`).join(''))
  const old = (await readRecording(run.folder)).explanation
  expect(shownMessages(old).map(({ type }) => type)).toContain('put')
  expect(old.trace?.caption).toContain('bodies')
})

test("a stale read is blamed on the read's own setting, although that has changed since", async () => {
  const run = await runLab('mode: primary\nreplicas: 1\nreads: any', [
    '> put x old timeout=10s',
    '> expect lag(all) = 0 within 10s',
    '> hold primary -> n3',
    '> put x new timeout=10s',
    '> get x via=n3 as=c1 timeout=10s',
    '> set reads=primary',
    '> release',
  ])
  expect(run.cause).toMatchObject({ rule: 'linearizable', responsible: { name: 'reads: any' } })
})

test('a wrong answer is shown with the last operations on its key, and no setting is blamed', async () => {
  const run = await runLab('mode: raft\nnodes: 3\nsync: never', ['> put other 1 timeout=10s', '> put city Oslo', '> get city', 'Bergen'])
  expect(run.code).toBe(1)
  expect(run.cause).toEqual({ rule: 'get city', sentence: expect.stringContaining('Oslo') })
  expect(run.trace?.steps.filter(({ kind }) => kind === 'invoke').map(({ text }) => text)).toEqual([
    'c0 asks: put city Oslo',
    'c0 asks: get city',
  ])
  expect(shownMessages(run).some(({ type, body }) => type === 'append' && JSON.stringify(body).includes('Oslo'))).toBe(true)
})

test('a passing Maelstrom run has a diagram with bodies, and counts that add up to those of results.edn', async () => {
  const run = await runMaelstrom('lin-kv', '--node-count 2 --time-limit 2 --rate 2000 --concurrency 20')
  expect([run.code, run.cause]).toEqual([0, null])
  expect(shownMessages(run).some(({ body }) => JSON.stringify(body ?? {}).includes('"key"'))).toBe(true)
  const [, sent] = /:all \{:send-count (\d+)/.exec(readFileSync(join(run.folder, 'results.edn'), 'utf8')) ?? []
  expect(run.messageCounts.reduce((sum, count) => sum + count.sent, 0)).toBe(Number(sent))
})

test('a value that a partition cuts off has its path, up to the send that was dropped', async () => {
  const bin = join(ROOT, 'test/fixtures/maelstrom-nodes/broadcast.mjs')
  const settings = `workload: broadcast\nbin: ${bin}\nargs: flood\nfirst-node: 1\ntopology: line\nfinal-wait: 1s`
  const run = await runLab(`mode: maelstrom\nnodes: 3\n${settings}`, [
    '> cut n2 | n3',
    '> broadcast 7 via=n1 timeout=10s',
    '> expect metric(links-dropped-cut) >= 1 within 10s',
    '> heal',
  ])
  expect(run.code).toBe(1)
  const { summary, hops = [] } = run.cause?.valuePath ?? {}
  expect(summary).toBe('7 reached n1 n2, but no message that reached n3 has it in its body.')
  expect(hops.map(({ text }) => text)).toEqual([
    'n1 got it from c0 (broadcast)',
    'n2 got it from n1 (gossip)',
    'n2 sent it to n3 once, and the message was dropped (cut); it did not try again',
    'n1 never sent it to n3',
  ])
  expect(run.trace?.messages.find(({ endStep }) => endStep === hops[2]?.step)).toMatchObject({ lost: 'cut', body: { values: [7] } })
})

test('maelstrom test prints the path of a value that was never passed on, and analyze keeps it in the report', async () => {
  const run = await runMaelstrom('g-set', '--node-count 2 --time-limit 1 --rate 20 no-forwarding')
  expect(run.code).toBe(1)
  expect(run.out).toMatch(/n\d got it from c\d \(add\)\n +n\d never sent it to n\d\n/)
  expect(await runBuilt(['maelstrom', 'analyze'], '', join(run.folder, '../..'))).toMatchObject({ code: 1 })
  expect(readFileSync(join(run.folder, 'report.html'), 'utf8')).toContain('never sent it to')
})
