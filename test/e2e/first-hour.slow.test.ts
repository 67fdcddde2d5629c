/** What a newcomer reads at the prompt, through the built command on a simulated computer. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { freshFolder, runBuilt } from './built-cli-runner.ts'

async function typed(lines: readonly string[], dir = freshFolder()): Promise<string> {
  return (await runBuilt(['--simulated', '--seed', '1'], `${lines.join('\n')}\n`, dir)).out
}

async function runLab(lines: readonly string[]) {
  const dir = freshFolder()
  writeFileSync(join(dir, 'lab.md'), ['---', 'mode: raft', '---', '# A lab', '', '```lab', ...lines, '```', ''].join('\n'))
  return runBuilt(['run', 'lab.md', '--simulated', '--seed', '1'], '', dir)
}

const STALE_IN_RAFT = [
  ...['reset nodes=3 bug=local-reads check-quorum=off', 'put a 1 as=c1', 'let old = leader'],
  ...['partition $old c1 | rest c2', 'put a 2 as=c2', 'get a as=c1'],
]
const STALE_IN_DYNAMO = [
  ...['reset mode=dynamo nodes=3 w=2 r=1', 'put seat free w=3', 'partition n1 n2 | n3'],
  ...['put seat Ada via=n1', 'get seat via=n3', 'heal', 'check'],
]

test.each([
  ['Raft', STALE_IN_RAFT, 'undefined'],
  ['Dynamo', STALE_IN_DYNAMO, 'string'],
])('in %s mode, the report has a stale read that no command has checked, during the session and after it', async (_, lines, promise) => {
  const dir = freshFolder()
  await typed([...lines, 'report'], dir)
  const expectViolation = (isRunning: boolean): void => {
    const page = readFileSync(join(dir, '.splitbrain/latest/report.html'), 'utf8')
    const { checks } = JSON.parse(/id="run">(.*?)<\/script>/.exec(page)?.[1] ?? '')
    expect(checks.at(-1)).toMatchObject({ check: 'linearizable', verdict: 'invalid' })
    expect(typeof checks.at(-1).notPromised).toBe(promise)
    expect(page).toContain('id="op-A1"')
    expect(page.includes('still running at the time')).toBe(isRunning)
  }
  expectViolation(true)
  await runBuilt(['report'], '', dir)
  expectViolation(false)
})

test('the first leader that steps down names the preset that shows two leaders, and so does the help', { tags: 'deep' }, async () => {
  const cutOff = ['expect healthy', 'isolate leader', 'wait 2s', 'heal']
  const out = await typed([...cutOff, ...cutOff])
  expect(out.match(/stepped down/g)).toHaveLength(2)
  expect(out.match(/reset preset=paper/g)).toHaveLength(1)
  const paper = await typed(['help two leaders', 'reset preset=paper', 'expect healthy', 'isolate leader', 'wait 2s', 'nodes'])
  expect(paper.match(/reset preset=paper/g)).toHaveLength(1)
  const terms = [...paper.matchAll(/^n\d +live +leader +(\d+) /gm)].map(([, term]) => term)
  expect(new Set(terms).size).toBe(2)
})

test('a failed claim does not read as an expected failure', async () => {
  const { out } = await runLab(['> put a 1', '> expect leaders = 7 within 100ms'])
  expect(out).toMatch(/actual +fail: expected leaders = 7/)
  expect(out).not.toContain('fail expected')
})

test('the table of answers in the reference is a lab that passes', async () => {
  const [, section = ''] = /^## Answers$(.*?)^<!--/ms.exec(readFileSync('docs/reference/commands.md', 'utf8')) ?? []
  const rows = [...section.matchAll(/^\| `(.+)` \| `(.+)` \|$/gm)]
  expect(rows.length).toBeGreaterThan(10)
  const { code, out } = await runLab(rows.flatMap(([, command, answer = '']) => [`> ${command}`, answer]))
  expect(code, out).toBe(0)
})

test('"ring KEY" explains a name in a clock that is no node', { tags: 'deep' }, async () => {
  const start = ['reset mode=dynamo nodes=3', 'put cart eggs via=n1', 'ring cart']
  expect(await typed(start)).not.toMatch(/^# n1\.2 is n1/m)
  expect(await typed([...start, 'restart n1', 'expect healthy', 'put cart milk via=n1', 'ring cart'])).toMatch(/^# n1\.2 is n1/m)
})
