import { expect, test } from 'vitest'
import { commandsOf } from '../../src/language/commands/command-table.ts'
import { modes } from '../../src/modes/core-modes.ts'
import { loadMode } from '../../src/modes/load-mode.ts'
import { MODE_NAMES, modeTable } from '../../src/modes/mode-table.ts'
import type { Mode } from '../../src/protocol/mode.ts'

const commandNames = (mode: Mode): string[] => commandsOf(mode).map(({ name }) => name)

test('the core modes are those that the table calls so', () => {
  expect([...modes.keys()]).toEqual(modeTable.filter(({ kind }) => kind === 'core').map(({ name }) => name))
})

test.each(MODE_NAMES)('%s loads under its name', async (name) => {
  expect((await loadMode(name)).name).toBe(name)
})

test("postgres mode's shared commands are exactly those that it has in common with sharded mode alone", async () => {
  const [postgres, sharded, raft] = [await loadMode('postgres'), await loadMode('sharded'), await loadMode('raft')]
  const shared = commandNames(postgres).filter((name) => commandNames(sharded).includes(name) && !commandNames(raft).includes(name))
  const declared = modeTable.flatMap(({ name, sharedCommands }) => (sharedCommands ? [[name, sharedCommands.toSorted()]] : []))
  expect(declared).toEqual([['postgres', shared.toSorted()]])
})
