/** Gives each check a run that violates it, through the built command. A check that a bundled lab or a stored history trips needs none here. */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { checkers } from '../../../../src/checkers/registry.ts'
import { loadMode } from '../../../../src/modes/load-mode.ts'
import { MODE_NAMES } from '../../../../src/modes/mode-table.ts'
import { reasonsOf } from '../../../harness/reports.mjs'
import { ROOT } from '../../built-cli-runner.ts'
import { simulatedTable } from '../../simulated-table.ts'

const sparkLoss = (job) => `job ${job} rounds=8 parts=4 &; expect round >= 6 within 30s; kill n2; await c0`
const SPARK = 'mode: jobs; nodes: 4; work: 600ms; silence: 2s'
const BITCOIN = 'mode: bitcoin; nodes: 3; hashrate: 0'
const FORK = 'partition n1 | n2 n3; mine n1; mine n2 2; wait 1s; heal; wait 5s'
const ACCOUNTS = 'put alice 100 timeout=20s; put zoe 100 timeout=20s'

/** The front matter and the commands of a lab, by the check that is invalid at its end. */
const LABS = {
  'fresh-reads': ['mode: dynamo; nodes: 3; r: 1; w: 1; anti-entropy: off', 'cut n1 | n2 n3; put a 1 via=n1; get a via=n2'],
  placement: ['mode: dynamo; nodes: 3', 'isolate n3; put a 1 via=n1 timeout=20s'],
  pbs: [
    'mode: dynamo; nodes: 3; r: 1; w: 1; coordination: server; read-repair: off; anti-entropy: off; detector-timeout: 1m',
    'link all | all delay=200ms shape=exp loss=90%; load start clients=6 rate=180/s keys=4 mix=put:25,get:75; wait 8s; load stop',
  ],
  'read-committed': [
    'mode: sharded; nodes: 6; bug: unknown-as-fail',
    `${ACCOUNTS}; ${[
      'begin',
      'put alice 1',
      'link n1 n2 n3 n4 n5 n6 -> c0 delay=2s',
      'commit timeout=500ms',
      'link clear',
      'wait 3s',
      'begin as=c1',
      'get alice as=c1',
      'commit as=c1',
      'expect not linearizable',
    ].join('; ')}`,
  ],
  'snapshot-isolation': [
    'mode: sharded; nodes: 6',
    `${ACCOUNTS}; begin isolation=read-committed as=c1; get alice as=c1; pay alice zoe 10 as=c2; put alice 99 as=c1; commit as=c1`,
  ],
  settled: ['mode: jobs; nodes: 2; bug: count-leaks', 'sleep n1; job a; job b; kill n1; restart n1; wait 5s'],
  'same-result': [`${SPARK}; bug: wide-as-narrow`, sparkLoss('ranks')],
  'only-lost': [`${SPARK}; bug: recompute-all`, sparkLoss('sums')],
  'cache-settles': [
    'mode: memcache; nodes: 3; bug: gutter-never-expires',
    'put a 1; let lost = cache(a); kill $lost; get a timeout=10s; put a 2 timeout=10s; restart $lost',
  ],
  calendar: [
    'mode: bayou; nodes: 3; bug: no-rollback',
    'partition n2 | n1 n3; book a 10 11 via=n2; book b 10 11 via=n3; wait 1s; heal; wait 3s',
  ],
  cell: [
    'mode: borg; nodes: 4; bug: never-kill-twin',
    'submit web tasks=3; wait 2s; let old = host(web.0); cut $old | v0; expect running(web) = 4 within 20s; heal',
  ],
  records: [
    'mode: gfs; nodes: 3; bug: ok-after-primary',
    'append log a timeout=20s; let s = secondary(log); let p = primary(log); cut $s | $p; append log b timeout=20s; read log fresh via=$s',
  ],
  'one-ring': [
    'mode: chord; nodes: 6; bits: 6; ids: 0,10,20,30,40,50; successors: 2; outside: 0',
    'partition n1 n3 n5 | n2 n4 n6; wait 10s; heal',
  ],
  owners: ['mode: chord; nodes: 8; bug: finger-as-owner', 'wait 10s; load start rate=50/s; wait 2s; load stop'],
  'valid-chain': [`${BITCOIN}; bug: no-reorg`, FORK],
  'spent-once': [`${BITCOIN}; bug: no-undo`, FORK],
  'one-chain': [`${BITCOIN}; bug: no-parent-fetch`, FORK],
}

/** These give figures, and no verdict. */
const REPORTS = ['staleness', 'availability']
/** `false-passes.test.ts` and `etcd/live-lab.slow.test.ts` trip these. */
const TRIPPED_ELSEWHERE = ['bank', 'at-least-once', 'watches']

const add = simulatedTable('--no-strict')
const labOf = (front, commands) =>
  ['---', ...front.split('; '), 'seed: 1', '---', '```lab', ...commands.split('; ').map((line) => `> ${line}\n*`), '```'].join('\n')

for (const [check, [front, commands]] of Object.entries(LABS)) {
  const result = add(labOf(`${front}; checks: none`, `${commands}; expect not ${check}`).replaceAll(/^(> (expect|let) .*)\n\*/gm, '$1'))
  test(`${check} can be invalid`, async () => {
    const suite = await result()
    expect(suite.status, reasonsOf(suite).join('\n')).toBe('passed')
  })
}

const stuck = add(labOf('mode: raft; nodes: 3', 'put a 1 timeout=20s; wipe n1; wipe n2; wipe n3'))
test('termination can be invalid', async () => {
  expect((await stuck()).checks).toContainEqual(expect.objectContaining({ name: 'termination', verdict: 'invalid' }))
})

test('every check has a known-bad case in CI', async () => {
  const read = (file) => readFileSync(join(ROOT, file), 'utf8')
  const labs = globSync('labs/**/*.md', { cwd: ROOT }).filter((file) => !/^labs\/(etcd|redis|postgres|real)\//.test(file))
  const namesIn = (text, pattern) => [...text.matchAll(pattern)].map(([, name]) => name)
  const tripped = [
    ...labs.flatMap((file) => namesIn(read(file), /^> expect not ([a-z-]+)$/gm)),
    ...namesIn(read('test/fixtures/checkers/runs.tsv'), /^1\t.* --model (\S+)/gm),
    ...Object.keys(LABS),
    ...TRIPPED_ELSEWHERE,
  ]
  const modes = await Promise.all(MODE_NAMES.map((name) => loadMode(name)))
  const names = [...checkers.keys(), ...modes.flatMap(({ checks }) => checks.flatMap(({ name }) => name ?? []))]
  expect(names.filter((name) => !tripped.includes(name))).toEqual(REPORTS)
})
