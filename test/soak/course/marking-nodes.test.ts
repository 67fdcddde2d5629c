/** Tests `mark` on Maelstrom nodes, through the built CLI. */
import { readdirSync, readFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join, resolve } from 'node:path'
import { execa } from 'execa'
import { beforeEach, expect, onTestFinished, test } from 'vitest'
import { cli, grade, readJson, removeControlGroupsAfterAll, scores, unpack } from '../../e2e/course/autograder.ts'
import { leftAfter, mark } from '../../e2e/process-finder.ts'
import { papers } from '../../marking/submission-fixtures.ts'
import { needs } from '../../needs.ts'

removeControlGroupsAfterAll()

const BROADCAST = readFileSync('test/fixtures/marking-nodes/broadcast.py', 'utf8')
const ECHO = readFileSync('exercises/gossip-glomers/node.py', 'utf8')
/** How often the marks beside busy loops are compared. */
const ROUNDS = Number(process.env.SPLITBRAIN_ROUNDS ?? 1)

const rowsOf = (csv: string): string[] => csv.trim().split(/\r?\n/).slice(1).sort()

beforeEach((context) => {
  needs('python3', context)
  needs('unzip', context)
})

test('a right and a wrong node get their marks beside one busy loop for each core', async () => {
  const root = papers({
    'key.yaml': 'challenges:\n  3c: { points: 3, time-limit: 5 }',
    'in/right/node.yaml': 'run: python3 node.py',
    'in/right/node.py': BROADCAST,
    'in/wrong/hw 1/node.yaml': 'build: cp mine.py node\nrun: ./node no-retry',
    'in/wrong/hw 1/mine.py': BROADCAST.replaceAll('\n', '\r\n'),
  })
  const spin = 'for (const end = Date.now() + 900_000; Date.now() < end; );'
  const loops = Array.from({ length: availableParallelism() }, () => execa(process.execPath, ['-e', spin], { reject: false }))
  onTestFinished(() => {
    for (const loop of loops) loop.kill()
  })
  for (let round = 0; round < ROUNDS; round++) {
    const { stdout } = await cli(root, 'mark in --key key.yaml --csv -')
    expect(rowsOf(stdout)).toEqual([
      expect.stringMatching(/^right,3c broadcast with partitions,3,3,,/),
      expect.stringMatching(/^wrong,3c broadcast with partitions,0,3,.*lost/),
    ])
  }
})

test("a student's mistake costs the points, the marker's machine does not, and nothing is left behind", async () => {
  const root = papers({
    'key.yaml': 'build-time-limit: 1\nchallenges:\n  1: { points: 2, time-limit: 5 }',
    'in/build-fails/node.yaml': 'build: exit 7\nrun: ./node',
    'in/build-hangs/node.yaml': 'build: sleep 600\nrun: ./node',
    'in/daemon/node.yaml': 'run: setsid sleep 600 >/dev/null & exec python3 node.py',
    'in/daemon/node.py': ECHO,
    'in/memory/node.yaml': `run: python3 -c 'import time; x = b"x" * 200_000_000; time.sleep(600)'`,
    'in/misspelt/node.yaml': 'rnu: ./node',
    'in/no-compiler/node.yaml': 'build: no-such-compiler node.c\nrun: ./node',
    'in/no-file/node.yaml': 'run: ./node',
    'in/packed.zip': '',
    'tmp/.keep': '',
  })
  const marker = mark()
  const command = [resolve('bin/splitbrain.js'), ...'mark in --key key.yaml --csv marks.csv --memory 128'.split(' ')]
  const marked = await execa(process.execPath, command, { cwd: root, env: { ...marker.env, TMPDIR: join(root, 'tmp') }, reject: false })
  expect(rowsOf(readFileSync(join(root, 'marks.csv'), 'utf8'))).toEqual(
    [
      /^build-fails,1 echo,0,2,the build ended with exit code 7/,
      /^build-hangs,1 echo,0,2,the build did not finish within 1 s/,
      /^daemon,1 echo,2,2,,/,
      /^memory,1 echo,0,2,the nodes used more than 128 MB/,
      /^misspelt,1 echo,0,2,node.yaml:1: unknown key rnu/,
      /^no-compiler,1 echo,,2,"not marked: this machine lacks no-such-compiler/,
      /^no-file,1 echo,0,2,n0 did not start/,
      /^packed.zip,1 echo,,2,"not marked: it is an archive/,
    ].map((row) => expect.stringMatching(row)),
  )
  expect(marked.exitCode).toBe(3)
  expect(await leftAfter(() => [...marker.living().values()], 10_000)).toEqual([])
  expect(readdirSync(join(root, 'tmp')).filter((name) => name.startsWith('splitbrain-mark'))).toEqual([])
  expect((await cli(root, 'mark in --key key.yaml --csv marks.csv')).stdout).toContain('6 more were marked before')
})

test('the autograder shows a failure that the student can repeat, and nothing of a hidden challenge', async () => {
  const root = papers({
    'hw.yaml': 'challenges:\n  3c: { points: 3, time-limit: 5 }\n  1: { points: 1, time-limit: 5, hidden: true, seed: 4711 } # secret',
  })
  await unpack(root, 'hw.yaml', 'hw')
  const { tests, seen } = await grade(root, { 'node.yaml': 'run: python3 node.py no-retry', 'node.py': BROADCAST })
  expect(scores(tests)).toEqual(['3c broadcast with partitions: 0/3', 'hidden stage 1: 0/1'])
  expect(seen).not.toMatch(/echo|4711/)
  const repeat = /splitbrain (maelstrom test .*)\n\nA short run that fails:\n/.exec(tests[0]?.output ?? '')?.[1]
  const again = execa(`node ${resolve('bin/splitbrain.js')} ${repeat}`, { shell: true, cwd: join(root, 'submission'), reject: false })
  await execa('python3', [join(root, 'hw-autograder/classroom50/autograder.py')], {
    cwd: papers({ 'node.yaml': 'run: python3 node.py', 'node.py': BROADCAST }),
  }).then(({ cwd }) => expect(readJson(cwd, 'result.json')).toMatchObject({ score: 3, 'max-score': 3 }))
  expect(await again).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('lost') })
})
