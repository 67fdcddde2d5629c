/** Tests a group's replicated transaction state by applying log entries to it directly. */
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { KvStore } from '../../../src/models/kv-store.ts'
import { TRANSACTION_STEP } from '../../../src/models/operations.ts'
import { decodeSections, encodeSections } from '../../../src/models/snapshot-encoding.ts'
import { ShardStateMachine } from '../../../src/modes/sharded/group/shard-state-machine.ts'
import {
  type BufferedWrite,
  type PrepareRequest,
  parseTransactionRequest,
  type TransactionRef,
} from '../../../src/modes/sharded/transactions/messages.ts'
import type { TransactionCommand } from '../../../src/modes/sharded/transactions/state/commands.ts'
import { DecisionTable } from '../../../src/modes/sharded/transactions/state/decision-table.ts'
import { findVeto } from '../../../src/modes/sharded/transactions/state/participant-rules.ts'
import { MAX_UNUSED_VERSIONS_SIZE, type TransactionState } from '../../../src/modes/sharded/transactions/state/transaction-state.ts'
import { quickOr } from '../../quick-tier.ts'
import { Group, HIGH, LOW } from './in-memory-groups.ts'

const OLD: TransactionRef = { id: 'c1.x.1', age: 1 }
const YOUNG: TransactionRef = { id: 'c2.x.1', age: 2 }

function prepareRequest(txn: TransactionRef, writes: readonly BufferedWrite[], extra: Partial<PrepareRequest> = {}): PrepareRequest {
  const plan = { coordinator: 'g2', participants: ['g1', 'g2'], isolation: 'serializable' } as const
  return { type: 'txn-prepare', txn, plan, locked: [], writes, ...extra }
}

class Participant {
  readonly group: Group
  state: TransactionState = new ShardStateMachine(new KvStore(), 'range', 'none').transactions

  constructor(shard = LOW) {
    this.group = new Group((keys) => {
      const shards = new ShardStateMachine(keys, 'range', 'none')
      this.state = shards.transactions
      return shards
    })
    this.group.order('open', { ...shard, version: 1 })
  }

  log({ kind, ...details }: TransactionCommand): void {
    this.group.apply({ f: TRANSACTION_STEP, key: kind, value: JSON.stringify(details) })
  }

  /** Applies a plain put, or a delete if the value is null, and returns its status. */
  write(key: string, value: string | null, atMs: number): string {
    return this.group.stores.apply({ client: 'c9', session: 1, f: value === null ? 'del' : 'put', key, value, atMs }, null).status
  }

  lock(txn: TransactionRef, key: string): void {
    this.log({ kind: 'lock', txn, key, mode: 'shared' })
  }

  prepare(txn: TransactionRef, writes: readonly BufferedWrite[]): void {
    this.log({ kind: 'prepare', request: prepareRequest(txn, writes), wallUs: 0 })
  }

  get holders(): string[] {
    return this.state.holders.map(({ id }) => id)
  }

  get snapshot(): Uint8Array[] {
    return [...encodeSections(this.group.stores.snapshot())]
  }

  valueAt(key: string, timestamp: number): string | null | undefined {
    return this.state.versions.at(key, timestamp)?.value
  }
}

describe('locks', () => {
  test('an older writer aborts a younger reader, which then cannot prepare', () => {
    const g = new Participant()
    g.lock(YOUNG, 'a')
    g.prepare(OLD, [['a', '1']])
    expect(g.holders).toEqual([OLD.id])
    expect(findVeto(g.state, prepareRequest(YOUNG, [], { locked: ['a'] }))).toBe('wounded')
  })

  test('a younger writer gets no lock while an older reader has one', () => {
    const g = new Participant()
    g.lock(OLD, 'a')
    g.prepare(YOUNG, [['a', '1']])
    expect(g.holders).toEqual([OLD.id])
  })

  test('neither an older transaction nor a release ends a prepared one', () => {
    const g = new Participant()
    g.prepare(YOUNG, [['a', '1']])
    g.lock(OLD, 'a')
    g.log({ kind: 'release', id: YOUNG.id, reason: 'expired' })
    expect(g.holders).toEqual([YOUNG.id])
  })

  test("a client's next attempt frees the locks of its last, and a late request cannot take them again", () => {
    const g = new Participant()
    g.lock(OLD, 'a')
    g.lock({ id: 'c1.x.2', age: 9 }, 'b')
    g.prepare(OLD, [['b', '1']])
    expect(g.holders).toEqual(['c1.x.2'])
  })

  test('a plain write waits for any lock, and a plain read only for a prepared write', () => {
    const g = new Participant()
    g.lock(OLD, 'a')
    expect([g.write('a', '0', 1), g.group.get('a').status]).toEqual(['locked', 'ok'])
    g.prepare(OLD, [['a', '1']])
    expect([g.group.get('a').status, g.group.get('b').status]).toEqual(['locked', 'ok'])
    g.log({ kind: 'finish', id: OLD.id, outcome: 5_000 })
    expect([g.group.get('a').value, g.write('a', '2', 1), g.state.floor]).toEqual(['1', 'ok', 5_001])
  })
})

describe('versions', () => {
  test('the first committer wins at snapshot isolation, also against a plain write', () => {
    const g = new Participant()
    g.write('a', '1', 2)
    const vetoAt = (snapshot: number) => findVeto(g.state, prepareRequest(OLD, [['a', '2']], { snapshot }))
    expect([vetoAt(1_999), vetoAt(2_000)]).toEqual(['conflict', null])
  })

  test.each<[string, BufferedWrite]>([
    ['conflict', ['a', '2']],
    ['moved', ['z', '2']],
    ['too-large', ['k'.repeat(2_000), '2']],
  ])('one write that is refused as %s vetoes the transaction, wherever it stands among sound ones', (reason, bad) => {
    const g = new Participant()
    g.write('a', '1', 2)
    const sound: BufferedWrite[] = [
      ['b', '1'],
      ['c', null],
    ]
    const vetoOf = (writes: readonly BufferedWrite[]) => findVeto(g.state, prepareRequest(OLD, writes, { snapshot: 1_999 }))
    expect(vetoOf(sound)).toBeNull()
    for (const at of [0, 1, 2]) expect(vetoOf(sound.toSpliced(at, 0, bad))).toBe(reason)
  })

  test('more old versions are kept from a transaction on, until the group is found unused', () => {
    const g = new Participant()
    g.lock(OLD, 'b')
    for (let i = 1; i <= 3_000; i++) g.write('a', 'x'.repeat(99), i)
    g.log({ kind: 'collect', before: 0, isUnused: false })
    expect(g.state.versions.oldCount).toBeGreaterThanOrEqual(2_999)
    g.log({ kind: 'collect', before: 0, isUnused: true })
    expect(g.state.versions.oldCount).toBe(MAX_UNUSED_VERSIONS_SIZE / 200)
  })

  test('a collected version is reported as missing, also once its deleted key is forgotten', () => {
    const g = new Participant()
    g.write('a', '1', 1)
    g.write('a', null, 2)
    expect([999, 1_000, 2_000].map((at) => g.valueAt('a', at))).toEqual([null, '1', null])
    g.log({ kind: 'collect', before: 3_000, isUnused: false })
    expect([1_000, 2_000].map((at) => g.valueAt('a', at))).toEqual([undefined, null])
    expect([...g.state.versions.rows()]).toEqual([])
  })

  test('plain writes alone keep a bounded number of old versions', () => {
    const g = new Participant()
    for (let i = 1; i <= 3_000; i++) g.write('a', 'x'.repeat(99), i)
    expect(g.state.versions.oldCount).toBe(MAX_UNUSED_VERSIONS_SIZE / 200)
  })

  test('entries without a time, from older logs, leave the snapshot and a migrating shard in their old format', () => {
    const g = new Participant()
    g.write('a', '1', 0)
    g.group.order('freeze', { ...LOW, version: 2 })
    expect(g.group.pieces({ ...LOW, version: 2 }).map(({ text }) => text)).toEqual(['{"rows":[["a","1"]],"done":[]}'])
    expect([...g.state.snapshot()]).toEqual([])
  })
})

describe('a shard that moves', () => {
  test('aborts unprepared holders, grants no new locks, and waits for the prepared ones', () => {
    const g = new Participant()
    g.lock(YOUNG, 'b')
    g.prepare(OLD, [['a', '1']])
    expect(g.group.order('freeze', { ...LOW, version: 2 }).status).toBe('locked')
    g.lock({ id: 'c3.x.1', age: 3 }, 'c')
    expect([g.holders, g.write('c', '1', 1)]).toEqual([[OLD.id], 'ok'])
    g.log({ kind: 'finish', id: OLD.id, outcome: 7_000 })
    expect(g.group.order('freeze', { ...LOW, version: 2 })).toEqual({ status: 'ok', value: '2' })
  })

  test('stays closed to new locks after a delayed duplicate of the claim of its controller', () => {
    const g = new Participant()
    const claim = { ...LOW, id: '*', version: 1_000_000, by: 'a' }
    g.prepare(OLD, [['a', '1']])
    g.group.order('claim', claim)
    expect(g.group.order('freeze', { ...LOW, version: 1_000_001 }).status).toBe('locked')
    g.group.order('claim', claim)
    g.lock(YOUNG, 'b')
    expect(g.holders).toEqual([OLD.id])
  })

  test('takes its versions and the floor along', () => {
    const [source, target] = [new Participant(), new Participant(HIGH)]
    source.write('a', '1', 1)
    source.write('a', '2', 2)
    source.log({ kind: 'raise-floor', timestamp: 9_000 })
    source.group.move(LOW, target.group, 2)
    target.write('a', '3', 3)
    expect([1_000, 9_000, 9_001].map((at) => target.valueAt('a', at))).toEqual(['1', '2', '3'])
    expect(source.state.versions.oldCount).toBe(0)
  })

  test('gets its versions back if a recovering controller reopens it', () => {
    const g = new Participant()
    g.write('a', '1', 1)
    g.write('a', '2', 2)
    g.group.order('freeze', { ...LOW, version: 2 })
    g.group.order('thaw', { ...LOW, version: 3 })
    expect(g.valueAt('a', 1_500)).toBe('1')
  })
})

test('the first decision counts, also after it is forgotten', () => {
  const table = new DecisionTable()
  const decide = (outcome: number | 'wounded'): boolean =>
    table.apply({ kind: 'decide', decision: { id: OLD.id, outcome, participants: ['g1'], needsCommitWait: false, isHeld: false } })
  expect([decide(5), decide('wounded')]).toEqual([true, false])
  table.apply({ kind: 'forget', ids: [OLD.id] })
  expect([decide('wounded'), table.outcomeOf(OLD.id), table.unconfirmed.size]).toEqual([false, 5, 0])
})

test('a replica restored from a snapshot at any point ends in the same state as one that applied every entry', async () => {
  const step = fc.record({ kind: fc.nat(7), client: fc.nat(2), attempt: fc.nat(3), key: fc.constantFrom('a', 'b', 'c') })
  const property = fc.property(fc.array(step, { minLength: 10, maxLength: 30 }), fc.nat(9), (steps, restoreAt) => {
    const [original, restored] = [new Participant(), new Participant()]
    for (const [i, { kind, client, attempt, key }] of steps.entries()) {
      if (i === 2 * restoreAt) restored.group.stores.restore(decodeSections(restored.snapshot))
      const txn = { id: `c${client}.x.${attempt}`, age: client }
      for (const g of [original, restored]) {
        if (kind <= 1) g.write(key, kind === 0 ? null : String(i), i + 1)
        else if (kind === 2) g.lock(txn, key)
        else if (kind === 3) g.prepare(txn, [[key, String(i)]])
        else if (kind === 4) g.log({ kind: 'finish', id: g.holders[0] ?? txn.id, outcome: g.state.floor + 1 })
        else if (kind === 5) g.log({ kind: 'collect', before: (i - 3) * 1_000, isUnused: false })
        else g.group.order(kind === 6 ? 'freeze' : 'thaw', { ...LOW, version: i + 2 })
      }
    }
    expect(restored.snapshot.join()).toBe(original.snapshot.join())
  })
  await fc.assert(property, { numRuns: quickOr(25, 150) })
})

test('a request with any field replaced by arbitrary data is rejected, or is safe to vote on', async () => {
  const valid = prepareRequest(OLD, [['a', '1']])
  const { state } = new Participant()
  expect(parseTransactionRequest(valid)).toEqual(valid)
  const property = fc.property(fc.constantFrom('txn', 'plan', 'locked', 'writes', 'snapshot'), fc.jsonValue(), (field, value) => {
    const request = parseTransactionRequest({ ...valid, [field]: value })
    if (request?.type === 'txn-prepare') expect(() => findVeto(state, request)).not.toThrow()
  })
  await fc.assert(property, { numRuns: 200 })
})
