/** Tests that each Dynamo invariant fires, using one scripted history per invariant that violates only that one. */
import { describe, expect, test } from 'vitest'
import type { DynamoRecord } from '../../../../src/modes/dynamo/core/node-context.ts'
import { formatMembershipHistory } from '../../../../src/modes/dynamo/ring/membership-history.ts'
import { parseDynamoOptions } from '../../../../src/modes/dynamo/settings.ts'
import { CausalityGraph } from '../../../../src/modes/dynamo/sim/causality-graph.ts'
import { DynamoInvariantChecker } from '../../../../src/modes/dynamo/sim/invariants.ts'
import { encodeDynamoRecord } from '../../../../src/modes/dynamo/storage/record-codec.ts'
import type { KeyCopy } from '../../../../src/modes/dynamo/versions/version-types.ts'
import { emptyOutput, type Input, type MachineEvent, type Message, type Send, type Stream } from '../../../../src/protocol/machine.ts'

const KEY = 'k'
const NODES = ['n1', 'n2', 'n3']
const FOUNDERS = NODES.map((node) => ({ kind: 'join', node, at: 0, by: node }) as const)

/** Builds a key's copy from versions such as `c1.1 n1:1` (operation, then actor:counter). Its clock covers those events and `seen`. */
function copyOf(versions: readonly string[], seen: Readonly<Record<string, number>> = {}): KeyCopy {
  const clock: Record<string, number> = { ...seen }
  const made = versions.map((text) => {
    const [op = '', event = ''] = text.split(' ')
    const [actor = '', n = ''] = event.split(':')
    clock[actor] = Math.max(clock[actor] ?? 0, Number(n))
    return { op, dot: { actor, n: Number(n) }, clock: {}, value: `value of ${op}`, wallMs: 0 }
  })
  return { seen: { clock, dots: [] }, versions: made }
}

const tombstone = (copy: KeyCopy): KeyCopy => ({ ...copy, versions: copy.versions.map((version) => ({ ...version, value: null })) })
const record = (copy: KeyCopy): DynamoRecord => ({ kind: 'copy', key: KEY, copy })
const hint = (home: string, copy: KeyCopy): DynamoRecord => ({ kind: 'hint', home, key: KEY, copy, sinceMs: 0 })

/** Three fake nodes observed by the invariant checker. Their writes are synced immediately unless a test says otherwise. */
function cluster(settings: Readonly<Record<string, string>> = {}, spares: readonly string[] = []) {
  const graph = new CausalityGraph()
  const monitor = new DynamoInvariantChecker({ nodes: NODES, spares, keys: [KEY] }, parseDynamoOptions({ w: '1', ...settings }), graph)
  const hints = new Map<string, Readonly<Record<string, number>>>()
  monitor.attach((node) => ({ mapDigest: 'm', history: formatMembershipHistory(FOUNDERS), hints: hints.get(node) ?? {} }))
  const written = new Map<string, number>()
  let nowUs = 0
  /** Advances time while the node takes a step every half second. */
  const live = (node: string, seconds: number): void => {
    for (let i = 0; i < 2 * seconds; i++) {
      nowUs += 500_000
      step(node, [])
    }
  }
  /** Advances time without any node taking a step. */
  const sleep = (seconds: number): void => {
    nowUs += seconds * 1_000_000
  }
  const step = (
    node: string,
    inputs: readonly Input[],
    records: readonly DynamoRecord[] = [],
    events: readonly MachineEvent[] = [],
    send: readonly Send[] = [],
  ): void => {
    const output = emptyOutput()
    output.send.push(...send)
    nowUs += 1000
    for (const one of records) {
      const stream: Stream = one.kind.startsWith('hint') ? 'bulk' : 'log'
      output.store.push({ stream, bytes: encodeDynamoRecord(one) })
      written.set(`${node} ${stream}`, (written.get(`${node} ${stream}`) ?? 0) + 1)
    }
    output.events.push(...events)
    monitor.onStep({ node, input: { nowUs, wallMs: 0, inputs }, output, status: null })
  }
  const start = (node: string, log: readonly DynamoRecord[] = [], bulk: readonly DynamoRecord[] = [], lostDisk = false): void => {
    const input: Input = { kind: 'start', log: log.map(encodeDynamoRecord), bulk: bulk.map(encodeDynamoRecord), lostDisk, incarnation: 1 }
    written.set(`${node} log`, log.length)
    written.set(`${node} bulk`, bulk.length)
    step(node, [input])
  }
  const write = (node: string, ...records: readonly DynamoRecord[]): void => step(node, [], records)
  const store = (node: string, ...records: readonly DynamoRecord[]): void => {
    write(node, ...records)
    for (const stream of ['log', 'bulk'] as const) monitor.onDurable(node, stream, written.get(`${node} ${stream}`) ?? 0)
  }
  const compact = (node: string, upTo: number, stream: Stream = 'log'): void => {
    const output = emptyOutput()
    output.compact.push({ stream, upTo })
    monitor.onStep({ node, input: { nowUs, wallMs: 0, inputs: [] }, output, status: null })
  }
  const answer = (op: string, over: readonly string[] = [], outcome: 'ok' | 'info' | 'fail' = 'ok', needed = 1): void => {
    const made = { op, key: KEY, value: `value of ${op}`, outcome, over }
    graph.add(made)
    monitor.recordResult(made, { needed, era: monitor.era })
  }
  const down = (node: string, peer: string): void => step(node, [], [], [{ type: 'peer-down', peer }])
  for (const node of NODES) start(node)
  return { monitor, graph, hints, live, sleep, start, step, write, store, compact, answer, down }
}

describe('dots and clocks', () => {
  test('detects a dot issued twice, as when a node loses its data and reuses its actor id', () => {
    const { store } = cluster()
    store('n1', record(copyOf(['c1.1 n1:1'])))
    expect(() => store('n2', record(copyOf(['c2.7 n1:1'])))).toThrow(
      /event n1:1 of the key "k" already identifies the write c1.1, but n2 uses it again for the write "c2.7"/,
    )
  })

  test('detects a copy whose causal context goes backwards', () => {
    const { store } = cluster()
    store('n1', record(copyOf(['c1.2 n1:2'], { n2: 4 })))
    expect(() => store('n1', record(copyOf(['c1.2 n1:2'], { n2: 3 })))).toThrow(/lost entries of its version vector/)
  })

  test("detects a classic vector clock that lacks its version's own dot", () => {
    const { store } = cluster({ versions: 'classic' })
    expect(() => store('n1', record(copyOf(['c1.2 n1:2'])))).toThrow(/does not include that write's event n1:2/)
  })
})

test('detects a node that records its forced removal and keeps its data', () => {
  const { monitor, store } = cluster()
  monitor.recordRemoval('n1')
  store('n1', record(copyOf(['c1.1 n1:1'])))
  const history = [...FOUNDERS, { kind: 'leave', node: 'n1', at: 1, by: 'n2' } as const]
  expect(() => store('n1', { kind: 'map', history, arriving: [] })).toThrow(/was removed, but still stores the key k/)
})

describe('no acknowledged write lost', () => {
  test('detects a copy that drops a version which none of its versions supersedes', () => {
    const { store, answer } = cluster()
    store('n1', record(copyOf(['c1.1 n1:1'])))
    answer('c1.1')
    answer('c2.1', [], 'info')
    expect(() => store('n1', record(copyOf(['c2.1 n2:1'], { n1: 1 })))).toThrow(
      /n1 lost the write c1.1 of the key k, although no newer write replaced it/,
    )
  })

  test('allows dropping a version that was in the context of a later write', () => {
    const { store, answer } = cluster()
    store('n1', record(copyOf(['c1.1 n1:1'])))
    answer('c1.1')
    answer('c2.1', ['c1.1'], 'info')
    expect(() => store('n1', record(copyOf(['c2.1 n2:1'], { n1: 1 })))).not.toThrow()
  })

  test('a dropped version is judged only once the pending write that may supersede it is answered', () => {
    const { store, answer } = cluster()
    store('n1', record(copyOf(['c1.1 n1:1'])))
    answer('c1.1')
    store('n1', record(copyOf(['c2.1 n2:1'], { n1: 1 })))
    expect(() => answer('c2.1', [])).toThrow(/n1 lost the write c1.1/)
  })

  test('allows superseding through intermediate writes, whatever their outcome', () => {
    const { store, answer } = cluster()
    store('n1', record(copyOf(['c1.1 n1:1'])))
    answer('c1.1')
    store('n1', record(copyOf(['c3.1 n3:1'], { n1: 1, n2: 1 })))
    answer('c3.1', ['c2.1'])
    expect(() => answer('c2.1', ['c1.1'], 'info')).not.toThrow()
  })

  test('detects a hint dropped before its target replica has synced it', () => {
    const { store, write, answer, down } = cluster()
    down('n1', 'n3')
    store('n2', hint('n3', copyOf(['c1.1 n1:1'])))
    answer('c1.1')
    write('n3', record(copyOf(['c1.1 n1:1'])))
    expect(() => store('n2', { kind: 'hint-gone', home: 'n3', key: KEY })).toThrow(/"c1.1" of the key "k" is no longer on any disk/)
  })

  test('a hint may be dropped if its replica just lost its disk, not if it lost it long ago or never had the write', () => {
    const letsGoAfter = (seconds: number, had = true): (() => void) => {
      const { monitor, store, answer, down, live } = cluster()
      down('n1', 'n3')
      store('n2', hint('n3', copyOf(['c1.1 n1:1'])))
      answer('c1.1')
      if (had) store('n3', record(copyOf(['c1.1 n1:1'])))
      monitor.onWipe('n3')
      live('n2', seconds)
      return () => store('n2', { kind: 'hint-gone', home: 'n3', key: KEY })
    }
    expect(letsGoAfter(1)).not.toThrow()
    expect(letsGoAfter(5)).toThrow(/"c1.1" of the key "k" is no longer on any disk/)
    expect(letsGoAfter(1, false)).toThrow(/"c1.1" of the key "k" is no longer on any disk/)
  })

  test('a fallback node that has handed off its hint counts towards the write only if the hint was synced', () => {
    const answered = (inHint: string, how: 'store' | 'write'): (() => void) => {
      const nodes = cluster()
      nodes.down('n1', 'n3')
      nodes.store('n1', record(copyOf(['c1.1 n1:1', 'c2.1 n1:2'])))
      nodes.answer('c1.1')
      nodes[how]('n2', hint('n3', copyOf([inHint])))
      nodes.store('n2', { kind: 'hint-gone', home: 'n3', key: KEY })
      return () => nodes.answer('c2.1', [], 'ok', 2)
    }
    expect(answered('c2.1 n1:2', 'store')).not.toThrow()
    expect(answered('c2.1 n1:2', 'write')).toThrow(/had it on disk: n1\)/)
    expect(answered('c1.1 n1:1', 'store')).toThrow(/had it on disk: n1\)/)
  })

  test('detects an acknowledged write that is on no disk, for a key whose tombstone was purged earlier', () => {
    const { store, answer } = cluster()
    store('n1', record(tombstone(copyOf(['c1.1 n1:1']))))
    answer('c1.1')
    store('n1', { kind: 'drop', key: KEY, reaped: null })
    expect(() => answer('c2.1')).toThrow(/"c2.1" of the key "k" was acknowledged too early: it must be on 1 of the disks first .*: none/)
  })

  test('excuses a lost write when the only disk that held it is wiped', () => {
    const { monitor, store, answer } = cluster()
    store('n1', record(copyOf(['c1.1 n1:1'])))
    answer('c1.1')
    expect(monitor.isExcused('c1.1')).toBe(false)
    monitor.onWipe('n1')
    expect(monitor.isExcused('c1.1')).toBe(true)
  })

  test('also excuses a write that a pending write had overwritten on the wiped disk', () => {
    const { monitor, store, answer } = cluster()
    store('n1', record(copyOf(['c1.1 n1:1'])))
    answer('c1.1')
    store('n1', record(copyOf(['c2.1 n1:2'])))
    monitor.onWipe('n1')
    expect(monitor.isExcused('c1.1')).toBe(true)
  })

  test('does not excuse a write after a wipe while another disk holds it', () => {
    const { monitor, store, answer } = cluster()
    for (const node of ['n1', 'n2']) store(node, record(copyOf(['c1.1 n1:1'])))
    answer('c1.1')
    monitor.onWipe('n1')
    expect(monitor.isExcused('c1.1')).toBe(false)
  })

  test('a crash excuses an unsynced write only with durability=buffered', () => {
    for (const durability of ['buffered', 'all']) {
      const { monitor, answer } = cluster({ durability }, [])
      if (durability === 'all') {
        expect(() => answer('c1.1')).toThrow(/acknowledged too early: it must be on 1 of the disks first .*: none/)
        continue
      }
      answer('c1.1')
      monitor.onCrash('n1')
      expect(monitor.isExcused('c1.1')).toBe(true)
    }
  })
})

describe('disks', () => {
  test('detects an acknowledgement that claims more durable replicas than have synced the write', () => {
    const { store, write, answer } = cluster()
    store('n1', record(copyOf(['c1.1 n1:1'])))
    write('n2', record(copyOf(['c1.1 n1:1'])))
    expect(() => answer('c1.1', [], 'ok', 2)).toThrow(/acknowledged too early: it must be on 2 of the disks first .*had it on disk: n1\)/)
  })

  test('detects synced records that are missing after a restart', () => {
    const { store, start } = cluster()
    store('n1', record(copyOf(['c1.1 n1:1'])))
    expect(() => start('n1')).toThrow(/n1 found 0 log records after its restart, but it had synced 1 to disk, so records were lost/)
  })

  test('detects a compaction that drops live records before they are rewritten and synced', () => {
    const copy = copyOf(['c1.1 n1:1'])
    const made = (op: string): DynamoRecord => ({ kind: 'made', writes: [[KEY, [[op, 'n1', 1, 0, {}]]]] })
    const needed: readonly (readonly [DynamoRecord, DynamoRecord, RegExp])[] = [
      [record(copy), record(copy), /the copy of the key "k"/],
      [{ kind: 'drop', key: KEY, reaped: copy }, { kind: 'reaped', key: KEY, copy }, /the purged tombstone of the key "k"/],
      [{ kind: 'map', history: [], arriving: [] }, { kind: 'map', history: [], arriving: [] }, /the map/],
      [made('c1.1'), made('c1.1'), /its record of the write c1.1 of the key "k"/],
    ]
    for (const [old, again, lost] of needed) {
      // A spare node means that the replica set may change, so the checker does not count a purged tombstone as a violation.
      const [gone, written, synced] = [cluster({}, ['n4']), cluster({}, ['n4']), cluster({}, ['n4'])]
      for (const { store } of [gone, written, synced]) store('n1', old)
      expect(() => gone.compact('n1', 1)).toThrow(lost)
      written.write('n1', again)
      expect(() => written.compact('n1', 1)).toThrow(lost)
      synced.store('n1', again)
      expect(() => synced.compact('n1', 1)).not.toThrow()
    }
  })

  test('detects a node that forgets its hints across a restart', () => {
    const { store, start, down, hints } = cluster()
    down('n1', 'n3')
    const kept = hint('n3', copyOf(['c1.1 n1:1']))
    store('n2', kept)
    hints.set('n2', { n3: 1 })
    expect(() => start('n2', [], [kept])).not.toThrow()
    hints.set('n2', {})
    expect(() => start('n2', [], [kept])).toThrow(/n2 has 1 hints on its disk, but recovered 0/)
  })

  test('a node that learns of its removal in the step of its restart may delete its hints', () => {
    const { monitor, store, step, down } = cluster()
    down('n1', 'n3')
    const kept = hint('n3', copyOf(['c1.1 n1:1']))
    store('n2', kept)
    monitor.recordRemoval('n2')
    const restart: Input = { kind: 'start', log: [], bulk: [encodeDynamoRecord(kept)], lostDisk: false, incarnation: 2 }
    expect(() => step('n2', [restart], [{ kind: 'hint-gone', home: 'n3', key: KEY }], [{ type: 'removed' }])).not.toThrow()
  })

  test('detects a transfer source that deletes a key before the new replica has it', () => {
    const { store, answer } = cluster({ n: '1' }, ['n4'])
    const history = [...NODES, 'n4'].map((node) => ({ kind: 'join', node, at: node === 'n4' ? 1 : 0, by: node }))
    store('n1', { kind: 'map', history, arriving: [] })
    store('n1', record(copyOf(['c1.1 n1:1'])))
    answer('c1.1')
    expect(() => store('n1', { kind: 'drop', key: KEY, reaped: null })).toThrow(
      /before its replica n\d had the write "c1.1"|no longer on any disk/,
    )
  })

  test('a source may drop a write that its only replica lost in a wipe, but not one that the replica never had', () => {
    for (const had of [true, false]) {
      const { monitor, store, answer } = cluster()
      const history = [
        ...NODES.map((node) => ({ kind: 'join', node, at: 0, by: node })),
        ...['n2', 'n3'].map((node) => ({ kind: 'leave', node, at: 1, by: node })),
      ]
      store('n2', { kind: 'map', history, arriving: [] }, record(copyOf(['c1.1 n2:1'])))
      if (had) store('n1', record(copyOf(['c1.1 n2:1'])))
      answer('c1.1')
      monitor.onWipe('n1')
      const drop = (): void => store('n2', { kind: 'drop', key: KEY, reaped: null })
      if (had) expect(drop).not.toThrow()
      else expect(drop).toThrow(/"c1.1" of the key "k" is no longer on any disk/)
    }
  })

  test("a source may rely on a wiped replica's confirmation for a limited time, not counting pauses", () => {
    const dropsAfter = (wait: (made: ReturnType<typeof cluster>) => void): (() => void) => {
      const made = cluster()
      const history = [
        ...NODES.map((node) => ({ kind: 'join', node, at: 0, by: node })),
        ...['n2', 'n3'].map((node) => ({ kind: 'leave', node, at: 1, by: node })),
      ]
      made.store('n2', { kind: 'map', history, arriving: [] }, record(copyOf(['c1.1 n2:1'])))
      made.store('n1', record(copyOf(['c1.1 n2:1'])))
      made.answer('c1.1')
      made.monitor.onWipe('n1')
      wait(made)
      return () => made.store('n2', { kind: 'drop', key: KEY, reaped: null })
    }
    expect(dropsAfter(({ live }) => live('n2', 15))).not.toThrow()
    expect(dropsAfter(({ sleep }) => sleep(60))).not.toThrow()
    expect(dropsAfter(({ live }) => live('n2', 25))).toThrow(
      'n2 dropped the key "k" before its replica n1 had the write "c1.1" on its disk',
    )
  })

  test('a purged tombstone does not count as a lost write', () => {
    const { monitor, store, answer } = cluster()
    store('n1', record(tombstone(copyOf(['c1.1 n1:1']))))
    answer('c1.1')
    store('n1', { kind: 'drop', key: KEY, reaped: null })
    expect(monitor.wasPurged('c1.1')).toBe(true)
  })
})

describe('siblings and hints', () => {
  test('detects siblings where one was in the context of the other', () => {
    const { store, answer } = cluster()
    answer('c1.1', [], 'info')
    answer('c2.1', ['c1.1'], 'info')
    expect(() => store('n1', record(copyOf(['c1.1 n1:1', 'c2.1 n2:1'])))).toThrow(
      /n1 keeps the write c1.1 of the key k as a sibling, although the newer write c2.1 should have replaced it/,
    )
  })

  test('allows a duplicate of a retried write as a sibling of the write that superseded the original', () => {
    const { store, answer } = cluster()
    answer('c1.1', [], 'info')
    answer('c2.1', ['c1.1'], 'info')
    store('n3', record(copyOf(['c1.1 n3:1'])))
    expect(() => store('n1', record(copyOf(['c1.1 n1:1', 'c2.1 n2:1'])))).not.toThrow()
  })

  test('detects a fallback node that omits its hint from a read reply', () => {
    const { monitor, step, store, answer, down } = cluster()
    down('n1', 'n3')
    store('n2', hint('n3', copyOf(['c1.1 n1:1'])))
    answer('c1.1')
    const ask = (id: string, copy: KeyCopy | null, ...records: readonly DynamoRecord[]): void => {
      monitor.onSend('n1', 'n2', { type: 'read', key: KEY, id })
      step('n2', [], records, [], [{ to: 'n1', message: { type: 'copy', copy, arriving: null, re: id } as Message }])
    }
    expect(() => ask('q1', copyOf(['c1.1 n1:1']))).not.toThrow()
    expect(() => ask('q2', null)).toThrow(/n2 answered a read of the key "k" with nothing, although it stores the write c1.1/)
    // The answer need not include a hint written in the same step: the write may follow the answer, which may be sent much later.
    answer('c2.1', ['c1.1'], 'info')
    expect(() => ask('q3', copyOf(['c1.1 n1:1']), hint('n3', copyOf(['c2.1 n1:2'])))).not.toThrow()
  })

  test('allows a hint for a replica that answered late and may have been suspected', () => {
    for (const [waitedMs, late] of [[60, true] as const, [5, false] as const]) {
      const { monitor, step, store } = cluster()
      monitor.onSend('n1', 'n3', { type: 'replicate', key: KEY, id: 'q1' })
      for (let ms = 0; ms < waitedMs; ms++) step('n1', [])
      step('n1', [{ kind: 'message', from: 'n3', message: { type: 'replicated', re: 'q1' } }])
      const keeps = (): void => store('n2', hint('n3', copyOf(['c1.1 n1:1'])))
      if (late) expect(keeps).not.toThrow()
      else expect(keeps).toThrow(/for n3, which no node considers down/)
    }
  })

  test('detects a hint for a replica that no node suspects, or for the holder itself', () => {
    const { store } = cluster()
    expect(() => store('n2', hint('n3', copyOf(['c1.1 n1:1'])))).toThrow(/for n3, which no node considers down/)
    expect(() => store('n3', hint('n3', copyOf(['c1.1 n1:1'])))).toThrow(/a hint of the key "k" for itself/)
  })
})

test('a tombstone may be purged only after every replica has stored it', () => {
  const deleted = tombstone(copyOf(['c1.1 n1:1']))
  const reapAfter = (homes: readonly string[]) => (): void => {
    const { store } = cluster()
    for (const home of homes) store(home, record(deleted))
    store('n1', { kind: 'drop', key: KEY, reaped: deleted })
  }
  expect(reapAfter(['n1', 'n2'])).toThrow('n1 purged the tombstone c1.1 of the key "k", but the replica n3 never received that delete')
  expect(reapAfter(NODES)).not.toThrow()
})
