/**
 * Tests the leader's rules for leases, leadership transfer and membership changes, one per test. n1 leads; the test plays all other nodes.
 */
import { describe, expect, test } from 'vitest'
import { Membership, type MembershipFields } from '../../../src/modes/raft/membership/membership.ts'
import type { MembershipOperation, RaftMessage, RaftPeerMessage } from '../../../src/modes/raft/messages.ts'
import { MAX_PENDING_READS } from '../../../src/modes/raft/reads/read-queues.ts'
import { encodeEntry, encodeHardState } from '../../../src/modes/raft/storage/wal-records.ts'
import type { EndpointId, Output } from '../../../src/protocol/machine.ts'
import { disk } from './support/record-fixtures.ts'
import { ack, Solo, type SoloOptions, said } from './support/single-node-harness.ts'

const LEASE = { reads: 'lease' }

const read = (request: string): RaftMessage => ({ type: 'read', request, attempt: 1, key: 'k' })
const put = (attempt: number): RaftMessage => {
  return { type: 'write', request: `w${attempt}`, attempt, life: 1, session: 1, serial: attempt, f: 'put', key: 'k', value: 'v' }
}
const configured = (parts: MembershipFields): Uint8Array[] => [
  encodeHardState(1, null),
  encodeEntry(1, 1, { kind: 'members', membership: new Membership(parts) }).bytes,
]

/** Syncs the leader's log and has `followers` acknowledge all of it. */
function commit(node: Solo, ...followers: EndpointId[]): Output {
  node.sync()
  const { term, last } = node.status
  return node.step(...followers.map((from) => ({ kind: 'message' as const, from, message: ack(term, last) })))
}

/** Returns a leader that has committed its first entry with acknowledgements from `followers`. */
function leader(options: SoloOptions = {}, followers: EndpointId[] = ['n2', 'n3']): Solo {
  const node = new Solo(options)
  node.lead(...followers)
  commit(node, ...followers)
  return node
}

/** Advances one heartbeat interval and has `followers` answer the new round, granting the lease promise that it asks for. */
function heartbeat(node: Solo, followers: readonly EndpointId[], more: Partial<{ life: number; lost: boolean }> = {}): Output {
  const { term, round, promiseUs } = said(node.tick(100), 'heartbeat').at(-1)?.message ?? { term: 0, round: 0 }
  const message: RaftPeerMessage = { type: 'heartbeat-reply', term, round, life: 1, lost: false, ...(promiseUs && { promiseUs }), ...more }
  return node.step(...followers.map((from) => ({ kind: 'message' as const, from, message })))
}

/** Requests a membership change and returns the reply. On `ask-again`, retries with the leader's term and configuration index. */
function ask(node: Solo, f: MembershipOperation, about: EndpointId, request = `${f} ${about}`) {
  const question = { type: 'change', request, attempt: 1, f, node: about, standby: false } as const
  const answer = (term: number, index: number) => said(node.hear('c9', { ...question, term, index }), 'change-reply')[0]?.message
  const first = answer(0, 0)
  return first?.state === 'ask-again' ? answer(first.term, first.index) : first
}

const answersAlone = (node: Solo): boolean => said(node.hear('c1', read(`at ${node.nowUs}`)), 'reply').length > 0

describe('leader lease', () => {
  test('serves no read before an entry of the current term is committed (§8)', () => {
    const write = (index: number, value: string): Uint8Array =>
      encodeEntry(index, 1, { kind: 'write', client: 'c1', session: 1, serial: index, f: 'put', key: 'k', value }).bytes
    const entries = [encodeEntry(1, 1, { kind: 'open', client: 'c1' }).bytes, write(2, 'old'), write(3, 'new')]
    const node = new Solo({ settings: LEASE })
    // The old leader may have committed and answered the last entry without telling n1.
    node.hear('n2', { type: 'append', term: 1, prevIndex: 0, prevTerm: 0, commit: 2, entries })
    node.lead('n3')
    heartbeat(node, ['n3'])
    expect(node.peek('k')).toBe('old')
    expect(answersAlone(node)).toBe(false)
    expect(said(commit(node, 'n3'), 'reply')).toMatchObject([{ message: { value: 'new' } }])
    expect(node.status.leaseReads).toBe(1)
  })

  test('stays disabled after an aborted transfer, because timeout-now may still arrive', () => {
    const node = leader({ settings: LEASE })
    heartbeat(node, ['n3'])
    expect(answersAlone(node)).toBe(true)
    ask(node, 'transfer', 'n2')
    expect(said(node.last, 'timeout-now')).toMatchObject([{ to: 'n2' }])
    for (let i = 0; i < 8; i++) heartbeat(node, ['n3'])
    expect(ask(node, 'transfer', 'n2')).toMatchObject({ state: 'slow' })
    expect(answersAlone(node)).toBe(false)
    expect(said(heartbeat(node, ['n3']), 'reply')).toHaveLength(1)
  })

  test('does not count acks from a learner or from a voter that lost its disk', () => {
    const node = leader({ settings: LEASE, records: configured({ voters: ['n1', 'n2', 'n3'], learners: ['n4'], standbys: ['n4'] }) })
    heartbeat(node, ['n4'])
    expect(answersAlone(node)).toBe(false)
    heartbeat(node, ['n2'], { life: 2, lost: true })
    expect(answersAlone(node)).toBe(false)
  })

  test('is disabled immediately by reads=index', () => {
    const node = leader({ settings: LEASE })
    heartbeat(node, ['n2'])
    node.step({ kind: 'control', control: { type: 'set', name: 'reads', value: 'index' } })
    expect(answersAlone(node)).toBe(false)
  })
})

describe('reads', () => {
  test('a heartbeat reply from an earlier incarnation confirms no read', () => {
    const node = leader()
    heartbeat(node, ['n2'], { life: 2 })
    node.hear('c1', read('a'))
    expect(said(heartbeat(node, ['n2'], { life: 1 }), 'reply')).toEqual([])
    expect(said(heartbeat(node, ['n2'], { life: 2 }), 'reply')).toHaveLength(1)
  })

  test('the read queue is bounded, and accepts reads again once it drains', () => {
    const node = leader()
    const flood = (): Output => node.hear('c1', ...Array.from({ length: MAX_PENDING_READS + 1 }, (_, i) => read(`r${i}`)))
    expect(said(flood(), 'refusal')).toMatchObject([{ message: { code: 'overloaded', request: `r${MAX_PENDING_READS}` } }])
    expect(said(heartbeat(node, ['n2']), 'reply')).toHaveLength(MAX_PENDING_READS)
    expect(said(flood(), 'refusal')).toHaveLength(1)
  })
})

describe('leadership transfer (dissertation §3.10)', () => {
  test('sends timeout-now only once the target has the whole log, and resends it while nothing happens', () => {
    const node = leader()
    node.hear('c1', put(1))
    ask(node, 'transfer', 'n2')
    expect(said(node.last, 'timeout-now')).toEqual([])
    expect(said(commit(node, 'n3'), 'timeout-now')).toEqual([])
    expect(said(commit(node, 'n2'), 'timeout-now')).toMatchObject([{ to: 'n2', message: { term: 1, index: 2, indexTerm: 1 } }])
    expect(said(node.tick(10), 'timeout-now')).toEqual([])
    expect(said(node.tick(100), 'timeout-now')).toHaveLength(1)
  })

  test('blocks writes, new sessions and membership changes', () => {
    const node = leader()
    ask(node, 'transfer', 'n2')
    const refusals = said(node.hear('c1', put(1), { type: 'open', request: 'o', attempt: 2 }), 'refusal')
    expect(refusals.map(({ message }) => message.code)).toEqual(['handing-over', 'handing-over'])
    expect(ask(node, 'join', 'n4')).toMatchObject({ state: 'waiting', why: 'n1 is transferring the leadership to n2' })
    expect(node.status.last).toBe(1)
  })

  test('to an unresponsive voter is refused; the refusal is indefinite if the transfer had started', () => {
    const node = leader()
    ask(node, 'transfer', 'n2', 'first')
    for (let i = 0; i < 7; i++) heartbeat(node, ['n3'])
    expect(ask(node, 'transfer', 'n2', 'second')).toMatchObject({ state: 'refused', neverBegun: true })
    ask(node, 'transfer', 'n3')
    const again = ask(node, 'transfer', 'n2', 'first')
    expect([again?.state, again?.neverBegun]).toEqual(['refused', undefined])
  })

  test.each([
    ['from its leader, for a log that it holds', 'n2', {}, 'candidate'],
    ['from a node that does not lead', 'n3', {}, 'follower'],
    ['of an earlier term', 'n2', { term: 1 }, 'follower'],
    ['for entries that it lacks', 'n2', { index: 3 }, 'follower'],
    ['for another entry than its own', 'n2', { indexTerm: 1 }, 'follower'],
  ])('handles a timeout-now message %s', (_words, from, differs, role) => {
    const node = new Solo({ records: disk(2, [1, 2]) })
    node.hear('n2', { type: 'heartbeat', term: 2, commit: 0, round: 1 })
    node.hear(from, { type: 'timeout-now', term: 2, index: 2, indexTerm: 2, ...differs })
    expect(node.status.role).toBe(role)
  })
})

describe('membership change (dissertation §4)', () => {
  test('waits until the leader has committed an entry of its term', () => {
    const node = new Solo()
    node.lead('n2')
    expect(ask(node, 'join', 'n4')).toMatchObject({ state: 'waiting', why: 'n1 has just become leader' })
    expect(node.status.learners).toEqual([])
  })

  test('starts only in the term and configuration that its request names', () => {
    const node = leader()
    for (const named of [{ term: 2 }, { index: 1 }]) {
      node.hear('c9', { type: 'change', request: 'r', attempt: 1, f: 'join', node: 'n4', standby: false, term: 1, index: 0, ...named })
    }
    expect(node.status.learners).toEqual([])
  })

  test('a removal starts once the remaining voters ack a new round, and ends when the final configuration commits', () => {
    const node = leader()
    heartbeat(node, ['n2', 'n3'])
    ask(node, 'leave', 'n3')
    heartbeat(node, ['n3'])
    expect(ask(node, 'leave', 'n3')).toMatchObject({ why: 'n1 is contacting the remaining voters' })
    heartbeat(node, ['n2'])
    ask(node, 'leave', 'n3')
    // n1 and n3 are a majority of the old voters but not of the new ones, so the joint configuration does not commit.
    commit(node, 'n3')
    expect(node.status).toMatchObject({ voters: ['n1', 'n2'], outgoing: ['n1', 'n2', 'n3'], commit: 1 })
    commit(node, 'n2')
    expect(node.status).toMatchObject({ outgoing: [], commit: 2, last: 3, peers: [{ id: 'n2' }] })
    expect(ask(node, 'leave', 'n3')).toMatchObject({ state: 'waiting' })
    commit(node, 'n2')
    expect(ask(node, 'leave', 'n3')).toMatchObject({ state: 'done' })
  })

  test('late duplicates of a refused request are also refused', () => {
    const node = leader()
    for (let i = 0; i < 7; i++) heartbeat(node, ['n3'])
    expect(ask(node, 'leave', 'n3')).toMatchObject({ state: 'refused' })
    heartbeat(node, ['n2', 'n3'])
    expect(ask(node, 'leave', 'n3')).toMatchObject({ state: 'refused' })
    expect(ask(node, 'leave', 'n3', 'another request')).toMatchObject({ state: 'waiting' })
  })

  test('a learner is promoted when it has caught up, not merely for answering heartbeats', () => {
    const node = leader()
    ask(node, 'join', 'n4')
    commit(node, 'n2')
    heartbeat(node, ['n2', 'n4'])
    expect(node.status.learners).toEqual(['n4'])
    commit(node, 'n4')
    expect(node.status).toMatchObject({ voters: ['n1', 'n2', 'n3', 'n4'], learners: [] })
  })

  test('a standby is promoted only on request', () => {
    const node = leader({ records: configured({ voters: ['n1', 'n2', 'n3'], learners: ['n4'], standbys: ['n4'] }) })
    heartbeat(node, ['n2', 'n4'])
    commit(node, 'n4')
    expect(node.status).toMatchObject({ voters: ['n1', 'n2', 'n3'], standbys: ['n4'] })
    ask(node, 'promote', 'n4')
    expect(node.status.standbys).toEqual([])
  })

  test('readmission of a voter that lost its disk starts only when the other voters can commit it', () => {
    const node = leader({ settings: { 'check-quorum': 'off' } })
    for (let i = 0; i < 7; i++) heartbeat(node, [])
    heartbeat(node, ['n2'], { life: 2, lost: true })
    expect(node.status.learners).toEqual([])
    heartbeat(node, ['n3'])
    expect(node.status).toMatchObject({ voters: ['n1', 'n3'], learners: ['n2'] })
  })

  test('a removed leader does not count itself, and transfers leadership to the most up-to-date voter', () => {
    const node = leader({ records: configured({ voters: ['n2', 'n3', 'n4'], outgoing: ['n1', 'n2', 'n3', 'n4'] }) }, ['n2', 'n3'])
    commit(node, 'n3')
    expect(node.status).toMatchObject({ role: 'leader', outgoing: [], uncommitted: 1 })
    const [offer] = said(commit(node, 'n4'), 'timeout-now')
    expect(['n3', 'n4']).toContain(offer?.to)
    expect(node.status).toMatchObject({ role: 'follower', standing: 'outsider' })
  })
})
