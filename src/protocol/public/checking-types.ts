/** The public types for checking a protocol: rules, guarantees, faults and directed scenarios. */
import type { Data, Facts, Id, Message, Process, Random, Request, Role, Settings, State } from './process-types.ts'

/** A process as an invariant sees it. A crashed process shows its disk and its initial memory. */
export interface Observed<S extends State = State> extends Process<S> {
  readonly up: boolean
  /** Whether the node has lied at any time of the run. A rule must not trust such a node's state or events. */
  readonly hasLied: boolean
  /** What `me.now` would give in this process at this moment. Only `sim` and `explore` have it. A spread does not copy it. */
  readonly now: number
  /** The same for `me.wall`. */
  readonly wall: number
}

export interface EmittedEvent {
  readonly type: string
  /** The process that emitted the event. */
  readonly from: Id
  readonly [field: string]: Data
}

/** A read-only view of the state of all processes at one moment. */
export interface World {
  readonly nodes: readonly Id[]
  readonly majority: number
  readonly settings: Settings
  /** The processes that have this role. */
  all<S extends State>(role: Role<S>): readonly Observed<S>[]
  /** Returns all nodes and helper processes, whatever their roles. Use it in rules that do not know the roles, such as an exercise's. */
  all(): readonly Observed<{ disk: object; memory: object }>[]
  /** Returns the distinct events of this type emitted so far, in no particular order. Events from before a crash are included. */
  events(type: string): readonly EmittedEvent[]
  /** As `Me.verify`. */
  verify(signer: string, text: string, signature: string): boolean
}

/** An emitted event, with its place in the run. */
export interface TraceEvent extends EmittedEvent {
  /** The incarnation of the process that emitted it. */
  readonly incarnation: number
  /** Milliseconds since the start of the run, whatever the process's clock says. Exact in `sim`; in a live lab, the time of arrival. */
  readonly atMs: number
}

/** What a guarantee judges. In a live lab, the states in `world` are sampled at slightly different moments. */
export interface Run {
  readonly history: readonly HistoryEntry[]
  /** The states of the nodes and helpers. Clients are not included. */
  readonly world: World
  /** Only in a run started with `--resume`: the disks with which it began. The history and the trace do not cover the earlier run. */
  readonly initial?: World | undefined
  /**
   * Returns the events of these types that any process has emitted, with repeats. Those of one process are in order. The lab adds the
   * event `crashed` when a process dies. A live process that is killed may lose its last events.
   */
  trace(...types: string[]): readonly TraceEvent[]
}

/** True if a guarantee holds, and false or a sentence if it is violated. `valid` says what was checked; `unknown`, why nothing could be. */
export type Verdict = boolean | string | { readonly valid: string } | { readonly unknown: string }

/** A named check. It runs for `check NAME`, at the end of each lab, and at the end of each seed of `sim`. */
export interface Guarantee {
  readonly help: string
  /** What must hold whenever it is checked, also under faults. */
  safety?(run: Run): Verdict
  /** What must come true some time after all faults have ended. The lab waits for it, and skips it while a fault is active. */
  liveness?(run: Run): Verdict
  /** How long a live lab waits for `liveness`. Default 10,000. */
  readonly withinMs?: number
}

/** The node count and settings of a simulated run. */
export interface Configuration {
  readonly nodes?: number
  readonly settings?: Settings
}

export interface BugSpec {
  /** The rule of the protocol that the bug breaks. */
  readonly breaks: string
  /** The name of the guarantee or rule that reports it. */
  readonly caughtBy?: string
}

/** What a scenario sees on the network: the protocol's messages `M`, and those of the default client. */
export type NetworkMessage<M extends Message> = Message extends M
  ? Message
  : [M] extends [never]
    ? Message
    : M | { readonly type: '$request' | '$reply' | '$redirect' }

/** The commands of a directed scenario. They run in virtual time, on a network without faults of its own. */
export interface Script<M extends Message = Message> {
  readonly world: World
  readonly random: Random
  /** Runs an operation to its end. Default timeout: 5,000 ms. */
  request(client: Id, request: Request & { readonly via?: Id }, timeoutMs?: number): HistoryEntry
  /** Begins an operation, and returns a function that waits for its end. */
  begin(client: Id, request: Request & { readonly via?: Id }, timeoutMs?: number): () => HistoryEntry
  wait(ms: number): void
  /** Runs until the condition holds. The scenario fails, naming `what`, if it does not within `withinMs` (default 30,000). */
  until(what: string, condition: (world: World) => boolean, withinMs?: number): void
  kill(id: Id): void
  powercut(id: Id): void
  /** Kills a process if it is up, and erases its disk. After `restart`, it sees `me.lostDisk`. */
  wipe(id: Id): void
  /** Starts a process again, after killing it if it is up. */
  restart(id: Id): void
  sleep(id: Id): void
  wake(id: Id): void
  /** Drops all messages between the two sets of processes, in both directions. */
  cut(a: readonly Id[], b: readonly Id[]): void
  /** Drops the messages that match. */
  drop(matches: (message: M, from: Id, to: Id) => boolean): void
  /** Holds back the messages that match, and returns a function that delivers them and ends the hold. */
  hold(matches: (message: M, from: Id, to: Id) => boolean): () => void
  /** Ends every `cut`, `drop` and `hold`. */
  heal(): void
  /** Moves a process's wall clock. */
  clock(id: Id, byMs: number): void
  /** Makes a node lie, as in `two-faced` or `censor=c1`, or makes it honest with null. */
  lie(id: Id, how: string | null): void
  /** Runs one of `Definition.actions` in a process. */
  act(id: Id, action: string, args?: { readonly [name: string]: Data }): void
}

/** A directed scenario: steps that reach a situation which random faults rarely do. All rules are checked, as for a seed. */
export interface Scenario<M extends Message = Message> extends Configuration {
  run(script: Script<M>): void
}

/** A correctness rule: returns true if it holds, and otherwise false or a sentence that says what is wrong. */
export type Rule<T> = (subject: T) => boolean | string

/** An operation in a history. `start` and `end` order the operations in real time. */
export interface HistoryEntry extends Request {
  readonly client: Id
  readonly outcome: 'ok' | 'fail' | 'unknown'
  /** The value that the operation returned, if it succeeded. */
  readonly result: Data
  /** The note of a successful operation, or the code of a failed one. After `me.unknown`, the code is `abandoned`. */
  readonly note?: string
  readonly code?: string
  /** The facts that a successful operation gave to `me.ok`. */
  readonly facts?: Facts
  readonly start: number
  /** When the operation ended, comparable with `start`; Infinity if its outcome is unknown. */
  readonly end: number
  /** When the client learnt that `me.unknown` had ended the operation, comparable with `start`. Absent if it only timed out. */
  readonly abandonedAt?: number
}

/** The faults that `sim` and `explore` inject. All are on by default, except `wipe`. */
export interface Faults {
  /** Whether to kill processes or cut their power, and then restart them with their disks. */
  readonly crash?: boolean
  readonly pause?: boolean
  readonly partition?: boolean
  readonly loss?: boolean
  readonly duplicate?: boolean
  /** Whether to make the clocks of processes drift and jump. */
  readonly clock?: boolean
  /** Whether to restart processes with an empty disk. */
  readonly wipe?: boolean
  /** Whether some seeds end with a crash, pause or partition that outlasts the timeouts of the code. Without them, faults last seconds. */
  readonly long?: boolean
  /** How long a crash, pause or partition may last in `sim`, from 1 ms to an hour. Default: 125,000, which outlasts a timer of two minutes. */
  readonly longestMs?: number
  /** The settings that the protocol needs to survive these faults, as typed: `{ silence: '10m' }`. `splitbrain chaos` uses them by default. */
  readonly settings?: Readonly<Record<string, string | number>>
  /** Returns how many nodes `sim` may make lie in a run, each with any of `Definition.lies`. Default: none. */
  liars?(nodes: number): number
}

/** What a protocol must serve once all faults have ended. By default, reads of the keys and one write of each client. */
export interface Recovers {
  /** If false, a client that lived through the faults may be refused for good. */
  readonly oldClients?: boolean
  /** If false, a node that answered before the faults may stay out of service. */
  readonly eachNode?: boolean
  /** The operations that must be answered for each key, or true for all that the workload sends. The summary only names another one. */
  readonly mustAnswer?: boolean | readonly string[]
  /** The operations that may rightly get no answer, as when they wait for a lock. */
  readonly mayWait?: readonly string[]
  /** How long each request and the `atEnd` rules get, before long timers and faults extend that. Default 30,000. */
  readonly withinMs?: number
}

/** Under which lasting faults a protocol must serve. Some seeds of `sim` heal only a quorum at first, and demand answers from it. */
export interface Progress {
  /** How many nodes the protocol needs, whichever they are. Helper processes are always healed. */
  readonly quorum: 'majority' | number | ((nodes: number, settings: Settings) => number)
  /** Whether another node may keep some of its links, as when it sends but hears nothing. If false, it has all or none. Default true. */
  readonly partialPartitions?: boolean
  /** The operations that may need more nodes than the quorum. */
  readonly except?: readonly string[]
  /** Whether the quorum must serve each kind of operation. If false, the reads of keys and any one write are enough. Default true. */
  readonly eachOperation?: boolean
}

/** Default limits on the state-space search of the `explore` command. Command-line flags override them. */
export interface ExploreOptions {
  readonly nodes?: number
  readonly clients?: number
  /** The number of operations per client, or an explicit list of requests for each client. */
  readonly operations?: number | readonly (readonly Request[])[]
  readonly crashes?: number
  /** How many timers may fire in one trace. */
  readonly timers?: number
  readonly depth?: number
  /** Returns true for a state whose successors the search should not explore, such as a state with a term above 2. */
  prune?(world: World): boolean
}
