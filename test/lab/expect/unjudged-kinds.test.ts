/** Tests that every operation of every mode is judged by a final check, or is declared to be out of scope with a reason. */
import { expect, test } from 'vitest'
import { EventColumns } from '../../../src/history/event-columns.ts'
import { accountFor, describeOutOfScope, judgeScope } from '../../../src/lab/checks/unjudged-kinds.ts'
import { TRANSACTION_CONTROLS, WHOLE_TRANSACTIONS } from '../../../src/models/transactions.ts'
import { loadMode } from '../../../src/modes/load-mode.ts'
import { MODE_NAMES } from '../../../src/modes/mode-table.ts'
import { raft } from '../../../src/modes/raft/mode.ts'
import type { Mode } from '../../../src/protocol/mode.ts'

function unaccounted(mode: Mode): string[] {
  const transactional = mode.data?.transactions === undefined ? [] : [...TRANSACTION_CONTROLS, ...WHOLE_TRANSACTIONS]
  const offered = [
    ...mode.operations,
    ...(mode.commands ?? []).flatMap(({ name, kind }) => (kind === 'operation' ? name : [])),
    ...transactional,
  ]
  return offered.filter((f) => accountFor(mode, f) === 'unaccounted')
}

function historyOf(...names: string[]): EventColumns {
  const history = new EventColumns()
  for (const [at, f] of names.entries()) history.push({ process: at, type: 'invoke', f, key: 'a', value: null, time: at, client: 'c1' })
  return history
}

test.each(MODE_NAMES)('%s mode accounts for every operation that it offers', async (name) => {
  expect(unaccounted(await loadMode(name))).toEqual([])
})

test('a new operation is unaccounted for, and so is one whose check is not a final check', () => {
  expect(unaccounted({ ...raft, operations: [...raft.operations, 'swap'] })).toEqual(['swap'])
  expect(unaccounted({ ...raft, checks: ['linearizable', 'queue'] })).toEqual(expect.arrayContaining(['lock', 'unlock']))
})

test('a history with an operation that no final check judges is unknown', () => {
  const sets: Mode = { ...raft, checks: ['set'] }
  expect(judgeScope(sets, historyOf('append', 'get'))).toBeNull()
  expect(judgeScope(sets, historyOf('append', 'add', 'add'))).toMatchObject({
    verdict: 'unknown',
    why: 'no check of raft mode covers 2 operations (add)',
  })
})

test('an operation that is declared out of scope is reported with its reason', async () => {
  const jobs = await loadMode('jobs')
  expect(judgeScope(jobs, historyOf('job'))).toBeNull()
  expect(describeOutOfScope(jobs, historyOf('job'))).toEqual([expect.stringMatching(/^1 operation \(job\): jobs store no data/)])
})
