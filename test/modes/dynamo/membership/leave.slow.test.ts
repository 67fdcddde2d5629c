/**
 * Tests that `leave` loses no data: an unreachable node stays a member, a handover is awaited, and only `remove` skips the node's consent.
 */
import { describe, expect, it } from 'vitest'
import { nodeIds } from '../../../../src/protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../../src/protocol/machine.ts'
import { BackgroundCluster, copyOf, keys } from '../support/background-cluster.ts'
import { homesOf, isQuiet, mapsAgree, valueAt } from '../support/cluster-assertions.ts'

const S = 1_000
const ALL = keys(60)

function filled(options: ConstructorParameters<typeof BackgroundCluster>[1] = {}): BackgroundCluster {
  const cluster = new BackgroundCluster(5, options)
  for (const key of ALL)
    for (const home of homesOf(cluster, key)) cluster.inside(home, ({ copies }) => copies.merge(key, copyOf('n1', 1, key), 'write'))
  cluster.wait(S)
  return cluster
}

/** Stores a write on one replica only, as if that node had acknowledged it while isolated. Returns the key. */
function writeAlone(cluster: BackgroundCluster, node: EndpointId): string {
  const key = ALL.find((one) => homesOf(cluster, one).includes(node)) ?? ''
  cluster.inside(node, ({ copies }) => copies.merge(key, copyOf(node, 1, 'only here'), 'write'))
  cluster.wait(100)
  return key
}

const members = (cluster: BackgroundCluster, id: EndpointId): string => cluster.kernel(id).membership.ring.members.join(' ')
const rest = (node: EndpointId): readonly EndpointId[] => nodeIds(5).filter((id) => id !== node)

describe('leave of an unresponsive node', () => {
  /** Asks for n3 to leave while it is isolated and holds the only copy of a write. `values` is what the key's replicas end up with. */
  function cutOffAndAskedToLeave(bug?: string): {
    readonly cluster: BackgroundCluster
    readonly answer: unknown
    readonly values: Set<string | null>
  } {
    const cluster = filled(bug === undefined ? {} : { bug })
    cluster.cut(['n3'], rest('n3'))
    const key = writeAlone(cluster, 'n3')
    const asked = cluster.send('n1', { type: 'leave', node: 'n3' })
    cluster.eventually('it is answered', () => cluster.answerTo(asked) !== null, 20 * S)
    cluster.heal()
    cluster.eventually('quiet', () => isQuiet(cluster, ALL))
    return { cluster, answer: cluster.answerTo(asked), values: new Set(homesOf(cluster, key).map((home) => valueAt(cluster, home, key))) }
  }

  it('is refused, naming the node; the node stays in the ring, and data that only it holds survives', () => {
    const { cluster, answer, values } = cutOffAndAskedToLeave()
    expect(answer).toMatchObject({ type: 'refused', code: 'silent', maybe: true, why: expect.stringMatching(/^n3 does not answer n1/) })
    expect(members(cluster, 'n1')).toBe('n1 n2 n3 n4 n5')
    expect([...values]).toEqual([expect.stringContaining('only here')])
  })

  it('loses data that only the node holds if silence is treated as a leave (variant silence-removes)', () => {
    const { cluster, values } = cutOffAndAskedToLeave('silence-removes')
    expect(members(cluster, 'n1')).toBe('n1 n2 n4 n5')
    expect([...values].join()).not.toContain('only here')
  })

  it('waits out three seconds of silence, after which the node hands off all its data', () => {
    const cluster = filled()
    cluster.cut(['n3'], rest('n3'))
    const key = writeAlone(cluster, 'n3')
    const asked = cluster.send('n1', { type: 'leave', node: 'n3' })
    cluster.wait(3 * S)
    expect(cluster.answerTo(asked)).toBeNull()
    cluster.heal()
    cluster.eventually('it is answered', () => cluster.answerTo(asked) !== null)
    expect(cluster.answerTo(asked)).toMatchObject({ type: 'changed', node: 'n3' })
    cluster.powercut('n3')
    cluster.eventually('quiet', () => isQuiet(cluster, ALL))
    expect(valueAt(cluster, homesOf(cluster, key)[0] ?? '', key)).toContain('only here')
  })
})

describe('a leaving node is tracked until its handoff completes', () => {
  it('a repeated leave through a node that knows of it does not complete during the handoff', () => {
    const cluster = filled()
    cluster.powercut('n4')
    const asked = cluster.send('n1', { type: 'leave', node: 'n5' })
    cluster.eventually('n1 knows', () => !cluster.kernel('n1').membership.ring.members.includes('n5'))
    const again = cluster.send('n1', { type: 'leave', node: 'n5' })
    cluster.wait(5 * S)
    expect([asked, again].map((request) => cluster.answerTo(request))).toEqual([null, null])
    expect(cluster.kernel('n5').membership.departure).toEqual({ done: false, waitsFor: ['n4'] })
    cluster.restart('n4')
    cluster.eventually('both are answered', () => [asked, again].every((request) => cluster.answerTo(request) !== null))
    for (const request of [asked, again]) expect(cluster.answerTo(request)).toMatchObject({ type: 'changed', node: 'n5' })
    expect(cluster.kernel('n5').membership.departure).toEqual({ done: true, waitsFor: [] })
    expect(cluster.kernel('n5').copies.size).toBe(0)
  })

  it('a node killed before announcing its leave announces it after restart, and only then is done', () => {
    const cluster = new BackgroundCluster(5)
    cluster.wait(S)
    cluster.cut(['n5'], rest('n5'))
    cluster.send('n5', { type: 'leave', node: 'n5' })
    cluster.wait(S)
    cluster.restart('n5')
    cluster.wait(S)
    expect(cluster.kernel('n5').membership.departure).toEqual({ done: false, waitsFor: rest('n5') })
    cluster.heal()
    cluster.eventually('it is done', () => cluster.kernel('n5').membership.departure?.done === true)
    expect(members(cluster, 'n1')).toBe('n1 n2 n3 n4')
  })

  it('a node that has reported done accepts no more writes, since its process may stop at any time', () => {
    const cluster = filled()
    const asked = cluster.send('n5', { type: 'leave', node: 'n5' })
    cluster.eventually('it is answered', () => cluster.answerTo(asked) !== null)
    const copy = copyOf('n1', 2, 'late')
    let answer: unknown = 'none yet'
    cluster.inside('n1', (kernel) =>
      kernel.call('n5', { type: 'replicate', key: 'late', copy, home: null, durable: true, cause: 'replicate' }, 1_000_000, (reply) => {
        answer = reply
      }),
    )
    cluster.wait(2 * S)
    expect(answer).toBeNull()
    expect(cluster.kernel('n5').copies.size).toBe(0)
  })

  it('a node that rejoins during its leave stays a member', () => {
    const cluster = filled()
    cluster.powercut('n4')
    const asked = cluster.send('n1', { type: 'leave', node: 'n5' })
    cluster.eventually('it leaves', () => !cluster.kernel('n5').membership.isMember)
    cluster.wait(S)
    const joined = cluster.send('n5', { type: 'join', seed: 'n2' })
    cluster.eventually('both are answered', () => [asked, joined].every((request) => cluster.answerTo(request) !== null))
    expect(cluster.answerTo(asked)).toMatchObject({
      type: 'refused',
      why: 'n5 did not leave, because it was asked to join again',
      maybe: true,
    })
    expect(cluster.answerTo(joined)).toMatchObject({ type: 'changed', node: 'n5' })
    cluster.wait(S)
    expect(cluster.kernel('n5').membership.isMember).toBe(true)
  })

  it('a node that was removed and readmitted stays a member, despite an older pending leave', () => {
    const cluster = filled()
    cluster.cut(['n5'], rest('n5'))
    const asked = cluster.send('n1', { type: 'leave', node: 'n5' })
    cluster.wait(S)
    const removed = cluster.send('n2', { type: 'remove', node: 'n5' })
    cluster.wait(S)
    const { history: known } = cluster.answerTo(removed) as Record<string, unknown>
    // Isolate n1 from n2 to n4, so that it keeps asking n5 to leave without learning of the removal or the rejoin.
    cluster.cut(['n1'], ['n2', 'n3', 'n4'])
    cluster.heal()
    cluster.cut(['n1'], ['n2', 'n3', 'n4'])
    const joined = cluster.send('n5', { type: 'join', seed: 'n2', known })
    cluster.eventually('both are answered', () => [asked, joined].every((request) => cluster.answerTo(request) !== null))
    expect(cluster.answerTo(joined)).toMatchObject({ type: 'changed', node: 'n5' })
    cluster.heal()
    cluster.eventually('quiet', () => isQuiet(cluster, ALL))
    expect(members(cluster, 'n1')).toBe('n1 n2 n3 n4 n5')
  })

  it('a node that left and then lost its disk is not a member, and is not waited for', () => {
    const cluster = new BackgroundCluster(5)
    cluster.wait(S)
    const left = cluster.send('n5', { type: 'leave', node: 'n5' })
    cluster.eventually('it has left', () => cluster.answerTo(left) !== null)
    cluster.wait(2 * S)
    cluster.wipe('n5', { unnoticed: true })
    cluster.start('n5', nodeIds(4))
    const asked = cluster.send('n1', { type: 'leave', node: 'n5' })
    cluster.wait(S)
    expect(cluster.answerTo(asked)).toMatchObject({ type: 'refused', code: 'no-member', why: 'n5 is not in the ring' })
  })

  it('two nodes that leave concurrently both hand off their data', () => {
    const cluster = filled()
    const asked = ['n4', 'n5'].map((node) => cluster.send('n1', { type: 'leave', node }))
    cluster.eventually('both are answered', () => asked.every((request) => cluster.answerTo(request) !== null))
    for (const node of ['n4', 'n5']) cluster.powercut(node)
    cluster.eventually('quiet', () => isQuiet(cluster, ALL))
    expect(members(cluster, 'n2')).toBe('n1 n2 n3')
    for (const key of ALL) expect(valueAt(cluster, 'n2', key)).toBe(key)
  })
})

describe('remove', () => {
  it.each([
    ['n1', 'n1', 'n1 cannot remove itself by force. Let it leave normally, or remove it through another node'],
    ['n1', 'n9', 'n9 is not in the ring'],
    ['n1', undefined, 'which node is to leave?'],
  ])('sent to %s for %s is refused: %s', (to, node, why) => {
    const cluster = new BackgroundCluster(3)
    const asked = cluster.send(to, { type: 'remove', node })
    cluster.wait(S)
    expect(cluster.answerTo(asked)).toMatchObject({ type: 'refused', why, maybe: false })
    expect(members(cluster, 'n1')).toBe('n1 n2 n3')
  })

  it('takes a live node out at once; on reconnecting the node learns of it, drops its data and may rejoin', () => {
    const cluster = filled()
    cluster.cut(['n3'], rest('n3'))
    writeAlone(cluster, 'n3')
    const asked = cluster.send('n1', { type: 'remove', node: 'n3' })
    cluster.wait(S)
    expect(cluster.answerTo(asked)).toMatchObject({ type: 'changed', node: 'n3' })
    cluster.heal()
    cluster.eventually('quiet', () => isQuiet(cluster, ALL))
    expect(cluster.kernel('n3').copies.size).toBe(0)
    expect(cluster.events).toContainEqual(expect.objectContaining({ type: 'removed', node: 'n3' }))
    const joined = cluster.send('n3', { type: 'join', seed: 'n2' })
    cluster.eventually('it is answered', () => cluster.answerTo(joined) !== null)
    expect(cluster.answerTo(joined)).toMatchObject({ type: 'changed', node: 'n3' })
  })

  it.each([
    { type: 'replicate', key: 'k', copy: copyOf('n1', 1, 'k'), home: 'n2', durable: true, cause: 'replicate', map: null },
    { type: 'handoff', items: [['k', copyOf('n1', 1, 'k')]] },
    { type: 'adopt-hint', hints: [{ home: 'n2', sinceMs: 0, item: ['k', copyOf('n1', 1, 'k')] }] },
  ])('leaves the node unable to acknowledge a $type from a peer with an old map, as it could never hand the write over', (request) => {
    const cluster = filled()
    cluster.send('n1', { type: 'remove', node: 'n3' })
    cluster.eventually('n3 knows', () => cluster.kernel('n3').membership.isRemoved('n3'))
    const replies: unknown[] = []
    cluster.inside('n1', (n1) => n1.call('n3', request, 1_000_000, (reply) => replies.push(reply)))
    cluster.eventually('the call ends', () => replies.length > 0)
    expect(replies).toEqual([null])
    expect([cluster.kernel('n3').copies.size, cluster.kernel('n3').hints.count()]).toEqual([0, 0])
  })

  it('is undone by a join that carries the known history, even if neither the node nor its seed knows of the removal', () => {
    const cluster = filled()
    cluster.powercut('n4')
    cluster.cut(['n1'], rest('n1'))
    const removed = cluster.send('n1', { type: 'remove', node: 'n4' })
    cluster.wait(S)
    const { history: known } = cluster.answerTo(removed) as Record<string, unknown>
    cluster.restart('n4')
    const unaware = cluster.send('n4', { type: 'join', seed: 'n2' })
    cluster.wait(S)
    expect(cluster.answerTo(unaware)).toMatchObject({ type: 'refused', why: 'n4 is already in the ring' })
    const joined = cluster.send('n4', { type: 'join', seed: 'n2', known })
    cluster.wait(S)
    expect(cluster.answerTo(joined)).toMatchObject({ type: 'changed', node: 'n4' })
    cluster.heal()
    cluster.eventually('quiet', () => mapsAgree(cluster) && isQuiet(cluster, ALL))
    expect(members(cluster, 'n1')).toBe('n1 n2 n3 n4 n5')
  })
})

describe('all nodes leave concurrently', () => {
  it.each([
    { count: 2, apart: false },
    { count: 2, apart: true },
    { count: 5, apart: true },
  ])('one of $count nodes stays and holds all the data; initially partitioned: $apart', ({ count, apart }) => {
    const ids = nodeIds(count)
    const cluster = new BackgroundCluster(ids.length, { settings: { n: '1', r: '1', w: '1' } })
    for (const key of ALL)
      for (const home of homesOf(cluster, key)) cluster.inside(home, ({ copies }) => copies.merge(key, copyOf('n1', 1, key), 'write'))
    cluster.wait(S)
    if (apart) for (const node of ids) cluster.cut([node], rest(node))
    const asked = ids.map((node) => cluster.send(node, { type: 'leave', node }))
    cluster.wait(S)
    cluster.heal()
    cluster.eventually('each is answered', () => asked.every((one) => cluster.answerTo(one) !== null), 60 * S)
    const answers = asked.map((one) => cluster.answerTo(one))
    expect(answers.filter((answer) => answer?.type === 'changed')).toHaveLength(count - 1)
    const last = ids.at(-1) ?? ''
    expect(answers.at(-1)).toMatchObject({ type: 'refused', why: `${last} is the only node in the ring, so it cannot leave` })
    expect(members(cluster, last)).toBe(last)
    expect(ALL.filter((key) => valueAt(cluster, last, key) === null)).toEqual([])
  })
})
