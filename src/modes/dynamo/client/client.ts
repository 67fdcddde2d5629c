/** The Dynamo client: runs one operation at a time, with idempotent retries and a causal context on each write (§4.4). */

import { assert, unreachable } from '../../../protocol/assert.ts'
import { type Capacity, longestQueueingUs, readCapacity, withSetting } from '../../../protocol/capacity.ts'
import { isClient } from '../../../protocol/endpoint-ids.ts'
import { type Control, type EndpointId, type InspectQuery, OPEN_SESSION, type Operation } from '../../../protocol/machine.ts'
import type { ClientMachineOptions } from '../../../protocol/mode.ts'
import type { Random } from '../../../protocol/random.ts'
import { aboutRequest, durationSetting, reasonEvent } from '../../../protocol/recorded-reason.ts'
import { type SharedKnowledge, shared } from '../../../protocol/shared-knowledge.ts'
import { readFields } from '../../../util/schema.ts'
import { MAX_QUEUED } from '../../shared/client/mode-parameters.ts'
import { DisklessMachine } from '../../shared/diskless-machine.ts'
import { LiveOptions } from '../../shared/settings-reader.ts'
import { ZoneDistances } from '../../shared/zone-distances.ts'
import type { MessageBody } from '../core/node-context.ts'
import { LOCAL } from '../quorum.ts'
import type { DynamoRequest } from '../rpc/client-messages.ts'
import { IncarnationFencing } from '../rpc/incarnation-fencing.ts'
import { DynamoRpcCaller } from '../rpc/rpc-caller.ts'
import { type DynamoOptions, parseDynamoOptions, settings as settingSpecs } from '../settings.ts'
import { ContextCache } from './context-cache.ts'
import { MembershipPoller } from './membership-poller.ts'
import { planOperation } from './operation-parser.ts'
import { OperationRunner } from './operation-runner.ts'
import { ProbedSuspicions } from './probed-suspicions.ts'
import { LOAD_BALANCER_ID, RequestRouter } from './request-router.ts'
import { type RequestOutcome, RetryingRequest } from './retrying-request.ts'
import { ExpiringSuspicions, NoSuspicions, type Suspicions } from './suspicions.ts'

const MAX_SUSPICION_US = 8_000_000
const NO_SUSPICIONS = new NoSuspicions()

export class DynamoClient extends DisklessMachine {
  readonly #id: EndpointId
  /** The nodes apply R, W and the type of quorum. The client reads them only to choose a coordinator. */
  readonly #liveOptions: LiveOptions<DynamoOptions>
  readonly #distances: ZoneDistances
  readonly #random: Random
  readonly #suspicions: Suspicions
  readonly #router: RequestRouter
  readonly #poller: MembershipPoller
  readonly #contexts: ContextCache
  readonly #fencing: IncarnationFencing
  readonly #queue: Operation[] = []
  #rpc: DynamoRpcCaller | null = null
  #incarnation = 1
  #writeCount = 0
  #current: Operation | null = null
  #activeRequest: RetryingRequest | null = null
  #capacity: Capacity

  constructor({ id, nodes, settings, random, zone, knowledge }: ClientMachineOptions) {
    super()
    assert(nodes.length > 0, 'a client needs a node')
    this.#id = id
    this.#capacity = readCapacity(settings)
    this.#liveOptions = new LiveOptions(settingSpecs, parseDynamoOptions, settings)
    this.#distances = distancesOfClient({ id, settings, zone })
    this.#random = random
    this.#contexts = shared(knowledge, 'contexts', () => new ContextCache())
    this.#fencing = new IncarnationFencing((to, body, timeoutUs, done) => this.#rpc?.call(to, body, timeoutUs, done), knowledge)
    this.#suspicions = this.#createSuspicions(knowledge)
    this.#router = new RequestRouter(nodes, this.#options, this.#distances, random, this.#suspicions, knowledge)
    this.#poller = new MembershipPoller({
      knowledge,
      route: this.#router,
      distances: this.#distances,
      suspicions: this.#suspicions,
      everyUs: this.#options.mapPollUs,
      timers: this.timers,
      ask: (to, body, timeoutUs, done) => this.#call(to, body, timeoutUs, done),
    })
  }

  get #options(): DynamoOptions {
    return this.#liveOptions.now
  }

  #createSuspicions(knowledge: SharedKnowledge | undefined): Suspicions {
    if (this.#options.coordination === 'server') return NO_SUSPICIONS
    if (this.#options.routing === 'basic') return new ExpiringSuspicions(this.timers, MAX_SUSPICION_US, knowledge)
    return new ProbedSuspicions({
      knowledge,
      timers: this.timers,
      distances: this.#distances,
      options: () => this.#options,
      nodes: () => this.#router.reachableNodes,
      ask: (to, body, timeoutUs, done) => this.#call(to, body, timeoutUs, done),
    })
  }

  shownState(): object {
    return { busy: this.#current !== null, awaits: this.#rpc?.openCalls ?? {} }
  }

  inspect(query: InspectQuery): unknown {
    if (query.what !== 'status') return null
    return { queued: this.#queue.length, busy: this.#current !== null, writes: this.#writeCount, map: this.#router.digest }
  }

  protected override start(incarnation: number): void {
    this.#incarnation = incarnation
    this.#rpc = new DynamoRpcCaller({
      idPrefix: `${this.#id}.${incarnation}.${this.#random.between(0, 0xffffff).toString(36)}`,
      timers: this.timers,
      send: (to, message) => this.output.send.push({ to, message }),
      onReply: () => {},
    })
  }

  protected override receive(from: EndpointId, message: unknown): void {
    const body = readFields(message)
    if (body !== undefined && typeof body.type === 'string') this.#rpc?.receive(from, body as MessageBody)
  }

  protected override control(control: Control): void {
    switch (control.type) {
      case 'reach':
        this.#router.restrictTo(control.nodes)
        if (this.#current?.via === undefined) this.#activeRequest?.onReachChanged((node) => this.#router.isReachable(node))
        return
      case 'nodes':
        this.#router.addNodes(control.nodes)
        return
      case 'invoke':
        if (control.operation.f === OPEN_SESSION) this.#prepare(control.operation)
        else this.#invoke(control.operation)
        return
      case 'give-up':
        this.#activeRequest?.giveUp()
        return
      case 'set':
        this.#liveOptions.set(control.name, control.value)
        this.#capacity = withSetting(this.#capacity, control.name, control.value)
        return
      case 'act':
      case 'chore-done':
        return
      default:
        unreachable(control)
    }
  }

  /** Dynamo has no sessions, but the first request would have to fetch the membership map, and a put its node's incarnation. */
  #prepare({ id, timeoutUs }: Operation): void {
    const finish = (): void => void this.output.results.push({ id, outcome: 'ok', attempts: 0 })
    this.#poller.whenReady(timeoutUs, () =>
      this.#fencing.learnIncarnations(this.#router.needsMap ? this.#router.reachableNodes : [], timeoutUs, finish),
    )
  }

  #invoke(operation: Operation): void {
    const plan = planOperation(operation, this.#options)
    const refusal = plan.kind === 'refused' ? plan : this.#queue.length >= MAX_QUEUED ? QUEUE_FULL : null
    if (refusal === null) this.#queue.push(operation)
    else this.output.results.push({ id: operation.id, outcome: 'fail', code: refusal.code, why: refusal.why, attempts: 0 })
  }

  protected override work(): void {
    while (this.#current === null) {
      const operation = this.#queue.shift()
      if (operation === undefined) return
      this.#current = operation
      this.#begin(operation)
    }
  }

  #begin(operation: Operation): void {
    const plan = planOperation(operation, this.#options)
    assert(plan.kind !== 'refused', 'what cannot be done is not queued')
    const deadlineUs = this.nowUs + operation.timeoutUs
    const runner = new OperationRunner(operation, plan, {
      session: this.#contexts,
      nextOp: () => this.#nextOp(),
      mapDigest: () => this.#router.digest,
      sendWithRetry: (request, end) => {
        this.#activeRequest = this.#sendWithRetry(operation, deadlineUs, request, end)
      },
      finish: (result) => {
        this.#current = null
        this.#activeRequest = null
        this.output.results.push(result)
      },
    })
    if (fixedTargetOf(operation) === null) this.#poller.whenReady(operation.timeoutUs / 8, () => runner.begin())
    else runner.begin()
  }

  #sendWithRetry(operation: Operation, deadlineUs: number, request: DynamoRequest, end: (end: RequestOutcome) => void): RetryingRequest {
    const target = fixedTargetOf(operation)
    const { n, r, w, detectorUs, forwardUs, routing } = this.#options
    const { zone, longestUs: longestRoundTripUs } = this.#distances
    const isData = request.type === 'get' || request.type === 'put'
    const size = request.type === 'get' ? (request.r ?? r) : request.type === 'put' ? (request.w ?? w) : null
    return new RetryingRequest({
      request: isData && zone !== null ? { ...request, zone } : request,
      longestRoundTripUs,
      deadlineUs,
      attemptTimeoutUs: detectorUs + forwardUs + longestQueueingUs(this.#capacity),
      maxAlternatives: n,
      // A request to a named node starts no probes, so a lab that names every node has no background traffic from its clients.
      suspicions: target !== null && routing === 'adaptive' ? NO_SUSPICIONS : this.#suspicions,
      random: this.#random,
      now: () => this.nowUs,
      candidates: () => (target === null ? this.#router.candidatesFor(operation.key, size === LOCAL) : [target]),
      ask: (to, body, timeoutUs, done) => this.#call(to, body, timeoutUs, done),
      after: (name, delayUs, run) => this.timers.after(name, delayUs, run),
      onReply: (node, { map }) => {
        if (map !== undefined) this.#poller.noteDigest(node, map)
      },
      onDeadline: (silent, attempts) => this.#recordDeadline(operation, silent, attempts),
      onEnd: end,
    })
  }

  #recordDeadline({ timeoutUs }: Operation, from: readonly EndpointId[], attempts: number): void {
    const givesUp = { about: aboutRequest(this.#id), decision: 'gives-up', setting: durationSetting('timeout', timeoutUs) } as const
    const noRoute = { code: 'no-route', rule: 'it sent nothing, because its links to all nodes are cut' }
    const details = attempts === 0 ? noRoute : { code: from.length > 0 ? 'unanswered' : 'refused', from }
    this.output.events.push(reasonEvent({ ...givesUp, ...details }))
  }

  #call(to: EndpointId, body: MessageBody, timeoutUs: number, done: (reply: MessageBody | null) => void): void {
    assert(this.#rpc !== null, 'a client starts before it asks')
    // Skip incarnation fencing when sending to the load balancer: it picks the target node, so it adds that node's incarnation itself.
    if (to === LOAD_BALANCER_ID) this.#rpc.call(to, body, timeoutUs, done)
    else this.#fencing.call(to, body, timeoutUs, done)
  }

  /** Returns a new unique write id. After a restart the id includes the client's incarnation, because the counter starts again. */
  #nextOp(): string {
    this.#writeCount++
    return this.#incarnation === 1 ? `${this.#id}.${this.#writeCount}` : `${this.#id}.${this.#incarnation}.${this.#writeCount}`
  }
}

/** The health probe is in no zone, and its messages cross no distance. */
function distancesOfClient(options: Pick<ClientMachineOptions, 'id' | 'settings' | 'zone'>): ZoneDistances {
  return isClient(options.id) ? ZoneDistances.ofMachine(options) : new ZoneDistances(null, null)
}

function fixedTargetOf({ f, key, via }: Operation): EndpointId | null {
  if (f === 'join') return key
  return via ?? (f === 'leave' ? key : null)
}

const QUEUE_FULL = { code: 'overloaded', why: 'this client has too many pending operations; try again later' }
