/** A simulated process: the real `NodeCore` and protocol code, with a simulated socket buffer, clock and (for nodes) disk. */

import { crc32 } from 'node:zlib'
import { assert } from '../../protocol/assert.ts'
import { clockBugOf } from '../../protocol/logical-clock-bugs.ts'
import {
  type Control,
  type EndpointId,
  type InspectQuery,
  type Machine,
  type OperationResult,
  STREAMS,
  type Stream,
} from '../../protocol/machine.ts'
import type { Random } from '../../protocol/random.ts'
import { NodeCore } from '../../runtime/node/node-core.ts'
import { countRecords } from '../../runtime/node/wal/format.ts'
import { recoverStream } from '../../runtime/node/wal/recovery.ts'
import { socketBufferCost } from '../../runtime/node/wire/send-rate-limiter.ts'
import { receiveAndCheckClock } from '../invariants/lamport-clock-check.ts'
import type { SimClock } from './clock.ts'
import { SimDisk } from './disk.ts'

/** The default size of a Linux socket buffer: 256 small datagrams, or 25 of the largest. */
const INBOX_BYTES = 212_992
/** Maximum delay between the arrival of an input and the step in which the process handles it. */
export const MAX_WAKE_US = 60

/** Log segment sizes to pick from at random, small enough that a run of half a minute has many segments. */
const SEGMENT_BYTES = [500, 4_000, 30_000] as const
/** Maximum duration of one segment deletion or folder fsync. */
const MAX_DROP_STEP_US = 20_000

export interface SimEnvironment {
  /** Whether a schedule decides when processes take turns and when writes complete. */
  readonly isManual?: boolean
  now(): number
  at(atUs: number, run: () => void): void
  transmit(from: EndpointId, to: EndpointId, bytes: Uint8Array): void
  syncUs(id: EndpointId, bytes: number): number
  timerLateUs(): number
  beforeTurn?(endpoint: SimEndpoint, received: readonly ReceivedDatagram[]): void
  afterTurn(endpoint: SimEndpoint): void
  onWrite(id: EndpointId, stream: Stream, bytes: Uint8Array): void
  onSynced(id: EndpointId, stream: Stream, upTo: number): void
  onResult(id: EndpointId, result: OperationResult): void
}

export interface ReceivedDatagram {
  readonly from: EndpointId
  readonly bytes: Uint8Array
  readonly decoded: readonly unknown[] | undefined
}

export interface SimEndpointOptions {
  readonly id: EndpointId
  readonly runId: number
  readonly durable: boolean
  /** Whether the socket buffer is unlimited. */
  readonly lossless?: boolean
  readonly sendsToSelf?: boolean | undefined
  readonly clock: SimClock
  readonly random: Random
  readonly fileRandom: Random
  readonly world: SimEnvironment
  /** The name of a deliberate bug to switch on, in the protocol or in the logical clock. */
  readonly bug?: string
  createMachine(incarnation: number): Machine
}

export class SimEndpoint {
  readonly id: EndpointId
  readonly clock: SimClock
  readonly disk: SimDisk
  state: 'up' | 'asleep' | 'down' = 'down'
  amnesiac = false
  incarnation = 0
  readonly #options: SimEndpointOptions
  readonly #world: SimEnvironment
  readonly #segmentBytes: number
  /** The position of the last synced record of each stream, counted from the bytes on the disk and not by the process. */
  readonly #syncedUpTo: Record<Stream, number> = { log: 0, bulk: 0 }
  #core: NodeCore | null = null
  #inbox: ReceivedDatagram[] = []
  #inboxBytes = 0
  #storedWhilePaused: (() => void)[] = []
  #turnAtUs = Number.POSITIVE_INFINITY
  #turnTicket = 0
  #lastTurnUs = 0

  constructor(options: SimEndpointOptions) {
    this.id = options.id
    this.clock = options.clock
    this.disk = new SimDisk(options.random, options.fileRandom)
    this.#segmentBytes = options.fileRandom.pick(SEGMENT_BYTES)
    this.#options = options
    this.#world = options.world
  }

  /** The simulator's time at which the process's next timer is due; Infinity if it has none. */
  get deadlineUs(): number {
    const localUs = this.#core?.deadlineUs ?? Number.POSITIVE_INFINITY
    return Number.isFinite(localUs) ? this.clock.trueUs(localUs) : localUs
  }

  get isDue(): boolean {
    return this.deadlineUs <= this.#world.now()
  }

  get hasInput(): boolean {
    return this.#inbox.length > 0 || (this.#core?.pending ?? 0) > 0
  }

  boot(): void {
    assert(this.state === 'down', 'only a stopped process can boot')
    this.incarnation++
    const { id, runId, durable, bug = 'none' } = this.#options
    const machine = this.#options.createMachine(this.incarnation)
    const { incarnation } = this
    const core = new NodeCore({
      id,
      runId,
      incarnation,
      machine,
      crc32,
      durable,
      segmentBytes: this.#segmentBytes,
      clockBug: clockBugOf(bug),
      sendsToSelf: this.#options.sendsToSelf,
    })
    const { keep, marks } = core.recover(this.disk.readZeroFilled(), this.amnesiac)
    if (durable) this.disk.finishRecovery(keep, marks)
    for (const stream of STREAMS) this.#syncedUpTo[stream] = this.disk.syncedRecords(stream)
    this.#core = core
    this.state = 'up'
    this.scheduleTurn()
  }

  /** Simulates SIGKILL: memory and the socket buffer are lost. */
  kill(): void {
    assert(this.state !== 'down', 'only a running process can be killed')
    this.#core = null
    this.#takeInbox()
    this.#storedWhilePaused = []
    this.#turnAtUs = Number.POSITIVE_INFINITY
    this.#turnTicket++
    this.state = 'down'
    this.disk.kill()
  }

  pause(): void {
    assert(this.state === 'up', 'only a running process can be paused')
    this.state = 'asleep'
  }

  resume(): void {
    assert(this.state === 'asleep', 'only a paused process can be resumed')
    this.state = 'up'
    for (const notify of this.#storedWhilePaused.splice(0)) notify()
    // A timer may have expired unnoticed during the pause, so forget the old wake-up time and schedule a step now.
    this.#turnAtUs = Number.POSITIVE_INFINITY
    this.scheduleTurn()
  }

  /** Puts a datagram into the socket buffer. Returns false if the endpoint is down or the buffer is full. For `decoded`, see `NodeCore`. */
  deliver(from: EndpointId, bytes: Uint8Array, decoded?: readonly unknown[]): boolean {
    const size = socketBufferCost(bytes.length)
    // A schedule has only the messages that did arrive. It delivers each in a datagram of its own, so they take more room than they did.
    const isLimited = this.#options.lossless !== true && this.#world.isManual !== true
    if (this.state === 'down' || (isLimited && this.#inboxBytes + size > INBOX_BYTES)) return false
    this.#inbox.push({ from, bytes, decoded })
    this.#inboxBytes += size
    if (this.state === 'up') this.scheduleTurn()
    return true
  }

  control(control: Control): void {
    assert(this.#core !== null, 'a control goes to a running endpoint')
    this.#core.control(control)
    this.scheduleTurn()
  }

  inspect(query: InspectQuery): unknown {
    return this.#core === null ? null : this.#core.inspect(query)
  }

  /** The records that a restart would recover now. */
  readLog(): readonly Uint8Array[] {
    return recoverStream('log', this.disk.read().log, crc32).records
  }

  scheduleTurn(): void {
    this.#requestTurnAt(this.#world.now() + this.#options.random.between(1, MAX_WAKE_US))
  }

  /** Sets the clock back to the time of the last turn. */
  rewindClock(): void {
    this.clock.standStill(this.#world.now() - this.#lastTurnUs)
  }

  /** Lets a process that a schedule has driven go on by itself. */
  takeOver(): void {
    if (this.state === 'down') return
    this.#turnAtUs = Number.POSITIVE_INFINITY
    this.scheduleTurn()
    for (const stream of STREAMS) if (this.disk.isWriting(stream)) this.completeWrite(stream)
  }

  #requestTurnAt(atUs: number): void {
    if (atUs >= this.#turnAtUs || this.#world.isManual === true) return
    this.#turnAtUs = atUs
    const ticket = ++this.#turnTicket
    this.#world.at(atUs, () => {
      if (ticket === this.#turnTicket && this.state === 'up') this.turn()
    })
  }

  /** Reads all waiting datagrams and then runs one step of the state machine, as a real node process does. */
  turn(): void {
    const core = this.#core
    assert(core !== null, 'only a booted process can take a step')
    this.#turnAtUs = Number.POSITIVE_INFINITY
    const received = this.#takeInbox()
    this.#world.beforeTurn?.(this, received)
    for (const { from, bytes, decoded } of received) receiveAndCheckClock(core, from, bytes, decoded)
    const now = this.#world.now()
    this.#lastTurnUs = now
    const turn = core.turn(this.clock.localUs(now), this.clock.wallMs(now))
    this.#world.afterTurn(this)
    for (const write of turn.writes) {
      this.disk.begin(write)
      this.#world.onWrite(this.id, write.stream, write.bytes)
      if (this.#world.isManual !== true) this.#syncLater(write.stream, write.bytes.length)
    }
    for (const drop of turn.drops) {
      this.disk.drop(drop)
      if (this.#world.isManual !== true) this.#dropLater(drop.stream)
      else while (this.disk.dropStep(drop.stream));
    }
    for (const datagram of turn.datagrams) this.#world.transmit(this.id, datagram.to, datagram.bytes)
    for (const result of turn.results) this.#world.onResult(this.id, result)
    if (core.pending > 0) this.scheduleTurn()
    if (turn.deadlineUs !== Number.POSITIVE_INFINITY) {
      this.#requestTurnAt(Math.max(now + 1, this.clock.trueUs(turn.deadlineUs)) + this.#world.timerLateUs())
    }
  }

  /** Makes the stream's write in flight durable, and tells the process. */
  completeWrite(stream: Stream): void {
    const write = this.disk.complete(stream)
    this.#syncedUpTo[stream] += countRecords(write.bytes)
    assert(
      write.upTo === this.#syncedUpTo[stream],
      () => `${this.id} reports record ${write.upTo} of its ${stream} as durable, and its disk ends at record ${this.#syncedUpTo[stream]}`,
    )
    this.#world.onSynced(this.id, stream, write.upTo)
    const notify = (): void => this.#core?.stored(stream, write.upTo)
    if (this.state === 'asleep') this.#storedWhilePaused.push(notify)
    else {
      notify()
      this.scheduleTurn()
    }
  }

  #takeInbox(): ReceivedDatagram[] {
    const inbox = this.#inbox
    this.#inbox = []
    this.#inboxBytes = 0
    return inbox
  }

  /** Deletes segments step by step, so that a kill or power cut can fall between any two steps. */
  #dropLater(stream: Stream): void {
    const { incarnation } = this
    this.#world.at(this.#world.now() + this.#options.fileRandom.between(1, MAX_DROP_STEP_US), () => {
      if (this.incarnation !== incarnation || this.state === 'down') return
      if (this.disk.dropStep(stream)) this.#dropLater(stream)
    })
  }

  #syncLater(stream: Stream, bytes: number): void {
    const { incarnation } = this
    this.#world.at(this.#world.now() + this.#world.syncUs(this.id, bytes), () => {
      if (this.incarnation === incarnation && this.state !== 'down') this.completeWrite(stream)
    })
  }
}
