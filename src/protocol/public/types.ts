/**
 * The public types for writing a protocol (docs/guides/protocol.md). The files of types in this folder import only one another: the build
 * joins them into the declarations of `splitbrain/protocol`.
 */

import type {
  BugSpec,
  Configuration,
  EmittedEvent,
  ExploreOptions,
  Faults,
  Guarantee,
  HistoryEntry,
  NetworkMessage,
  Progress,
  Recovers,
  Rule,
  Scenario,
  World,
} from './checking-types.ts'
import type { Picture } from './picture-types.ts'
import type { Handlers, Id, Message, ObjectHandlers, Op, Random, Request, Result, Role, ShownState, State } from './process-types.ts'
import type {
  About,
  ActionSpec,
  LieSpec,
  Line,
  OperationSpec,
  ProcessRow,
  QuerySpec,
  SettingDeclarations,
  SettingValues,
  SubjectSpec,
  Summary,
} from './prompt-types.ts'

export type * from './checking-types.ts'
export type * from './picture-types.ts'
export type * from './process-types.ts'
export type * from './prompt-types.ts'
export type * from './transport-types.ts'

export interface ClientOptions {
  /** Chooses the node to which the client first sends an operation. Default: the node that the client asked last. */
  route?(op: Op, nodes: readonly Id[]): Id
  /**
   * How the client retries writes. With `at-most-once` (the default), it tries another node only after a `redirect`, and a node that keeps
   * its disk calls `request` only once per write, whatever the network does. With `at-least-once`, it tries the nodes in turn, so the
   * protocol must recognise repeats by `op.id` or `op.seq`. Once an `at-least-once` client has moved on from a node that did not answer, it
   * accepts a write's failure as definite only if the failure came from `applyOp`.
   */
  readonly delivery?: 'at-most-once' | 'at-least-once'
}

export interface WorkloadContext {
  readonly client: Id
  readonly unique: string
  readonly random: Random
  readonly nodes: readonly Id[]
}

export interface Definition<M extends Message = Message, D extends SettingDeclarations = SettingDeclarations> {
  /** The protocol's name. Default: the name of its file. */
  readonly name?: string
  /** The role that each process runs, by id: `n` means every node, `n1` one node, and `v0` a helper process (any letter but c, l, n, p). */
  readonly roles: { readonly [id: string]: Role }
  /** The default number of nodes: 3, or as many as `roles` names. */
  readonly nodes?: number
  /** The client: either a role that you write yourself, or options for the default client. */
  readonly client?: Role | ClientOptions
  /** How long a client waits before `request` is called again. Default 200. */
  readonly resendMs?: number
  /** The operations that clients may request. Default: `put` and `get`. Built-in key-value operations need only their name. */
  readonly operations?: readonly string[] | { readonly [name: string]: OperationSpec }
  readonly settings?: D
  /** The protocol's deliberate bugs: a list of names, or a map from each name to the rule that the bug breaks. */
  readonly bugs?: readonly string[] | { readonly [name: string]: string | BugSpec }
  /** The ways in which a node can lie (`lie n4 NAME`), each with one line of help. Handlers read `me.lie`. */
  readonly lies?: { readonly [name: string]: string | LieSpec }
  /** Returns what is wrong with this node count and these settings, or null. */
  validate?(nodes: number, settings: SettingValues<D>): string | null
  readonly guarantees?: { readonly [name: string]: Guarantee }
  /** Chooses the node count and settings of one seed of `sim`. The user's flags override them. */
  configure?(random: Random): Configuration
  /** Directed scenarios, which `sim` runs in some of its seeds. */
  readonly scenarios?: { readonly [name: string]: Scenario<M> }
  readonly queries?: { readonly [name: string]: QuerySpec }
  readonly actions?: { readonly [name: string]: ActionSpec }
  readonly subjects?: { readonly [name: string]: SubjectSpec }
  readonly about?: About
  /** Computes the status line from the processes' rows. */
  summary?(rows: readonly ProcessRow[], settings: SettingValues<D>): Summary
  /** Returns the sentence that the screen shows for an emitted event, or null to hide it. Default: its type and fields. */
  describe?(event: EmittedEvent): string | null
  /** Invariants, checked after every step. */
  readonly always?: { readonly [name: string]: Rule<World> }
  /** Coverage conditions, each of which must be true at some point in some run. `sim --coverage` and `explore` report on them. */
  readonly sometimes?: { readonly [name: string]: (world: World) => boolean }
  /** Rules that must come true once all faults have ended. */
  readonly atEnd?: { readonly [name: string]: Rule<World> }
  /** Built-in checks of the history. Default: `linearizable` for key-value operations, else none. */
  readonly checks?: readonly string[]
  /** Checks of your own over the history. */
  readonly history?: { readonly [name: string]: Rule<readonly HistoryEntry[]> }
  /** Generates a client's next request in `sim`, `explore` and `load`. `unique` is a text that no other request has. */
  workload?(context: WorkloadContext): Request & { readonly via?: Id }
  readonly faults?: Faults
  /** Whether operations must succeed again once all faults have ended. Default true. */
  readonly recovers?: boolean | Recovers
  /** How many nodes are enough for operations to succeed, while the others stay faulty. Default: all. */
  readonly progress?: Progress
  /** The request used to test whether the system works, or false for none. It must change nothing. Default: `get`, if supported. */
  readonly probe?: Request | false
  /** The codes of `me.fail` that are answers of a working system, such as `sold-out`. Others count against health and availability. */
  readonly answerCodes?: readonly string[]
  /** The lines of the protocol's own view on the screen, the most important first. `world` includes the clients used at the prompt. */
  view?(world: World): readonly Line[]
  /** The protocol's picture in the report and the page. `world` is as for `view`, with the newest 100 events of each type, oldest first. */
  picture?(world: World): Picture
  readonly explore?: ExploreOptions
}

export interface Protocol extends Definition {
  readonly kind: 'protocol'
}

/** A graded part of an exercise. The exercise's `rules.ts` exports a list of them as `stages`. See docs/teaching/marking.md. */
export interface Stage {
  readonly name: string
  readonly points: number
  /**
   * The number of seeds that `sim` runs for this stage. The stage earns its points if all seeds pass, and each condition in
   * `rules.sometimes` occurs in at least one.
   */
  readonly seeds: number
  /**
   * The protocol definition that the stage tests with. Only `roles`, `client`, `resendMs`, `settings` and `bugs` are taken from the
   * student's file, and only if they are not set here.
   */
  readonly rules: Partial<Definition>
  /**
   * A grading platform does not show this stage to students. The stages in `hidden-stages.ts` are hidden by default, and only they are
   * left out of the handout.
   */
  readonly hidden?: boolean
}

export interface ProtocolBuilder<M extends Message, D extends SettingDeclarations = SettingDeclarations> {
  role<S extends State>(state: S, handlers: Handlers<M, S, SettingValues<D>>): Role<S>
  /** Defines a role that holds a live object, such as an instance of an existing library. */
  objectRole<S extends State, O, V extends object = object>(
    state: S,
    handlers: ObjectHandlers<M, S, O, V, SettingValues<D>>,
  ): Role<ShownState<S, V>>
  /** Builds the protocol from its definition. The result must be the default export of the protocol's file. */
  define(definition: Definition<NetworkMessage<M>, D>): Protocol
}

/** Starts defining a protocol whose messages have the type `M`, and whose `settings` have the type `D`. Returns the builder for it. */
export declare function protocol<M extends Message = never, D extends SettingDeclarations = SettingDeclarations>(): ProtocolBuilder<M, D>

/** Applies `get`, `put`, `del`, `cas`, `add` or `append` to a table of values, with the meaning that the checkers expect. */
export declare function applyOp(values: { [key: string]: string }, op: Request): Result

/** Returns the SHA-256 digest of a text's UTF-8 bytes, as 64 hexadecimal digits. */
export declare function sha256(text: string): string
