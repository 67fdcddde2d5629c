/** Tests the search of `splitbrain chaos` through the built command. */
import { once } from 'node:events'
import { existsSync, readFileSync, realpathSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { runSearchSuite } from '../../../src/chaos/search/search-suite.ts'
import { optionsFromSettings } from '../../../src/lab/run/options-from-settings.ts'
import { loadMode } from '../../../src/modes/load-mode.ts'
import { exitOfSuite } from '../../../src/report/exit-codes.ts'
import { start } from '../../start.ts'
import { COMMAND, freshFolder, ROOT, refusal, runBuilt } from '../built-cli-runner.ts'

const LONG = { timeout: 400_000 }

async function chaos(flags, dir = freshFolder()) {
  const { code, out, err } = await runBuilt(['chaos', ...flags.split(' '), '--json', '-'], '', dir)
  const { suites, searches: [search] = [] } = JSON.parse(out)
  return { code, err, dir, suites, search }
}

/** A register that is wrong with `durable=off`. Its scenario always fails. */
function withRegister() {
  const dir = freshFolder()
  const source = `import { applyOp, protocol } from 'splitbrain/protocol'
const p = protocol()
const n1 = p.role({ disk: { values: {} }, memory: { values: {} } }, {
  request: (me, op) => me.reply(op, applyOp(me.settings.durable ? me.disk.values : me.memory.values, op)),
})
export default p.define({ roles: { n1 }, settings: { durable: true }, scenarios: { trap: { run() { throw new Error('the scenario ran') } } } })`
  writeFileSync(join(dir, 'mine.js'), source)
  return dir
}

const junitNames = (file) => readFileSync(file, 'utf8').match(/<testsuite name="[^"]*"|<testcase name="[^"]*" classname="[^"]*"/g)

describe('a finding', LONG, () => {
  test('fails the command although the round passes, and repeats by its command and by its schedule', async () => {
    const { code, err, dir, suites, search } = await chaos(
      '--set bug=forget-vote --simulated --seed 1 --rounds 1 --length 2s --search --report out',
    )
    expect([code, search.status, search.search.finding.rule, suites.map(({ status }) => status)], err).toEqual([
      1,
      'failed',
      'records',
      ['passed'],
    ])
    expect((await runBuilt(search.reproduce.split(' ').slice(1), '', dir)).code).toBe(1)
    expect((await runBuilt(['run', join(search.folder, 'run.schedule')], '', dir)).code).toBe(1)
    expect(basename(realpathSync(join(dir, '.splitbrain/latest')))).toBe(basename(search.folder))
    expect(await runBuilt(['minimise'], '', dir)).toMatchObject(refusal('a finding of the simulator'))
    const [{ page }] = JSON.parse(readFileSync(join(dir, 'out/result.json'), 'utf8')).searches
    expect(existsSync(join(dir, 'out', page))).toBe(true)
    expect(readFileSync(join(dir, 'out/junit.xml'), 'utf8')).toMatch(/<testsuites [^>]*failures="1"/)
  })

  test('is the same with any number of threads, and needs the setting that the user gave', { tags: 'deep' }, async () => {
    const dir = withRegister()
    const flags = '--mode ./mine.js --set durable=off --seed 1 --rounds 0'
    const [one, three] = [await chaos(`${flags} --jobs 1`, dir), await chaos(`${flags} --jobs 3`, dir)]
    expect([one.code, one.suites, one.search.search.finding.rule], one.err).toEqual([1, [], 'linearizable'])
    expect(three.search.search).toEqual(one.search.search)
    expect((await runBuilt(one.search.reproduce.split(' ').slice(1), '', dir)).code).toBe(1)
  })

  test('of a guided run with one node more is the same with any number of threads, and repeats', { tags: 'deep' }, async () => {
    const flags = `--mode ${join(ROOT, 'test/fixtures/protocols/tombstones.ts')} --set bug=misses-delete --seed 1 --rounds 0`
    const [one, three] = [await chaos(`${flags} --jobs 1`), await chaos(`${flags} --jobs 3`)]
    expect([one.code, one.search.search.guidedRuns > 0], one.err).toEqual([1, true])
    expect(three.search.search).toEqual(one.search.search)
    expect(one.search.reproduce).toContain('--nodes 4')
    expect((await runBuilt(['run', join(one.search.folder, 'run.schedule')], '', one.dir)).code).toBe(1)
  })

  test('survives join, where each part has searched other seeds', { tags: 'deep' }, async () => {
    const dir = freshFolder()
    for (const part of [1, 2]) await chaos(`--set bug=forget-vote --seed 1 --rounds 0 --shard ${part}/2 --report part${part}`, dir)
    const { code } = await runBuilt(['join', 'part1', 'part2', '--report', 'all'], '', dir)
    const { searches, missing } = JSON.parse(readFileSync(join(dir, 'all/result.json'), 'utf8'))
    expect([code, missing, new Set(searches.map(({ search }) => search.finding.seed)).size]).toEqual([1, undefined, 2])
  })
})

describe('a search without a finding', LONG, () => {
  test('passes a correct protocol, without playing its scenarios', { tags: 'deep' }, async () => {
    const dir = withRegister()
    expect((await runBuilt(['sim', '--mode', './mine.js', '--seeds', '1..40'], '', dir)).code).toBe(1)
    const { code, err, search } = await chaos('--mode ./mine.js --seed 1 --rounds 0 --strict', dir)
    expect([code, search.status], err).toEqual([0, 'passed'])
    expect(search.search.seeds).toBeGreaterThan(40)
    expect(search.search.faults).toBeGreaterThan(0)
    expect(search.search.guidedRuns).toBeGreaterThan(0)
  })

  test.each(['sync=never', 'election=2s-4s'])(
    'is skipped if it cannot keep %s, and so does not pass',
    { tags: 'deep' },
    async (setting) => {
      const { code, search } = await chaos(`--set bug=forget-vote --set ${setting} --seed 1 --rounds 0`)
      expect([code, search.status, search.skipped]).toEqual([3, 'skipped', expect.stringContaining(setting.split('=')[0])])
    },
  )

  test('has no verdict if the simulator cannot run the code', { tags: 'deep' }, async () => {
    const dir = freshFolder()
    const source = `import { readFileSync } from 'node:fs'
import { protocol } from 'splitbrain/protocol'
const p = protocol()
const n1 = p.objectRole({}, { create: () => ({ text: readFileSync('mine.js', 'utf8') }), receive: () => {}, request: () => null })
export default p.define({ roles: { n1 } })`
    writeFileSync(join(dir, 'mine.js'), source)
    const { code, err, search } = await chaos('--mode ./mine.js --seed 1 --rounds 0', dir)
    expect([code, search.status], err).toEqual([4, 'unknown'])
  })

  test('has no verdict if its time limit cuts it short, although rounds follow', async () => {
    const mode = await loadMode('raft')
    const request = { mode, options: optionsFromSettings(mode, []), checks: [], seed: 1, jobs: 1, hasRounds: true, baseDir: freshFolder() }
    const quiet = { print() {}, showProgress() {}, onJudged() {}, reproduce: '', signal: new AbortController().signal }
    const suite = await runSearchSuite({ ...request, ...quiet, patience: 0.0002 })
    expect([suite.cases[0].status, exitOfSuite(suite)]).toEqual(['unknown', 4])
  })

  test('ends at ctrl-c with a result, and plays no round', async () => {
    const dir = freshFolder()
    const child = start(process.execPath, [COMMAND, 'chaos', '--seed', '1', '--json', 'out.json'], { cwd: dir })
    await once(child.stdout, 'data')
    child.kill('SIGINT')
    child.stdout.resume()
    const [code] = await once(child, 'close')
    const { suites, searches } = JSON.parse(readFileSync(join(dir, 'out.json'), 'utf8'))
    expect([code, suites, searches[0].cut, searches[0].cases[0].status]).toEqual([130, [], 'interrupted', 'unknown'])
  })
})

test('--rounds alone plays no search, and JUnit names the round in the same way for every seed', { ...LONG, tags: 'deep' }, async () => {
  const dir = withRegister()
  for (const seed of [1, 13]) {
    const { search, suites } = await chaos(`--mode ./mine.js --simulated --seed ${seed} --rounds 1 --length 2s --junit ${seed}.xml`, dir)
    expect([search, suites.length]).toEqual([undefined, 1])
  }
  expect(junitNames(join(dir, '13.xml'))).toEqual(junitNames(join(dir, '1.xml')))
})

test.each([
  ['--rounds 0 --no-search', 'nothing to run'],
  ['--rounds 0 --check sessions', 'only rounds'],
  ['--mode etcd --search', 'Leave out --search'],
  ['--mode etcd --rounds 0', 'Leave out --rounds 0'],
])('refuses %s', async (flags, cause) => {
  expect(await runBuilt(['chaos', ...flags.split(' ')])).toMatchObject(refusal(cause))
})
