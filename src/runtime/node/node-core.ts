/** Runs a protocol state machine without doing I/O: each turn returns datagrams and disk writes. The host owns sockets, files and time. */

import { assert } from '../../protocol/assert.ts'
import { encodeTransient } from '../../protocol/codec.ts'
import type { ClockBug } from '../../protocol/logical-clock-bugs.ts'
import type {
  Control,
  EndpointId,
  HostTask,
  Input,
  Machine,
  MachineEvent,
  Message,
  OperationResult,
  Output,
  ProcessQuery,
  Stream,
} from '../../protocol/machine.ts'
import { JOURNAL_EVENT, STREAMS } from '../../protocol/machine.ts'
import type { Settings } from '../../protocol/mode.ts'
import type { NodeProgress } from '../../protocol/node-progress.ts'
import { isReasonEvent } from '../../protocol/recorded-reason.ts'
import { Fifo } from '../../util/fifo-queue.ts'
import { ClockOffsetProbe, type TimeFrame } from './clock-offset-probe.ts'
import { type CoreCounters, NamedCounters } from './counters.ts'
import { isLate } from './drain-socket-before-timers.ts'
import { DurabilityBarrier } from './durability-barrier.ts'
import type { Crc32, DiskWrite, SegmentDrop, StoredStream, Turn } from './host-interface.ts'
import { Inbox } from './inbox.ts'
import { LogicalClock } from './logical-clock.ts'
import { Outbox } from './outbox.ts'
import { ReasonLimiter } from './reason-limiter.ts'
import { SlabAllocator } from './slab-allocator.ts'
import { encodeSyncMark, SYNC_MARK_BYTES } from './wal/format.ts'
import { recoverStream } from './wal/recovery.ts'
import { WalWriter } from './wal/writer.ts'
import { decodeDatagram, readSendTimestamp } from './wire/envelope.ts'
import { WorkQueue } from './work-queue.ts'

/** Maximum number of inputs in a normal step. The exception is a node that wakes up late: it takes all queued inputs in one step. */
const MAX_INPUTS = 256
/**
 * Maximum number of queued control inputs and disk write completions. Both come from the local host, so the limit is never reached in
 * practice.
 */
const MAX_PRIORITY_INPUTS = 65_536

export interface NodeCoreOptions {
  readonly id: EndpointId
  readonly runId: number
  /** The number of the protocol instance (group) that this core runs, for a process that hosts several. Default 0. */
  readonly group?: number
  readonly incarnation: number
  readonly machine: Machine
  readonly crc32: Crc32
  /** Whether the host has a disk. Without one, the machine must not store records. */
  readonly durable: boolean
  readonly segmentBytes?: number
  readonly clockBug?: ClockBug
  /** Whether the machine may address a message to its own process. Only the simulator carries such a message. */
  readonly sendsToSelf?: boolean | undefined
  readonly stampEvents?: true
  /** The settings that give a node its capacity. Absent for a client, a helper, and a mode that uses their names itself. */
  readonly capacitySettings?: Settings | undefined
}

/**
 * What the host must do after recovery, before the first step: truncate each log stream to the length in `keep`, fsync it, and write that
 * length to the sync mark file.
 */
export interface RecoveryResult {
  readonly keep: Readonly<Record<Stream, number>>
  readonly tornBytes: number
  readonly marks: Readonly<Record<Stream, Uint8Array>>
}

export class NodeCore {
  readonly id: EndpointId
  readonly #options: NodeCoreOptions
  readonly #machine: Machine
  /** The logical clock that stamps messages. Independent of the `nowUs` that the machine receives. */
  readonly clock: LogicalClock
  readonly #sendsToSelf: boolean
  readonly #outbox: Outbox
  readonly #inbox: Inbox
  readonly #workQueue: WorkQueue | null
  readonly #markSlab = new SlabAllocator()
  readonly #priorityInputs = new Fifo<Input>()
  readonly #barriers: Readonly<Record<Stream, DurabilityBarrier>> = { log: new DurabilityBarrier(), bulk: new DurabilityBarrier() }
  readonly #dropped = new NamedCounters()
  readonly #offsetProbes = new ClockOffsetProbe()
  readonly #reasonLimiter = new ReasonLimiter()
  #timeFrames: readonly TimeFrame[] = []
  readonly #messagesOut = new NamedCounters()
  #streams: Readonly<Record<Stream, WalWriter>> | null = null
  #events: MachineEvent[] = []
  #results: OperationResult[] = []
  #hostTasks: HostTask[] = []
  #nowUs = Number.NEGATIVE_INFINITY
  #deadlineUs = Number.POSITIVE_INFINITY
  readonly #traffic = { datagramsIn: 0, datagramsOut: 0, bytesIn: 0, bytesOut: 0 }

  constructor(options: NodeCoreOptions) {
    const { id, runId, group = 0, incarnation, machine, crc32 } = options
    this.id = id
    this.#sendsToSelf = options.sendsToSelf === true
    this.#options = options
    this.#machine = machine
    this.clock = new LogicalClock(id, incarnation, options.clockBug)
    this.#outbox = new Outbox({ id, runId, group, incarnation, crc32, clock: this.clock })
    this.#inbox = new Inbox((reason) => this.#dropped.add(reason))
    const { capacitySettings } = options
    this.#workQueue =
      capacitySettings === undefined ? null : new WorkQueue(machine, capacitySettings, () => this.#dropped.add('inbox-full'))
  }

  /**
   * Recovers the write-ahead log and queues its records as the machine's first input. Throws DamagedStream if the log is corrupt. Call it
   * once before the first turn, with empty streams if there is no disk. The host must then fsync the log and record its synced length, also
   * before the first turn: the machine treats all recovered records as durable, but the last ones may be only in the page cache.
   */
  recover(stored: Readonly<Record<Stream, StoredStream>>, lostDisk: boolean): RecoveryResult {
    assert(this.#streams === null, 'a core recovers once')
    const { runId, crc32, incarnation, segmentBytes } = this.#options
    for (const { mark } of [stored.log, stored.bulk]) if (mark !== null) this.clock.restore(mark.subarray(SYNC_MARK_BYTES), runId, crc32)
    const log = recoverStream('log', stored.log, crc32)
    const bulk = recoverStream('bulk', stored.bulk, crc32)
    this.#streams = {
      log: new WalWriter('log', log, crc32, segmentBytes),
      bulk: new WalWriter('bulk', bulk, crc32, segmentBytes),
    }
    for (const [stream, { tornBytes }] of [['log', log] as const, ['bulk', bulk] as const]) {
      if (tornBytes > 0) this.#events.push({ type: 'torn-tail', stream, bytes: tornBytes })
    }
    this.#priorityInputs.push({ kind: 'start', log: log.records, bulk: bulk.records, lostDisk, incarnation })
    return {
      keep: { log: log.length, bulk: bulk.length },
      tornBytes: log.tornBytes + bulk.tornBytes,
      marks: {
        log: this.#withSavedClock(encodeSyncMark(log.length, crc32)),
        bulk: this.#withSavedClock(encodeSyncMark(bulk.length, crc32)),
      },
    }
  }

  /**
   * Queues a datagram; `from` is derived from its source address. Returns false for an invalid datagram, which is counted and dropped. A
   * host that has already decoded the messages of these bytes may pass them as `decoded`, and must not use them afterwards.
   */
  receive(from: EndpointId, bytes: Uint8Array, decoded?: readonly unknown[]): boolean {
    this.#traffic.datagramsIn++
    this.#traffic.bytesIn += bytes.length
    const { runId, group = 0, crc32 } = this.#options
    const opened = decodeDatagram(bytes, { runId, group, to: this.id, from }, crc32)
    if (opened.ok) {
      this.clock.onReceive(from, readSendTimestamp(bytes))
      if (opened.header.kind === 'time') this.#offsetProbes.receive(from, opened.payload)
      else this.#inbox.add(opened.header, opened.payload, decoded)
    } else this.#dropped.add(opened.reason)
    return opened.ok
  }

  control(control: Control): void {
    if (control.type === 'set' && this.#workQueue?.set(control.name, control.value)) return
    this.#pushPriorityInput({ kind: 'control', control })
  }

  /** Tells the core that the log is fsynced up to record `upTo`, and that the synced length has been recorded. */
  stored(stream: Stream, upTo: number): void {
    const disk = this.#recoveredStreams()[stream]
    const before = disk.durable
    disk.stored(upTo)
    // Notify the machine only if new records became durable. A write may hold none, and only permit deleting old segments.
    if (upTo > before) this.#pushPriorityInput({ kind: 'stored', stream, upTo })
  }

  /** Whether a message, such as an acknowledgement, is held back until this stream is fsynced. */
  holdsMessagesFor(stream: Stream): boolean {
    return !this.#barriers[stream].isEmpty
  }

  get pending(): number {
    return this.#priorityInputs.length + this.#inbox.length
  }

  /** The time, on the `nowUs` clock, at which the next turn is due: for the machine's timer, for queued work, or to send rate-limited datagrams. */
  get deadlineUs(): number {
    return Math.min(this.#deadlineUs, this.#outbox.nextUs, this.#workQueue?.deadlineUs ?? Number.POSITIVE_INFINITY)
  }

  /** Steps the machine with the queued inputs, and returns what to send and write. If this throws AssertionFailed, the node must halt. */
  turn(nowUs: number, wallMs: number): Turn {
    assert(nowUs >= this.#nowUs, 'monotonic time never goes back')
    this.#nowUs = nowUs
    this.clock.beginTurn(wallMs)
    this.#timeFrames = this.#offsetProbes.turn(wallMs)
    const due = nowUs >= this.#deadlineUs
    if (isLate(nowUs, this.#deadlineUs)) {
      this.#step(nowUs, wallMs, this.#takeInputs(Number.POSITIVE_INFINITY, nowUs))
      if (nowUs >= this.#deadlineUs) this.#step(nowUs, wallMs, [{ kind: 'tick' }])
    } else {
      const inputs = this.#takeInputs(due ? MAX_INPUTS - 1 : MAX_INPUTS, nowUs)
      if (due) inputs.push({ kind: 'tick' })
      this.#step(nowUs, wallMs, inputs)
    }
    return this.#finishTurn()
  }

  /** The name of the machine's timer that is due at `deadlineUs`, if the machine names its timers. */
  get nextTimerName(): string | null {
    return this.#machine.pendingTimers?.().find(({ atUs }) => atUs === this.deadlineUs)?.name ?? null
  }

  inspect(query: Exclude<ProcessQuery, { what: 'next-work' }>): unknown {
    return query.what === 'offset' ? this.#offsetProbes.sample(query.of, query.fresh) : this.#machine.inspect(query)
  }

  /** Without a time, returns the progress at the latest turn. */
  progress(nowUs = this.#nowUs): NodeProgress {
    return this.#machine.progress?.(nowUs) ?? {}
  }

  get counters(): CoreCounters {
    return {
      ...this.#traffic,
      dropped: this.#dropped.record,
      messagesOut: this.#messagesOut.record,
      receivedBeforeSent: this.clock.receivedBeforeSent.wall,
      receivedBeforeSentLamport: this.clock.receivedBeforeSent.lamport,
    }
  }

  #recoveredStreams(): Readonly<Record<Stream, WalWriter>> {
    assert(this.#streams !== null, 'a core recovers before it takes a turn')
    return this.#streams
  }

  #pushPriorityInput(input: Input): void {
    assert(this.#priorityInputs.length < MAX_PRIORITY_INPUTS, 'controls and finished writes stay within their bound')
    this.#priorityInputs.push(input)
  }

  /**
   * Dequeues the inputs for one step. The start input, disk write completions and control inputs go before network messages, because they
   * are few and much work waits for them.
   */
  #takeInputs(max: number, nowUs: number): Input[] {
    const inputs: Input[] = []
    while (inputs.length < max) {
      const input = this.#priorityInputs.shift()
      if (input === undefined) break
      inputs.push(input)
    }
    this.#inbox.drainInto(inputs, max, nowUs)
    return this.#workQueue?.isInUse ? this.#workQueue.pass(inputs, nowUs) : inputs
  }

  #step(nowUs: number, wallMs: number, inputs: readonly Input[]): void {
    const streams = this.#recoveredStreams()
    if (inputs.length === 0) return
    const output = this.#machine.step({ nowUs, wallMs, inputs })
    for (const record of output.store) {
      assert(this.#options.durable, 'a machine without a disk stores nothing')
      streams[record.stream].append(record.bytes)
    }
    for (const { stream, upTo } of output.compact) streams[stream].compact(upTo)
    this.#queueMessages(output, streams)
    this.#deadlineUs = output.deadlineUs
    for (const event of output.events) this.#queueEvent(event, nowUs)
    for (const result of output.results) this.#results.push(result)
    for (const task of output.hostTasks) this.#hostTasks.push(task)
  }

  #queueEvent(event: MachineEvent, nowUs: number): void {
    if (isReasonEvent(event)) {
      if (this.#reasonLimiter.admits(event.reason, nowUs)) this.#events.push(event)
      return
    }
    const isStamped = this.#options.stampEvents === true && event.type !== JOURNAL_EVENT
    this.#events.push(isStamped ? { ...event, stamp: this.clock.stamp() } : event)
  }

  #queueMessages(output: Output, streams: Readonly<Record<Stream, WalWriter>>): void {
    if (output.send.length === 0 && output.sendAfter.length === 0) return
    // Cache encodings so that a broadcast is encoded only once. Messages are encoded right away, so that the machine cannot mutate one
    // while it waits for an fsync.
    const encodings = output.send.length + output.sendAfter.length > 1 ? new Map<Message, Uint8Array>() : null
    for (const { to, message } of output.send) this.#send(to, message.type, encodeOnce(message, encodings))
    for (const { to, message, stream, upTo } of output.sendAfter) {
      assert(upTo <= streams[stream].appended, 'a gated message waits for a record that exists')
      if (!this.#barriers[stream].hold({ to, type: message.type, bytes: encodeOnce(message, encodings), upTo }))
        this.#dropped.add('gate-full')
    }
  }

  #send(to: EndpointId, type: string, bytes: Uint8Array): void {
    assert(to !== this.id || this.#sendsToSelf, 'a node does not write to itself')
    const fate = this.#outbox.add(to, bytes)
    if (fate === 'taken') this.#messagesOut.add(type)
    else this.#dropped.add(fate)
  }

  #finishTurn(): Turn {
    const streams = this.#recoveredStreams()
    const writes: DiskWrite[] = []
    const drops: SegmentDrop[] = []
    for (const stream of STREAMS) {
      for (const { to, type, bytes } of this.#barriers[stream].release(streams[stream].durable)) this.#send(to, type, bytes)
      const before = streams[stream].takeDropOffset()
      if (before !== null) drops.push({ stream, before })
      const write = streams[stream].nextWrite()
      if (write === null) continue
      const { segment, offset, bytes, upTo, mark } = write
      writes.push({ stream, segment, offset, bytes, upTo, mark: this.#withSavedClock(mark) })
    }
    const datagrams = this.#outbox.flush(this.#nowUs)
    for (const { to, payload } of this.#timeFrames) datagrams.push(this.#outbox.packUnpaced('time', to, payload))
    this.#traffic.datagramsOut += datagrams.length
    for (const { bytes } of datagrams) this.#traffic.bytesOut += bytes.length
    const { deadlineUs } = this
    const turn = { datagrams, writes, drops, deadlineUs, events: this.#events, results: this.#results, hostTasks: this.#hostTasks }
    this.#events = []
    this.#results = []
    if (this.#hostTasks.length > 0) this.#hostTasks = []
    return turn
  }

  /** Appends the logical clock to the sync mark (the record of the synced length), so that the next incarnation can restore it. */
  #withSavedClock(mark: Uint8Array): Uint8Array {
    const { runId, crc32 } = this.#options
    const saved = this.clock.save(runId, crc32)
    const bytes = this.#markSlab.allocate(mark.length + saved.length)
    bytes.set(mark)
    bytes.set(saved, mark.length)
    return bytes
  }
}

function encodeOnce(message: Message, encodings: Map<Message, Uint8Array> | null): Uint8Array {
  const bytes = encodings?.get(message) ?? encodeTransient(message)
  encodings?.set(message, bytes)
  return bytes
}
