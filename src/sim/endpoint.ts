/** An endpoint under virtual time: the shipped node half around a machine, with an inbox, a bent clock and (for nodes) a disk. */
import { crc32 } from '../host/crc32.ts'
import { assert } from '../machine/assert.ts'
import { clockRuleOf } from '../machine/clock-rule.ts'
import type { Control, EndpointId, InspectQuery, Machine, OperationResult, Stream } from '../machine/contract.ts'
import type { Random } from '../machine/random.ts'
import { NodeCore } from '../node/core.ts'
import { bufferBytes } from '../node/pace.ts'
import type { BentClock } from './clock.ts'
import { receiveLater } from './clock-rule.ts'
import { SimDisk } from './disk.ts'

/** What a socket buffer of Linux keeps while nobody reads, unless more was asked for: 256 small datagrams, or 25 of the largest. */
const INBOX_BYTES = 212_992
/** How long a turn takes to come after what woke it, at most. */
const WAKE_US = 60

/** How long a segment gets: so short that a run of half a minute has many. Bytes. */
const SEGMENT_BYTES = [500, 4_000, 30_000] as const
/** A step of a drop, a deletion or a sync of the folder, takes this long at most. */
const DROP_STEP_US = 20_000

/** What an endpoint asks of the world around it. */
export interface Surroundings {
  now(): number
  at(atUs: number, run: () => void): void
  transmit(from: EndpointId, to: EndpointId, bytes: Uint8Array): void
  /** How long a sync of this many bytes takes on this endpoint's disk now. */
  syncUs(id: EndpointId, bytes: number): number
  timerLateUs(): number
  /** Called before and after each turn of the endpoint's machine. */
  turning?(endpoint: Endpoint): void
  turned(endpoint: Endpoint): void
  wrote(id: EndpointId, stream: Stream, bytes: Uint8Array): void
  synced(id: EndpointId, stream: Stream, upTo: number): void
  result(id: EndpointId, result: OperationResult): void
}

interface Arrived {
  readonly from: EndpointId
  readonly bytes: Uint8Array
}

export interface EndpointOptions {
  readonly id: EndpointId
  readonly runId: number
  /** Nodes have a disk; clients forget. */
  readonly durable: boolean
  readonly clock: BentClock
  readonly random: Random
  /** Draws how long the segments of its streams get, and what becomes of those that go. */
  readonly files: Random
  readonly world: Surroundings
  /** A known-bad variant of the mode, or of the clocks that all modes have. */
  readonly bug?: string
  /** A machine for one life, whose number is given. */
  createMachine(incarnation: number): Machine
}

export class Endpoint {
  readonly id: EndpointId
  readonly clock: BentClock
  readonly disk: SimDisk
  state: 'up' | 'asleep' | 'down' = 'down'
  amnesiac = false
  incarnation = 0
  readonly #options: EndpointOptions
  readonly #world: Surroundings
  readonly #segmentBytes: number
  #core: NodeCore | null = null
  #inbox: Arrived[] = []
  #inboxBytes = 0
  #storedWhileAsleep: (() => void)[] = []
  #turnAtUs = Number.POSITIVE_INFINITY
  #turnTicket = 0

  constructor(options: EndpointOptions) {
    this.id = options.id
    this.clock = options.clock
    this.disk = new SimDisk(options.random, options.files)
    this.#segmentBytes = options.files.pick(SEGMENT_BYTES)
    this.#options = options
    this.#world = options.world
  }

  boot(): void {
    assert(this.state === 'down', 'only what is down boots')
    this.incarnation++
    const { id, runId, durable, bug = 'none' } = this.#options
    const machine = this.#options.createMachine(this.incarnation)
    const { incarnation } = this
    const clockRule = clockRuleOf(bug)
    const core = new NodeCore({ id, runId, incarnation, machine, crc32, durable, segmentBytes: this.#segmentBytes, clockRule })
    const { keep, marks } = core.recover(this.disk.read(), this.amnesiac)
    if (durable) this.disk.recovered(keep, marks)
    this.#core = core
    this.state = 'up'
    this.wakeSoon()
  }

  /** SIGKILL. What was in memory is gone; the socket with it. */
  kill(): void {
    assert(this.state !== 'down', 'only what runs can be killed')
    this.#core = null
    this.#emptyInbox()
    this.#storedWhileAsleep = []
    this.#turnAtUs = Number.POSITIVE_INFINITY
    this.#turnTicket++
    this.state = 'down'
    this.disk.kill()
  }

  sleep(): void {
    assert(this.state === 'up', 'only what is awake can sleep')
    this.state = 'asleep'
  }

  wake(): void {
    assert(this.state === 'asleep', 'only what sleeps wakes')
    this.state = 'up'
    for (const told of this.#storedWhileAsleep.splice(0)) told()
    // A timer that came due meanwhile was passed over; it comes now.
    this.#turnAtUs = Number.POSITIVE_INFINITY
    this.wakeSoon()
  }

  /** A datagram arrives at the socket. False if nobody was there or the buffer was full. */
  deliver(from: EndpointId, bytes: Uint8Array): boolean {
    const size = bufferBytes(bytes.length)
    if (this.state === 'down' || this.#inboxBytes + size > INBOX_BYTES) return false
    this.#inbox.push({ from, bytes })
    this.#inboxBytes += size
    if (this.state === 'up') this.wakeSoon()
    return true
  }

  control(control: Control): void {
    assert(this.#core !== null, 'a control goes to a running endpoint')
    this.#core.control(control)
    this.wakeSoon()
  }

  inspect(query: InspectQuery): unknown {
    return this.#core === null ? null : this.#core.inspect(query)
  }

  wakeSoon(): void {
    this.#request(this.#world.now() + this.#options.random.between(1, WAKE_US))
  }

  #request(atUs: number): void {
    if (atUs >= this.#turnAtUs) return
    this.#turnAtUs = atUs
    const ticket = ++this.#turnTicket
    this.#world.at(atUs, () => {
      if (ticket === this.#turnTicket && this.state === 'up') this.#turn()
    })
  }

  /** As the host does it: read all that is there, then one turn, which ticks last if its time has come. */
  #turn(): void {
    const core = this.#core
    assert(core !== null, 'a turn needs a life')
    this.#turnAtUs = Number.POSITIVE_INFINITY
    for (const { from, bytes } of this.#emptyInbox()) receiveLater(core, from, bytes)
    const now = this.#world.now()
    this.#world.turning?.(this)
    const turn = core.turn(this.clock.localUs(now), this.clock.wallMs(now))
    this.#world.turned(this)
    for (const write of turn.writes) {
      this.disk.begin(write)
      this.#world.wrote(this.id, write.stream, write.bytes)
      this.#syncLater(write.stream, write.bytes.length)
    }
    for (const drop of turn.drops) {
      this.disk.drop(drop)
      this.#dropLater(drop.stream)
    }
    for (const datagram of turn.datagrams) this.#world.transmit(this.id, datagram.to, datagram.bytes)
    for (const result of turn.results) this.#world.result(this.id, result)
    if (core.pending > 0) this.wakeSoon()
    if (turn.deadlineUs !== Number.POSITIVE_INFINITY) {
      this.#request(Math.max(now + 1, this.clock.trueUs(turn.deadlineUs)) + this.#world.timerLateUs())
    }
  }

  /** Answers with what was in it. */
  #emptyInbox(): Arrived[] {
    const inbox = this.#inbox
    this.#inbox = []
    this.#inboxBytes = 0
    return inbox
  }

  /** One step after another, while a kill or a power cut may come between any two of them. */
  #dropLater(stream: Stream): void {
    const { incarnation } = this
    this.#world.at(this.#world.now() + this.#options.files.between(1, DROP_STEP_US), () => {
      if (this.incarnation !== incarnation || this.state === 'down') return
      if (this.disk.dropStep(stream)) this.#dropLater(stream)
    })
  }

  #syncLater(stream: Stream, bytes: number): void {
    const { incarnation } = this
    this.#world.at(this.#world.now() + this.#world.syncUs(this.id, bytes), () => {
      if (this.incarnation !== incarnation || this.state === 'down') return
      const write = this.disk.complete(stream)
      this.#world.synced(this.id, stream, write.upTo)
      const tell = (): void => this.#core?.stored(stream, write.upTo)
      if (this.state === 'asleep') this.#storedWhileAsleep.push(tell)
      else {
        tell()
        this.wakeSoon()
      }
    })
  }
}
