/** Tests in virtual time that known-bad Raft variants fail the lab's live invariants, and only the ones that they really violate. */

import { describe, expect, test } from 'vitest'
import type { HistoryEvent } from '../../../../src/history/event-types.ts'
import { IncrementalChecker } from '../../../../src/lab/run/sampling/incremental-checker.ts'
import type { InvariantRow } from '../../../../src/protocol/display-types.ts'
import type { EndpointId, OperationResult } from '../../../../src/protocol/machine.ts'
import { SimHistoryRecorder } from '../../../../src/sim/invariants/history-recorder.ts'
import { drawSimTest } from '../../../../src/sim/simulation.ts'
import { PAPER } from '../../../modes/raft/support/live-invariants-harness.ts'
import { RaftTestCluster } from '../../../modes/raft/support/raft-test-cluster.ts'
import { dynamo, raft } from '../../../sim/simulated-modes.ts'
import { judgeOf, liveRows } from './simulated-invariants.ts'

/** The number of seeds to try. More than half of all seeds trigger the violation. */
const MAX_SEEDS = 10

/** A three-node cluster that runs client operations one at a time and records their history. */
class Asked {
  readonly cluster: RaftTestCluster
  readonly #recorder = new SimHistoryRecorder()

  constructor(bug: string) {
    this.cluster = new RaftTestCluster({ nodes: 3, bug, settings: PAPER })
  }

  ask(client: EndpointId, f: string, value: string | null, via?: EndpointId): OperationResult {
    const { cluster } = this
    const ask = { f, key: 'x', value }
    this.#recorder.invoked(client, ask, cluster.nowUs)
    const result = cluster.call(client, f, 'x', value, { timeoutMs: 2_000, ...(via === undefined ? {} : { via }) })
    this.#recorder.ended(client, ask, result, cluster.nowUs)
    return result
  }

  /** Returns the live linearizability verdict for the history so far. */
  linearizableSoFar(): Promise<InvariantRow> {
    return verdictOf(this.#recorder.history)
  }
}

async function verdictOf(history: readonly HistoryEvent[]): Promise<InvariantRow> {
  let nowMs = 0
  const live = new IncrementalChecker(
    'linearizable',
    judgeOf(() => history),
    () => nowMs,
  )
  nowMs = 60_000
  await live.poll({ path: 'history.jsonl', bytes: 1, events: history.length, upToNs: 0 })
  return live.row
}

/** Partitions the leader, changes the value through the next leader, and then reads it from the old one. */
function askTheOldLeader(bug: string): Promise<InvariantRow> {
  const asked = new Asked(bug)
  const { cluster } = asked
  const old = cluster.elect()
  asked.ask('c1', 'put', 'before', old)
  cluster.filter = ({ from, to }) =>
    cluster.ids.includes(from) && cluster.ids.includes(to) && [from, to].includes(old) ? 'drop' : 'deliver'
  const next = (): EndpointId | undefined => cluster.leaders().find((id) => id !== old)
  cluster.runUntil(() => next() !== undefined)
  expect(asked.ask('c2', 'put', 'after', next()).outcome).toBe('ok')
  asked.ask('c3', 'get', null, old)
  // A correct old leader does not answer, and a history without a successful read gets no verdict.
  expect(asked.ask('c2', 'get', null, next()).value).toBe('after')
  return asked.linearizableSoFar()
}

/** Drops the reply to an `add`, so that the client retries it. */
function loseOneAnswer(bug: string): Promise<InvariantRow> {
  const asked = new Asked(bug)
  const { cluster } = asked
  cluster.elect()
  asked.ask('c1', 'put', '1')
  let lost = 0
  cluster.filter = ({ to, message }) => (to === 'c1' && message.type === 'reply' && lost++ === 0 ? 'drop' : 'deliver')
  expect(asked.ask('c1', 'add', '1').outcome).toBe('ok')
  expect(lost).toBeGreaterThan(1)
  asked.ask('c2', 'get', null)
  return asked.linearizableSoFar()
}

describe('linearizable so far', () => {
  const name = 'linearizable so far'

  test('a stale read from a partitioned leader violates the invariant', async () => {
    expect(await askTheOldLeader('local-reads')).toEqual({
      name,
      holds: false,
      why: expect.stringMatching(
        /^Stale read of key x: c3 read the value before at .*, but c2 had already replaced it with the value after at /,
      ),
    })
    expect(await askTheOldLeader('none')).toMatchObject({ name, holds: true })
  })

  test('an add applied twice violates the invariant', async () => {
    expect(await loseOneAnswer('no-sessions')).toEqual({ name, holds: false, why: expect.stringMatching(/^Double write to key x: /) })
    expect(await loseOneAnswer('none')).toMatchObject({ name, holds: true })
  })
})

describe('under the shared faults of the simulator', () => {
  test('a node that halts rather than truncate committed entries violates the no-crash invariant', async () => {
    const ended: InvariantRow[] = []
    for (let seed = 0; seed < MAX_SEEDS && ended.length === 0; seed++) {
      const rows = await liveRows({ mode: raft, seed, bug: 'truncate-always' })
      const red = rows.filter(({ name, holds }) => name === 'no server crashes on its own' && holds === false)
      // With some seeds a different assertion fails first, so keep only the failures of this one.
      ended.push(...red.filter(({ why }) => /^cut at \d+ would remove committed entries/.test(why ?? '')))
    }
    expect(ended).toHaveLength(1)
  })

  test('correct nodes satisfy every invariant, and no invariant is vacuous', async () => {
    const several = Array.from({ length: MAX_SEEDS }, (_, seed) => seed).filter((seed) => drawSimTest(raft, seed).scenario.nodes.length > 2)
    for (const [mode, seed, count] of [...several.slice(0, 4).map((seed) => [raft, seed, 8] as const), [dynamo, 1, 7] as const]) {
      const rows = await liveRows({ mode, seed, bug: 'none' })
      expect(rows.filter(({ holds }) => holds !== true)).toEqual([])
      expect(rows).toHaveLength(count)
    }
  })
})
