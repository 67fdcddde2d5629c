/** Tests `splitbrain chaos` on protocols with textbook bugs, and what it tells of them. */

import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { describe, expect, test } from 'vitest'
import { deepOnly } from '../../depth.ts'
import { folderWith } from '../../own-code.ts'
import { ROOT, refusal, runBuilt } from '../built-cli-runner.ts'

const LONG = { timeout: 600_000 }

async function chaos(dir, flags) {
  const { code, out, err } = await runBuilt(`chaos --mode ./mine.ts --patience 5 --json - ${flags}`.split(' '), '', dir)
  const { suites = [], searches: [search] = [] } = code === 2 ? {} : JSON.parse(out)
  return { code, err, suites, search }
}

const reportOf = (dir, { folder, search }) => readFileSync(resolve(dir, folder, search.finding.report), 'utf8')
const sectionOf = (report, heading) => report.split('\n## ').find((section) => section.startsWith(heading)) ?? ''
const failedChecks = ({ checks }) => checks.filter(({ passed }) => !passed).map(({ name }) => name)

describe('a protocol without clients', LONG, () => {
  test('passes its rounds if it is correct', { tags: 'deep' }, async () => {
    const { code, err, suites } = await chaos(folderWith('election', 'none'), '--simulated --seed 1 --rounds 2 --length 4s')
    expect(code, err).toBe(0)
    expect(suites[0].checks.map(({ name }) => name)).toEqual(expect.arrayContaining(['invariants', 'at-end']))
  })

  test.each([
    ['invariants', 'if (me.memory.votes.length < me.majority) return', '', /me\.send\(me\.peers, \{ type: 'ask'.*/],
    ...deepOnly(['at-end', "role === 'leader').length === 1", "role === 'leader').length === 0"]),
  ])('fails a round by %s', async (check, text, replacement, ask = null) => {
    const ownVote = "me.emit('elected', { term: me.disk.term }); $&"
    const edit = (source) => (ask === null ? source : source.replace(ask, ownVote)).replace(text, replacement)
    const { code, err, suites } = await chaos(folderWith('election', 'none', edit), '--simulated --seed 1 --rounds 1')
    expect([code, failedChecks(suites[0])], err).toEqual([1, expect.arrayContaining([check])])
  })

  test('takes no choices of a load, and a lab cannot start one', async () => {
    const dir = folderWith('election', 'none')
    expect(await chaos(dir, '--simulated --rate 10/s')).toMatchObject(refusal('no operations'))
    writeFileSync(join(dir, 'lab.md'), '---\nmode: ./mine.ts\n---\n```lab\n> load start\n```\n')
    expect(await runBuilt(['run', 'lab.md', '--simulated'], '', dir)).toMatchObject(refusal('no operations'))
  })
})

test('an assertion is a rule of the search and of the rounds', { ...LONG, tags: 'deep' }, async () => {
  const { code, search, suites } = await chaos(folderWith('assert-only', 'none'), '--simulated --seed 1 --rounds 1 --length 4s --search')
  expect([code, search.search.finding.rule, suites[0].status]).toEqual([1, 'assertion', 'failed'])
})

describe('the search', LONG, () => {
  test('finds a stale promise, and its report has a schedule that fails until the bug is mended', { tags: 'deep' }, async () => {
    const dir = folderWith('paxos', 'stale-promise')
    const { code, err, search } = await chaos(dir, '--seed 1 --rounds 0')
    expect([code, search.search.finding.rule], err).toEqual([1, 'linearizable'])
    const report = reportOf(dir, search)
    expect(report).not.toContain(dir)
    expect(sectionOf(report, 'Source')).toContain('promise(me, { key, ballot, accepted, value }, from)')
    const [schedule] = /^splitbrain schedule[\s\S]*?^end$/m.exec(report)
    const mended = folderWith('paxos', 'none')
    for (const folder of [dir, mended]) writeFileSync(join(folder, 'finding.schedule'), schedule)
    expect((await runBuilt(['run', 'finding.schedule'], '', dir)).code).toBe(1)
    expect((await runBuilt(['run', 'finding.schedule'], '', mended)).code).toBe(0)
  })

  test('finds with a guided run what its seeds miss, and the same on any number of threads', { tags: 'deep' }, async () => {
    const dir = folderWith('commit', 'gives-up-after-yes')
    const [one, three] = [await chaos(dir, '--seed 1 --rounds 0 --jobs 1'), await chaos(dir, '--seed 1 --rounds 0 --jobs 3')]
    const { finding, guidedRuns } = one.search.search
    expect([one.code, finding.rule, guidedRuns > 0], one.err).toEqual([1, 'same outcome', true])
    expect(three.search.search).toEqual(one.search.search)
    expect(sectionOf(reportOf(dir, one.search), 'The state')).toMatch(/n2 +disk\.ended\.c\d\.\d +(true|false)/)
    expect((await runBuilt(one.search.reproduce.split(' ').slice(1), '', dir)).code).toBe(1)
  })

  test.each([
    ['gives-up-after-yes', 1],
    ['none', 0],
  ])('saved that guided run, and with the bug %s its schedule exits with %i', async (bug, expected) => {
    const dir = folderWith('commit', bug)
    cpSync(join(ROOT, 'test/fixtures/chaos/gives-up-after-yes.schedule'), join(dir, 'finding.schedule'))
    const { code, out, err } = await runBuilt(['run', 'finding.schedule'], '', dir)
    expect(code, out + err).toBe(expected)
  })

  test('passes a correct protocol after guided runs, and names a longer search', { tags: 'deep' }, async () => {
    const dir = folderWith('paxos', 'none')
    const { code, err, search } = await chaos(dir, '--seed 1 --rounds 0 --strict')
    expect([code, search.search.guidedRuns > 0], err).toEqual([0, true])
    const longer = search.search.longer.replace(/--for \S+/, '--for 1s')
    expect((await runBuilt(longer.split(' ').slice(1), '', dir)).code).toBe(0)
  })

  for (const seed of [1, 2, 3])
    test(`shows the requests and the merge of a failure to converge, from seed ${seed}`, { tags: 'deep' }, async () => {
      const dir = folderWith('orset', 'skips-covered')
      const { code, err, search } = await chaos(dir, `--seed ${seed} --rounds 0`)
      const summary = sectionOf(reportOf(dir, search), 'Summary')
      expect(code, err).toBe(1)
      expect(summary).toMatch(
        /receives request <\S+ insert (\w)>[\s\S]*receives request <\S+ remove \1>[\s\S]*- n\d receives state .*items: \{\}/,
      )
      const schedule = readFileSync(resolve(dir, search.folder, 'run.schedule'), 'utf8').replace(/^mode .*/m, 'mode ./mine.ts')
      const mended = folderWith('orset', 'none')
      for (const folder of [dir, mended]) writeFileSync(join(folder, 'finding.schedule'), schedule)
      expect((await runBuilt(['run', 'finding.schedule'], '', dir)).code).toBe(1)
      expect((await runBuilt(['run', 'finding.schedule'], '', mended)).code).toBe(0)
    })
})

test("the report of a lab has the state that broke a protocol's always rule", { ...LONG, tags: 'deep' }, async () => {
  const rule = "always: { 'few items': (world) => world.all(replica).every(({ disk }) => !('b' in disk.copy.items && disk.copy.items.b)) },"
  const dir = folderWith('orset', 'none', (source) => source.replace('atEnd:', `${rule} atEnd:`))
  writeFileSync(join(dir, 'lab.md'), '---\nmode: ./mine.ts\n---\n```lab\n> insert a via=n1\n> insert b via=n1\n> wait 2s\n```\n')
  const { code, out } = await runBuilt(['run', 'lab.md', '--simulated', '--minimise', '--report', 'out'], '', dir)
  expect(code, out).toBe(1)
  const report = readFileSync(join(dir, '.splitbrain/latest/bug-report.md'), 'utf8')
  expect(sectionOf(report, 'The state')).toMatch(/n\d +disk\.copy\.items\.b +\{n\d: \d\}/)
  const page = readdirSync(join(dir, 'out')).find((name) => name.endsWith('.html'))
  expect(readFileSync(join(dir, 'out', page), 'utf8')).toMatch(/<section id="shrunk".*insert b/s)
})
