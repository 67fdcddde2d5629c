/** Runs random traffic, rule changes and restarts through the relay, on fake sockets and a fake clock, and compares it with a model. */
import { afterAll, expect, test, vi } from 'vitest'
import { type LinkRules, OPEN_LINK } from '../../../src/network/types.ts'
import { Relay } from '../../../src/network/udp/relay.ts'
import { type Random, seededRandom } from '../../../src/protocol/random.ts'
import { PacketWriter, readPacket } from '../../../src/runtime/process/udp/packet.ts'
import { RunClock } from '../../../src/util/io/run-clock.ts'

type Listener = (packet: Uint8Array, remote: { address: string; port: number }) => void

const host = vi.hoisted(() => ({
  /** The listener of each of the relay's sockets, by port. */
  listeners: new Map<number, Listener>(),
  sent: [] as { readonly port: number; readonly packet: Uint8Array }[],
  timer: { atMs: Number.POSITIVE_INFINITY, onDue: (): void => {} },
}))

vi.mock('../../../src/util/io/udp-socket.ts', () => ({
  LOOPBACK: '127.0.0.1',
  async openSocket() {
    const port = host.listeners.size + 1
    return {
      address: () => ({ port }),
      on: (event: string, listener: Listener) => event === 'message' && host.listeners.set(port, listener),
      send(packet: Uint8Array, to: number, _address: string, done: (error: null) => void) {
        host.sent.push({ port: to, packet })
        done(null)
      },
    }
  },
}))

vi.mock('../../../src/network/precise-timer.ts', () => ({
  PreciseTimer: class {
    constructor(_now: () => number, onDue: () => void) {
      host.timer = { atMs: Number.POSITIVE_INFINITY, onDue }
    }
    set(atMs: number): void {
      host.timer.atMs = atMs
    }
  },
}))

vi.useFakeTimers({ toFake: ['setImmediate'] })
afterAll(() => vi.useRealTimers())

/** l1 and l2 share a socket, so their datagrams share packets in both directions. */
const FIRST_PORTS = { l1: 100, l2: 100, n1: 101 }
type Id = keyof typeof FIRST_PORTS
const IDS = ['l1', 'l2', 'n1'] as const
const LINKS = [
  ['l1', 'n1'],
  ['l2', 'n1'],
  ['n1', 'l1'],
  ['n1', 'l2'],
] as const

const met = { delivered: 0, coalesced: 0, paced: 0, cutWhilePaced: 0, released: 0, restartedWhilePaced: 0 }

/** The model of one link. It does not predict when pacing lets a datagram leave, only which ones may and which ones must. */
class ModelLink {
  readonly from: Id
  readonly to: Id
  rules = OPEN_LINK
  /** The number of datagrams that the relay must count as passed or dropped, duplicates included. */
  total = 0
  delivered = 0
  /** The datagrams that have passed the link's rules, in order. One may be lost if the link was cut while it waited. */
  leaving: { readonly id: number; mayBeLost: boolean }[] = []
  #delayed: { readonly id: number; readonly dueMs: number }[] = []
  #held: number[] = []

  constructor(from: Id, to: Id) {
    this.from = from
    this.to = to
  }

  admit(id: number, nowMs: number): void {
    const { cut, loss, duplicate, delayMs } = this.rules
    if (cut || loss === 1) this.total++
    else for (let copy = 0; copy <= duplicate; copy++, this.total++) this.#delayed.push({ id, dueMs: nowMs + delayMs })
    this.advanceTo(nowMs)
  }

  advanceTo(nowMs: number): void {
    for (const { id } of this.#delayed.filter(({ dueMs }) => dueMs <= nowMs).sort((a, b) => a.dueMs - b.dueMs)) this.#depart(id)
    this.#delayed = this.#delayed.filter(({ dueMs }) => dueMs > nowMs)
  }

  setRules(rules: LinkRules): void {
    this.rules = rules
    if (rules.cut && this.isWaiting) met.cutWhilePaced++
    if (rules.cut) for (const datagram of this.leaving) datagram.mayBeLost = true
    if (rules.hold) return
    if (this.#held.length > 0) met.released++
    for (const id of this.#held.splice(0)) this.#depart(id)
  }

  get isWaiting(): boolean {
    return this.leaving.some(({ mayBeLost }) => !mayBeLost)
  }

  receive(id: number): void {
    const name = `datagram ${id} of ${this.from}>${this.to}`
    if (this.rules.cut) expect.fail(`${name} passed a cut`)
    const at = this.leaving.findIndex((datagram) => datagram.id === id)
    if (at === -1) expect.fail(`${name} arrived, but should be dropped, delayed or held`)
    if (this.leaving.splice(0, at + 1).some(({ mayBeLost }, i) => i < at && !mayBeLost))
      expect.fail(`an earlier datagram than ${name} is missing`)
    this.delivered++
  }

  #depart(id: number): void {
    if (this.rules.cut) return
    if (this.rules.hold) this.#held.push(id)
    else this.leaving.push({ id, mayBeLost: false })
  }
}

/** Each method is one iteration of the relay's event loop, or several. */
class RelayUnderTest {
  readonly #random: Random
  readonly #links = LINKS.map(([from, to]) => new ModelLink(from, to))
  readonly #ports = { ...FIRST_PORTS }
  readonly #relay: Relay
  #nowNs = 0
  #serial = 0

  constructor(random: Random) {
    this.#random = random
    this.#relay = new Relay('seed', new RunClock(0n, () => BigInt(this.#nowNs)))
  }

  async open(): Promise<void> {
    host.listeners.clear()
    for (const id of IDS) {
      await this.#relay.open(id)
      this.#relay.attach(id, this.#ports[id])
    }
  }

  /** One process sends a burst over its links. Over 25 large datagrams are more than the receiver's pace allows at once. */
  send(): void {
    const port = this.#ports[this.#random.pick(IDS)]
    const links = this.#links.filter(({ from }) => this.#ports[from] === port)
    const sizes = this.#random.pick([[4], [4, 900, 3_800], [3_800]])
    const writer = new PacketWriter()
    const flush = (): void => host.listeners.get(1)?.(writer.take(), { address: '127.0.0.1', port })
    for (let count = this.#random.pick([1, 5, 70]); count > 0; count--) {
      const link = this.#random.pick(links)
      const bytes = Buffer.allocUnsafe(this.#random.pick(sizes))
      bytes.writeUInt32LE(++this.#serial)
      if (!writer.fits(bytes.length)) flush()
      writer.add(IDS.indexOf(link.from) + 1, IDS.indexOf(link.to) + 1, bytes)
      link.admit(this.#serial, this.#nowNs / 1e6)
    }
    flush()
    this.#collect()
  }

  changeRules(): void {
    const random = this.#random
    const changes = [{ cut: true }, { cut: true }, { cut: false }, { hold: true }, { hold: false }, { loss: 1 }, { duplicate: 1 }]
    const change = random.pick([...changes, { delayMs: random.between(1, 5) }, OPEN_LINK, OPEN_LINK, OPEN_LINK])
    const links = random.shuffle(this.#links).slice(0, random.between(1, 2))
    this.#apply(links, change)
  }

  release(): void {
    for (const link of this.#links) link.setRules({ ...link.rules, hold: false })
    this.#relay.release()
    this.#collect()
  }

  /** n1 gets a new process, which must receive nothing that was waiting for the old one. */
  restart(): void {
    for (const link of this.#links.filter(({ to }) => to === 'n1')) {
      if (link.isWaiting) met.restartedWhilePaced++
      link.leaving = []
    }
    this.#relay.attach('n1', ++this.#ports.n1)
  }

  /** The relay wakes only when its own timer fires. A late timer lets several paced datagrams leave together. */
  wait(ms: number): void {
    const endNs = this.#nowNs + ms * 1e6
    while (this.#nowNs < endNs) {
      const firesAtNs = Math.ceil(host.timer.atMs * 1e6) + this.#random.pick([0, 500_000])
      this.#nowNs = Math.min(endNs, Math.max(this.#nowNs + 1, firesAtNs))
      for (const link of this.#links) link.advanceTo(this.#nowNs / 1e6)
      if (host.timer.atMs > this.#nowNs / 1e6) continue
      host.timer.atMs = Number.POSITIVE_INFINITY
      host.timer.onDue()
      this.#collect()
    }
  }

  settle(): void {
    this.wait(1_000)
    for (const { from, to, isWaiting } of this.#links) if (isWaiting) expect.fail(`${from}>${to} lost a datagram without a rule`)
  }

  finish(): void {
    this.#apply(this.#links, OPEN_LINK)
    this.settle()
    const counters = this.#relay.counters()
    for (const { from, to, total, delivered } of this.#links) {
      const { passed, dropped = {} } = counters[`${from}>${to}`] ?? {}
      expect([passed, Object.values(dropped).reduce((sum, count) => sum + count, 0)]).toEqual([delivered, total - delivered])
    }
  }

  #apply(links: readonly ModelLink[], change: Partial<LinkRules>): void {
    for (const link of links) link.setRules({ ...link.rules, ...change })
    this.#relay.apply(links.map(({ from, to, rules }) => ({ from, to, rules })))
    this.#collect()
  }

  #collect(): void {
    vi.runAllTimers()
    for (const { port, packet } of host.sent.splice(0)) {
      const links = new Set<ModelLink>()
      readPacket(packet, (fromPort, toPort, bytes) => {
        const link = this.#links.find(({ from, to }) => from === IDS[fromPort - 1] && to === IDS[toPort - 1])
        if (link === undefined || this.#ports[link.to] !== port) return expect.fail(`port ${port} got a datagram of another process`)
        link.receive((bytes as Buffer).readUInt32LE())
        links.add(link)
        met.delivered++
      })
      if (links.size > 1) met.coalesced++
    }
    if (this.#links.some(({ isWaiting }) => isWaiting)) met.paced++
  }
}

test('no datagram passes a link that is cut when it leaves, none is lost without a rule, and each is counted once', async () => {
  for (let seed = 0; seed < 40; seed++) {
    const random = seededRandom(seed)
    const relay = new RelayUnderTest(random)
    await relay.open()
    const [send, change, wait] = [() => relay.send(), () => relay.changeRules(), () => relay.wait(random.pick([0.25, 1, 3]))]
    const rare = (): void => relay[random.pick(['release', 'restart', 'settle'] as const)]()
    try {
      for (let step = 0; step < 50; step++) random.pick([send, send, change, change, wait, wait, rare])()
      relay.finish()
    } catch (cause) {
      throw new Error(`seed ${seed} fails`, { cause })
    }
  }
  for (const [situation, count] of Object.entries(met)) expect(count, situation).toBeGreaterThan(5)
})
