/** No check passes a history in which the system answered nothing, as with a wrong port. */
import { Readable } from 'node:stream'
import { describe, expect, test } from 'vitest'
import { checkHistoryBytes } from '../../src/checkers/history-files/check-file.ts'
import { historyModelNames } from '../../src/checkers/history-files/checkers-by-model.ts'
import { checkers } from '../../src/checkers/registry.ts'
import { BadHistory } from '../../src/history/bad-history-error.ts'
import type { HistoryEvent } from '../../src/history/event-types.ts'

type Request = readonly [f: string, key: string | null, value: unknown]
type Ending = Pick<HistoryEvent, 'type' | 'error' | 'was'>

const LIMITS = { timeMs: 60_000, configurations: 1_000 }
const CAS: Request = ['cas', 'x', ['1', '2']]
// biome-ignore format: one workload a line
const WORKLOADS: readonly (readonly Request[])[] = [
  [['put', 'x', '1'], ['get', 'x', null], CAS],
  [['add', 'x', '1'], ['append', 'y', 'a;'], ['get', 'x', null]],
  [['write', null, 1], ['read', null, null]],
  [['acquire', null, null], ['release', null, null]],
  [['add', null, 1], ['read', null, null]],
  [['enqueue', null, 1], ['dequeue', null, null]],
  [['push', 'q', 'a'], ['take', 'q', '1s'], ['queue', 'q', null]],
  [['lock', 'l', '1s'], ['unlock', 'l', null], ['holder', 'l', null]],
  [['watch', 'k', '1s'], ['put', 'k', '1']],
  [['transfer', null, { from: 0, to: 1, amount: 1 }], ['read', null, null]],
  [['txn', null, [['append', 1, 1], ['r', 1, null]]]],
  [['txn', null, [['w', 1, 1], ['r', 1, null]]]],
]
const UNANSWERED: readonly Ending[] = [{ type: 'fail', error: 'connection refused' }, { type: 'info' }]
const HISTORIES = WORKLOADS.flatMap((requests) => UNANSWERED.map((ending) => historyOf(requests, ending)))

function historyOf(requests: readonly Request[], ending: Ending): HistoryEvent[] {
  return requests.flatMap(([f, key, value], process) => {
    const invoke = { process, client: `c${process}`, f, key, value, type: 'invoke', time: 10 * process } as HistoryEvent
    return [invoke, { ...invoke, ...ending, time: invoke.time + 1 }]
  })
}

async function verdictOfFile(history: readonly HistoryEvent[], model: string): Promise<string> {
  const lines = history.map((event) => `${JSON.stringify(event)}\n`)
  return (await checkHistoryBytes(Readable.from(lines), 'history.jsonl', model, LIMITS)).verdict
}

/** A check refuses the workloads of other models, and those are left out. */
async function verdictsOf(judge: (history: readonly HistoryEvent[]) => string | Promise<string>): Promise<string[]> {
  const verdicts = new Set<string>()
  for (const history of HISTORIES) {
    try {
      verdicts.add(await judge(history))
    } catch (error) {
      if (!(error instanceof BadHistory)) throw error
    }
  }
  return [...verdicts]
}

const verdictWithoutAnswers = (name: string): string => (name === 'available' ? 'invalid' : 'unknown')

describe('a history without an answer', () => {
  test.each(historyModelNames)('does not pass the model %s', async (model) => {
    expect(await verdictsOf((history) => verdictOfFile(history, model))).toEqual([verdictWithoutAnswers(model)])
  })

  test.each([...checkers])('does not pass the check %s', async (name, checker) => {
    expect(await verdictsOf((history) => checker.check(history, LIMITS, []).verdict)).toEqual([verdictWithoutAnswers(name)])
  })
})

test.each<[string, Ending]>([
  ['cas-register', { type: 'fail' }],
  ['cas-register-strict', { type: 'fail' }],
  ['kv', { type: 'fail', error: 'differs' }],
  ['kv', { type: 'fail', error: 'no such key', was: null }],
])('a refused cas is an answer for %s: %o', async (model, ending) => {
  expect(await verdictOfFile(historyOf([CAS], ending), model)).toBe('valid')
})
