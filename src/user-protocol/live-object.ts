/** Runs the object of an object role for one incarnation of its process, in a realm of its own. */
import { assert } from '../protocol/assert.ts'
import type { Data, Id, Message, ObjectHandlers, Op, State } from '../protocol/public/types.ts'
import type { ObjectRunner, Step } from './handler-effects.ts'
import { ObjectMe } from './object-me.ts'
import { copyPlain, isPlainObject, setOwn } from './plain-data.ts'
import type { ProcessState } from './process-state.ts'
import { ProtocolMistake } from './protocol-errors.ts'
import type { Containers, Realm } from './realm.ts'
import { roleOf } from './resolved-definition.ts'
import { handlerSources } from './sources.ts'
import { Calls } from './transport/calls.ts'
import { Connections } from './transport/connections.ts'
import { Endpoint } from './transport/endpoint.ts'
import { type CallReply, type CallRequest, type ConnectionMessage, type ConnectMessage, kindOfMessage } from './transport/messages.ts'

/** Bounds the memory of a process whose `create` never ends. */
const MAX_WAITING_INPUTS = 10_000

type Handlers = ObjectHandlers<Message, State, unknown, object>

/** What exists from the process's start on. */
interface Started {
  readonly realm: Realm
  readonly handlers: Handlers
  readonly me: ObjectMe
  readonly endpoint: Endpoint
  readonly calls: Calls
  readonly connections: Connections
}

/** A message or a request, as a call of its handler. */
interface ObjectInput {
  readonly handler: 'receive' | 'request' | 'serve' | 'accept'
  call(started: Started, object: unknown): void
}

export class LiveObject implements ObjectRunner {
  /** The state without its change trackers. Only the volatile parts are written through it. */
  readonly #state: ProcessState
  readonly #waiting: ObjectInput[] = []
  /** The requests without an answer, by id. A retry after a redirect has the same id, but is another entry. */
  readonly #unanswered = new Map<string, Op>()
  #started: Started | null = null
  /** Null until `create` has ended. */
  #created: { readonly object: unknown } | null = null
  #shownFields: readonly string[] = []
  #copiedTimers: unknown = null

  constructor(state: ProcessState) {
    this.#state = state
  }

  /** The classes of the object's realm; undefined before the start. */
  get global(): Containers | undefined {
    return this.#started?.realm.global
  }

  start(step: Step): void {
    const { program, environment } = step
    assert(program.file !== undefined, "an object role comes from a user's file")
    const realm = program.file.openRealm(handlerSources)
    const handlers = roleOf({ ...program, definition: realm.definition }, environment.id)?.handlers as Handlers
    const endpoint = new Endpoint(realm, step)
    const calls = new Calls(endpoint)
    const connections = new Connections(endpoint)
    const me = new ObjectMe(step, realm, calls, connections)
    this.#started = { realm, handlers, me, endpoint, calls, connections }
    this.#enter(step, 'create')
    connections.announceRestart()
    realm.loop.run(() =>
      whenResolved(handlers.create(me), (object) => {
        this.#created = { object }
      }),
    )
    this.#finish(step)
  }

  receive(step: Step, message: Message, from: Id): void {
    const kind = kindOfMessage(step.program.definition, message)
    if (kind === 'own')
      this.#queue(step, 'receive', ({ handlers, realm, me }, object) => handlers.receive?.(object, realm.adopt(message), from, me))
    else if (kind === 'call')
      this.#queue(step, 'serve', ({ handlers, calls, me }, object) =>
        calls.onRequest(message as CallRequest, from, (request) => handlers.serve?.(object, request, from, me)),
      )
    else if (kind === 'connect')
      this.#queue(step, 'accept', ({ handlers, connections, me }, object) =>
        connections.onConnect(message as ConnectMessage, from, (connection) => handlers.accept?.(object, connection, from, me)),
      )
    else if (kind === 'reply') this.#runAtOnce(step, `reply from ${from}`, ({ calls }) => calls.onReply(message as CallReply, from))
    else this.#runAtOnce(step, `connection with ${from}`, ({ connections }) => connections.receive(message as ConnectionMessage, from))
  }

  request(step: Step, op: Op): void {
    this.#queue(step, 'request', (started, object) => this.#perform(started, object, op))
  }

  fire(step: Step, timer: string): void {
    this.#enter(step, 'create', `timer ${timer}`).realm.loop.fire(timer)
    this.#finish(step)
  }

  onAnswer(id: string): void {
    this.#unanswered.delete(id)
  }

  #perform({ handlers, realm, me, endpoint }: Started, object: unknown, op: Op): void {
    if (handlers.request === undefined) return
    const entry = this.#unanswered.getOrInsertComputed(op.id, () => ({ ...op }))
    whenResolved(handlers.request(object, realm.adopt(op), me), (value) => {
      const { step } = endpoint
      if (this.#unanswered.get(op.id) !== entry) return
      // A wrong result is an error of `request`, even if a timer or a message began this step.
      const { running } = step
      this.#enter(step, 'request')
      me.ok(op, value as Data)
      step.running = running
    })
  }

  /** Takes a message that does not need the object, so that `create` can await a call or a connection. */
  #runAtOnce(step: Step, name: string, take: (started: Started) => void): void {
    const started = this.#enter(step, 'create', name)
    started.realm.loop.run(() => take(started))
    this.#finish(step)
  }

  #queue(step: Step, handler: ObjectInput['handler'], call: ObjectInput['call']): void {
    if (this.#waiting.push({ handler, call }) > MAX_WAITING_INPUTS)
      throw new ProtocolMistake(
        `${MAX_WAITING_INPUTS} messages are queued, because create() has not returned. Make create() return the object without waiting for a message`,
      )
    this.#finish(step)
  }

  /** Points `me` at the step, and names the code that runs next for error messages. */
  #enter(step: Step, handler: keyof Handlers, name = `handler ${handler}`): Started {
    assert(this.#started !== null, 'a process starts before its first input')
    this.#started.endpoint.step = step
    this.#started.me.moveTo(step)
    step.running = { name, handler: step.handlers[handler] as object }
    return this.#started
  }

  /** Hands the waiting inputs to the object if it exists, and then brings the process's state up to date. */
  #finish(step: Step): void {
    if (this.#created !== null) {
      const { object } = this.#created
      for (const { handler, call } of this.#waiting.splice(0)) {
        const started = this.#enter(step, handler)
        started.realm.loop.run(() => call(started, object))
      }
      if (this.#started?.handlers.show !== undefined) this.#show(step, object)
    }
    this.#copyTimers()
  }

  #show(step: Step, object: unknown): void {
    const { running } = step
    const { realm, handlers } = this.#enter(step, 'show')
    const shown = realm.loop.run(() => copyPlain(handlers.show?.(object) ?? null, 'show()'))
    if (!isPlainObject(shown)) throw new ProtocolMistake('show must return an object, as in show: (list) => ({ length: list.length })')
    const { memory } = this.#state
    for (const field of this.#shownFields) if (!Object.hasOwn(shown, field)) Reflect.deleteProperty(memory, field)
    this.#shownFields = Object.keys(shown)
    for (const field of this.#shownFields) setOwn(memory, field, shown[field])
    step.running = running
  }

  /** Replaces all timers, because the machine fires those with the same deadline in the order of their keys. */
  #copyTimers(): void {
    const pending = this.#started?.realm.loop.pendingTimers() ?? []
    if (pending === this.#copiedTimers) return
    this.#copiedTimers = pending
    const { timers } = this.#state
    for (const name of Object.keys(timers)) delete timers[name]
    for (const { name, atMs, ms, repeats } of pending) setOwn(timers, name, { atMs, ms, repeats, data: null })
  }
}

/** Passes on a value at once, or that of a promise when it resolves. A rejection stays unhandled, so that it fails its step. */
function whenResolved(result: unknown, use: (value: unknown) => void): void {
  const promise = result as Partial<PromiseLike<unknown>> | null | undefined
  if (typeof promise?.then === 'function') promise.then(use)
  else use(result)
}
