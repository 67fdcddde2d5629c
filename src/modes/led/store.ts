/**
 * What the log builds on each node: the stores, and around them the client sessions that make a retried request count once
 * (dissertation §6.3). Deterministic: no clock, no randomness; equal logs give equal stores.
 */
import { assert } from '../../machine/assert.ts'
import type { EndpointId, Facts } from '../../machine/contract.ts'
import { RecentMap } from '../recent-map.ts'
import { NO_NUMBER } from '../rpc.ts'
import type { ClientCommand } from './command.ts'
import { showLane } from './digest.ts'
import type { Change, Row, StoreAnswer } from './state-machine.ts'
import { readFence } from './stores/fence.ts'
import { packed, unpacked } from './stores/parts.ts'
import { type MakeOwner, Stores } from './stores/stores.ts'

export interface StoreResult extends StoreAnswer {
  /** open: the new session; otherwise 0. */
  readonly session: number
}

export interface Session {
  readonly client: EndpointId
  /** The request that opened it, if its entry says so. */
  readonly opened: string | null
  /** The last request applied, and what it was answered. */
  readonly serial: number
  readonly result: StoreResult | null
}

/** Whether the session has seen this request, or a later one. A request without a number is always a new one. */
export function hasSeen(session: Session | null, serial: number): session is Session {
  return session !== null && serial !== NO_NUMBER && serial <= session.serial
}

/** A change as a client or an entry of the log has it. */
type Asked = Omit<Change, 'atMs' | 'session'> & { readonly session?: number; readonly atMs?: number; readonly fence?: string }

export interface Applied {
  /** Null: nothing to answer (a no-op, or a request older than the session's last). */
  readonly result: StoreResult | null
  /** The session that had to go for a new one. */
  readonly expired: { readonly session: number; readonly client: EndpointId } | null
}

/** FNV-1a. */
const CHAIN_START = 0x811c9dc5
/** Answers to appends grow long; their length and end tell them apart. */
const DIGESTED_TAIL = 64

/** What an entry comes to that is none of a client. */
export const NOTHING: Applied = { result: null, expired: null }
/** Its first row is the hash chain and the log's time, each other one a session. */
const SESSIONS = 'sessions'

export class Store {
  private readonly stores: Stores
  /** Least recently used first. That order comes from the log alone. */
  private readonly sessions = new RecentMap<number, Session>()
  /** Client and request to the session that it opened. */
  private readonly openedBy = new Map<string, number>()
  /** Over every change of the table, in order: so it covers who is used least recently too. */
  private chain = CHAIN_START
  private newestMs = 0
  private readonly maxSessions: number
  /** The bugs `no-sessions` and `volatile-answers`: every copy of a request that comes to the log runs. */
  private readonly repeats: boolean
  /** The bug `expire-early`: a session goes while its client still asks, and what comes of it then runs as if it were new. */
  private readonly forgetsEarly: boolean

  constructor(maxSessions: number, bug: string, makeOwner: MakeOwner | null = null) {
    this.stores = new Stores(bug, makeOwner)
    this.forgetsEarly = bug === 'expire-early'
    this.maxSessions = this.forgetsEarly ? 1 : maxSessions
    this.repeats = bug === 'no-sessions' || bug === 'volatile-answers'
  }

  get sessionCount(): number {
    return this.sessions.size
  }

  /** Equal for stores that applied the same entries. */
  get sessionDigest(): string {
    return showLane(this.chain)
  }

  /** The log's time at the last entry that had one. */
  get timeMs(): number {
    return this.newestMs
  }

  read(key: string): string | null {
    return this.ask(key).value
  }

  /** With why it cannot be read here, where keys may be elsewhere. */
  ask(key: string): StoreAnswer {
    return this.stores.read('keys', key, this.newestMs)
  }

  /** What is known of a part of the keys. */
  part(name: string): Facts {
    return this.stores.read('parts', name, this.newestMs).facts ?? {}
  }

  /** What is known of a lock or a queue at this time of the log. */
  look(store: 'locks' | 'queues', key: string, atMs: number): Facts {
    return this.stores.read(store, key, atMs).facts ?? {}
  }

  session(id: number): Session | null {
    return this.sessions.get(id) ?? null
  }

  apply(index: number, command: ClientCommand): Applied {
    return command.kind === 'open' ? this.open(index, command) : this.write(command)
  }

  /** Beside every session: whoever calls it must know that it may run. */
  run({ client, session = 0, f, key, value, atMs = 0, fence, op }: Asked): StoreResult {
    // Leaders stamp by clocks of their own: a new one may lag a little behind the last.
    this.newestMs = Math.max(this.newestMs, atMs)
    const change = { client, session, f, key, value, atMs: this.newestMs }
    const answer = this.stores.apply(op === undefined ? change : { ...change, op }, readFence(fence))
    // Nearly always. V8 makes a spread of such mixed objects slowly.
    if (answer.why === undefined && answer.facts === undefined) return { status: answer.status, value: answer.value, session: 0 }
    return { ...answer, session: 0 }
  }

  /**
   * All of it as it is now, sessions included, in parts of at most 16 kB (one that holds a longer value is longer). The parts are made as
   * they are taken, over as many steps as one likes: what is applied meanwhile is not in them. Equal stores give equal parts.
   */
  snapshot(): Iterable<Uint8Array> {
    const sessions: Row[] = [[this.chain, this.newestMs]]
    for (const [id, { client, opened, serial, result }] of this.sessions) {
      const told = result === null ? [] : [result.status, result.value, result.why ?? null, result.facts ?? null]
      sessions.push([id, client, opened, serial, ...told])
    }
    return packed([{ name: SESSIONS, rows: sessions }, ...this.stores.snapshot()])
  }

  /** In place of everything that is here. Throws AssertionFailed for parts that are none of a snapshot. */
  restore(parts: Iterable<Uint8Array>): void {
    const sections = unpacked(parts)
    const first = sections.next()
    assert(first.done !== true && first.value.name === SESSIONS, 'a snapshot begins with the sessions')
    this.restoreSessions([...first.value.rows])
    this.stores.restore(sections)
  }

  /** The `forget-sessions` bug. */
  forgetSessions(): void {
    this.sessions.clear()
  }

  private restoreSessions([head, ...rows]: readonly Row[]): void {
    this.sessions.clear()
    this.openedBy.clear()
    this.chain = Number(head?.[0])
    this.newestMs = Number(head?.[1])
    for (const [id, client, opened, serial, ...told] of rows) {
      this.sessions.set(Number(id), {
        client: String(client),
        opened: opened as string | null,
        serial: Number(serial),
        result: resultOf(told),
      })
      this.openedBy.set(`${client} ${opened}`, Number(id))
    }
  }

  /** A client that hears no answer asks again. Of a second session it would know nothing, and with few of them it would push out its first. */
  private open(index: number, { client, request }: Extract<ClientCommand, { kind: 'open' }>): Applied {
    const known = this.openedBy.get(`${client} ${request}`)
    if (request !== undefined && known !== undefined) return { result: { status: 'ok', value: null, session: known }, expired: null }
    let expired: Applied['expired'] = null
    const { oldest } = this.sessions
    if (this.sessions.size >= this.maxSessions && oldest !== null) {
      const session = oldest.key
      const { client: owner, opened } = oldest.value
      this.sessions.delete(session)
      this.openedBy.delete(`${owner} ${opened}`)
      this.chain = hashed(this.chain, `expired ${session}`)
      expired = { session, client: owner }
    }
    this.openedBy.set(`${client} ${request}`, index)
    this.remember(index, { client, opened: request ?? null, serial: 0, result: null })
    return { result: { status: 'ok', value: null, session: index }, expired }
  }

  private write(command: Extract<ClientCommand, { kind: 'write' }>): Applied {
    const session = this.sessions.get(command.session)
    if (session === undefined && this.forgetsEarly) return { result: this.run(command), expired: null }
    if (session === undefined) return { result: { status: 'expired', value: null, session: 0 }, expired: null }
    const repeated = hasSeen(session, command.serial) && !this.repeats
    const result = repeated ? session.result : this.run(command)
    const isSame = repeated || command.serial === NO_NUMBER
    const { client, opened } = session
    this.remember(command.session, isSame ? session : { client, opened, serial: command.serial, result })
    // An older serial has no reader any more: its client went on to the next.
    return { result: repeated && command.serial < session.serial ? null : result, expired: null }
  }

  private remember(id: number, session: Session): void {
    const { client, serial, result } = session
    this.sessions.set(id, session)
    // The hash of these words with a space between them. Snapshots hold the chain, so it has to stay what it is.
    let chain = hashed(this.chain, String(id))
    chain = hashedWord(chain, client)
    chain = hashedWord(chain, String(serial))
    chain = hashedWord(chain, result?.status)
    chain = hashedWord(chain, result?.value?.length.toString())
    this.chain = hashedWord(chain, result?.value?.slice(-DIGESTED_TAIL))
  }
}

function hashed(before: number, text: string): number {
  let chain = before
  for (let i = 0; i < text.length; i++) chain = Math.imul(chain ^ text.charCodeAt(i), 0x01000193)
  return chain
}

function hashedWord(before: number, word = 'undefined'): number {
  return hashed(hashed(before, ' '), word)
}

function resultOf([status, value, why, facts]: Row): StoreResult | null {
  if (status === undefined) return null
  return {
    status: String(status),
    value: value as string | null,
    ...(why === null ? {} : { why: String(why) }),
    ...(facts === null ? {} : { facts: facts as Facts }),
    session: 0,
  }
}
