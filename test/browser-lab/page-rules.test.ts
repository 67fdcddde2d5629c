import { expect, it } from 'vitest'
import { whyNotCommand, whyNotMode } from '../../src/browser-lab/run/page-rules.ts'
import { labContext } from '../../src/lab/context/lab-file-context.ts'
import { parseLine } from '../../src/language/parser/command-parser.ts'
import { loadMode } from '../../src/modes/load-mode.ts'
import { MODE_NAMES } from '../../src/modes/mode-table.ts'

async function isRefused(name: string, line: string): Promise<boolean> {
  const parsed = parseLine(line, { ...labContext, mode: await loadMode(name) })
  if (!parsed.ok) throw new Error(`${line}: ${parsed.error.message}`)
  return whyNotCommand(parsed.command) !== null
}

it.each([
  ['raft', 'save mine.md'],
  ['raft', 'run smoke'],
  ['raft', 'report'],
  ['raft', 'at 1s report'],
  ['raft', 'after 1s disk n1 flip file=wal'],
  ['raft', 'every 1s disk n1 truncate file=wal'],
  ['raft', 'reset mode=./mine.ts'],
  ['raft', 'reset mode=etcd'],
  ['raft', 'reset nodes=17'],
  ['jobs', 'job count files=*.txt out=counts.txt'],
  ['jobs', 'job ./mine.ts files=a.txt out=b.txt &'],
  ['etcd', 'exec ls'],
])('refuses in %s mode: %s', async (mode, line) => {
  expect(await isRefused(mode, line)).toBe(true)
})

it.each([
  ['raft', 'put save mine.md'],
  ['raft', 'put files "out=x"'],
  ['raft', 'reset mode=chord nodes=16'],
  ['raft', 'disk n1 flip'],
  ['jobs', 'job count lines="a b"'],
])('runs in %s mode: %s', async (mode, line) => {
  expect(await isRefused(mode, line)).toBe(false)
})

it('has only modes in which no setting names a file', async () => {
  const modes = await Promise.all(MODE_NAMES.filter((name) => whyNotMode(name) === null).map((name) => loadMode(name)))
  expect(modes).toHaveLength(13)
  expect(modes.flatMap(({ settings }) => settings.filter(({ isPath }) => isPath))).toEqual([])
})
