/** Drives two servers directly, to test each rule for leases and acknowledgements, and recovery from any prefix of their records. */
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { PrimaryNode } from '../../../src/modes/primary/node.ts'
import type { RoleMap } from '../../../src/modes/primary/role-map.ts'
import type { PrimaryNodeStatus } from '../../../src/modes/primary/status-queries.ts'
import { decodeRecord, encodeEntry } from '../../../src/modes/primary/storage/wal-records.ts'
import type { EndpointId, Input, Message, Output } from '../../../src/protocol/machine.ts'
import { seededRandom } from '../../../src/protocol/random.ts'
import { MS, SECOND } from '../../../src/protocol/time.ts'
import { quickOr } from '../../quick-tier.ts'

type Fields = Message & Readonly<Record<string, unknown>>
type Settings = Readonly<Record<string, string>>

class Server {
  nowUs = SECOND
  readonly records: Uint8Array[]
  /** The number of leading records that compaction has dropped. */
  dropped = 0
  /** While true, nothing is synced. */
  isStalled = false
  readonly outbox: { readonly to: EndpointId; readonly message: Fields }[] = []
  readonly #node: PrimaryNode
  #synced: number
  #gated: Output['sendAfter'] = []

  constructor(id: EndpointId, settings: Settings = {}, log: readonly Uint8Array[] = [], incarnation = 1, lostDisk = false) {
    this.records = [...log]
    this.#synced = log.length
    this.#node = new PrimaryNode({ id, members: ['n1', 'n2'], settings, bug: 'none', random: seededRandom(id) })
    this.step({ kind: 'start', log, bulk: [], lostDisk, incarnation })
  }

  step(input: Input): void {
    const { send, sendAfter, store, compact } = this.#node.step({ nowUs: this.nowUs, wallMs: 0, inputs: [input] })
    this.records.push(...store.map(({ bytes }) => bytes))
    this.dropped = Math.max(this.dropped, ...compact.map(({ upTo }) => upTo))
    this.#gated.push(...sendAfter)
    this.outbox.push(...(send as typeof this.outbox))
    if (!this.isStalled) this.sync()
  }

  sync(): void {
    if (this.#synced === this.records.length) return
    this.#synced = this.records.length
    for (const { to, message } of this.#gated.splice(0)) this.outbox.push({ to, message: { ...message } })
    this.step({ kind: 'stored', stream: 'log', upTo: this.#synced })
  }

  hear(from: EndpointId, message: Fields): void {
    this.step({ kind: 'message', from, message })
  }

  /** Delivers the monitor's answer to a ping sent at the current time. */
  answerPing(map: RoleMap, more: Readonly<Record<string, unknown>> = {}): void {
    this.hear('v0', { type: 'map', map, confirms: true, leaseUs: SECOND, sentUs: this.nowUs, life: this.status.life, ...more })
  }

  passUs(us: number): void {
    this.nowUs += us
    this.step({ kind: 'tick' })
  }

  /** Removes the messages addressed to `id` from the outbox and returns them. */
  sentTo(id: EndpointId): readonly Fields[] {
    const all = this.outbox.splice(0)
    this.outbox.push(...all.filter(({ to }) => to !== id))
    return all.filter(({ to }) => to === id).map(({ message }) => message)
  }

  get status(): PrimaryNodeStatus {
    return this.#node.inspect({ what: 'status' }) as PrimaryNodeStatus
  }
}

const ALONE: RoleMap = { epoch: 2, primary: 'n1', life: 1, backups: [], others: ['n2'] }
const PAIRED: RoleMap = { ...ALONE, backups: ['n2'], others: [] }
const OPEN = { type: 'open', request: 'r', attempt: 1 }
const WRITE = { type: 'write', request: 'w', attempt: 2, life: 1, session: 1, serial: 1, f: 'put', key: 'k', value: 'v' }
const READ = { type: 'read', request: 'r', attempt: 1, key: 'k' }

function exchange(n1: Server, n2: Server): void {
  for (let sent = n1.sentTo('n2'); sent.length > 0; sent = n1.sentTo('n2')) {
    for (const message of sent) n2.hear('n1', message)
    for (const message of n2.sentTo('n1')) n1.hear('n2', message)
  }
}

function pair(settings: Settings = {}): readonly [Server, Server] {
  const [n1, n2] = [new Server('n1', settings), new Server('n2', settings)]
  n1.answerPing(PAIRED)
  exchange(n1, n2)
  return [n1, n2]
}

describe('the lease', () => {
  test.each(['both', 'request', 'timer'])(
    'expires after 80 %% of its length, counted from when the ping was sent (lease-check=%s)',
    (check) => {
      const n1 = new Server('n1', { 'lease-check': check })
      n1.answerPing(ALONE, { sentUs: n1.nowUs - 300 * MS })
      n1.passUs(500 * MS - 1)
      expect(n1.status.serves).toBe(true)
      n1.passUs(1)
      expect(n1.status.serves).toBe(false)
    },
  )

  test.each([
    ['another incarnation', ALONE, { life: 2 }],
    ['an earlier epoch', { ...ALONE, epoch: 1 }, {}],
  ])('is not acquired from a ping reply for %s', (_, map, more) => {
    const n1 = new Server('n1')
    n1.answerPing(ALONE, { leaseUs: 0 })
    n1.answerPing(map, more)
    expect(n1.status.serves).toBe(false)
  })

  test('does not outlast a step-down', () => {
    const n1 = new Server('n1')
    n1.answerPing(ALONE)
    n1.answerPing({ ...ALONE, epoch: 3, primary: null }, { leaseUs: 0 })
    n1.answerPing({ ...ALONE, epoch: 4 }, { leaseUs: 0 })
    expect(n1.status.serves).toBe(false)
  })

  test('is rechecked before a delayed reply is sent', () => {
    const [n1, n2] = pair()
    n1.hear('c1', OPEN)
    n1.nowUs += SECOND
    exchange(n1, n2)
    expect(n1.status.settled).toBe(1)
    expect(n1.sentTo('c1')).toEqual([])
  })
})

describe('settings that weaken the guarantees do exactly that', () => {
  test.each([
    ['both', false, false],
    ['request', false, true],
    ['timer', true, true],
  ])('lease-check=%s: after a pause beyond the lease, accepts a request: %s, and answers one: %s', (leaseCheck, accepts, answers) => {
    const repliesAfterPause = (request: Fields, asksBefore: boolean): boolean => {
      const [n1, n2] = pair({ 'lease-check': leaseCheck })
      if (asksBefore) n1.hear('c1', request)
      n1.nowUs += SECOND
      if (!asksBefore) n1.hear('c1', request)
      exchange(n1, n2)
      return n1.sentTo('c1').some(({ type }) => type === 'reply')
    }
    expect([repliesAfterPause(OPEN, false), repliesAfterPause(READ, false), repliesAfterPause(OPEN, true)]).toEqual([
      accepts,
      accepts,
      answers,
    ])
  })

  test.each([
    ['on', 'deposed'],
    ['off', 'shipped'],
  ])('fencing=%s: a deposed primary that ships is answered with %s', (fencing, type) => {
    const [n1, n2] = pair({ fencing })
    n2.answerPing({ ...PAIRED, epoch: 3, primary: 'n2', backups: [] })
    n2.sentTo('n1')
    n1.passUs(100 * MS)
    for (const message of n1.sentTo('n2')) n2.hear('n1', message)
    expect(n2.sentTo('n1')).toMatchObject([{ type }])
  })
})

describe('without a lease', () => {
  test('a new primary serves only once the monitor has confirmed it', () => {
    const n1 = new Server('n1', { lease: 'off' })
    n1.answerPing(ALONE, { confirms: false, leaseUs: 0 })
    expect(n1.status.serves).toBe(false)
    n1.answerPing(ALONE, { leaseUs: 0 })
    expect(n1.status.serves).toBe(true)
  })

  test('a read waits for a replication round that began after it arrived', () => {
    const [n1, n2] = pair({ lease: 'off' })
    n1.passUs(100 * MS)
    for (const message of n1.sentTo('n2')) n2.hear('n1', message)
    n1.passUs(MS)
    n1.hear('c1', READ)
    for (const message of n2.sentTo('n1')) n1.hear('n2', message)
    expect(n1.sentTo('c1')).toEqual([])
    exchange(n1, n2)
    expect(n1.sentTo('c1')).toMatchObject([{ type: 'reply' }])
  })
})

describe('acknowledgements', () => {
  test.each([0, 1])('a write, and a read behind it, wait for the disk of server %i', (slow) => {
    const servers = pair()
    const [n1, n2] = servers
    const stalled = servers[slow] as Server
    stalled.isStalled = true
    n1.hear('c1', OPEN)
    n1.hear('c1', READ)
    exchange(n1, n2)
    expect(n1.sentTo('c1')).toEqual([])
    stalled.sync()
    for (const message of n2.sentTo('n1')) n1.hear('n2', message)
    expect(n1.sentTo('c1')).toMatchObject([{ type: 'reply' }, { type: 'reply' }])
  })

  test.each([
    ['of an earlier epoch', { epoch: 1 }],
    ['of an earlier incarnation', { life: 0 }],
    ['of another entry with that number', { lastEpoch: 1 }],
  ])('an acknowledgement %s is ignored', (_, odd) => {
    const [n1] = pair()
    const ack = { type: 'shipped', epoch: 2, round: 1, last: 1, lastEpoch: 2, life: 1 }
    n1.hear('c1', OPEN)
    n1.hear('n2', { ...ack, ...odd })
    expect(n1.status.settled).toBe(0)
    n1.hear('n2', ack)
    expect(n1.status.settled).toBe(1)
  })

  test('a backup is reported as in sync only once it has every entry from before the epoch', () => {
    const [n1, n2] = pair()
    const whole = (): unknown => {
      n1.passUs(100 * MS)
      return n1.sentTo('v0').at(-1)?.whole
    }
    n1.hear('c1', OPEN)
    n1.answerPing({ ...PAIRED, epoch: 3 })
    expect(whole()).toEqual([])
    n1.passUs(100 * MS)
    exchange(n1, n2)
    expect(whole()).toEqual(['n2'])
  })
})

test('with replication=semi, a primary keeps waiting for a backup that answers but is always one entry behind', () => {
  const [n1, n2] = pair({ replication: 'semi', lease: 'off' })
  for (let i = 0; i < 30; i++) {
    for (const message of n1.sentTo('n2')) n2.hear('n1', message)
    n1.hear('c1', { ...OPEN, request: `r${i}` })
    for (const message of n2.sentTo('n1')) n1.hear('n2', message)
    n1.passUs(50 * MS)
    expect(n1.status.alone).toBe(false)
  }
  n1.passUs(SECOND)
  expect(n1.status.alone).toBe(true)
})

describe('refusals', () => {
  test("a write under another client's session is not taken for a retry", () => {
    const n1 = new Server('n1')
    n1.answerPing(ALONE)
    for (const message of [OPEN, WRITE]) n1.hear('c1', message)
    n1.hear('c2', { ...WRITE, value: 'other' })
    expect(n1.sentTo('c2')).toMatchObject([{ status: 'expired' }])
  })

  test('a definitely refused write is not applied when a duplicate arrives later', () => {
    const n1 = new Server('n1')
    n1.hear('c1', WRITE)
    expect(n1.sentTo('c1')).toMatchObject([{ type: 'refusal', definite: true }])
    n1.answerPing(ALONE)
    n1.hear('c1', OPEN)
    n1.hear('c1', WRITE)
    expect(n1.status.last).toBe(1)
  })

  test('a write addressed to another incarnation is refused', () => {
    const n1 = new Server('n1', {}, [], 2)
    n1.answerPing({ ...ALONE, life: 2 })
    n1.hear('c1', OPEN)
    n1.hear('c1', WRITE)
    expect(n1.sentTo('c1').at(-1)).toMatchObject({ code: 'other-life' })
  })

  test('a deposed primary does not definitely refuse a write that is in its log', () => {
    const [n1, n2] = pair()
    n1.hear('c1', OPEN)
    exchange(n1, n2)
    n1.hear('c2', WRITE)
    n1.answerPing({ ...PAIRED, epoch: 3, primary: null })
    n1.hear('c2', WRITE)
    expect(n1.sentTo('c2').map(({ definite }) => definite)).toEqual([false, false])
  })
})

describe('a follower', () => {
  /** n2 has one entry of epoch 1 that n1 lacks, and n1 is the primary of epoch 2 with one entry of its own. */
  function diverged(): readonly [Server, Server] {
    const [n1, n2] = [new Server('n1'), new Server('n2')]
    n2.answerPing({ ...ALONE, epoch: 1, primary: 'n2', others: ['n1'] })
    n2.hear('c1', OPEN)
    n1.answerPing(ALONE)
    n1.hear('c2', OPEN)
    return [n1, n2]
  }

  test("appends nothing after an entry that conflicts with the primary's log", () => {
    const [, n2] = diverged()
    const { bytes } = encodeEntry(2, 2, { kind: 'open', client: 'c1', request: 'r' })
    n2.hear('n1', { type: 'ship', epoch: 2, round: 1, prevIndex: 1, prevEpoch: 2, entries: [bytes], map: ALONE })
    expect(n2.status).toMatchObject({ epoch: 2, last: 1 })
  })

  test('keeps its old records until the snapshot that replaces them is synced', () => {
    const [n1, n2] = diverged()
    for (const message of n1.sentTo('n2')) n2.hear('n1', message)
    for (const message of n2.sentTo('n1')) n1.hear('n2', message)
    n2.isStalled = true
    exchange(n1, n2)
    expect(n2.status.discarded).toBe(1)
    n2.step({ kind: 'stored', stream: 'log', upTo: n2.records.length - 1 })
    expect(n2.dropped).toBe(0)
    n2.sync()
    expect(n2.dropped).toBeGreaterThan(0)
  })

  test('does not recover entries that it logged while a snapshot was arriving', () => {
    const [n1, n2] = diverged()
    exchange(n1, n2)
    const { bytes } = encodeEntry(2, 1, { kind: 'open', client: 'c1', request: 'r' })
    const records = n2.records.toSpliced(
      n2.records.findIndex((one) => decodeRecord(one)?.kind === 'state'),
      0,
      bytes,
    )
    expect(new Server('n2', {}, records, 2).status).toMatchObject({ last: 1, digest: n1.status.digest })
  })

  /** Like `diverged`, but n1's log is a prefix of n2's. Also returns the first messages of the multi-chunk snapshot that n1 sends. */
  function ahead(): readonly [Server, Server, readonly Fields[]] {
    const [n2, n1] = [new Server('n2'), new Server('n1')]
    const [sent, first] = [(): readonly Fields[] => n2.sentTo('n1'), { ...ALONE, epoch: 1, primary: 'n2', others: ['n1'] }]
    n2.answerPing(first)
    n2.hear('c1', OPEN)
    for (const serial of [1, 2]) n2.hear('c1', { ...WRITE, serial, attempt: serial + 1, key: `k${serial}`, value: 'v'.repeat(7_000) })
    for (let i = 0; i < 2; i++) {
      for (const message of sent()) n1.hear('n2', message)
      for (const message of n1.sentTo('n2')) n2.hear('n1', message)
    }
    n2.hear('c2', OPEN)
    n1.answerPing(ALONE)
    for (const message of n1.sentTo('n2')) n2.hear('n1', message)
    for (const message of n2.sentTo('n1')) n1.hear('n2', message)
    const chunks = structuredClone(n1.sentTo('n2').filter(({ type }) => type === 'state'))
    expect(chunks[0]).not.toMatchObject({ about: { chunks: 1 } })
    return [n1, n2, chunks]
  }

  test('counts its discarded entries even if the primary appends between two snapshot chunks', () => {
    const [n1, n2, chunks] = ahead()
    n2.hear('n1', chunks[0] as Fields)
    n1.hear('c3', OPEN)
    for (let i = 0; i < 2; i++) {
      n1.passUs(200 * MS)
      exchange(n1, n2)
    }
    expect(n2.status).toMatchObject({ digest: n1.status.digest, discarded: 1, discardedAnswered: 1 })
  })

  test('that restarts during a snapshot transfer receives it again from the start', () => {
    const [n1, n2, chunks] = ahead()
    n2.hear('n1', chunks[0] as Fields)
    for (const message of n2.sentTo('n1')) n1.hear('n2', message)
    const again = new Server('n2', {}, n2.records, 2)
    for (let i = 0; i < 2; i++) {
      n1.passUs(200 * MS)
      exchange(n1, again)
    }
    expect(new Server('n2', {}, again.records, 3).status.digest).toBe(n1.status.digest)
  })

  test('that is removed from the backups must report its log position again', () => {
    const [n1, n2] = pair()
    n1.hear('c1', OPEN)
    exchange(n1, n2)
    n1.answerPing({ ...ALONE, epoch: 3 })
    expect(n1.status.followers).toMatchObject([{ match: 0, isHeard: false }])
  })
})

describe('a restart', () => {
  test('does not resume the role that the earlier incarnation had', () => {
    const [n1] = pair()
    const again = new Server('n1', {}, n1.records, 2)
    again.answerPing({ ...PAIRED, epoch: 3 })
    expect(again.status).toMatchObject({ epoch: 3, serves: false })
  })

  test('does not clear the lost-disk flag until the monitor has removed the server from the backups', () => {
    const wiped = new Server('n2', {}, [], 2, true)
    wiped.answerPing(PAIRED)
    const again = new Server('n2', {}, wiped.records, 3, true)
    expect(again.status.lost).toBe(true)
    again.answerPing({ ...ALONE, epoch: 3 })
    expect(new Server('n2', {}, again.records, 4, true).status.lost).toBe(false)
  })

  const write = fc.record({
    session: fc.integer({ min: 1, max: 4 }),
    f: fc.constantFrom('put', 'append', 'add'),
    key: fc.constantFrom('a', 'b'),
    value: fc.constantFrom('1', 'x', 'y'.repeat(7_000)),
    isRepeated: fc.boolean(),
  })
  const commands = fc.array(fc.oneof({ weight: 5, arbitrary: write }, fc.constant('open' as const)), { minLength: 4, maxLength: 15 })
  type Commands = typeof commands extends fc.Arbitrary<infer T> ? T : never

  /** Makes the server the sole primary, runs the commands and returns its answers. Updates each session's last serial in `serials`. */
  function run(server: Server, id: EndpointId, epoch: number, list: Commands, serials: number[]): unknown {
    const { life } = server.status
    server.answerPing({ epoch, primary: id, life, backups: [], others: [id === 'n1' ? 'n2' : 'n1'] })
    for (const [i, command] of list.entries()) {
      const asked = { request: `${epoch}.${i}`, attempt: 100 * epoch + i }
      if (command === 'open') server.hear('c1', { type: 'open', ...asked })
      else {
        const { isRepeated, ...operation } = command
        const serial = Math.max(1, (serials[command.session] ?? 0) + (isRepeated ? 0 : 1))
        serials[command.session] = serial
        server.hear('c1', { type: 'write', ...asked, life, serial, ...operation })
      }
    }
    for (const key of ['a', 'b']) server.hear('c1', { ...READ, key })
    return server.sentTo('c1').map(({ type, status, value, session, at }) => ({ type, status, value, session, at }))
  }

  test('from a local or installed snapshot responds to all later commands as the original does', async () => {
    const settings = { sessions: '3' }
    const property = fc.property(commands, commands, commands, commands, fc.boolean(), (first, stray, second, later, isCompacted) => {
      const [n1, n2] = [new Server('n1', settings), new Server('n2', settings)]
      const serials: number[] = []
      run(n2, 'n2', 1, ['open', ...stray], [])
      run(n1, 'n1', 2, ['open', 'open', 'open', ...first], serials)
      exchange(n1, n2)
      expect(n2.status.discarded).toBeGreaterThan(0)
      run(n1, 'n1', 3, second, serials)
      for (let i = 0; i < 2; i++) {
        n1.passUs(100 * MS)
        exchange(n1, n2)
      }
      const restart = (id: EndpointId, { records, dropped }: Server): Server =>
        new Server(id, settings, records.slice(isCompacted ? dropped : 0), 2)
      const copies = [['n2', n2] as const, ['n1', restart('n1', n1)] as const, ['n2', restart('n2', n2)] as const]
      const { epoch, last, lastEpoch, digest, sessionDigest } = n1.status
      const answers = run(n1, 'n1', 4, later, [...serials])
      for (const [id, copy] of copies) {
        expect(copy.status).toMatchObject({ epoch, last, lastEpoch, digest, sessionDigest })
        expect(run(copy, id, 4, later, [...serials])).toEqual(answers)
      }
    })
    await fc.assert(property, { numRuns: quickOr(5, 30) })
  })
})
