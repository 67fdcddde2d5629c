/** Tests long faults and the rules for each kind of operation through the built command, and what stored files keep. */
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { loadMode } from '../../../src/modes/load-mode.ts'
import { withSimulation } from '../../../src/modes/load-simulation.ts'
import { formatScheduleFile } from '../../../src/sim/schedule/schedule-file.ts'
import { shrinkSeedToSchedule } from '../../../src/sim/shrinking/schedule-shrinker.ts'
import { freshFolder, ROOT, runBuilt } from '../built-cli-runner.ts'

const folder = freshFolder()
cpSync(join(ROOT, 'test/fixtures/protocols'), folder, { recursive: true })
const read = (name: string): string => readFileSync(join(folder, name), 'utf8')
const write = (name: string, text: string): void => writeFileSync(join(folder, name), text)
const run = (line: string) => runBuilt(line.split(' '), '', folder)

test('a failover without fencing fails with a production timeout, and its schedule repeats that', async () => {
  const { code, out } = await run('sim --mode ./long-timeout.js --seeds 3 --minimise --save two.schedule')
  expect([code, out]).toEqual([1, expect.stringContaining('15 s')])
  expect((await run('sim --schedule two.schedule')).code).toBe(1)
})

test('the heartbeats of a long partition share one line of its trace', { tags: 'deep' }, async () => {
  write('no-pause.js', read('long-timeout.js').replace('checks: [],', 'checks: [], faults: { pause: false, crash: false },'))
  const mode = await withSimulation(await loadMode('./no-pause.js', folder))
  const { schedule } = await shrinkSeedToSchedule({ mode, seed: 3, limitWork: 8_000, limitMs: Number.POSITIVE_INFINITY })
  write('no-pause.schedule', formatScheduleFile({ mode: './no-pause.js', bug: 'none', violates: null, schedule, outcomes: [] }))
  const { code, out } = await run('sim --schedule no-pause.schedule')
  expect([code, out]).toEqual([1, expect.stringMatching(/\d+-\d+\. .*n1/)])
})

test('a timer that no fault outlasted is named, also when shards are joined, and changes no exit code', { tags: 'deep' }, async () => {
  for (const shard of [1, 2]) {
    const { code, out } = await run(
      `sim --mode ./long-timeout.js --set timeout=300000 --seeds 1..4 --shard ${shard}/2 --json ${shard}.json`,
    )
    expect([code, out]).toEqual([0, expect.stringContaining('300 s')])
    expect(JSON.parse(read(`${shard}.json`)).timersNotOutlasted).toContainEqual({ name: 'timeout', ms: 300_000, node: 'n2' })
  }
  expect(await run('join 1.json 2.json')).toMatchObject({ code: 0, out: expect.stringContaining('300 s') })
})

test('an operation without an answer is named, and fails only if it must be answered', async () => {
  const { code, out } = await run('sim --mode ./never-answers.ts --seeds 1..2 --jobs 1 --json never.json')
  expect([code, out]).toEqual([0, expect.stringContaining('census')])
  expect(JSON.parse(read('never.json')).notServed).toMatchObject([{ f: 'census', firstSeed: 1 }])
  write('must.ts', read('never-answers.ts').replace('operations:', 'recovers: { mustAnswer: true }, operations:'))
  expect((await run('sim --mode ./must.ts --seeds 1 --trace')).code).toBe(1)
})

test('a pass says if most operations ended as unknown', async () => {
  write(
    'rare.ts',
    read('never-answers.ts')
      .replace('|| me.incarnation === 1', '')
      .replace(
        'operations:',
        "workload: ({ random }) => ({ f: random.chance(0.03) ? 'hello' : 'census' }), recovers: { mayWait: ['census'] }, operations:",
      ),
  )
  // A range of seeds would have no verdict, since no census succeeds.
  expect(await run('sim --mode ./rare.ts --seeds 1')).toMatchObject({
    code: 0,
    out: expect.stringMatching(/\d+ of \d+ operations.*workload/),
  })
})

test('an operation that needs all nodes breaks progress, but not in a schedule or under a key from before that rule', {
  tags: 'deep',
}, async () => {
  expect((await run('sim --mode ./waits-for-all.ts --seeds 17 --minimise --save all.schedule')).code).toBe(1)
  expect((await run('sim --schedule all.schedule')).code).toBe(1)
  write('earlier.schedule', read('all.schedule').replace('start livenessRules 5\n', ''))
  expect((await run('sim --schedule earlier.schedule')).code).toBe(0)

  const rules = (progress: string): string => `{ nodes: 3, operations: { hello: {}, census: {} }, progress: { quorum: 2, ${progress} } }`
  const stages = ['', 'eachOperation: true'].map((more, at) => `{ name: 's${at}', points: 1, seeds: 17, rules: ${rules(more)} }`)
  mkdirSync(join(folder, 'key'))
  write('key/rules.ts', `export const stages = [${stages}]`)
  expect((await run('sim --mode ./waits-for-all.ts --key key --stage 1 --seeds 17')).code).toBe(0)
  expect((await run('sim --mode ./waits-for-all.ts --key key --stage 2 --seeds 17')).code).toBe(1)
})

test('a stage has long faults only if its key asks for them', { tags: 'deep' }, async () => {
  const rules = (faults: string): string =>
    `{ nodes: 2, operations: ['put'], checks: [], faults: { ${faults} }, always: { one: (w) => w.all().filter((n) => n.memory.isPrimary).length < 2 } }`
  mkdirSync(join(folder, 'long'))
  const stages = ['', 'long: true'].map((faults, at) => `{ name: 's${at}', points: 1, seeds: 3, rules: ${rules(faults)} }`)
  write('long/rules.ts', `export const stages = [${stages}]`)
  expect((await run('sim --mode ./long-timeout.js --key long --stage 1 --seeds 3')).code).toBe(0)
  expect((await run('sim --mode ./long-timeout.js --key long --stage 2 --seeds 3')).code).toBe(1)
})
