/** Runs one handler of a user's protocol on one process's state. Real processes, the simulator and `explore` all call `handle`. */

import { AssertionFailed } from '../../protocol/assert.ts'
import type {
  Data,
  EmittedEvent,
  Handlers,
  Id,
  Me,
  Message,
  Op,
  Random,
  Result,
  Role,
  Settings,
  State,
} from '../../protocol/public/types.ts'
import type { RuntimeMessage } from './default-client.ts'
import { ProtocolMistake } from './mistake.ts'
import { copyPlain } from './plain-data.ts'
import { isClientId, type Program, roleOf } from './program.ts'

/** The timer that calls a client's `request` again. */
export const RESEND_TIMER = '$resend'

export interface Timer {
  /** The deadline on the process's monotonic clock. */
  readonly atMs: number
  readonly ms: number
  readonly repeats: boolean
  readonly data: Data
}

/** A client's newest request at this node, and the answer if this node gave one. */
interface Session {
  readonly seq: number
  readonly attempt: number
  answer: RuntimeMessage | null
}

/** All state of a process, as plain data. `durable` survives a crash. */
export interface ProcessState {
  readonly durable: { readonly disk: object; readonly sessions: Record<Id, Session> }
  readonly memory: object
  readonly timers: Record<string, Timer>
  /** A client's operation in flight. */
  op: Op | null
}

export type ProcessEvent =
  | { readonly kind: 'start' }
  | { readonly kind: 'message'; readonly from: Id; readonly message: Message }
  | { readonly kind: 'timer'; readonly name: string }
  | { readonly kind: 'invoke'; readonly op: Op }

export interface Environment {
  readonly id: Id
  readonly nodes: readonly Id[]
  readonly incarnation: number
  readonly lostDisk: boolean
  readonly nowMs: number
  readonly wallMs: number
  readonly random: Random
  readonly settings: Settings
  readonly bug: string
}

export interface Effects {
  /** `waits`: the message may leave only when the changes of `durable` so far are on disk. */
  readonly sends: { readonly to: Id; readonly message: Message; readonly waits: boolean }[]
  readonly events: EmittedEvent[]
  /** Set if a client's operation ended in this step. */
  ended: { readonly op: Op; readonly result: Result } | null
}

type AnyHandlers = Handlers<never, State> & Readonly<Record<string, unknown>>

export function initialState({ state }: Role): ProcessState {
  const durable = { disk: copyPlain(state.disk ?? {}, 'disk'), sessions: {} }
  return { durable, memory: copyPlain(state.memory ?? {}, 'memory'), timers: {}, op: null }
}

/** Ends a client's operation without a result. */
export function abandonOperation(state: ProcessState): void {
  state.op = null
  delete state.timers[RESEND_TIMER]
}

/** Changes `state` in place. Throws ProtocolMistake, AssertionFailed, or whatever the handler throws. */
export function handle(program: Program, state: ProcessState, event: ProcessEvent, environment: Environment): Effects {
  const step = new Step(program, state, environment)
  step.dispatch(event)
  return step.effects
}

/** The `me` of one step. Its methods are arrow functions, so that a handler may destructure them. */
class Step implements Me {
  readonly effects: Effects = { sends: [], events: [], ended: null }
  readonly #program: Program
  readonly #state: ProcessState
  readonly #environment: Environment
  /** The attempt of the request that this step handles. */
  #attempt: number | null = null

  constructor(program: Program, state: ProcessState, environment: Environment) {
    this.#program = program
    this.#state = state
    this.#environment = environment
  }

  get id(): Id {
    return this.#environment.id
  }
  get disk(): never {
    return this.#state.durable.disk as never
  }
  get memory(): never {
    return this.#state.memory as never
  }
  get nodes(): readonly Id[] {
    return this.#environment.nodes
  }
  get peers(): readonly Id[] {
    return this.nodes.filter((id) => id !== this.id)
  }
  get majority(): number {
    return Math.floor(this.nodes.length / 2) + 1
  }
  get incarnation(): number {
    return this.#environment.incarnation
  }
  get lostDisk(): boolean {
    return this.#environment.lostDisk
  }
  get now(): number {
    return this.#environment.nowMs
  }
  get wall(): number {
    return this.#environment.wallMs
  }
  get random(): Random {
    return this.#environment.random
  }
  get settings(): Settings {
    return this.#environment.settings
  }
  get op(): Op | null {
    return this.#state.op
  }

  readonly bug = (name: string): boolean => {
    if (!Object.hasOwn(this.#program.bugs, name)) throw new ProtocolMistake(`there is no bug "${name}". Add it to bugs in define()`)
    return this.#environment.bug === name
  }

  readonly send = (to: Id | readonly Id[], message: Message): void => this.#send(to, message, true)
  readonly sendNow = (to: Id | readonly Id[], message: Message): void => this.#send(to, message, false)
  readonly after = (name: string, ms: number, data: Data = null): void => this.#setTimer(name, ms, false, data)
  readonly every = (name: string, ms: number, data: Data = null): void => this.#setTimer(name, ms, true, data)
  readonly cancel = (name: string): void => {
    delete this.#state.timers[name]
  }

  readonly ok = (op: Op | string, value: Data = null): void => this.reply(op, { ok: true, value })
  readonly fail = (op: Op | string, code: string, why?: string): void =>
    this.reply(op, { ok: false, code, ...(why !== undefined && { why }) })
  readonly reply = (op: Op | string, given: Result): void => {
    const id = typeof op === 'string' ? op : op.id
    const result = copyPlain(given, 'the result')
    if (isClientId(this.id)) this.#end(id, result)
    else this.#answer(id, { type: '$reply', id, result })
  }

  readonly redirect = ({ id, client }: Op, to: Id | null = null): void => {
    const attempt = this.#attempt ?? this.#state.durable.sessions[client]?.attempt ?? 0
    this.#answer(id, { type: '$redirect', id, attempt, to })
  }

  readonly emit = (type: string, fields: Readonly<Record<string, Data>> = {}): void => {
    this.effects.events.push({ ...copyPlain(fields, 'the event'), type, from: this.id })
  }

  readonly assert = (condition: unknown, rule: string): void => {
    if (!condition) throw new AssertionFailed(rule)
  }

  dispatch(event: ProcessEvent): void {
    const handlers = this.#handlersOf(this.id)
    const state = this.#state
    switch (event.kind) {
      case 'start':
        this.#call('start', handlers.start)
        return
      case 'invoke':
        state.op = event.op
        state.timers[RESEND_TIMER] = { atMs: this.now + this.#program.resendMs, ms: this.#program.resendMs, repeats: true, data: null }
        this.#call('request', handlers.request, event.op)
        return
      case 'timer': {
        const timer = state.timers[event.name]
        if (timer === undefined) return
        if (timer.repeats) state.timers[event.name] = { ...timer, atMs: this.now + timer.ms }
        else this.cancel(event.name)
        if (event.name === RESEND_TIMER) this.#call('request', handlers.request, state.op)
        else this.#call(`timers.${event.name}`, handlers.timers?.[event.name], timer.data)
        return
      }
      case 'message':
        this.#receive(handlers, event.from, event.message as RuntimeMessage)
    }
  }

  #receive(handlers: AnyHandlers, from: Id, message: RuntimeMessage): void {
    if (message.type === '$request') {
      this.#attempt = message.attempt
      if (this.#admit(message.op, message.attempt)) this.#call('request', handlers.request, message.op)
      return
    }
    if (Object.hasOwn(handlers, message.type)) this.#call(message.type, handlers[message.type], message, from)
    if (message.type === '$reply') this.#end(message.id, message.result)
  }

  /** At-most-once delivery: a repeat gets the stored answer, and an older request nothing. The session is as durable as the request's effects. */
  #admit({ client, seq, f }: Op, attempt: number): boolean {
    if (!this.#program.filtersRepeats || this.#program.operations[f]?.readOnly === true) return true
    const { sessions } = this.#state.durable
    const known = sessions[client]
    const order = known === undefined ? 1 : seq - known.seq || attempt - known.attempt
    if (order > 0) sessions[client] = { seq, attempt, answer: null }
    if (order === 0 && known?.answer) this.effects.sends.push({ to: client, message: copyPlain(known.answer, 'the answer'), waits: true })
    return order > 0
  }

  /** An operation's id is `CLIENT.SEQ`. */
  #answer(id: string, message: RuntimeMessage): void {
    const [client = '', seq] = String(id).split('.')
    if (!isClientId(client)) throw new ProtocolMistake(`"${id}" names no operation. Pass the op that request got, or its id`)
    const session = this.#state.durable.sessions[client]
    if (session?.seq === Number(seq)) session.answer = message
    this.effects.sends.push({ to: client, message, waits: true })
  }

  #end(id: string, result: Result): void {
    const { op } = this.#state
    if (op?.id !== id) return
    abandonOperation(this.#state)
    this.effects.ended = { op, result }
  }

  #call(name: string, handler: unknown, ...args: readonly unknown[]): void {
    if (typeof handler !== 'function') return
    const returned = handler(this, ...args)
    if (typeof returned?.then !== 'function') return
    returned.catch?.(() => undefined)
    throw new ProtocolMistake(`the handler ${name} is async. Remove async and await: send a message, and go on in the handler of the reply`)
  }

  #send(to: Id | readonly Id[], given: Message, waits: boolean): void {
    const message = copyPlain(given, 'the message')
    const type = message?.type
    if (typeof type !== 'string') throw new ProtocolMistake(`a message needs a type: me.send(to, { type: 'ping' })`)
    for (const id of Array.isArray(to) ? to : [to]) {
      const handled = type === '$request' ? 'request' : type
      if (!Object.hasOwn(this.#handlersOf(id), handled))
        throw new ProtocolMistake(
          `${id} has no handler for "${handled}". Add ${handled}(me, message, from) to its role, or correct the type`,
        )
      this.effects.sends.push({ to: id, message, waits })
    }
  }

  #handlersOf(id: Id): AnyHandlers {
    const { helpers } = this.#program
    const exists = typeof id === 'string' && (this.nodes.includes(id) || helpers.includes(id) || isClientId(id))
    const role = exists ? roleOf(this.#program, id) : undefined
    if (role === undefined)
      throw new ProtocolMistake(`there is no process ${id}. Send to a client or to ${[...this.nodes, ...helpers].join(', ')}`)
    return role.handlers as AnyHandlers
  }

  #setTimer(name: string, ms: number, repeats: boolean, data: Data): void {
    if (!Object.hasOwn(this.#handlersOf(this.id).timers ?? {}, name))
      throw new ProtocolMistake(`there is no timer "${name}". Add timers: { ${name}(me) { … } } to the role`)
    if (!Number.isFinite(ms) || ms < (repeats ? 1 : 0))
      throw new ProtocolMistake(`the timer ${name} needs a number of milliseconds, not ${ms}`)
    this.#state.timers[name] = { atMs: this.now + ms, ms, repeats, data: copyPlain(data, 'the data of the timer') }
  }
}
