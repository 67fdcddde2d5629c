/** The connections of clients and of the health probe to real servers. They own the timeouts, and never send an operation twice. */

import { setTimeout as pause } from 'node:timers/promises'
import { isDataError } from '../../protocol/data-errors.ts'
import { endpointOf } from '../../protocol/endpoint-ids.ts'
import { type EndpointId, OPEN_SESSION, type Operation } from '../../protocol/machine.ts'
import { isTooLarge } from '../../protocol/size-limits.ts'
import { messageOf } from '../../util/error-message.ts'
import { quotation } from '../../util/quotation.ts'
import { excerpt } from '../../util/yaml-reader.ts'
import type { ClientConnection, ConnectionOptions, ProbeConnection } from '../../workload/client-connection.ts'
import type { Address, ClientContext, Outcome, ServerSystem, Session } from './types.ts'
import { unlessAborted, WaitTimeout, withTimeout } from './waiting.ts'

export interface ConnectionContext {
  readonly system: Pick<
    ServerSystem,
    'route' | 'connect' | 'readOperations' | 'commands' | 'probe' | 'refuseWithoutTransaction' | 'servesClients'
  >
  readonly helpers: readonly EndpointId[]
  isLive(id: EndpointId): boolean
  /** Whether no cut separates the two endpoints. */
  isLinked(a: EndpointId, b: EndpointId): boolean
  distanceMs(from: EndpointId, to: EndpointId): number
  addressOf(client: EndpointId, member: EndpointId, port: string): Promise<Address>
  /** Resolves when the servers have taken over all changed settings. */
  settingsApplied(): Promise<void>
  /** Masks the secrets in a failure's text, which goes into the history. */
  mask?(text: string): string
  /** Is awaited after an operator's command, which may have changed the primary. */
  afterCommand?(): Promise<void>
}

/** The pause after a failed attempt to connect, which keeps a load from spinning on a dead node. */
const RECONNECT_PAUSE_MS = 50
const MAX_ERROR_TEXT_LENGTH = 200

interface Target {
  readonly node: EndpointId
  readonly session: Session
}

/** One client. It runs one operation at a time, and keeps a session with each node that it has used. */
export class ServerConnection implements ClientConnection {
  readonly #context: ConnectionContext
  readonly #options: ConnectionOptions
  readonly #sessions = new Map<EndpointId, Session>()
  #reachable: readonly EndpointId[] | null = null
  /** The node of the last operation without `via`; null if that operation failed. */
  #previous: EndpointId | null = null
  /** The position in `#nodesInOrder` from which the default routing searches. It advances after a failure. */
  #turn = 0
  /** The session of the client's open transaction. No operation may go to another session, where it would run outside the transaction. */
  #pinned: Target | null = null
  #current: AbortController | null = null
  #isClosed = false

  constructor(context: ConnectionContext, options: ConnectionOptions) {
    this.#context = context
    this.#options = options
  }

  invoke(operation: Operation): void {
    const current = new AbortController()
    this.#current = current
    this.#run(operation, current)
      .then((outcome) => this.#masked(outcome))
      .then((outcome) => this.#isClosed || this.#options.onResult({ attempts: 1, ...outcome, id: operation.id }))
      .catch((error: unknown) => this.#options.onFailure(error))
  }

  setReachable(nodes: readonly EndpointId[] | null): void {
    this.#reachable = nodes
  }

  set(): void {
    // A system reads the current settings from its host.
  }

  giveUp(): void {
    this.#current?.abort()
  }

  async close(): Promise<void> {
    this.#isClosed = true
    this.giveUp()
    for (const node of this.#sessions.keys()) this.#dropSession(node)
  }

  /** The error text is cut after it is masked, since the masker may not recognise a part of a secret. */
  #masked({ why, errorText = '', ...outcome }: Outcome): Outcome {
    const mask = (text: string): string => this.#context.mask?.(text) ?? text
    return {
      ...outcome,
      ...(why !== undefined && { why: mask(why) }),
      ...(errorText.trim() !== '' && { errorText: excerpt(mask(errorText).trim(), MAX_ERROR_TEXT_LENGTH) }),
    }
  }

  async #run(operation: Operation, current: AbortController): Promise<Outcome> {
    const { system } = this.#context
    const { f, key, value, via, timeoutUs } = operation
    const command = system.commands !== undefined && Object.hasOwn(system.commands, f) ? system.commands[f] : undefined
    if (command !== undefined) return runCommand(() => command(operation).finally(this.#context.afterCommand), current.signal)
    if (system.connect === undefined) return { outcome: 'fail', code: 'unsupported', why: 'this service has no client program' }
    if (this.#pinned === null) {
      if (isTooLarge(key, value)) return { outcome: 'fail', code: 'too-large', why: 'a key is at most 256 bytes and a value 64 kB' }
      const refusal = system.refuseWithoutTransaction?.(operation) ?? null
      if (refusal !== null) return refusal
    }
    let timer = setTimeout(() => current.abort(), timeoutUs / 1000)
    const client = this.#clientContext(performance.now() + timeoutUs / 1000, current.signal)
    const target = this.#pinned ?? (await this.#connect(client, operation))
    const startupMs = 'session' in target ? (target.session.startupMs ?? 0) : 0
    if (startupMs > 0) {
      clearTimeout(timer)
      timer = setTimeout(() => current.abort(), client.timeoutMs + startupMs)
    }
    const outcome = 'session' in target ? await this.#perform(target, operation, client) : target
    clearTimeout(timer)
    this.#pinned = 'session' in target && target.session.hasOpenTransaction === true ? target : null
    if (via === undefined && 'session' in target) {
      if (outcome.outcome === 'ok' || isDataError(outcome.code)) this.#previous = target.node
      else this.#avoid(target.node)
    }
    return outcome
  }

  /** Finds a node and opens a session with it, or returns the failure. Nothing has been sent yet, so trying other nodes is safe. */
  async #connect(client: ClientContext, operation: Operation): Promise<Target | Outcome> {
    const { system, settingsApplied } = this.#context
    const { via } = operation
    const { signal } = client
    let failure: Outcome = { outcome: 'fail', code: 'no-leader', why: `${client.id} found no server to send the request to` }
    do {
      let node: EndpointId | null = null
      try {
        await unlessAborted(settingsApplied(), signal)
        const routed = via ?? (await unlessAborted(system.route?.(client, operation, this.#previous), signal))
        node = routed === undefined ? this.#nextNode() : routed
        const session = node === null ? undefined : await this.#sessionWith(client, node)
        if (node !== null && session !== undefined && !signal.aborted) return { node, session }
      } catch (error) {
        const reason = signal.aborted ? 'no answer in time' : quotation(messageOf(error))
        const said = signal.aborted ? {} : { errorText: messageOf(error) }
        if (node !== null) failure = { outcome: 'fail', code: 'unreachable', why: `cannot connect to ${node}: ${reason}`, node, ...said }
        else if (!signal.aborted) failure = { outcome: 'fail', code: 'no-leader', why: `${client.id} found no server: ${reason}` }
      }
      if (via === undefined) this.#avoid(node)
      await pause(RECONNECT_PAUSE_MS, undefined, { signal }).catch(() => {})
    } while (via === undefined && !signal.aborted)
    return failure
  }

  async #sessionWith(client: ClientContext, node: EndpointId): Promise<Session | undefined> {
    if (this.#sessions.get(node)?.isClosed === true) this.#dropSession(node)
    if (this.#sessions.has(node)) return this.#sessions.get(node)
    const opening = this.#context.system.connect?.(client, node)
    try {
      const session = await unlessAborted(opening, client.signal)
      if (this.#isClosed) session?.close()
      else if (session !== undefined) this.#sessions.set(node, session)
      return session
    } catch (error) {
      // A connection that is established after the timeout has no user.
      opening?.then((late) => late.close()).catch(() => {})
      throw error
    }
  }

  async #perform({ session, node }: Target, operation: Operation, client: ClientContext): Promise<Outcome> {
    if (operation.f === OPEN_SESSION) return { outcome: 'ok', node }
    const { signal } = client
    let outcome: Outcome
    try {
      outcome = await unlessAborted(session.perform(operation, client), signal)
    } catch (error) {
      outcome = signal.aborted
        ? (session.abandon?.(operation) ?? { outcome: 'info', code: 'timeout', why: `${node} did not answer in time` })
        : { outcome: 'info', code: 'connection-lost', why: `${node}: ${quotation(messageOf(error))}`, errorText: messageOf(error) }
    }
    if (outcome.outcome !== 'info') return { node, ...outcome }
    // A late reply on this socket would be taken for the reply to the next operation.
    this.#dropSession(node)
    const isRead = (this.#context.system.readOperations ?? ['get']).includes(operation.f)
    return { node, ...outcome, outcome: isRead ? 'fail' : 'info' }
  }

  #clientContext(deadlineMs: number, signal: AbortSignal): ClientContext {
    const { helpers, isLinked, addressOf } = this.#context
    const { id, nodes } = this.#options
    const reachable = (): EndpointId[] => [...(this.#reachable ?? nodes), ...helpers.filter((helper) => isLinked(id, helper))]
    return {
      id,
      signal,
      get reachable() {
        return reachable()
      },
      get timeoutMs() {
        return Math.max(1, Math.ceil(deadlineMs - performance.now()))
      },
      nearestFirst: (members) => this.#nearestFirst(members),
      addressOf: (member, port) => addressOf(id, member, port),
    }
  }

  /** The default routing: the previous node while it is live and reachable, or else the next such node in turn. */
  #nextNode(): EndpointId | null {
    const { nodes } = this.#options
    const inTurn = rotated(this.#nodesInOrder(), this.#turn)
    const isUsable = (node: EndpointId | null): boolean =>
      node !== null &&
      this.#context.isLive(node) &&
      this.#context.system.servesClients?.(node) !== false &&
      (this.#reachable ?? nodes).includes(node)
    return [this.#previous, ...inTurn].find(isUsable) ?? null
  }

  #avoid(node: EndpointId | null): void {
    this.#previous = null
    if (node !== null) this.#turn = this.#nodesInOrder().indexOf(node) + 1
  }

  /** Near nodes come first. Among equally near ones, each endpoint begins at another. */
  #nodesInOrder(): readonly EndpointId[] {
    const { id, nodes } = this.#options
    const first = Math.max(0, Number(/\d+/.exec(endpointOf(id))?.[0] ?? 1) - 1)
    return this.#nearestFirst(rotated(nodes, first))
  }

  #nearestFirst(members: readonly EndpointId[]): readonly EndpointId[] {
    const distanceMs = (member: EndpointId): number => this.#context.distanceMs(this.#options.id, member)
    return members.toSorted((a, b) => distanceMs(a) - distanceMs(b))
  }

  #dropSession(node: EndpointId): void {
    this.#sessions.get(node)?.close()
    this.#sessions.delete(node)
  }
}

function rotated(nodes: readonly EndpointId[], by: number): readonly EndpointId[] {
  const first = by % nodes.length
  return [...nodes.slice(first), ...nodes.slice(0, first)]
}

async function runCommand(command: () => Promise<Outcome>, signal: AbortSignal): Promise<Outcome> {
  try {
    return await unlessAborted(command(), signal)
  } catch (error) {
    return { outcome: 'info', code: 'unfinished', why: signal.aborted ? 'the lab stopped waiting for the answer' : messageOf(error) }
  }
}

/** Probes each node on its real address, with the system's own request. */
export function connectProbe({ system, isLive }: ConnectionContext, options: ConnectionOptions): ProbeConnection {
  let isClosed = false
  const probe = async (node: EndpointId, timeoutMs: number): Promise<Outcome> => {
    // A request to a sleeping server would wait in its socket, and all such requests would run when it wakes.
    if (!isLive(node)) return pause(timeoutMs, { outcome: 'info', code: 'timeout' }, { ref: false })
    try {
      return await withTimeout(system.probe(node, timeoutMs), timeoutMs)
    } catch (error) {
      return error instanceof WaitTimeout
        ? { outcome: 'info', code: 'timeout' }
        : { outcome: 'fail', code: 'error', why: quotation(messageOf(error)) }
    }
  }
  return {
    invoke({ id, via = '', timeoutUs }) {
      probe(via, timeoutUs / 1000).then((outcome) => isClosed || options.onResult({ id, attempts: 1, ...outcome }), options.onFailure)
    },
    set: () => {},
    async close() {
      isClosed = true
    },
  }
}
