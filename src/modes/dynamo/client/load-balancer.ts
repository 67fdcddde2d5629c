/** The load balancer (Dynamo §6.4) forwards round-robin without knowing the ring, so most requests take an extra hop. */

import type { Control, EndpointId, InspectQuery } from '../../../protocol/machine.ts'
import type { HelperMachineOptions } from '../../../protocol/mode.ts'
import type { Random } from '../../../protocol/random.ts'
import { aboutRequest, type ReasonDetails, reasonEvent } from '../../../protocol/recorded-reason.ts'
import { readFields } from '../../../util/schema.ts'
import { DisklessMachine } from '../../shared/diskless-machine.ts'
import { LiveOptions } from '../../shared/settings-reader.ts'
import { ZoneDistances } from '../../shared/zone-distances.ts'
import { explainFailedForward, explainForwardedUnmet } from '../coordinator/request-reasons.ts'
import type { MessageBody } from '../core/node-context.ts'
import { MAX_MEMBERSHIP_CHANGES, mergeHistories, parseMembershipChanges } from '../membership/history-parse-and-merge.ts'
import { ringMembersOf } from '../ring/membership-history.ts'
import type { RingChange } from '../ring/ring-types.ts'
import type { DynamoReply } from '../rpc/client-messages.ts'
import { DuplicateFilter } from '../rpc/duplicate-filter.ts'
import { IncarnationFencing } from '../rpc/incarnation-fencing.ts'
import { DynamoRpcCaller } from '../rpc/rpc-caller.ts'
import { type DynamoOptions, parseDynamoOptions, settings as settingSpecs } from '../settings.ts'
import { ProbedSuspicions } from './probed-suspicions.ts'
import { parseClientReply, readDistanceUs } from './reply-parser.ts'
import { ExpiringSuspicions, type Suspicions } from './suspicions.ts'

const MAX_IN_FLIGHT = 2_048

type Refusal = Extract<DynamoReply, { type: 'refused' }>

interface ForwardedRequest {
  readonly from: EndpointId
  readonly id: string
  readonly body: MessageBody
  readonly tried: Set<EndpointId>
  /** Whether a node that got the write has not replied, and so may still apply it. */
  maybe: boolean
  /** The first certain refusal for lack of a quorum. It is the answer if no other node does better. */
  unmet: MessageBody | null
}

export class DynamoLoadBalancer extends DisklessMachine {
  readonly #id: EndpointId
  /** Nodes to forward to: the configured nodes at first, later the ring members that the nodes have reported (`#history`). */
  #nodes: readonly EndpointId[]
  #mapDigest: string | null = null
  /** The union of all membership histories that nodes have reported. */
  #history: readonly RingChange[] = []
  readonly #liveOptions: LiveOptions<DynamoOptions>
  readonly #distances: ZoneDistances
  readonly #random: Random
  readonly #suspicions: Suspicions
  #rpc: DynamoRpcCaller | null = null
  #nextIndex: number
  #inFlight = 0
  #forwarded = 0
  #refused = 0
  readonly #duplicates = new DuplicateFilter()
  readonly #fencing = new IncarnationFencing((to, body, timeoutUs, done) => this.#rpc?.call(to, body, timeoutUs, done))

  constructor({ id, nodes, settings, random }: Pick<HelperMachineOptions, 'id' | 'nodes' | 'settings' | 'random'>) {
    super()
    this.#liveOptions = new LiveOptions(settingSpecs, parseDynamoOptions, settings)
    this.#distances = ZoneDistances.ofEndpoint(this.#options.zones, id)
    this.#id = id
    this.#nodes = nodes
    this.#random = random
    this.#nextIndex = random.between(0, Math.max(0, nodes.length - 1))
    this.#suspicions = this.#createSuspicions()
  }

  get #options(): DynamoOptions {
    return this.#liveOptions.now
  }

  #createSuspicions(): Suspicions {
    if (this.#options.routing === 'basic') return new ExpiringSuspicions(this.timers)
    return new ProbedSuspicions({
      timers: this.timers,
      distances: this.#distances,
      options: () => this.#options,
      nodes: () => this.#nodes,
      ask: (to, body, timeoutUs, done) => this.#rpc?.call(to, body, timeoutUs, done),
    })
  }

  inspect(query: InspectQuery): unknown {
    if (query.what !== 'status') return null
    return { role: 'balancer', underWay: this.#inFlight, passed: this.#forwarded, refused: this.#refused, silent: this.#suspectedNodes }
  }

  protected override start(incarnation: number): void {
    this.#rpc = new DynamoRpcCaller({
      idPrefix: `${this.#id}.${incarnation}.${this.#random.between(0, 0xffffff).toString(36)}`,
      timers: this.timers,
      send: (to, message) => this.output.send.push({ to, message }),
      onReply: (node) => this.#suspicions.recordReply(node),
    })
  }

  protected override control(control: Control): void {
    if (control.type === 'set') this.#liveOptions.set(control.name, control.value)
  }

  protected override receive(from: EndpointId, raw: unknown): void {
    const body = readFields(raw)
    if (body === undefined || typeof body.type !== 'string' || this.#rpc === null) return
    if (this.#rpc.receive(from, body as MessageBody)) return
    const { id } = body
    if (typeof id !== 'string' || this.#duplicates.isDuplicate(from, id)) return
    if (body.type !== 'put' && body.type !== 'get')
      this.#refuse(from, id, { code: 'malformed', why: `${this.#id} forwards only put and get requests` })
    else if (this.#inFlight >= MAX_IN_FLIGHT)
      this.#refuse(from, id, {
        code: 'overloaded',
        why: `${this.#id} cannot accept the request, because too many are pending. Try again later`,
      })
    else {
      this.#inFlight++
      this.#forward({ from, id, body: body as MessageBody, tried: new Set(), maybe: false, unmet: null })
    }
  }

  /** Forwards the same body to one node after another, moving on after a timeout and trying each node once. */
  #forward(request: ForwardedRequest): void {
    const { from, id, tried, maybe, unmet } = request
    const node = this.#candidates(tried)[0]
    if (node !== undefined) {
      this.#nextIndex = (this.#nodes.indexOf(node) + 1) % this.#nodes.length
      this.#send(request, node)
    } else if (unmet !== null) this.#passReply(request, unmet)
    else {
      this.#inFlight--
      this.#record(request, { code: 'no-node', decision: 'gives-up', from: [...tried], rule: 'it tries each node once' })
      this.#refuse(from, id, { code: 'not-here', why: 'no node answers', maybe })
    }
  }

  #send(request: ForwardedRequest, node: EndpointId): void {
    const sentUs = this.nowUs
    request.tried.add(node)
    this.#fencing.call(node, request.body, this.#timeoutUs, (reply) => {
      if (reply === null) {
        this.#suspicions.recordTimeout(node)
        this.#record(request, explainFailedForward(node, 'silent'))
        request.maybe ||= request.body.type === 'put'
        this.#forward(request)
        return
      }
      if (typeof reply.map === 'string' && reply.map !== this.#mapDigest) this.#refreshMembers(node, reply.map)
      if (reply.type === 'done') this.#suspicions.recordLatency(node, this.nowUs - sentUs, readDistanceUs(reply))
      if (reply.type === 'unmet') this.#handleUnmet(request, node, reply)
      else this.#passReply(request, reply)
    })
  }

  /** Asks another node if the refusal is certain: the coordinator may be the one that is cut off. */
  #handleUnmet(request: ForwardedRequest, node: EndpointId, reply: MessageBody): void {
    const suspicions = this.#suspicions
    suspicions.recordRefusal(node)
    if (reply.maybe !== false || suspicions.findAlternative === undefined) {
      this.#passReply(request, reply)
      return
    }
    const unmet = request.unmet ?? reply
    request.unmet = unmet
    const others = request.tried.size <= this.#options.n ? this.#candidates(request.tried) : []
    suspicions.findAlternative(others, (other) => (other === null ? this.#passReply(request, unmet) : this.#send(request, other)))
  }

  #record({ from, id }: ForwardedRequest, details: ReasonDetails): void {
    this.output.events.push(reasonEvent({ about: aboutRequest(from, id), ...details }))
  }

  #passReply(request: ForwardedRequest, reply: MessageBody): void {
    const { from, id, maybe } = request
    const unmet = reply.type === 'unmet' ? parseClientReply(reply) : undefined
    if (unmet?.type === 'unmet') this.#record(request, explainForwardedUnmet(unmet))
    this.#inFlight--
    this.#forwarded++
    this.#reply(from, { ...reply, ...(maybe && reply.maybe === false && { maybe }), re: id })
  }

  /** Fetches a node's membership history, after the digest in its reply showed that its membership map differs from ours. */
  #refreshMembers(node: EndpointId, digest: string): void {
    this.#mapDigest = digest
    this.#rpc?.call(node, { type: 'map' }, this.#timeoutUs, (reply) => {
      // If the fetch timed out, forget the map's digest, so that the next reply with that digest triggers another fetch.
      if (reply === null && this.#mapDigest === digest) this.#mapDigest = null
      // Merge instead of replacing: of two concurrent fetches, the reply with the older history may arrive last.
      const history = mergeHistories(this.#history, parseMembershipChanges(reply?.history) ?? [])
      if (history.length > MAX_MEMBERSHIP_CHANGES) return
      this.#history = history
      const members = ringMembersOf(history)
      if (members.length > 0) this.#nodes = members
    })
  }

  get #timeoutUs(): number {
    return this.#options.detectorUs + this.#options.forwardUs
  }

  /** Returns the untried nodes, nearest first and otherwise in round-robin order, with the suspected ones last. */
  #candidates(tried: ReadonlySet<EndpointId>): readonly EndpointId[] {
    const count = this.#nodes.length
    const rotated = Array.from({ length: count }, (_, i) => this.#nodes[(this.#nextIndex + i) % count] ?? '')
    return this.#suspicions.order(this.#distances.nearestFirst(rotated.filter((node) => !tried.has(node))))
  }

  get #suspectedNodes(): readonly EndpointId[] {
    return this.#nodes.filter((node) => this.#suspicions.isSuspected(node))
  }

  #refuse(to: EndpointId, id: string, { code, why, maybe = false }: Pick<Refusal, 'code' | 'why'> & { maybe?: boolean }): void {
    this.#refused++
    this.#reply(to, { type: 'refused', code, why, maybe, re: id })
  }

  #reply(to: EndpointId, message: MessageBody): void {
    this.output.send.push({ to, message })
  }
}
