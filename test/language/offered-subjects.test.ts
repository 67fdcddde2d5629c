import { expect, test } from 'vitest'
import { checkCatalog } from '../../src/checkers/catalog.ts'
import { helpFor } from '../../src/language/help-text.ts'
import { parseLine } from '../../src/language/parser/command-parser.ts'
import { complete } from '../../src/language/tab-completion.ts'
import { loadMode } from '../../src/modes/load-mode.ts'

const NAMES = { nodes: [], keys: [], clients: [] }

test.each([
  ['raft', ['linearizable', 'locks', 'queue', 'elections'], ['bank', 'tables', 'serializable', 'watches', 'versions']],
  ['dynamo', ['linearizable', 'versions', 'fresh-reads', 'pbs'], ['locks', 'queue', 'transactions', 'elections']],
  ['sharded', ['tables', 'serializable', 'total', 'elections'], ['bank', 'locks']],
  ['jobs', ['available'], ['linearizable', 'nothing-lost']],
  ['etcd', ['watches', 'locks'], ['queue', 'tables']],
  ['postgres', ['bank', 'serializable'], ['watches', 'locks']],
])('help and completion offer only the subjects of %s mode', async (name, offered, others) => {
  const context = { mode: await loadMode(name), checkers: [...checkCatalog.values()] }
  const help = helpFor('expect', context)
  const isListed = (word: string): boolean => help.ok && help.lines.some((line) => line.startsWith(`  ${word}  `))
  const isCompleted = (word: string): boolean => {
    const line = `expect ${word.slice(0, -1)}`
    return complete(line, line.length, context, NAMES).candidates.includes(word)
  }
  expect([...offered, ...others].filter(isListed)).toEqual(offered)
  expect([...offered, ...others].filter(isCompleted)).toEqual(offered)
  // Labs that name the others must still parse.
  for (const check of others.filter((word) => checkCatalog.has(word))) expect(parseLine(`expect ${check}`, context).ok).toBe(true)
})
