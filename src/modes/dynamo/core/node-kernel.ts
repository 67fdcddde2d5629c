/** The implementation of `NodeContext`: timers, RPC, the write-ahead log and the output of each step. It contains no Dynamo logic. */

import { assert } from '../../../protocol/assert.ts'
import { isNode } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId, MachineTimer, Message, Output, Stream } from '../../../protocol/machine.ts'
import { emptyOutput } from '../../../protocol/machine.ts'
import type { NodeMachineOptions } from '../../../protocol/mode.ts'
import type { Random } from '../../../protocol/random.ts'
import { Timers } from '../../shared/timers.ts'
import { ZoneDistances } from '../../shared/zone-distances.ts'
import { type DynamoBug, parseDynamoBug } from '../bugs.ts'
import { DuplicateFilter } from '../rpc/duplicate-filter.ts'
import { DynamoRpcCaller, QUEUED } from '../rpc/rpc-caller.ts'
import { type DynamoOptions, MIN_ROUND_TRIPS, parseDynamoOptions } from '../settings.ts'
import { encodeDynamoRecord, RecentRecords, streamOf } from '../storage/record-codec.ts'
import { LiveRecordIndex } from '../storage/records-to-keep.ts'
import type { Versioning } from '../versions/version-types.ts'
import type { MerkleDescent } from './merkle-descent.ts'
import type {
  AdmissionControl,
  DynamoRecord,
  HintStorage,
  MessageBody,
  NodeContext,
  PeerFailureDetector,
  ReplicaStore,
  Respond,
  RingMembership,
  TransferState,
} from './node-context.ts'
import { RecentQuorums } from './recent-quorums.ts'

type Components = Pick<NodeContext, 'membership' | 'copies' | 'hints' | 'detector' | 'transfers' | 'admission'>

type RequestHandler = (from: EndpointId, body: MessageBody, reply: Respond) => void

/** Maximum number of distinct metrics counters. Their names are fixed in the code, so exceeding this limit indicates a leak. */
const MAX_COUNTERS = 512

export class NodeKernel implements NodeContext {
  readonly id: EndpointId
  readonly distances: ZoneDistances
  readonly bug: DynamoBug
  readonly random: Random
  readonly versioning: Versioning
  readonly counters = new Map<string, number>()
  readonly dropped = new Map<string, number>()
  readonly recentQuorums = new RecentQuorums()
  lastDescent: MerkleDescent | undefined
  readonly recentRecords = new RecentRecords()
  readonly liveRecords: Readonly<Record<Stream, LiveRecordIndex>> = { log: new LiveRecordIndex(), bulk: new LiveRecordIndex() }
  options: DynamoOptions
  incarnation = 0
  wallMs = 0
  readonly #timers = new Timers()
  readonly #duplicates = new DuplicateFilter()
  readonly #handlers = new Map<string, RequestHandler>()
  readonly #positions: Record<Stream, number> = { log: 0, bulk: 0 }
  readonly #durable: Record<Stream, number> = { log: 0, bulk: 0 }
  readonly #waiting: Readonly<Record<Stream, DurableQueue>> = { log: new DurableQueue(), bulk: new DurableQueue() }
  #rpc: DynamoRpcCaller | null = null
  #components: Components | null = null
  #output: Output = emptyOutput()

  isRefusing = false

  /** Creates the kernel of one node. Throws RangeError if the settings are invalid or `bug` names no deliberate bug. */
  constructor({ id, settings, bug, random }: NodeMachineOptions, versioningOf: (options: DynamoOptions, bug: DynamoBug) => Versioning) {
    this.id = id
    this.options = parseDynamoOptions(settings)
    this.distances = ZoneDistances.ofEndpoint(this.options.zones, id)
    this.bug = parseDynamoBug(bug)
    this.random = random
    this.versioning = versioningOf(this.options, this.bug)
  }

  get nowUs(): number {
    return this.#timers.nowUs
  }

  get membership(): RingMembership {
    return this.#attached.membership
  }
  get copies(): ReplicaStore {
    return this.#attached.copies
  }
  get hints(): HintStorage {
    return this.#attached.hints
  }
  get detector(): PeerFailureDetector {
    return this.#attached.detector
  }
  get transfers(): TransferState {
    return this.#attached.transfers
  }
  get admission(): AdmissionControl {
    return this.#attached.admission
  }

  /** Makes the components available through the context. Before this call, as in their constructors, they must not use each other. */
  attach(components: Components): void {
    this.#components = components
  }

  /** Starts the kernel. The incarnation goes into every request id, so that replies to an earlier incarnation are ignored. */
  start(incarnation: number): void {
    this.incarnation = incarnation
    this.#rpc = new DynamoRpcCaller({
      idPrefix: `${this.id}.${incarnation}`,
      timers: this.#timers,
      send: (to, body) => {
        this.detector.recordRequest(to)
        this.send(to, body)
      },
      onReply: (peer) => this.detector.recordReply(peer),
    })
  }

  recoverRecord(stream: Stream, position: number, record: DynamoRecord, bytes: number): void {
    this.recentRecords.add(position, record)
    this.liveRecords[stream].add(position, record, bytes)
  }

  /** Marks the `count` recovered records of a stream as written and durable. */
  finishRecovery(stream: Stream, count: number): void {
    this.#positions[stream] = count
    this.#durable[stream] = count
  }

  setTime(nowUs: number, wallMs: number): void {
    assert(nowUs >= this.#timers.nowUs, 'time never goes back')
    this.#timers.nowUs = nowUs
    this.wallMs = wallMs
  }

  /** The deadline of the next timer. If the node's next step comes much later than this, the process was paused. */
  get deadlineUs(): number {
    return this.#timers.deadlineUs
  }

  get pendingTimers(): readonly MachineTimer[] {
    return this.#timers.pending
  }

  get openCalls(): Readonly<Record<string, string>> {
    return this.#rpc?.openCalls ?? {}
  }

  runDue(): void {
    this.#timers.runDue()
  }

  markDurable(stream: Stream, upTo: number): void {
    assert(upTo <= this.#positions[stream], `${stream} ${upTo} was never written (${this.#positions[stream]})`)
    // Sync completions may arrive out of order, and a later position covers all earlier ones.
    this.#durable[stream] = Math.max(this.#durable[stream], upTo)
    this.#waiting[stream].release(this.#durable[stream])
  }

  /** A message waits in this node's queue. Neither its sender nor, if it is a reply, this node may give up on it meanwhile. */
  onQueued(from: EndpointId, { id, re }: MessageBody, doneInUs: number): void {
    if (typeof re === 'string') this.#rpc?.receive(from, { type: QUEUED, re, doneInUs })
    else if (typeof id === 'string' && isNode(from)) this.send(from, { type: QUEUED, re: id, doneInUs } as Message)
  }

  /** With `isRefused`, the handler must refuse the request, since the node's queue is too long. */
  receive(from: EndpointId, body: MessageBody, isRefused = false): void {
    if (this.#rpc?.receive(from, body) === true) return
    if (typeof body.id === 'string' && this.#duplicates.isDuplicate(from, body.id)) {
      this.drop('repeated')
      return
    }
    const serve = this.#handlers.get(body.type)
    if (serve === undefined) {
      this.drop('unknown-type')
      return
    }
    this.isRefusing = isRefused
    serve(from, body, this.#responderFor(from, body.id))
    this.isRefusing = false
  }

  takeOutput(): Output {
    const output = this.#output
    this.#output = emptyOutput()
    output.deadlineUs = this.#timers.deadlineUs
    return output
  }

  positionsOf(stream: Stream): { readonly last: number; readonly durable: number } {
    return { last: this.#positions[stream], durable: this.#durable[stream] }
  }

  call(to: EndpointId, body: MessageBody, timeoutUs: number, done: (reply: MessageBody | null) => void): void {
    assert(to !== this.id, 'a node asks others')
    assert(this.#rpc !== null, 'a node starts before it asks')
    this.#rpc.call(to, body, Math.max(timeoutUs, MIN_ROUND_TRIPS * this.distances.roundTripUs(to)), done)
  }

  serve(type: string, serve: RequestHandler): void {
    assert(!this.#handlers.has(type), `one server for ${type}`)
    this.#handlers.set(type, serve)
  }

  send(to: EndpointId, body: Message): void {
    assert(to !== this.id, 'a node does not write to itself')
    this.#output.send.push({ to, message: body })
  }

  after(name: string, delayUs: number, run: () => void): () => void {
    return this.#timers.after(name, delayUs, run)
  }

  store(record: DynamoRecord): number {
    const position = this.rewrite(record)
    this.recentRecords.add(position, record)
    return position
  }

  /** Appends a record that log compaction is copying forward. Unlike a new record, it is not shown by the `log` command. */
  rewrite(record: DynamoRecord): number {
    const stream = streamOf(record)
    const bytes = encodeDynamoRecord(record)
    this.#output.store.push({ stream, bytes })
    const position = ++this.#positions[stream]
    this.liveRecords[stream].add(position, record, bytes.length)
    return position
  }

  /** Drops the stream's records up to position `upTo`. Any still needed must already have been appended again and synced. */
  compact(stream: Stream, upTo: number): void {
    this.#output.compact.push({ stream, upTo })
  }

  whenDurable(position: number, run: () => void, stream: Stream = 'log'): void {
    assert(position <= this.#positions[stream], 'only what was written becomes durable')
    if (position <= this.#durable[stream]) run()
    else this.#waiting[stream].add(position, run)
  }

  emit(type: string, fields: Readonly<Record<string, unknown>> = {}): void {
    this.#output.events.push({ ...fields, type })
  }

  count(name: string, by = 1): void {
    assert(this.counters.size < MAX_COUNTERS || this.counters.has(name), 'counters have few names')
    this.counters.set(name, (this.counters.get(name) ?? 0) + by)
  }

  drop(reason: string): void {
    this.dropped.set(reason, (this.dropped.get(reason) ?? 0) + 1)
  }

  get #attached(): Components {
    assert(this.#components !== null, 'parts are asked once all of them exist')
    return this.#components
  }

  /** Returns the reply function for a request. A message without an id is one-way, and its reply is discarded. */
  #responderFor(from: EndpointId, id: unknown): Respond {
    let answered = false
    return (body, after = null, stream = 'log') => {
      assert(!answered, 'a request is answered once')
      answered = true
      if (typeof id !== 'string') return
      const message = { ...body, re: id }
      if (after === null || after <= this.#durable[stream]) this.#output.send.push({ to: from, message })
      else this.#output.sendAfter.push({ to: from, message, stream, upTo: after })
    }
  }
}

/** Callbacks that wait for a stream position to become durable, in the order of registration. */
class DurableQueue {
  #waiting: { readonly position: number; readonly run: () => void }[] = []

  add(position: number, run: () => void): void {
    this.#waiting.push({ position, run })
  }

  release(durable: number): void {
    const waiting = this.#waiting
    if (waiting.length === 0) return
    this.#waiting = []
    const due: (() => void)[] = []
    for (const waiter of waiting) {
      if (waiter.position <= durable) due.push(waiter.run)
      else this.#waiting.push(waiter)
    }
    for (const run of due) run()
  }
}
