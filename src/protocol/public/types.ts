/** The types of `splitbrain/protocol`. This file has no imports, because it ships as the declarations. See docs/own-protocol.md. */

/** `n1` is a node, `c1` a client, and any other letter a helper process such as `v0`. */
export type Id = string

/** What JSON can hold. State, messages and timer data consist of it: no class instance, Map, Set or function. */
export type Data = null | boolean | number | string | readonly Data[] | { readonly [field: string]: Data | undefined }

/** A message between processes. `type` chooses the receiver's handler. */
export interface Message {
  readonly type: string
}

/** What a user or a workload asks for. */
export interface Request {
  /** The operation's name: `get`, `put`, `del`, `cas`, `add`, `append`, or one of your own. */
  readonly f: string
  readonly key?: string
  /** The text of `put` and `append`, the number of `add` as text, or the new value of `cas`. */
  readonly value?: string | null
  /** The value that `cas` expects; null for an absent key. */
  readonly expected?: string | null
  /** The arguments of an operation of your own, by name. */
  readonly args?: { readonly [name: string]: Data }
}

/** A request as a client sends it. Plain data: store it, log it or forward it. */
export interface Op extends Request {
  /** Unique in a run, and the same in every resend. */
  readonly id: string
  readonly client: Id
  /** Increases with each operation of this client. A client has one operation in flight. */
  readonly seq: number
  /** Empty if the operation has no key. */
  readonly key: string
  readonly value: string | null
  readonly args: { readonly [name: string]: Data }
  /** The node that the user named with `via=`. */
  readonly via?: Id
}

/** A definite outcome. A failed operation must have had no effect. `was` is the value that a failed `cas` found. */
export type Result =
  | { readonly ok: true; readonly value: Data }
  | { readonly ok: false; readonly code: string; readonly why?: string; readonly was?: string | null }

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

/** A role's initial state. Each process gets its own copy. An object that a handler puts in two places becomes two when it returns. */
export interface State {
  /** Survives a crash. */
  readonly disk?: object
  /** Starts afresh after a crash. */
  readonly memory?: object
}

export type SettingValue = number | boolean | string
export type Settings = { readonly [name: string]: SettingValue }

/** A process's identity and state. */
export interface Process<S extends State = State> {
  readonly id: Id
  readonly disk: S extends { readonly disk: infer D } ? D : Record<string, never>
  readonly memory: S extends { readonly memory: infer V } ? V : Record<string, never>
}

/** The process that a handler runs in. It is valid only until the handler returns. */
export interface Me<M extends Message = Message, S extends State = State> extends Process<S> {
  /** All nodes, in order: `n1`, `n2`, … */
  readonly nodes: readonly Id[]
  /** The nodes other than this process. */
  readonly peers: readonly Id[]
  /** More than half of the nodes. */
  readonly majority: number
  /** Counts this process's starts, from 1. */
  readonly incarnation: number
  /** Whether this process ran before and has lost its disk. */
  readonly lostDisk: boolean
  /** The monotonic clock in milliseconds. It can drift, and is not comparable between processes or incarnations. */
  readonly now: number
  /** The wall clock in milliseconds. It can jump. */
  readonly wall: number
  readonly random: Random
  readonly settings: Settings
  /** In a client: the operation in flight. Otherwise null. */
  readonly op: Op | null
  /** Whether this known-bad variant is switched on (`--bug NAME`). */
  bug(name: string): boolean

  /** Sends once this handler's and all earlier changes of `disk` are durable. A message may be lost, duplicated or reordered. */
  send(to: Id | readonly Id[], message: M): void
  /** Sends without waiting for the disk. A process may send to itself. */
  sendNow(to: Id | readonly Id[], message: M): void

  /** Calls `timers[name]` once after `ms`. Setting a timer again restarts it. A crash cancels all timers. */
  after(name: string, ms: number, data?: Data): void
  /** Calls `timers[name]` every `ms`. */
  every(name: string, ms: number, data?: Data): void
  cancel(name: string): void

  /** Ends an operation as successful. Any process may call it; from a server, the reply travels like a `send`. */
  ok(op: Op | string, value?: Data): void
  /** Ends an operation as failed: it had no effect, and never will. */
  fail(op: Op | string, code: string, why?: string): void
  /** Ends an operation with a result, such as that of `applyOp`. */
  reply(op: Op | string, result: Result): void
  /** Declines a request without effect. The default client then asks `to`, or the next node. */
  redirect(op: Op, to?: Id | null): void

  /** Records an event for the screen, the trace and `World.events`. */
  emit(type: string, fields?: { readonly [field: string]: Data }): void
  /** Halts the process, and fails a simulation, unless `condition` holds. */
  assert(condition: unknown, rule: string): void
}

/** `start`, `timers`, `request` and `row` are no message types. */
export type Handlers<M extends Message, S extends State> = {
  /** Runs at each start, with `disk` recovered and `memory` fresh. */
  start?(me: Me<M, S>): void
  // biome-ignore lint/suspicious/noExplicitAny: each timer annotates its own data
  timers?: { readonly [name: string]: (me: Me<M, S>, data: any) => void }
  /** In a server: a request of the default client arrived. In a client: an operation begins, or is still unanswered after `resendMs`. */
  request?(me: Me<M, S>, op: Op): void
  /**
   * The process's columns on the screen, which are also subjects of `expect`: `term(n1)`. With `role: 'leader'` (and `term`, if several may
   * claim it), `leader` and `follower` are sets of nodes. Default: a summary of the state.
   */
  row?(process: Process<S>): { readonly [column: string]: Data }
} & { readonly [T in M['type']]?: (me: Me<M, S>, message: Extract<M, { readonly type: T }>, from: Id) => void }

export interface Role<S extends State = State> {
  readonly kind: 'role'
  readonly state: S
  readonly handlers: object
}

/** A process as an invariant sees it. A crashed process shows its disk and its initial memory. */
export interface Observed<S extends State = State> extends Process<S> {
  readonly up: boolean
}

export interface EmittedEvent {
  readonly type: string
  /** The process that emitted it. */
  readonly from: Id
  readonly [field: string]: Data
}

/** The state of all processes at one moment. Read it; do not change it. */
export interface World {
  readonly nodes: readonly Id[]
  readonly majority: number
  readonly settings: Settings
  /** The processes that have this role. */
  all<S extends State>(role: Role<S>): readonly Observed<S>[]
  /** All nodes and helpers, whatever their roles. For rules that do not know the roles, such as an exercise's. */
  all(): readonly Observed<{ disk: object; memory: object }>[]
  /** The distinct events of this type that were emitted so far, also before a crash, in no particular order. */
  events(type: string): readonly EmittedEvent[]
}

/** Returns true if the rule holds. Otherwise false, or a sentence that says what is wrong. */
export type Rule<T> = (subject: T) => boolean | string

/** An operation in a history. `start` and `end` order the operations in real time. */
export interface HistoryEntry extends Request {
  readonly client: Id
  readonly outcome: 'ok' | 'fail' | 'unknown'
  /** The value of an `ok`. */
  readonly result: Data
  readonly start: number
  /** Infinity if the outcome is unknown. */
  readonly end: number
}

export interface OperationSpec {
  readonly help?: string
  /** The arguments in the order in which they are typed at the prompt. One named `key` becomes `op.key` too. */
  readonly args?: { readonly [name: string]: 'text' | 'number' | 'json' }
  readonly readOnly?: boolean
}

export interface SettingSpec {
  readonly default: SettingValue
  readonly help?: string
  readonly choices?: readonly string[]
  readonly min?: number
  readonly max?: number
}

export interface ClientOptions {
  /** The node that gets an operation first. Default: the one that answered last. */
  route?(op: Op, nodes: readonly Id[]): Id
  /**
   * `at-most-once` (the default): a write goes to another node only after a `redirect`, and a node's `request` sees it once, whatever the
   * network does, as long as the node keeps its disk. `at-least-once`: the client tries the nodes in turn, and the protocol must recognise
   * repeats by `op.id` or `op.seq`. Once it has left a silent node, it believes no `fail` of a write except a result of `applyOp`.
   */
  readonly delivery?: 'at-most-once' | 'at-least-once'
}

/** The faults that `sim` and `explore` inject. All are on by default, except `wipe`. */
export interface Faults {
  /** Kill or power cut, then a restart with the disk. */
  readonly crash?: boolean
  readonly pause?: boolean
  readonly partition?: boolean
  readonly loss?: boolean
  readonly duplicate?: boolean
  /** Drift and jumps of a process's clocks. */
  readonly clock?: boolean
  /** A restart with an empty disk. */
  readonly wipe?: boolean
}

/** The default bounds of `explore`. Its flags override them. */
export interface ExploreOptions {
  readonly nodes?: number
  readonly clients?: number
  /** How many operations each client makes, or each client's list of them. */
  readonly operations?: number | readonly (readonly Request[])[]
  readonly crashes?: number
  /** How many timers may fire in one trace. */
  readonly timers?: number
  readonly depth?: number
  /** Returns true for a state that is out of bounds, such as one with a term above 2. */
  prune?(world: World): boolean
}

export interface Definition {
  /** Default: the file's name. */
  readonly name?: string
  /** `n` is every node, `n1` one node, and `v0` a helper (any letter but c, l, n and p). */
  readonly roles: { readonly [id: string]: Role }
  /** The default number of nodes: 3, or as many as `roles` names. */
  readonly nodes?: number
  /** A role of your own, or options for the default client. */
  readonly client?: Role | ClientOptions
  /** How long a client waits before `request` is called again. Default 200. */
  readonly resendMs?: number
  /** Default: `put` and `get`. The key-value operations need only their name. */
  readonly operations?: readonly string[] | { readonly [name: string]: OperationSpec }
  readonly settings?: { readonly [name: string]: SettingValue | SettingSpec }
  /** The names of the known-bad variants, or each name with the rule that it breaks. */
  readonly bugs?: readonly string[] | { readonly [name: string]: string }
  /** Invariants, checked after every step. */
  readonly always?: { readonly [name: string]: Rule<World> }
  /** Situations that must occur in some run: `sim --coverage` and `explore` report them. */
  readonly sometimes?: { readonly [name: string]: (world: World) => boolean }
  /** Rules that must come true once all faults have ended. */
  readonly atEnd?: { readonly [name: string]: Rule<World> }
  /** Built-in checks of the history. Default: `linearizable` for key-value operations, else none. */
  readonly checks?: readonly string[]
  /** Checks of your own over the history. */
  readonly history?: { readonly [name: string]: Rule<readonly HistoryEntry[]> }
  /** The next request of a client in `sim`, `explore` and `load`. `unique` is a text that no other request has. */
  workload?(context: { readonly client: Id; readonly unique: string; readonly random: Random; readonly nodes: readonly Id[] }): Request
  readonly faults?: Faults
  /** Whether operations must succeed again once all faults have ended. Default true. */
  readonly recovers?: boolean
  /** The request that shows whether the system works, or false for none. It must change nothing. Default: a `get`, if there is one. */
  readonly probe?: Request | false
  /** The lines of the protocol's own view on the screen. */
  view?(world: World): readonly string[]
  readonly explore?: ExploreOptions
}

export interface Protocol extends Definition {
  readonly kind: 'protocol'
}

/** A graded part of an exercise. The exercise's `rules.ts` exports a list of them as `stages`. See docs/marking.md. */
export interface Stage {
  readonly name: string
  readonly points: number
  /** The points are given if seeds 1 to `seeds` of `sim` pass, and each `sometimes` of `rules` occurs in one of them. */
  readonly seeds: number
  /** The definition that is tested. Only `roles`, `client`, `resendMs`, `settings` and `bugs` come from the submission, unless set here. */
  readonly rules: Partial<Definition>
}

export interface ProtocolBuilder<M extends Message> {
  role<S extends State>(state: S, handlers: Handlers<M, S>): Role<S>
  /** The result is the file's default export. */
  define(definition: Definition): Protocol
}

/** Begins a protocol whose messages have the type `M`. */
export declare function protocol<M extends Message = never>(): ProtocolBuilder<M>

/** Applies `get`, `put`, `del`, `cas`, `add` or `append` to a table of values, with the meaning that the checkers expect. */
export declare function applyOp(values: { [key: string]: string }, op: Request): Result
