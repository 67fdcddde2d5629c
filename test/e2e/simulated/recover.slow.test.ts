/** Situations in which `recover` must lead to a healthy cluster. They need exact moments, so they run on the simulated computer. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'
import { simulatedTable } from '../simulated-table.ts'

const UNCONFIRMED_JOIN = ['> isolate n1', '> join n4 seed=n1 timeout=200ms', 'unknown *', '> wait 2s', '> recover']

const LABS = {
  'a node halts on a disk fault that has just been undone': [
    'raft',
    ['> disk all full', '> sleep all', '> put c 1 timeout=100ms', '*', '> disk all ok', '> recover'],
  ],
  'a scheduled kill waits behind a restart': [
    'raft',
    ['> kill n1', '> after 1s restart n1', '> after 1s kill n1', '> wait 1010ms', '> recover'],
  ],
  'a node restarts with a long log': ['raft', [...Array(1100).fill(`> put a ${'x'.repeat(1000)}`), '> kill n1', '> recover']],
  'a join has not taken effect': ['dynamo', [...UNCONFIRMED_JOIN, '> expect members = 3']],
  'such a join is repeated': ['dynamo', [...UNCONFIRMED_JOIN, '> join n4', '> expect members = 4']],
}
const labOf = ([mode, lines]) =>
  ['---', `mode: ${mode}`, 'nodes: 3', 'seed: 1', '---', '# A lab', '```lab', '> put a 1', ...lines, '```', ''].join('\n')
const add = simulatedTable()

for (const [name, lab] of Object.entries(LABS)) {
  const result = add(labOf(lab))
  test(name, async () => expect(await result()).toMatchObject({ status: 'passed' }))
}

test('a node halts on such a disk fault at other timings too', { tags: 'deep' }, async () => {
  const folder = freshFolder()
  writeFileSync(join(folder, 'a.md'), labOf(Object.values(LABS)[0]))
  const { code, out } = await runBuilt(['run', 'a.md', '--simulated', '--repeat', '4'], '', folder)
  expect(code, out).toBe(0)
})
