/** Situations in which `recover` must lead to a healthy cluster. They need exact moments, so they run on the simulated computer. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'

const UNCONFIRMED_JOIN = ['> isolate n1', '> join n4 seed=n1 timeout=200ms', 'unknown *', '> wait 2s', '> recover']

test.each([
  [
    'a node halts on a disk fault that has just been undone',
    'raft',
    4,
    ['> disk all full', '> sleep all', '> put c 1 timeout=100ms', '*', '> disk all ok', '> recover'],
  ],
  [
    'a scheduled kill waits behind a restart',
    'raft',
    1,
    ['> kill n1', '> after 1s restart n1', '> after 1s kill n1', '> wait 1010ms', '> recover'],
  ],
  ['a node restarts with a long log', 'raft', 1, [...Array(1100).fill(`> put a ${'x'.repeat(1000)}`), '> kill n1', '> recover']],
  ['a join has not taken effect', 'dynamo', 1, [...UNCONFIRMED_JOIN, '> expect members = 3']],
  ['such a join is repeated', 'dynamo', 1, [...UNCONFIRMED_JOIN, '> join n4', '> expect members = 4']],
])('%s', async (_name, mode, timings, lines) => {
  const folder = freshFolder()
  const frontMatter = ['---', `mode: ${mode}`, 'nodes: 3', 'seed: 1', '---']
  writeFileSync(join(folder, 'a.md'), [...frontMatter, '# A lab', '```lab', '> put a 1', ...lines, '```', ''].join('\n'))
  const { code, out } = await runBuilt(['run', 'a.md', '--simulated', '--repeat', String(timings)], '', folder)
  expect(code, out).toBe(0)
})
