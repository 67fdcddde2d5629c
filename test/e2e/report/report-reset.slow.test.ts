/** The report of a session or lab that has replaced its cluster. */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'

const STALE_READ = ['put seat free w=3', 'partition n1 n2 | n3', 'put seat Ada via=n1', 'get seat via=n3', 'check linearizable']
const CURED = ['reset r=2', 'put seat free w=3', 'kill n3', 'get seat via=n2', 'check linearizable']
const FLAGS = ['--simulated', '--seed', '1', '--mode', 'dynamo', '--nodes', '3', '--set', 'r=1']

const summaryOf = (page) => JSON.parse(/<script type="application\/json" id="run">(.*?)<\/script>/s.exec(page)[1])
const toneOf = (page) => /class="outcome"><span class="sign sign-(\w+)/.exec(page)[1]
const linksOf = (page) => [...page.matchAll(/href="([^"#]+\.html)"/g)].map(([, file]) => file)

test('the page of a session has the violation of an earlier cluster, links to its page, and counts only its own faults', async () => {
  const dir = freshFolder()
  await runBuilt(FLAGS, `${[...STALE_READ, ...CURED, 'report'].join('\n')}\n`, dir)
  const read = (file) => readFileSync(join(dir, file), 'utf8')
  const typed = read('.splitbrain/latest/report.html')
  expect([toneOf(typed), linksOf(typed)]).toEqual(['bad', ['report-before-reset-1.html']])
  expect(summaryOf(read('.splitbrain/latest/report-before-reset-1.html')).checks).toMatchObject([{ verdict: 'invalid' }])

  writeFileSync(join(dir, 'a-before-reset-1.html'), 'mine')
  await runBuilt(['report', '--out', 'a.html'], '', dir)
  expect([read('a-before-reset-1.html'), linksOf(read('a.html'))]).toEqual(['mine', []])
  expect(/<li>exercised: ([^;]*);/.exec(read('a.html'))[1]).toBe('kill n3')

  const [{ run, verdicts }] = summaryOf(typed).earlier
  expect(verdicts).toMatchObject([{ name: 'linearizable', verdict: 'invalid', notPromised: expect.any(String) }])
  rmSync(join(dir, '.splitbrain', 'runs', run), { recursive: true })
  await runBuilt(['report', '--out', 'b.html'], '', dir)
  expect([toneOf(read('b.html')), linksOf(read('b.html'))]).toEqual(['bad', []])
})

test.each([
  ['unchecked operations', STALE_READ.slice(0, -1), 'open'],
  ['no operation', [], 'good'],
  ['a passed check', ['put seat free w=3', 'get seat', 'check linearizable'], 'good'],
])('the top of the page, after a cluster with %s', async (_, before, tone) => {
  const dir = freshFolder()
  await runBuilt(FLAGS, `${[...before, ...CURED, 'report'].join('\n')}\n`, dir)
  expect(toneOf(readFileSync(join(dir, '.splitbrain/latest/report.html'), 'utf8'))).toBe(tone)
})

test("a bundled lab's page links to its earlier cluster, and its command has the lab's name", { tags: 'deep' }, async () => {
  const dir = freshFolder()
  const { code } = await runBuilt(['run', 'borg/runs-twice', '--simulated', '--seed', '1', '--report', 'out'], '', dir)
  const page = readFileSync(join(dir, 'out', 'runs-twice-borg.html'), 'utf8')
  expect([code, toneOf(page), linksOf(page)]).toEqual([0, 'good', ['runs-twice-borg-before-reset-1.html']])
  expect(existsSync(join(dir, 'out', linksOf(page)[0]))).toBe(true)
  expect(summaryOf(page).earlier[0].verdicts).toContainEqual(expect.objectContaining({ name: 'cell', verdict: 'valid' }))
  expect(summaryOf(page).reproduce).toBe('splitbrain run borg/runs-twice --seed 1 --simulated --timing 1')
})
