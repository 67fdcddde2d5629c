import { expect, test } from 'vitest'
import { checkRwRegister } from '../../../src/checkers/maelstrom/transactions.ts'
import type { HistoryEvent } from '../../../src/history/event-types.ts'

type Step = readonly [f: 'r' | 'w', key: number, value: number | null]

/** Checks transactions that ran one after another as strict-serializable. */
function check(...transactions: (readonly [outcome: 'ok' | 'info', ...steps: Step[]])[]): ReturnType<typeof checkRwRegister> {
  const history = transactions.flatMap(([type, ...steps], process): HistoryEvent[] => {
    const request = steps.map(([f, key, value]) => [f, key, f === 'r' ? null : value])
    return [
      { process, type: 'invoke', f: 'txn', key: null, value: request, time: process },
      { process, type, f: 'txn', key: null, value: type === 'ok' ? steps : request, time: process },
    ]
  })
  return checkRwRegister(history, {
    consistencyModels: ['strict-serializable'],
    limits: { timeMs: Number.POSITIVE_INFINITY, configurations: 1 },
  })
}

test('a cycle through a transaction of unknown outcome is only a warning', () => {
  const reader = ['ok', ['r', 1, 5], ['r', 2, null]] as const
  expect(check(['ok', ['w', 1, 5], ['w', 2, 5]], reader).verdict.verdict).toBe('invalid')
  const { verdict, gaps } = check(['info', ['w', 1, 5], ['w', 2, 5]], reader)
  expect(verdict.verdict).toBe('valid')
  expect(gaps).toMatchObject([{ why: expect.stringContaining('G-single-item') }])
})

test('real time does not order the versions of a register, as in Maelstrom', () => {
  expect(check(['ok', ['w', 1, 5]], ['ok', ['w', 1, 6]], ['ok', ['r', 1, 5]]).verdict.verdict).toBe('valid')
})

test('a value that is written twice makes the verdict unknown', () => {
  expect(check(['ok', ['w', 1, 5]], ['ok', ['w', 1, 5]]).verdict).toMatchObject({
    verdict: 'unknown',
    why: expect.stringContaining('Give each write to a key its own value'),
  })
})
