/** Tests the cluster commands of sharded mode that are refused before any server is started or contacted. */

import { expect, test } from 'vitest'
import { executeModeCommand } from '../../../src/lab/commands/mode-commands.ts'
import type { CommandScope } from '../../../src/lab/context/command-context.ts'
import { parseLab } from '../../../src/language/lab-file/lab-file-parser.ts'
import { sharded } from '../../../src/modes/sharded/mode.ts'
import { nodeIds } from '../../../src/protocol/endpoint-ids.ts'
import { findModeCommand } from '../../../src/protocol/mode-commands.ts'
import { KeyedMutex } from '../../../src/util/io/mutexes.ts'

/** The cluster has no processes and no clients, so a command that gets past its guards throws. */
function order(nodes: number, word: string, ...about: string[]): Promise<unknown> {
  const run = { mode: sharded, settings: {}, turns: new KeyedMutex(), cluster: { ids: nodeIds(nodes) } }
  const typed = { values: Object.fromEntries(about.entries()), nodes: {} }
  return executeModeCommand({ run } as unknown as CommandScope, { name: 'mode-command', kind: 'administration', word, typed, options: {} })
}

test.each([
  ['split', 'p0', ''],
  ['split', 'p0', 'k'.repeat(129)],
  ['move', '', 'g1'],
  ['merge', 'p0', ''],
  ['drain', ''],
  ['grow', 'g'.repeat(129)],
])('%s with an argument that the controller would ignore is refused', async (word, ...about) => {
  expect(await order(6, word, ...about)).toMatchObject({ status: 'fail', code: 'refused' })
})

test('a group that would exceed the server limit is not started', async () => {
  await expect(order(126, 'grow', 'g43')).rejects.toThrow('that would make 129 servers, but a cluster can have at most 128')
})

test('only the next group, or an incomplete one, needs new servers', () => {
  const grow = findModeCommand(sharded, 'administration', 'grow')
  const needed = (group: string, nodes: number): string | undefined => grow?.nodesToStart?.(group, nodeIds(nodes), {}).join(' ')
  expect([needed('g2', 6), needed('g3', 6), needed('g4', 6), needed('g0', 6), needed('g3', 7)]).toEqual(['', 'n7 n8 n9', '', '', 'n8 n9'])
})

test('a lab file may name the servers that add has started, and no others', () => {
  const isRead = (...lines: string[]): boolean => {
    const text = ['---', 'mode: sharded', '---', '```lab', ...lines.map((line) => `> ${line}`), '```'].join('\n')
    return parseLab(text, 'a.md', { modes: [sharded] }).ok
  }
  expect([isRead('kill n7'), isRead('add g3', 'kill n9'), isRead('add g3', 'kill n10')]).toEqual([false, true, false])
  const small = ['reset nodes=2 replicas=1', 'add g3', 'add g4']
  expect([isRead(...small, 'kill n4'), isRead(...small, 'kill n5')]).toEqual([true, false])
})
