/**
 * The store that a replicated log is applied to: the data, and the client sessions that deduplicate retries (Raft dissertation §6.3). Equal
 * logs give equal stores.
 */
import { CompositeStore, type ShardOwnerFactory } from '../../../models/composite-store.ts'
import { parseFence } from '../../../models/fencing-token.ts'
import { TRANSACTION_STEP } from '../../../models/operations.ts'
import { decodeSections, encodeSections } from '../../../models/snapshot-encoding.ts'
import type { SnapshotRow, StoreCommand, StoreResponse } from '../../../models/state-machine.ts'
import { assert } from '../../../protocol/assert.ts'
import type { EndpointId, ResultFacts } from '../../../protocol/machine.ts'
import { NO_SERIAL } from '../../../protocol/rpc-semantics.ts'
import { fnv1a } from '../../../util/fnv1a.ts'
import { RecencyMap } from '../../../util/recency-map.ts'
import { type ClientCommand, NO_SESSION } from './client-command.ts'
import { formatLane } from './hash-chain.ts'

export interface StoreResult extends StoreResponse {
  /** The new session's id if the command opened a session; otherwise 0. */
  readonly session: number
}

export interface ClientSession {
  readonly client: EndpointId
  /** Id of the request that opened the session; null if the log entry does not record it. */
  readonly opened: string | null
  /** Serial number of the last applied request, whose response is cached in `result`. */
  readonly serial: number
  readonly result: StoreResult | null
}

/** Whether the session has applied this request or a later one. A request without a serial number is never a duplicate. */
export function isDuplicate(session: ClientSession | null, serial: number): session is ClientSession {
  return session !== null && serial !== NO_SERIAL && serial <= session.serial
}

type CommandInput = Omit<StoreCommand, 'atMs' | 'session'> & { readonly session?: number; readonly atMs?: number; readonly fence?: string }

export interface ApplyResult {
  /** The result to send to the client. Null if the entry is a no-op, or repeats a request older than the session's latest. */
  readonly result: StoreResult | null
  /** The session that was evicted to make room for a new one. */
  readonly expired: { readonly session: number; readonly client: EndpointId } | null
}

const FNV_OFFSET_BASIS = 0x811c9dc5
/** Number of trailing characters of a result that go into the session hash, along with its length. Whole results of appends grow long. */
const HASHED_TAIL_LENGTH = 64

export const NO_RESULT: ApplyResult = { result: null, expired: null }
/**
 * Name of the snapshot section that stores sessions. Its first row holds the session hash and the newest entry timestamp, and each further
 * row holds one session.
 */
const SESSIONS_SECTION = 'sessions'

export class ReplicatedStore {
  private readonly stores: CompositeStore
  /** Sessions, least recently used first. The order depends only on the log. */
  private readonly sessions = new RecencyMap<number, ClientSession>()
  /** The id of the session that each request opened, keyed by client id and request id, joined by a space. */
  private readonly sessionByRequest = new Map<string, number>()
  /** A running hash over every update of the session table. Since it depends on the order of updates, it also covers the LRU order. */
  private sessionHash = FNV_OFFSET_BASIS
  /** The session hash that was last formatted. The simulator reads it after every step, and most steps do not change it. */
  private formatted = { hash: Number.NaN, text: '' }
  private newestMs = 0
  private readonly maxSessions: number
  /** True under the deliberate bugs `no-sessions` and `volatile-answers`, which apply every copy of a request in the log. */
  private readonly reappliesRetries: boolean
  /** True under the deliberate bug `expire-early`: a session expires while in use, and its retries are applied as new requests. */
  private readonly expiresEarly: boolean

  constructor(maxSessions: number, bug: string, createOwner: ShardOwnerFactory | null = null) {
    this.stores = new CompositeStore(bug, createOwner)
    this.expiresEarly = bug === 'expire-early'
    this.maxSessions = this.expiresEarly ? 1 : maxSessions
    this.reappliesRetries = bug === 'no-sessions' || bug === 'volatile-answers'
  }

  /** The sessions, least recently used first. */
  allSessions(): ClientSession[] {
    return Array.from(this.sessions, ([, session]) => session)
  }

  get sessionCount(): number {
    return this.sessions.size
  }

  /** A hash of the session table, equal for stores that applied the same entries. */
  get sessionDigest(): string {
    if (this.formatted.hash !== this.sessionHash) this.formatted = { hash: this.sessionHash, text: formatLane(this.sessionHash) }
    return this.formatted.text
  }

  /** The store's clock: the newest timestamp of any applied entry, in milliseconds. */
  get timeMs(): number {
    return this.newestMs
  }

  read(key: string): string | null {
    return this.readResponse(key).value
  }

  /** Like `read`, but returns the full response, which can also report that another replica group owns the key. */
  readResponse(key: string): StoreResponse {
    return this.stores.read('keys', key, this.newestMs)
  }

  shardFacts(name: string): ResultFacts {
    return this.stores.read('parts', name, this.newestMs).facts ?? {}
  }

  /** Returns the state of a lock or queue at time `atMs`, on the clock that stamps log entries. */
  factsOf(store: 'locks' | 'queues', key: string, atMs: number): ResultFacts {
    return this.stores.read(store, key, atMs).facts ?? {}
  }

  session(id: number): ClientSession | null {
    return this.sessions.get(id) ?? null
  }

  apply(index: number, command: ClientCommand): ApplyResult {
    return command.kind === 'open' ? this.open(index, command) : this.write(command)
  }

  /** Applies a write without session deduplication, which is left to the caller. */
  run({ client, session = 0, f, key, value, atMs = 0, fence, op }: CommandInput): StoreResult {
    // Leaders stamp entries with their own clocks, and a new leader's may lag slightly. Keep log time monotonic.
    this.newestMs = Math.max(this.newestMs, atMs)
    const change =
      op === undefined
        ? { client, session, f, key, value, atMs: this.newestMs }
        : { client, session, f, key, value, atMs: this.newestMs, op }
    const response = this.stores.apply(change, parseFence(fence))
    // Fast path for the common response without `why` or `facts`. It avoids an object spread, which is slow in V8 when shapes vary.
    if (response.why === undefined && response.facts === undefined) return { status: response.status, value: response.value, session: 0 }
    return { ...response, session: 0 }
  }

  /**
   * Returns a point-in-time snapshot of the data and sessions, in parts of at most 16 kB (unless a single value is larger). The parts are
   * generated lazily, but writes made after this call do not appear in them. Equal stores give equal parts.
   */
  snapshot(): Iterable<Uint8Array> {
    const sessions: SnapshotRow[] = [[this.sessionHash, this.newestMs]]
    for (const [id, { client, opened, serial, result }] of this.sessions) {
      const resultFields = result === null ? [] : [result.status, result.value, result.why ?? null, result.facts ?? null]
      sessions.push([id, client, opened, serial, ...resultFields])
    }
    return encodeSections([{ name: SESSIONS_SECTION, rows: sessions }, ...this.stores.snapshot()])
  }

  /** The keys, the locks and queues if there are any, and the last request that each session has applied. */
  shownState(): object {
    const rows = new Map(this.stores.snapshot().map(({ name, rows }) => [name, rows]))
    const locks = [...(rows.get('locks') ?? [])].map(([key, token, holder, session, untilMs]) => [key, { token, holder, session, untilMs }])
    const queues = [...(rows.get('queues') ?? [])].map((row) => row.join(' '))
    return {
      store: Object.fromEntries([...(rows.get('keys') ?? [])].map(([key, value]) => [key, value])),
      ...(locks.length > 0 && { locks: Object.fromEntries(locks) }),
      ...(queues.length > 0 && { queues }),
      sessions: Object.fromEntries([...this.sessions].map(([id, { client, serial }]) => [id, { client, serial }])),
    }
  }

  /** Replaces the whole state. Throws AssertionFailed if the parts are not a valid snapshot. */
  restore(parts: Iterable<Uint8Array>): void {
    const sections = decodeSections(parts)
    const first = sections.next()
    assert(first.done !== true && first.value.name === SESSIONS_SECTION, 'a snapshot begins with the sessions')
    this.restoreSessions([...first.value.rows])
    this.stores.restore(sections)
  }

  forgetSessions(): void {
    this.sessions.clear()
  }

  private restoreSessions([head, ...rows]: readonly SnapshotRow[]): void {
    this.sessions.clear()
    this.sessionByRequest.clear()
    this.sessionHash = Number(head?.[0])
    this.newestMs = Number(head?.[1])
    for (const [id, client, opened, serial, ...resultFields] of rows) {
      this.sessions.set(Number(id), {
        client: String(client),
        opened: opened as string | null,
        serial: Number(serial),
        result: resultOf(resultFields),
      })
      this.sessionByRequest.set(`${client} ${opened}`, Number(id))
    }
  }

  /** Opens a session. A retried request gets its existing session back, since opening a second could evict the first. */
  private open(index: number, { client, request }: Extract<ClientCommand, { kind: 'open' }>): ApplyResult {
    const existingId = this.sessionByRequest.get(`${client} ${request}`)
    if (request !== undefined && existingId !== undefined)
      return { result: { status: 'ok', value: null, session: existingId }, expired: null }
    let expired: ApplyResult['expired'] = null
    const { oldest } = this.sessions
    if (this.sessions.size >= this.maxSessions && oldest !== null) {
      const session = oldest.key
      const { client: owner, opened } = oldest.value
      this.sessions.delete(session)
      this.sessionByRequest.delete(`${owner} ${opened}`)
      this.sessionHash = fnv1a(this.sessionHash, `expired ${session}`)
      expired = { session, client: owner }
    }
    this.sessionByRequest.set(`${client} ${request}`, index)
    this.updateSession(index, { client, opened: request ?? null, serial: 0, result: null })
    return { result: { status: 'ok', value: null, session: index }, expired }
  }

  private write(command: Extract<ClientCommand, { kind: 'write' }>): ApplyResult {
    const session = this.sessions.get(command.session)
    const isLeadersOwn = command.session === NO_SESSION && command.f === TRANSACTION_STEP
    if (session === undefined && (isLeadersOwn || this.expiresEarly)) return { result: this.run(command), expired: null }
    if (session === undefined) return { result: { status: 'expired', value: null, session: 0 }, expired: null }
    const repeated = isDuplicate(session, command.serial) && !this.reappliesRetries
    const result = repeated ? session.result : this.run(command)
    const isSame = repeated || command.serial === NO_SERIAL
    const { client, opened } = session
    this.updateSession(command.session, isSame ? session : { client, opened, serial: command.serial, result })
    // Send no reply to a duplicate of an older request: the client has moved on to its next one.
    return { result: repeated && command.serial < session.serial ? null : result, expired: null }
  }

  private updateSession(id: number, session: ClientSession): void {
    const { client, serial, result } = session
    this.sessions.set(id, session)
    // Hashes the session's fields, separated by spaces. Snapshots store the hash, so the formula must not change.
    let chain = fnv1a(this.sessionHash, String(id))
    chain = hashWord(chain, client)
    chain = hashWord(chain, String(serial))
    chain = hashWord(chain, result?.status)
    chain = hashWord(chain, result?.value?.length.toString())
    this.sessionHash = hashWord(chain, result?.value?.slice(-HASHED_TAIL_LENGTH))
  }
}

function hashWord(before: number, word = 'undefined'): number {
  return fnv1a(fnv1a(before, ' '), word)
}

function resultOf([status, value, why, facts]: SnapshotRow): StoreResult | null {
  if (status === undefined) return null
  return {
    status: String(status),
    value: value as string | null,
    ...(why === null ? {} : { why: String(why) }),
    ...(facts === null ? {} : { facts: facts as ResultFacts }),
    session: 0,
  }
}
