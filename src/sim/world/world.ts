/** The simulated world: one cluster with its clients and network under virtual time, and the event loop that drives them. */

import { assert } from '../../protocol/assert.ts'
import { helperKindOf } from '../../protocol/helper-process-kinds.ts'
import type { EndpointId, InspectQuery, Machine, Operation, OperationResult, Stream } from '../../protocol/machine.ts'
import type { MachineMode } from '../../protocol/machine-mode.ts'
import type { NodeView, SettingSpec } from '../../protocol/mode.ts'
import { incarnationSeed, type Random, randomFrom, seededRandom } from '../../protocol/random.ts'
import { MS, minutesBegun } from '../../protocol/time.ts'
import { parseZoneLayout } from '../../protocol/zones.ts'
import type { JsonObject } from '../../util/exact-json.ts'
import { Heap } from '../../util/heap.ts'
import type { InvariantChecker, SimNodeView } from '../invariants/invariant-checker.ts'
import { DEFAULT_CLOCK_SPREAD_MS, type MemberChange, type Scenario } from '../runner/scenario.ts'
import { SimClock } from './clock.ts'
import { SentMessages } from './datagram-decoder.ts'
import type { SurvivingBytes } from './disk.ts'
import { type ReceivedDatagram, SimEndpoint, type SimEnvironment } from './endpoint.ts'
import { ObservedMachine } from './machine-step-observer.ts'
import { type HeldDatagram, SimNetwork } from './network.ts'
import { StaleMessages, type StaleProfile } from './stale-messages.ts'
import type { SimTrace } from './trace.ts'
import { TraceWriter } from './trace-writer.ts'

/** No correct run has this many pending events, so exceeding it indicates a leak. */
const MAX_PENDING_EVENTS = 200_000

/** The end of the fault phase. With a `quorum`, the listed faults last until it has made progress. */
export interface Recovery {
  readonly does: 'recover'
  readonly quorum?: readonly EndpointId[]
  readonly down?: readonly EndpointId[]
  readonly asleep?: readonly EndpointId[]
  readonly cut?: readonly (readonly [from: EndpointId, to: EndpointId])[]
}

/** What is done to a process from outside, other than the arrival of a message. */
export type WorldInput =
  | {
      readonly does: 'invoke'
      readonly client: EndpointId
      readonly request: Omit<Operation, 'id' | 'timeoutUs'>
      readonly timeoutUs: number
    }
  | { readonly does: 'sync'; readonly node: EndpointId; readonly stream: Stream }
  | { readonly does: 'kill' | 'power-cut'; readonly node: EndpointId; readonly survives?: SurvivingBytes }
  | { readonly does: 'wipe'; readonly node: EndpointId }
  | { readonly does: 'restart'; readonly node: EndpointId }
  | { readonly does: 'give-up'; readonly node: EndpointId }
  | { readonly does: 'keep-waiting'; readonly node: EndpointId }
  | { readonly does: 'clock'; readonly node: EndpointId; readonly rate: number; readonly jumpMs: number }
  | { readonly does: 'lie'; readonly node: EndpointId; readonly how: string | null }
  | { readonly does: 'set'; readonly node: EndpointId; readonly name: string; readonly value: string }
  | { readonly does: 'act'; readonly node: EndpointId; readonly name: string; readonly args: JsonObject }
  | Recovery

/** Watches a run without changing it. */
export interface WorldObserver {
  /** Called for each datagram, with its bytes as sent. `arrival` is the time of arrival, or the reason for the drop. */
  onDatagram?(datagram: HeldDatagram, sentUs: number, arrival: number | 'cut' | 'loss' | 'down'): void
  onSend?(from: EndpointId, to: EndpointId, bytes: Uint8Array, atUs: number): void
  onInput?(input: WorldInput, atUs: number): void
  /** Called before a process takes a turn, with the datagrams that it is about to read. */
  onTurn?(endpoint: SimEndpoint, received: readonly ReceivedDatagram[], atUs: number): void
  /** Called in a turn in which a directed scenario's filters are at work, with the messages that the process really gets. */
  onFiltered?(to: EndpointId, messages: readonly { readonly from: EndpointId; readonly message: unknown }[]): void
  afterEvent?(world: World): void
  /** Called for each random number that a process draws, as a float in [0, 1). */
  onDraw?(id: EndpointId, draw: number): void
  /** Called for the faults of a directed scenario, which are in no recording. */
  onScriptedFault?(fault: { readonly atUs: number; readonly kind: 'fault' | 'undone'; readonly text: string }): void
}

/** Takes chosen datagrams from the network, and delivers them itself. */
export interface DatagramInterceptor {
  /** Returns whether it has taken the datagram. */
  onSend(datagram: HeldDatagram, isLost: boolean): boolean
  onArrival?(datagram: HeldDatagram): void
  releaseAll(): void
}

export interface WorldOptions {
  readonly observer?: WorldObserver | undefined
  readonly mode: MachineMode
  readonly bug: string
  readonly scenario: Pick<
    Scenario,
    'seed' | 'nodes' | 'spares' | 'settings' | 'network' | 'lossless' | 'syncUs' | 'clockSpreadMs' | 'timerLateUs' | 'draws' | 'sendsToSelf'
  >
  readonly checker: InvariantChecker
  readonly trace: SimTrace
  onResult(client: EndpointId, result: OperationResult): void
  /**
   * Sends an administrative request through a client and returns its description, or null if none can be sent now. Likewise,
   * `onMembershipChange` below returns false if it cannot send its request.
   */
  onAdminRequest?(): string | null
  onMembershipChange?(what: MemberChange, node: EndpointId, done: (certain: boolean) => void): boolean
}

export interface WorldStats {
  steps: number
  messages: number
  crashes: number
  powerCuts: number
}

/** Limit on events per virtual minute, so that a node in an endless loop cannot hang the simulator. No correct run comes near it. */
const MAX_EVENTS = 3_000_000

export class World implements SimEnvironment {
  readonly nodes: readonly SimEndpoint[]
  readonly #helpers: readonly SimEndpoint[]
  readonly #clients: SimEndpoint[] = []
  /** Nodes that left the cluster and restarted with an empty disk, in order to rejoin as new nodes. */
  readonly #rejoinedAsNew = new Set<EndpointId>()
  readonly #lies = new Map<EndpointId, string | null>()
  readonly network: SimNetwork
  readonly stats: WorldStats = { steps: 0, messages: 0, crashes: 0, powerCuts: 0 }
  running: SimEndpoint | null = null
  readonly #options: WorldOptions
  readonly #traceWriter: TraceWriter
  #heap = new Heap<() => void>()
  readonly #sent = new SentMessages()
  readonly #random: Random
  readonly #endpoints = new Map<EndpointId, SimEndpoint>()
  /** The nodes that have taken a step since they last started. */
  readonly #stepped = new Set<EndpointId>()
  readonly #extraSyncUs = new Map<EndpointId, number>()
  readonly #runId: number
  readonly #nodeIds: ReadonlySet<EndpointId>
  /** Takes the datagrams that are sent, in place of the network, while a schedule drives the run. */
  #capture: ((from: EndpointId, to: EndpointId, bytes: Uint8Array) => void) | null = null
  #interceptor: DatagramInterceptor | null = null
  isManual = false
  #nowUs = 0
  #events = 0

  constructor(options: WorldOptions) {
    this.#options = options
    const { scenario } = options
    this.#traceWriter = new TraceWriter({ ...options, now: () => this.#nowUs })
    this.#random = seededRandom(`${scenario.seed}/world`)
    this.network = new SimNetwork(
      seededRandom(`${scenario.seed}/network`),
      scenario.network,
      scenario.lossless,
      parseZoneLayout(scenario.settings),
    )
    // A datagram's header has 32 bits for the run id.
    this.#runId = (scenario.seed + 1) >>> 0
    this.#nodeIds = new Set([...scenario.nodes, ...scenario.spares])
    options.checker.attach?.(
      (node, query) => this.#endpoint(node).inspect(query),
      () => this.#nowUs,
    )
    this.nodes = [...scenario.nodes, ...scenario.spares].map((id) => this.#addEndpoint(id, 'node'))
    this.#helpers = (options.mode.topology?.helpers?.(scenario.settings) ?? []).map((id) => this.#addEndpoint(id, 'helper'))
  }

  // Virtual time and the event loop.

  now(): number {
    return this.#nowUs
  }

  at(atUs: number, run: () => void): void {
    const dueUs = Math.max(atUs, this.#nowUs)
    assert(Number.isFinite(dueUs), 'an event has a finite time')
    assert(this.#heap.size < MAX_PENDING_EVENTS, 'the event heap is bounded')
    this.#heap.push(dueUs, run)
  }

  /** Runs events and advances the clock up to `untilUs`, stopping early once `done()` holds. Returns whether `done()` holds. */
  runUntil(untilUs: number, done: () => boolean = () => false): boolean {
    while (this.#heap.nextAt <= untilUs) {
      if (done()) return true
      const event = this.#heap.pop()
      assert(event !== undefined, 'the event queue is not empty')
      assert(++this.#events < MAX_EVENTS * minutesBegun(this.#nowUs), `a run has fewer than ${MAX_EVENTS} events`)
      this.#nowUs = event.at
      event.item()
      this.endEvent()
    }
    this.#nowUs = untilUs
    return done()
  }

  endEvent(): void {
    this.#options.observer?.afterEvent?.(this)
  }

  // A run that a schedule drives.

  /** Runs until `untilUs`, so that the processes start. From then on, nothing happens unless the caller makes it happen. */
  beginManual(untilUs: number, capture: (from: EndpointId, to: EndpointId, bytes: Uint8Array) => void): void {
    this.#capture = capture
    this.runUntil(untilUs)
    this.#heap = new Heap()
    this.isManual = true
  }

  /** Lets the cluster go on by itself. `inFlight` arrives first. */
  endManual(inFlight: readonly HeldDatagram[]): void {
    this.#capture = null
    this.isManual = false
    for (const endpoint of this.#endpoints.values()) endpoint.takeOver()
    for (const datagram of inFlight) this.#deliverAt(this.#nowUs, datagram, datagram.bytes)
  }

  advanceTo(atUs: number): void {
    this.#nowUs = Math.max(this.#nowUs, atUs)
  }

  /** Puts a datagram into its receiver's socket buffer. `bytes` may be a corrupted copy. */
  arrive(datagram: HeldDatagram, sentUs: number, bytes = datagram.bytes, decoded?: readonly unknown[]): void {
    const { from, to } = datagram
    // Like the real relay, drop a datagram whose link was blocked while it was in flight.
    const isCut = this.network.isCut(from, to)
    const delivered = !isCut && (this.#endpoints.get(to)?.deliver(from, bytes, decoded) ?? false)
    if (delivered) this.#interceptor?.onArrival?.(datagram)
    this.#traceWriter.hashEvent(delivered ? 'deliver' : 'drop', to, null)
    this.#options.observer?.onDatagram?.(datagram, sentUs, delivered ? this.#nowUs : isCut ? 'cut' : 'down')
  }

  process(id: EndpointId): SimEndpoint | undefined {
    return this.#endpoints.get(id)
  }

  /** All endpoints: the servers, and then the clients that have started. */
  get processes(): readonly SimEndpoint[] {
    return [...this.#endpoints.values()]
  }

  /** Every endpoint except the clients: the nodes, and the mode's helper processes. */
  get servers(): readonly SimEndpoint[] {
    return [...this.nodes, ...this.#helpers]
  }

  /**
   * The helper (non-node) servers that faults may hit. A helper with neither a disk nor a backup is left out, since clients can reach the
   * nodes only through it.
   */
  get helpers(): readonly SimEndpoint[] {
    const { mode } = this.#options
    return this.#helpers.filter(({ id }) => helperKindOf(mode, id)?.hasDisk === true || helperKindOf(mode, id)?.redundant === true)
  }

  // Endpoint lifecycle and fault injection.

  boot(): void {
    for (const node of this.nodes) if (this.#options.scenario.nodes.includes(node.id)) node.boot()
    for (const helper of this.#helpers) helper.boot()
  }

  addClient(id: EndpointId): SimEndpoint {
    const client = this.#addEndpoint(id, 'client')
    this.#clients.push(client)
    client.boot()
    return client
  }

  invoke(client: EndpointId, operation: Operation): void {
    this.#traceWriter.logRequest(client, operation)
    const { id: _, timeoutUs, ...request } = operation
    this.#tell({ does: 'invoke', client, request, timeoutUs })
    this.#endpoint(client).control({ type: 'invoke', operation })
  }

  /** Without `survives`, chance decides what becomes of the writes in flight. */
  crash(node: SimEndpoint, powerCut: boolean, survives?: SurvivingBytes): void {
    if (survives !== undefined) node.disk.cutWrites(survives)
    node.kill()
    this.stats.crashes++
    if (powerCut) this.stats.powerCuts++
    if (powerCut && survives === undefined) this.log(`${node.id} power cut, ${node.disk.powerCut()} bytes lost`)
    const surviving = node.disk.surviving()
    this.#tell({ does: powerCut ? 'power-cut' : 'kill', node: node.id, ...(Object.keys(surviving).length > 0 && { survives: surviving }) })
    this.#stepped.delete(node.id)
    this.#options.checker.onCrash?.(node.id)
  }

  wipe(node: SimEndpoint): void {
    this.#tell({ does: 'wipe', node: node.id })
    node.disk.wipe()
    node.amnesiac = true
    this.#options.checker.onWipe?.(node.id)
  }

  canLoseDisk(node: SimEndpoint): boolean | null {
    return this.#options.checker.canLoseDisk?.(node.id) ?? null
  }

  isAmnesiac(node: SimEndpoint): boolean {
    return node.amnesiac && this.#options.checker.hasRecoveredFromDiskLoss?.(node.id) !== true
  }

  get liveSettings(): readonly SettingSpec[] {
    return this.#options.mode.settings.filter((spec) => spec.live && spec.clientOnly !== true)
  }

  set(node: SimEndpoint, name: string, value: string): void {
    this.#tell({ does: 'set', node: node.id, name, value })
    node.control({ type: 'set', name, value })
  }

  act(process: SimEndpoint, name: string, args: JsonObject): void {
    this.#tell({ does: 'act', node: process.id, name, args })
    process.control({ type: 'act', id: 0, name, args: structuredClone(args) })
  }

  lie({ id }: SimEndpoint, how: string | null): void {
    if ((this.#lies.get(id) ?? null) === how) return
    this.#lies.set(id, how)
    this.#tell({ does: 'lie', node: id, how })
    this.log(how === null ? `${id} is honest again` : `${id} lies: ${how}`)
    this.#options.checker.onLie?.(id, how)
  }

  restart(node: SimEndpoint): void {
    if (node.state !== 'down') return
    this.log(`${node.id} restarts`)
    this.#boot(node)
  }

  pause(node: SimEndpoint): void {
    node.pause()
  }

  resume(node: SimEndpoint): void {
    this.log(`${node.id} wakes`)
    node.resume()
  }

  changeMembership(what: MemberChange, node: SimEndpoint, done: (certain: boolean) => void): boolean {
    if (what === 'join' && node.state === 'down') this.#boot(node)
    return this.#options.onMembershipChange?.(what, node.id, done) ?? false
  }

  sendAdminRequest(): string | null {
    return this.#options.onAdminRequest?.() ?? null
  }

  slowDisk(id: EndpointId, extraUs: number): void {
    this.#extraSyncUs.set(id, extraUs)
  }

  skewClock(node: SimEndpoint, rate: number, jumpMs: number): void {
    // `drift` rounds the clock down to a microsecond, so a call that is not recorded would make a replay differ.
    if (rate === node.clock.rate && jumpMs === 0) return
    this.#tell({ does: 'clock', node: node.id, rate, jumpMs })
    node.clock.drift(this.#nowUs, rate)
    node.clock.jumpWall(jumpMs)
  }

  releaseHeld(): void {
    this.#deliverHeld(this.network.release())
  }

  healNetwork(): void {
    this.#deliverHeld(this.network.heal())
    this.#interceptor?.releaseAll()
  }

  intercept(interceptor: DatagramInterceptor): void {
    this.#interceptor = interceptor
  }

  /** From now on, the network aims some of its late and duplicated datagrams at the moments when they can mislead. */
  aimStaleMessages(profile: StaleProfile): void {
    this.#interceptor = new StaleMessages(profile, seededRandom(`${this.#options.scenario.seed}/stale`), {
      profile: () => this.network.profile,
      incarnationOf: (id) => this.#endpoint(id).incarnation,
      now: () => this.#nowUs,
      at: (atUs, run) => this.at(atUs, run),
      arrive: (datagram, sentUs) => this.arrive(datagram, sentUs),
    })
  }

  leader(): SimEndpoint | null {
    const { leader } = this.#options.mode.health.summarize(this.views())
    return leader === null ? null : (this.#endpoints.get(leader) ?? null)
  }

  views(processes: readonly SimEndpoint[] = this.nodes): NodeView[] {
    return processes.map((node) => ({
      id: node.id,
      state: node.state === 'up' ? 'live' : node.state === 'asleep' ? 'asleep' : 'dead',
      status: this.#status(node),
      statusAgeMs: 0,
    }))
  }

  nodeViews(): SimNodeView[] {
    const started = this.nodes.filter((node) => node.incarnation > 0)
    return started.map((node) => ({
      id: node.id,
      state: node.state,
      status: this.#status(node),
      peek: (key) => node.inspect({ what: 'peek', key }),
      inspect: (query) => node.inspect(query),
    }))
  }

  log(text: string): void {
    this.#traceWriter.log(text)
  }

  // The methods of SimEnvironment, which the simulated endpoints call.

  transmit(from: EndpointId, to: EndpointId, bytes: Uint8Array): void {
    this.stats.messages++
    this.#traceWriter.hashEvent('send', from, bytes)
    this.#options.observer?.onSend?.(from, to, bytes, this.#nowUs)
    const decoded = this.#isNode(from) && this.#isNode(to) ? this.#sent.completedBy(from, bytes) : undefined
    if (decoded !== undefined) for (const message of decoded) this.#options.checker.onSend?.(from, to, message)
    if (this.#capture === null) this.#sendOverNetwork(from, to, bytes, decoded)
    else this.#capture(from, to, bytes)
  }

  syncUs(id: EndpointId): number {
    const [low, high] = this.#options.scenario.syncUs
    return this.#random.between(low, high) + (this.#extraSyncUs.get(id) ?? 0)
  }

  timerLateUs(): number {
    return this.#random.between(0, this.#options.scenario.timerLateUs)
  }

  beforeTurn(endpoint: SimEndpoint, received: readonly ReceivedDatagram[]): void {
    this.#options.observer?.onTurn?.(endpoint, received, this.#nowUs)
    this.running = endpoint
  }

  afterTurn(endpoint: SimEndpoint): void {
    this.running = null
    this.#traceWriter.hashEvent('turn', endpoint.id, null)
  }

  onWrite(id: EndpointId, _stream: Stream, bytes: Uint8Array): void {
    this.#traceWriter.hashEvent('write', id, bytes)
  }

  onSynced(id: EndpointId, stream: Stream, upTo: number): void {
    this.#traceWriter.hashEvent('synced', id, null)
    this.#tell({ does: 'sync', node: id, stream })
    if (this.#isNode(id)) this.#options.checker.onDurable?.(id, stream, upTo)
  }

  onResult(id: EndpointId, result: OperationResult): void {
    this.#traceWriter.logResult(id, result)
    this.#options.onResult(id, result)
  }

  #tell(input: WorldInput): void {
    this.#options.observer?.onInput?.(input, this.#nowUs)
  }

  #boot(node: SimEndpoint): void {
    this.#tell({ does: 'restart', node: node.id })
    if (node.amnesiac && this.#options.checker.canRejoinAsNew?.(node.id) === true) {
      node.amnesiac = false
      this.#rejoinedAsNew.add(node.id)
    }
    const isNew = node.incarnation === 0
    node.boot()
    if (!isNew) return
    const helpers = this.#helpers.filter(({ id, state }) => state !== 'down' && this.#tracksNodes(id))
    for (const process of [...this.#clients, ...helpers]) process.control({ type: 'nodes', nodes: this.#knownNodes() })
  }

  #tracksNodes(helper: EndpointId): boolean {
    return helperKindOf(this.#options.mode, helper)?.tracksNodes === true
  }

  #addEndpoint(id: EndpointId, role: 'node' | 'client' | 'helper'): SimEndpoint {
    const { scenario, mode, bug, checker, observer } = this.#options
    const { seed, nodes, settings } = scenario
    const draws = scenario.draws?.[id]?.toReversed()
    const createMachine = (incarnation: number) => {
      const seeded = seededRandom(incarnationSeed(seed, id, incarnation))
      const next = (): number => {
        const draw = draws?.pop() ?? seeded.next()
        observer?.onDraw?.(id, draw)
        return draw
      }
      const random = draws === undefined && observer?.onDraw === undefined ? seeded : randomFrom(next)
      if (role === 'client') return this.#createClient(id, random)
      if (role === 'helper') return this.#createHelper(id, random)
      // A node that rejoins with an empty disk must not bootstrap a new cluster, so it is not told that it is an initial member.
      const members = this.#rejoinedAsNew.has(id) ? nodes.filter((node) => node !== id) : nodes
      const query: InspectQuery = checker.needsStatus === 'brief' ? { what: 'status', brief: true } : { what: 'status' }
      return new ObservedMachine(mode.createNode({ id, members, settings, bug, random }), (input, output, machine) => {
        const status = checker.needsStatus ? machine.inspect(query) : null
        this.stats.steps++
        if (input.inputs[0]?.kind === 'start') this.#stepped.add(id)
        this.#traceWriter.logStep(id, status, output.events)
        checker.onStep({ node: id, input, output, status })
      })
    }
    const random = seededRandom(`${seed}/${id}/host`)
    const files = seededRandom(`${seed}/${id}/files`)
    const clock = new SimClock(random.between(0, scenario.clockSpreadMs ?? DEFAULT_CLOCK_SPREAD_MS) * MS, 1)
    const durable = role === 'node' || (role === 'helper' && helperKindOf(mode, id)?.hasDisk === true)
    const endpoint = new SimEndpoint({
      id,
      runId: this.#runId,
      durable,
      lossless: scenario.lossless === true,
      sendsToSelf: scenario.sendsToSelf,
      clock,
      random,
      fileRandom: files,
      world: this,
      bug,
      createMachine,
    })
    this.#traceWriter.addEndpoint(id)
    this.#endpoints.set(id, endpoint)
    return endpoint
  }

  /** The nodes that clients know: all that have ever started, members or not. */
  #knownNodes(): readonly EndpointId[] {
    return this.nodes.flatMap(({ id, incarnation }) => (incarnation > 0 ? [id] : []))
  }

  #createClient(id: EndpointId, random: Random): Machine {
    const { scenario, mode, bug, checker } = this.#options
    const machine = mode.createClient({ id, nodes: this.#knownNodes(), settings: scenario.settings, random, bug })
    if (checker.onClientStep === undefined) return machine
    return new ObservedMachine(machine, (input, output) => checker.onClientStep?.({ node: id, input, output, status: null }))
  }

  #createHelper(id: EndpointId, random: Random): Machine {
    const { scenario, mode, bug, checker } = this.#options
    const { settings } = scenario
    const nodes = this.#tracksNodes(id) ? this.#knownNodes() : scenario.nodes
    assert(mode.createHelper !== undefined, 'a mode that declares helpers can create them')
    const machine = mode.createHelper({ id, nodes, helpers: mode.topology?.helpers?.(settings) ?? [], settings, bug, random })
    if (checker.onHelperStep === undefined) return machine
    return new ObservedMachine(machine, (input, output) => checker.onHelperStep?.({ node: id, input, output, status: null }))
  }

  /** Delivers held datagrams back to back in their original order, as the real relay does. */
  #deliverHeld(held: readonly HeldDatagram[]): void {
    for (const [index, datagram] of held.entries()) {
      const [first, ...more] = this.network.send(this.#nowUs, datagram.from, datagram.to, datagram.bytes)
      if (first !== undefined) this.#deliverAt(this.#nowUs + index, datagram, first.bytes)
      for (const { atUs, bytes } of more) this.#deliverAt(atUs, datagram, bytes)
    }
  }

  #sendOverNetwork(from: EndpointId, to: EndpointId, bytes: Uint8Array, decoded: readonly unknown[] | undefined): void {
    const datagram = { from, to, bytes }
    const copies = this.network.send(this.#nowUs, from, to, bytes)
    if (this.#interceptor?.onSend(datagram, copies.length === 0) === true) return
    // The receiver takes over the messages that were decoded for the checker. Duplicated and corrupted datagrams are decoded on arrival,
    // so that no two deliveries share an object.
    for (const { atUs, bytes: copy } of copies)
      this.#deliverAt(atUs, datagram, copy, copies.length === 1 && copy === bytes ? decoded : undefined)
    if (copies.length === 0 && !this.network.isHeld(from, to))
      this.#options.observer?.onDatagram?.(datagram, this.#nowUs, this.network.isCut(from, to) ? 'cut' : 'loss')
  }

  /** Schedules a datagram's delivery. `bytes` may be a corrupted copy. */
  #deliverAt(atUs: number, datagram: HeldDatagram, bytes: Uint8Array, decoded?: readonly unknown[]): void {
    const sentUs = this.#nowUs
    this.at(atUs, () => this.arrive(datagram, sentUs, bytes, decoded))
  }

  #endpoint(id: EndpointId): SimEndpoint {
    const endpoint = this.#endpoints.get(id)
    assert(endpoint !== undefined, `${id} is an endpoint`)
    return endpoint
  }

  /** Returns the node's status. If the checker follows statuses, a node has none until its first step has recovered its state. */
  #status(node: SimEndpoint): unknown {
    const isStarting = this.#options.checker.needsStatus && this.#isNode(node.id) && !this.#stepped.has(node.id)
    return isStarting ? null : node.inspect({ what: 'status' })
  }

  #isNode(id: EndpointId): boolean {
    return this.#nodeIds.has(id)
  }
}
