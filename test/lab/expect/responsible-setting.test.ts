import { expect, it } from 'vitest'
import type { Verdict } from '../../../src/checkers/checker.ts'
import type { HistoryEvent } from '../../../src/history/event-types.ts'
import { type CheckedRun, withResponsible } from '../../../src/lab/run/checking/responsible-setting.ts'
import { RunTimeline } from '../../../src/lab/run/recording/run-timeline.ts'
import { dynamo } from '../../../src/modes/dynamo/mode.ts'
import { loadMode } from '../../../src/modes/load-mode.ts'
import { primary } from '../../../src/modes/primary/mode.ts'
import { raft } from '../../../src/modes/raft/mode.ts'
import type { Mode, Settings } from '../../../src/protocol/mode.ts'

const SECOND = 1e9

function operation(process: number, f: string, value: string, node: string, lineage: HistoryEvent['lineage'] = {}): HistoryEvent[] {
  const common = { process, f, key: 'x', client: `c${process}`, time: process * 2 * SECOND }
  return [
    { ...common, type: 'invoke', value: f === 'get' ? null : value },
    { ...common, type: 'ok', value, node, lineage, time: common.time + 1 },
  ]
}

interface Situation extends Partial<Pick<CheckedRun['options'], 'sync' | 'bug'>> {
  readonly check?: string
  /** The fault's command, at the start or after the writes. */
  readonly earlyFault?: string
  readonly lateFault?: string
  readonly newLeader?: string
}

/** n1 acknowledges `old` at 2 s and `new` at 4 s, and n2 answers `old` at 6 s. */
function causeOf(mode: Mode, settings: Settings, { check = 'linearizable', earlyFault, lateFault, newLeader, ...options }: Situation = {}) {
  const timeline = new RunTimeline({
    ...Object.fromEntries(mode.settings.map(({ name, defaultValue }) => [name, defaultValue])),
    ...settings,
  })
  timeline.onEvent({ type: 'cluster', time: 0, leader: 'n1', faults: earlyFault === 'partition' ? ['partition'] : [] })
  if (newLeader !== undefined) timeline.onEvent({ type: 'cluster', time: 5 * SECOND, leader: newLeader, faults: [] })
  const faults = [earlyFault, lateFault].flatMap((kind, at) =>
    kind === undefined ? [] : [{ type: 'fault', kind, nodes: ['n1'], text: kind, time: at * 5 * SECOND } as const],
  )
  const witness = [
    ...operation(1, 'put', 'old', 'n1', { made: 'a' }),
    ...operation(2, 'put', 'new', 'n1', { made: 'b', over: ['a'] }),
    ...operation(3, 'get', 'old', 'n2', { seen: ['a'] }),
  ]
  const verdict: Verdict = { verdict: 'invalid', kind: 'stale', why: 'Stale read of key x: …', witness, operations: 3, open: 0 }
  const run = { options: { mode, sync: 'always', bug: 'none', ...options }, timeline, faults, atNs: 9 * SECOND } as const
  return withResponsible(verdict, check, run).responsible
}

const blamed = (...args: Parameters<typeof causeOf>) => causeOf(...args)?.name

it('blames last-write-wins for an older value only if a clock was wrong', () => {
  expect(blamed(dynamo, { versions: 'lww' }, { check: 'nothing-lost' })).toBeUndefined()
  expect(blamed(dynamo, { versions: 'lww' }, { check: 'nothing-lost', earlyFault: 'clock' })).toBe('versions: lww')
})

it('blames quorums for a stale read, but not for a write that is gone from a whole network', () => {
  expect(blamed(dynamo, { r: '1', w: '1' })).toBe('r: 1, w: 1, n: 3')
  expect(blamed(dynamo, { r: '1', w: '1' }, { check: 'nothing-lost' })).toBeUndefined()
  expect(blamed(dynamo, {}, { earlyFault: 'partition' })).toBe('quorum: sloppy')
  expect(blamed(dynamo, { quorum: 'strict' }, { earlyFault: 'partition' })).toBeUndefined()
  expect(blamed(dynamo, {})).toBeUndefined()
})

it('blames asynchronous replication only after a failover', () => {
  expect(blamed(primary, { replication: 'async' }, { newLeader: 'n2' })).toBe('replication: async')
  expect(blamed(primary, { replication: 'async', reads: 'any' })).toBe('reads: any')
  expect(blamed(primary, {}, { newLeader: 'n2' })).toBeUndefined()
})

it('blames sync only after a power cut, and a lease only with a wrong clock', () => {
  expect(blamed(raft, {}, { sync: 'never', lateFault: 'powercut' })).toBe('sync: never')
  expect(blamed(raft, { reads: 'lease' }, { sync: 'never', lateFault: 'kill' })).toBeUndefined()
  expect(blamed(raft, { reads: 'lease' }, { earlyFault: 'clock' })).toBe('reads: lease')
})

it('blames a deliberate bug only for what the correct protocol promises', () => {
  expect(blamed(raft, {}, { bug: 'local-reads' })).toBe('--bug local-reads')
  expect(blamed(dynamo, {}, { bug: 'no-grace' })).toBeUndefined()
})

it('does not present the rule that a bug breaks as what the bug does', async () => {
  const effect = async (mode: string, bug: string) => causeOf(await loadMode(mode), {}, { bug })?.effect
  expect(await effect('raft', 'double-vote')).toMatch(/^With this deliberate bug, a node votes/)
  expect(await effect('pbft', 'first-reply')).toMatch(/^This deliberate bug breaks the rule "a client .*"\.$/)
  expect(await effect('./examples/chain.ts', 'read-anywhere')).toMatch(/^This deliberate bug breaks the rule "a read returns only/)
})
