/** Commands that are easily misread get a note in each output of `run`, and a strict run still passes. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'
import { simulatedTable } from '../simulated-table.ts'

const PARTITION = '> partition n1 n2 | n3 n4'

const headOf = (mode) => ['---', `mode: ${mode}`, 'nodes: 4', 'seed: 1', '---', '# A lab', '```lab', '> put a 0']
const labOf = (mode, lines) => [...headOf(mode), ...lines, '> get a timeout=10s', 'ok *', '```', ''].join('\n')
const add = simulatedTable('--strict')

for (const [mode, lines, codes] of [
  ['raft', ['> put a 1', '> sleep 2'], ['sleep-number']],
  ['raft', ['> put a 1', '> sleep n2 3', '> wake asleep'], ['sleep-number']],
  ['raft', ['> put a 1', '> after 1s sleep 2', '> wait 2s'], ['sleep-number']],
  ['raft', ['> sleep n2', '> sleep 3 for=1s', '> wait 2s'], []],
  ['dynamo', [PARTITION, '> join n5', '> wait 5s'], []],
  ['dynamo', ['> join n5'], []],
]) {
  const result = add(labOf(mode, lines))
  test(`${mode}: ${JSON.stringify(lines)} has the notes [${codes}]`, async () => {
    const { status, file, notes = [] } = await result()
    expect([status, notes]).toMatchObject(['passed', codes.map((code) => ({ code, file, line: headOf(mode).length + 2 }))])
  })
}

test('a note is in the terminal, in JUnit and on each page', async () => {
  const folder = freshFolder()
  const read = (file: string): string => readFileSync(join(folder, 'report', file), 'utf8')
  writeFileSync(join(folder, 'a.md'), labOf('raft', ['> put a 1', '> sleep 2']))
  const { code, out } = await runBuilt(['run', 'a.md', '--simulated', '--strict', '--report', 'report'], '', folder)
  expect(code, out).toBe(0)
  const pages = readdirSync(join(folder, 'report')).filter((name) => name.endsWith('.html'))
  expect(pages).not.toEqual([])
  for (const output of [out, read('junit.xml'), ...pages.map(read)]) expect(output).toContain('[sleep-number]')
})
