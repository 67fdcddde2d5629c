/**
 * Three processes on Raft, of which the one that leads decides. What it decides is told once a majority of them has it. What only the one that decides
 * may say, such as that a primary has its lease, is told after a majority has confirmed that it leads still. So one of the three may die, and two of
 * them never decide at one time.
 */
import {
  type Control,
  type EndpointId,
  emptyOutput,
  type Input,
  type InspectQuery,
  type Machine,
  type Message,
  type Operation,
  type OperationResult,
  type Output,
  type StepInput,
} from '../../machine/contract.ts'
import { reached } from '../../machine/situations.ts'
import type { NodeReply } from '../led/messages.ts'
import type { HelperRoleOptions } from '../mode.ts'
import { RaftClient } from '../raft/client.ts'
import type { RaftStatus } from '../raft/inspect.ts'
import { RaftNode } from '../raft/node.ts'
import { presets } from '../raft/settings.ts'
import type { LostSeat } from './dead-end.ts'
import type { Decider, Keeper, MakeDecider } from './decider.ts'
import { Founding, readLoss } from './founding.ts'
import { situations } from './situations.ts'

/** What they say to each other: Raft's own messages, for the node or the client inside. */
interface Inner extends Message {
  readonly type: 'council'
  readonly for: 'node' | 'client'
  readonly body: unknown
}

interface Held {
  readonly to: EndpointId
  readonly message: Message
  /** It leaves once so many operations have ended well. */
  readonly after: number
}

const KEY = 'kept'
const TIMEOUT_US = 2_000_000
/** One that lost its disk says so again after this. */
const LOST_AGAIN_US = 200_000
/** A step goes back and forth between the node and the client inside; none needs nearly as often. */
const MOST_ROUNDS = 100

export class OnRaft implements Machine, Keeper {
  readonly #helpers: readonly EndpointId[]
  readonly #place: number
  readonly #node: RaftNode
  readonly #client: RaftClient
  readonly #decider: Decider
  /** Null where those that all lost their disks stay silent. */
  readonly #founding: Founding | null
  /** The host says so in each life since. */
  #lostDisk = false
  #lostAgainUs = 0
  /** The term in which it decides; null while another one does, or nobody. */
  #term: number | null = null
  /** The newest that stands in the log. */
  #kept: string | null = null
  /** The operation that writes it. */
  #keptBy = 0
  readonly #held: Held[] = []
  readonly #ahead: Operation[] = []
  #running: Operation | null = null
  #asked = 0
  #ended = 0
  /** A question whether it leads still, which nothing has been asked after yet. */
  #confirmation = 0
  #clientDeadlineUs = Number.POSITIVE_INFINITY
  #nodeDeadlineUs = Number.POSITIVE_INFINITY
  #nodeInputs: Input[] = []
  #clientInputs: Input[] = []
  #output: Output = emptyOutput()

  /** `beginsAnew`: what is decided can be found out again, so they may go on after all of them lost their disks. */
  constructor({ id, helpers, random }: Pick<HelperRoleOptions, 'id' | 'helpers' | 'random'>, make: MakeDecider, beginsAnew = false) {
    this.#helpers = helpers
    this.#place = helpers.indexOf(id)
    const members = helpers.map((_, i) => nodeAt(i))
    const settings = presets.fast ?? {}
    this.#node = new RaftNode({ id: nodeAt(this.#place), members, settings, bug: 'none', random })
    this.#client = new RaftClient({ id: clientAt(this.#place), nodes: members, settings, random })
    this.#decider = make(this)
    this.#founding = beginsAnew ? new Founding(id, helpers) : null
  }

  step({ nowUs, wallMs, inputs }: StepInput): Output {
    this.#decider.at(nowUs)
    const asked: Extract<Input, { kind: 'message' }>[] = []
    for (const input of inputs) if (!this.#takeInner(input) && input.kind === 'message') asked.push(input)
    this.#runInner(nowUs, wallMs)
    this.#tellLoss(nowUs)
    for (const { from, message } of asked) this.#hear(from, message)
    if (this.#term !== null) this.#decider.decide()
    this.#begin()
    this.#runInner(nowUs, wallMs)
    const done = this.#output
    this.#output = emptyOutput()
    const ownUs = this.#term === null ? Number.POSITIVE_INFINITY : this.#decider.deadlineUs
    const lostUs = this.#founding !== null && this.#node.lostIn > 0 ? this.#lostAgainUs : Number.POSITIVE_INFINITY
    done.deadlineUs = Math.min(this.#nodeDeadlineUs, this.#clientDeadlineUs, ownUs, lostUs)
    return done
  }

  inspect({ what }: InspectQuery): unknown {
    if (what !== 'status') return null
    if (this.#term !== null) return this.#decider.status
    const { value } = this.#node.inspect({ what: 'peek', key: KEY }) as { readonly value: string | null }
    const standby = this.#decider.standby(value)
    if (this.#node.lostIn === 0) return standby
    const seat: LostSeat = { council: this.#helpers, beginsAnew: this.#founding !== null }
    return Object.assign({ lostSeat: seat }, standby)
  }

  // -- the Raft inside

  #takeInner(input: Input): boolean {
    if (input.kind === 'message') {
      if (this.#hearLoss(input.from, input.message)) return true
      const inner = readInner(input.message)
      const from = this.#helpers.indexOf(input.from)
      if (inner === null || from < 0) return false
      if (inner.for === 'node') this.#nodeInputs.push({ kind: 'message', from: senderOf(inner.body, from), message: inner.body })
      else this.#clientInputs.push({ kind: 'message', from: nodeAt(from), message: inner.body })
      return true
    }
    if (input.kind === 'control') {
      if (input.control.type === 'set') this.#decider.set(input.control.name, input.control.value)
      if (input.control.type === 'nodes') this.#decider.meet?.(input.control.nodes)
      return true
    }
    this.#nodeInputs.push(input.kind === 'start' ? this.#startOf(input) : input)
    if (input.kind === 'start') this.#clientInputs.push({ ...input, log: [], bulk: [] })
    if (input.kind === 'tick') this.#clientInputs.push(input)
    return true
  }

  /** What is on the disk was written after the loss, and says whether its word counts. */
  #startOf(input: Extract<Input, { kind: 'start' }>): Input {
    this.#lostDisk = input.lostDisk
    return { ...input, lostDisk: input.lostDisk && input.log.length === 0 }
  }

  #tellLoss(nowUs: number): void {
    if (this.#founding === null || this.#node.lostIn === 0 || nowUs < this.#lostAgainUs) return
    this.#lostAgainUs = nowUs + LOST_AGAIN_US
    const message = this.#founding.words(this.#node.lostIn)
    for (const to of this.#helpers) if (message !== null && to !== this.#helpers[this.#place]) this.#output.send.push({ to, message })
  }

  #hearLoss(from: EndpointId, raw: unknown): boolean {
    const loss = readLoss(raw)
    if (loss === null || this.#founding === null) return loss !== null
    const { lostIn } = this.#node
    if (this.#founding.hear(from, loss, lostIn)) {
      this.#node.beginAnew()
      this.#nodeInputs.push({ kind: 'tick' })
    }
    if (lostIn !== 0 || !loss.asks) return true
    const { last, vote } = this.#node.inspect({ what: 'status' }) as RaftStatus
    const message = this.#founding.answer(from, loss, last === 0 && vote === null)
    if (message !== null) this.#output.send.push({ to: from, message })
    return true
  }

  #runInner(nowUs: number, wallMs: number): void {
    for (let round = 0; round < MOST_ROUNDS && this.#nodeInputs.length + this.#clientInputs.length > 0; round++) {
      if (this.#nodeInputs.length > 0) this.#stepNode({ nowUs, wallMs, inputs: this.#nodeInputs.splice(0) })
      if (this.#clientInputs.length > 0) this.#stepClient({ nowUs, wallMs, inputs: this.#clientInputs.splice(0) })
    }
  }

  #stepNode(input: StepInput): void {
    const { send, sendAfter, store, compact, deadlineUs } = this.#node.step(input)
    this.#output.store.push(...store)
    this.#output.compact.push(...compact)
    this.#nodeDeadlineUs = deadlineUs
    for (const { to, message } of send) this.#carry(to, message)
    for (const { to, message, stream, upTo } of sendAfter) this.#output.sendAfter.push({ ...this.#wrapped(to, message), stream, upTo })
    this.#follow()
  }

  #stepClient(input: StepInput): void {
    const { send, results, deadlineUs } = this.#client.step(input)
    this.#clientDeadlineUs = deadlineUs
    for (const { to, message } of send) this.#carry(to, message)
    for (const result of results) this.#end(result)
  }

  /** What is for the node or the client beside it goes no way. */
  #carry(to: EndpointId, message: Message): void {
    if (to === nodeAt(this.#place)) this.#nodeInputs.push({ kind: 'message', from: clientAt(this.#place), message })
    else if (to === clientAt(this.#place)) this.#clientInputs.push({ kind: 'message', from: nodeAt(this.#place), message })
    else this.#output.send.push(this.#wrapped(to, message))
  }

  #wrapped(to: EndpointId, body: Message): { readonly to: EndpointId; readonly message: Inner } {
    const place = Number(to.slice(1)) - 1
    return { to: this.#helpers[place] ?? '', message: { type: 'council', for: to.startsWith('n') ? 'node' : 'client', body } }
  }

  // -- who decides

  /** It decides while it leads, once it has read what was decided before. */
  #follow(): void {
    const { role, term } = this.#node.inspect({ what: 'status' }) as RaftStatus
    const leads = role === 'leader'
    if (this.#term !== null && (!leads || this.#term !== term)) this.#stop()
    if (leads && this.#term === null && this.#running === null && this.#ahead.length === 0) this.#ask('get', null)
  }

  #stop(): void {
    if (this.#held.length > 0) reached(situations.deposed)
    this.#term = null
    this.#held.length = 0
    this.#ahead.length = 0
    // A queued confirmation is dropped with the queue. If it stayed noted, no later term would ask for one.
    this.#confirmation = 0
    this.#ended = this.#asked
    if (this.#running !== null) this.#clientInputs.push(control({ type: 'give-up' }))
  }

  /** Answers the number of operations that have to end well. */
  #ask(f: 'get' | 'cas', value: Operation['value']): number {
    this.#asked++
    // Only the node beside it: what another one answers says nothing of whether this one leads.
    this.#ahead.push({ id: this.#asked, f, key: KEY, value, timeoutUs: TIMEOUT_US, via: nodeAt(this.#place) })
    return this.#asked
  }

  #begin(): void {
    if (this.#running !== null) return
    const next = this.#ahead.shift()
    if (next === undefined) return
    this.#running = next
    if (next.id === this.#confirmation) this.#confirmation = 0
    this.#clientInputs.push(control({ type: 'invoke', operation: next }))
  }

  #end(result: OperationResult): void {
    const operation = this.#running
    this.#running = null
    if (operation === null || operation.id !== result.id) return
    const { role, term } = this.#node.inspect({ what: 'status' }) as RaftStatus
    const leads = role === 'leader' && (this.#term === null || this.#term === term)
    if (result.outcome !== 'ok' || !leads) {
      this.#stop()
      return
    }
    if (this.#term === null) {
      this.#kept = result.value ?? null
      this.#term = term
      if (this.#kept !== null) reached(situations.tookOver)
      this.#decider.begin(this.#kept, this.#founding !== null && this.#lostDisk && this.#kept === null)
    }
    this.#ended = Math.max(this.#ended, operation.id)
    const free = this.#held.filter(({ after }) => after <= this.#ended)
    this.#held.splice(0, free.length)
    for (const { to, message } of free) this.#output.send.push({ to, message })
    this.#begin()
  }

  #hear(from: EndpointId, raw: unknown): void {
    if (this.#term !== null) {
      this.#decider.receive(from, raw)
      return
    }
    // A client that wants something done goes on to the next one.
    const { type, request, attempt } = (raw ?? {}) as Readonly<Record<string, unknown>>
    if (type !== 'change' || typeof request !== 'string' || typeof attempt !== 'number') return
    const refusal: NodeReply = { type: 'refusal', request, attempt, code: 'no-leader', definite: true, term: 0, leader: null, life: 1 }
    const message = this.#node.lostIn > 0 ? { ...refusal, lostDisk: true } : refusal
    this.#output.send.push({ to: from, message })
  }

  // -- what the decider asks for

  keep(text: string): void {
    this.#keptBy = this.#ask('cas', [this.#kept, text])
    this.#kept = text
  }

  get isSafe(): boolean {
    return this.#keptBy <= this.#ended
  }

  tell(to: EndpointId, message: Message, asDecider: boolean): void {
    // Whoever asks in one step shares a question.
    if (asDecider && this.#confirmation === 0) this.#confirmation = this.#ask('get', null)
    const after = this.#asked
    if (after <= this.#ended) this.#output.send.push({ to, message })
    else this.#held.push({ to, message, after })
  }

  emit(type: string, fields: Readonly<Record<string, unknown>>): void {
    this.#output.events.push({ type, ...fields })
  }
}

function nodeAt(place: number): EndpointId {
  return `n${place + 1}`
}

function clientAt(place: number): EndpointId {
  return `c${place + 1}`
}

function control(given: Control): Input {
  return { kind: 'control', control: given }
}

function readInner(raw: unknown): Inner | null {
  const message = raw as Partial<Inner> | null
  if (typeof message !== 'object' || message?.type !== 'council') return null
  return message.for === 'node' || message.for === 'client' ? (message as Inner) : null
}

const FROM_CLIENTS: readonly unknown[] = ['open', 'write', 'read', 'change']

/** Whether the node or the client inside that one has sent it. */
function senderOf(body: unknown, place: number): EndpointId {
  const { type } = (body ?? {}) as { readonly type?: unknown }
  return FROM_CLIENTS.includes(type) ? clientAt(place) : nodeAt(place)
}
