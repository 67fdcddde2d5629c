/** The public types for a protocol's processes: state, messages, operations and handlers. */
import type { CallOptions, Connection, ConnectOptions } from './transport-types.ts'

/** A process id. `n1` is a node, `c1` a client, and any other letter marks an auxiliary (helper) process such as `v0`. */
export type Id = string

/**
 * JSON values and bytes. State, messages and timer data must have this type: no class instances, Maps, Sets or functions. Events, and the
 * arguments and results of operations, cannot hold bytes.
 */
export type Data = null | boolean | number | string | Uint8Array | readonly Data[] | { readonly [field: string]: Data | undefined }

/** A message between processes. `type` chooses the receiver's handler. */
export interface Message {
  readonly type: string
}

/** An operation with its arguments, as a user or a workload requests it. */
export interface Request {
  /** The operation's name: `get`, `put`, `del`, `cas`, `add`, `append`, or one of your own. */
  readonly f: string
  readonly key?: string
  /** The operation's argument: the text for `put` and `append`, the amount for `add` (as text), or the new value for `cas`. */
  readonly value?: string | null
  /** The value that `cas` expects; null for an absent key. */
  readonly expected?: string | null
  /** The arguments of an operation of your own, by name. */
  readonly args?: { readonly [name: string]: Data }
}

/** A request in the form in which a client sends it. It is plain data, so a handler may store, log or forward it. */
export interface Op extends Request {
  /** The operation's id, which is unique within a run and stays the same when the request is resent. */
  readonly id: string
  readonly client: Id
  /** The client's sequence number, which increases with each operation. A client has only one operation in flight. */
  readonly seq: number
  /** The key that the operation acts on; empty if it has none. */
  readonly key: string
  readonly value: string | null
  readonly args: { readonly [name: string]: Data }
  /** The node that the user named with `via=`. */
  readonly via?: Id
}

/** How an operation was served, as data for the protocol's rules: `{ cache: 'n2', version: 3 }`. */
export type Facts = { readonly [name: string]: string | number }

/**
 * An operation's outcome. A failed operation must have had no effect. `was` is the value that a failed `cas` found. `isUnknown` marks the
 * result of `me.unknown`, which is no failure: the operation may still take effect.
 */
export type Result =
  | { readonly ok: true; readonly value: Data; readonly note?: string; readonly facts?: Facts }
  | { readonly ok: false; readonly code: string; readonly why?: string; readonly was?: string | null; readonly isUnknown?: true }

/** Seeded randomness: the same seed gives the same run. */
export interface Random {
  /** A float in [0, 1). */
  next(): number
  /** An integer from `low` to `high`, both included. */
  between(low: number, high: number): number
  chance(probability: number): boolean
  pick<T>(items: readonly T[]): T
  shuffle<T>(items: readonly T[]): T[]
}

/**
 * The initial state of a role (a kind of process); each process gets its own copy. State holds no shared references: if a handler stores
 * one object in two places, they become separate copies when the handler returns.
 */
export interface State {
  /** The persistent state, which survives a crash. */
  readonly disk?: object
  /** The volatile state, which is reset to its initial value after a crash. */
  readonly memory?: object
}

export type SettingValue = number | boolean | string
/**
 * The values of the settings, by name. A role is written before the definition that declares them, so their types are checked only after
 * `protocol<Message, typeof settings>()`.
 */
// biome-ignore lint/suspicious/noExplicitAny: a union would refuse `me.after('beat', me.settings.heartbeatMs)`
export type Settings = { readonly [name: string]: any }

/** A process's identity and state. */
export interface Process<S extends State = State> {
  readonly id: Id
  readonly disk: S extends { readonly disk: infer D } ? D : Record<string, never>
  readonly memory: S extends { readonly memory: infer V } ? V : Record<string, never>
}

/** A handler's access to its own process: state, clocks, messages and timers. Valid only until the handler returns. */
export interface Me<M extends Message = Message, S extends State = State, V extends Settings = Settings> extends Process<S> {
  /** All nodes, in order: `n1`, `n2`, … */
  readonly nodes: readonly Id[]
  /** The nodes other than this process. */
  readonly peers: readonly Id[]
  /** The number of nodes that form a majority (more than half). */
  readonly majority: number
  /** Counts this process's starts, from 1. */
  readonly incarnation: number
  /** Whether this process has ever lost its disk. It stays true after later restarts, when the disk may hold data again. */
  readonly lostDisk: boolean
  /** The monotonic clock in milliseconds. It can drift, and is not comparable between processes or incarnations. */
  readonly now: number
  /** The wall clock in milliseconds. It can jump. */
  readonly wall: number
  readonly random: Random
  readonly settings: V
  /** In a client: the operation in flight. Otherwise null. */
  readonly op: Op | null
  /** Whether the deliberate bug with this name is switched on (`--bug NAME`). */
  bug(name: string): boolean
  /** How this node lies: a name in `Definition.lies`, or null while it is honest. */
  readonly lie: string | null
  /** The argument of the lie, such as `c1` in `lie n1 censor=c1`; null if it has none. */
  readonly lieArgument: string | null

  /**
   * Signs a text with this process's Ed25519 key, and returns the signature. A client may sign for an `account` instead: any name that is
   * not a process id. The keys derive from the run's seed, so they protect nothing outside a lab.
   */
  sign(text: string, account?: string): string
  /** Whether `signature` is the signature of this process or account for the text. False for malformed input. */
  verify(signer: string, text: string, signature: string): boolean

  /** Sends a message once all changes to `disk`, including this handler's, are durable. It may be lost, duplicated or reordered. */
  send(to: Id | readonly Id[], message: M): void
  /** Sends without waiting for the disk. A process may send to itself. */
  sendNow(to: Id | readonly Id[], message: M): void

  /** Calls `timers[name]` once after `ms`. Setting a timer again restarts it. A crash cancels all timers. */
  after(name: string, ms: number, data?: Data): void
  /** Calls `timers[name]` every `ms`. */
  every(name: string, ms: number, data?: Data): void
  cancel(name: string): void

  /**
   * Completes an operation as successful. Any process may call this. If a server does, the reply goes to the client like a `send`. The
   * `note`, such as `hit n2`, is printed beside the result and recorded in the history. The `facts` are only recorded.
   */
  ok(op: Op | string, value?: Data, note?: string, facts?: Facts): void
  /** Ends an operation as failed: it had no effect, and never will. */
  fail(op: Op | string, code: string, why?: string): void
  /** Abandons an operation: it may have taken effect, may do so later, or never. The client stops waiting, and does not try again. */
  unknown(op: Op | string, why?: string): void
  /** Ends an operation with a result, such as that of `applyOp`. */
  reply(op: Op | string, result: Result): void
  /** Declines a request without executing it. The default client then tries the node `to`, or the next node if `to` is not given. */
  redirect(op: Op, to?: Id | null): void

  /** Records an event for the screen, the trace and `World.events`. */
  emit(type: string, fields?: { readonly [field: string]: Data }): void
  /** Records why this process lets an operation wait, refuses it or gives it up. `why` quotes it. It changes nothing in the run. */
  explain(op: Op | string, reason: Reason): void
  /** Asserts `condition`. If it is false, the process halts and, in a simulation, the run fails. */
  assert(condition: unknown, rule: string): void
}

/** `why` words it as: n1 waited for `waitsFor` from `from`: `rule` (`setting`). */
export interface Reason {
  /** A short name, such as `no-quorum`. */
  readonly code: string
  /** Default: `waits`. */
  readonly decision?: 'waits' | 'refuses' | 'gives-up' | 'goes-on'
  /** What the process lacks, such as `an acknowledgement`. */
  readonly waitsFor?: string
  /** The processes from which it lacks that. */
  readonly from?: readonly Id[]
  /** The rule that applies, such as `a write needs every backup`. */
  readonly rule?: string
  /** The setting that applies, with its value, such as `w=2`. */
  readonly setting?: string
}

/**
 * A role's handlers: one per message type, plus `start`, `timers`, `request` and `row`. No message type may have one of these four names.
 */
export type Handlers<M extends Message, S extends State, V extends Settings = Settings> = {
  /** Runs at each start, with `disk` recovered and `memory` fresh. */
  start?(me: Me<M, S, V>): void
  // biome-ignore lint/suspicious/noExplicitAny: each timer annotates its own data
  timers?: { readonly [name: string]: (me: Me<M, S, V>, data: any) => void }
  /**
   * Handles an operation. On a server, it is called when the default client's request arrives. On a client, it is called when the operation
   * begins, and again if there is no answer after `resendMs`.
   */
  request?(me: Me<M, S, V>, op: Op): void
  /**
   * Returns the process's columns in the status table (default: a summary of its state). `expect` can test each column, as in `term(n1)`.
   * If the leader returns `role: 'leader'`, commands can select nodes as `leader` and `follower`. Return `term` too if several nodes may
   * claim to be leader.
   */
  row?(process: Process<S>): { readonly [column: string]: Data }
} & { readonly [T in M['type']]?: (me: Me<M, S, V>, message: Extract<M, { readonly type: T }>, from: Id) => void }

/** The `me` of an object role. It stays valid until the process crashes, also in callbacks. For timers, use `setTimeout`. */
export type ObjectMe<M extends Message = Message, S extends State = State, V extends Settings = Settings> = Omit<
  Me<M, S, V>,
  'after' | 'every' | 'cancel' | 'op'
> & {
  /** Calls `serve` of another object role, at most once. Resolves to its result. Rejects with its error, or with the code `ETIMEDOUT`. */
  call<Reply = unknown>(to: Id, message: M, options?: CallOptions): Promise<Reply>
  /** Opens an ordered connection to another object role, whose `accept` gets the other end. */
  connect(to: Id, options?: ConnectOptions): Connection
}

/** The handlers of a role that holds a live object of type `O`, which may use classes, promises and Node's timers. */
export interface ObjectHandlers<M extends Message, S extends State, O, Shown extends object, V extends Settings = Settings> {
  /** Builds the object at each start, with `disk` recovered. If it is async, messages and requests wait for it. */
  create(me: ObjectMe<M, S, V>): O | Promise<O>
  /** Handles every message of `me.send`. It may be async. */
  receive?(object: O, message: M, from: Id, me: ObjectMe<M, S, V>): unknown
  /** Answers a `me.call`. It may be async. Its result or its error goes to the caller. */
  serve?(object: O, message: M, from: Id, me: ObjectMe<M, S, V>): unknown
  /** Takes this end of a connection that `from` opened with `me.connect`. Add the listeners at once, since messages do not wait for them. */
  accept?(object: O, connection: Connection, from: Id, me: ObjectMe<M, S, V>): unknown
  /**
   * Performs an operation. It may be async. Its result answers the client, unless `me.ok`, `me.fail`, `me.unknown`, `me.reply` or
   * `me.redirect` has already done so.
   */
  request?(object: O, op: Op, me: ObjectMe<M, S, V>): unknown
  /** Returns the object's state as plain data. It is called after every step, and its fields appear in the process's `memory`. */
  show?(object: O): Shown
  /** As `Handlers.row`. */
  row?(process: Process<ShownState<S, Shown>>): { readonly [column: string]: Data }
}

/** The state of an object role. A process that is down or still in `create` has only the initial `memory` of `S`. */
export type ShownState<S extends State, V extends object> = S & { readonly memory: Partial<V> }

export interface Role<S extends State = State> {
  readonly kind: 'role'
  readonly state: S
  readonly handlers: object
  /** Set by `objectRole`. `handlers` then has the type `ObjectHandlers`. */
  readonly holdsObject?: true
}
