/** Tests that admin operations such as `promote n2` are recorded in the history but ignored by the data checkers. */
import { describe, expect, it } from 'vitest'
import { formatCompletion } from '../../src/checkers/explain/verdict-format.ts'
import { rejectUnsupportedOperations } from '../../src/checkers/history-files/supported-operations.ts'
import { checkers } from '../../src/checkers/registry.ts'
import type { HistoryEvent } from '../../src/history/event-types.ts'
import { unreadKeys, writtenKeys } from '../../src/lab/checks/final-read-keys.ts'
import { columnsOf } from '../history/event-columns-builder.ts'
import { script } from './history-dsl.ts'

const LIMITS = { timeMs: Number.POSITIVE_INFINITY, configurations: 100_000 }
const DATA = ['c1 put Oslo @ 0-10', 'c1 get -> Oslo @ 20-30', 'c1 get -> Oslo @ 50-60']

/** Marks `promote` as a cluster operation. Each mode chooses its own names for these, so the name alone does not identify one. */
function asCluster(event: HistoryEvent): HistoryEvent {
  return event.f === 'promote' ? { ...event, about: 'cluster' } : event
}

const history = script([...DATA, 'c2:n2 promote @ 5-40', 'c3:n3 promote @ 45-'].join('\n')).map(asCluster)
const without = script(DATA.join('\n'))

describe('a cluster admin operation', () => {
  it.each([...checkers.keys()])('does not change the verdict of %s', (name) => {
    const checker = checkers.get(name)
    const judge = (events: readonly HistoryEvent[]) => {
      const scene = { atNs: 5e9, settings: {}, delays: { sinceMs: 0, samplesMs: [] } }
      const verdict = checker?.check(events, LIMITS, [], scene)
      return { ...verdict, witness: verdict?.witness.length }
    }
    expect(judge(history)).toEqual(judge(without))
  })

  it('adds no written or unread key', () => {
    expect(writtenKeys(columnsOf(history))).toEqual(['x'])
    expect(unreadKeys(columnsOf(history))).toEqual([])
  })

  it("is formatted as ok, not as a key's value", () => {
    const answers = history.filter(({ about, type }) => about === 'cluster' && type === 'ok')
    expect(answers.map(formatCompletion)).toEqual(['ok'])
  })

  it('does not cause a history file to be rejected', () => {
    expect(() => rejectUnsupportedOperations(history, 'kv')).not.toThrow()
    expect(() =>
      rejectUnsupportedOperations(
        history.map(({ about: _, ...event }) => event),
        'kv',
      ),
    ).toThrow('kv does not support the operation "promote"')
  })
})
