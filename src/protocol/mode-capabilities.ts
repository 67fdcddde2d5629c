/** The capabilities of a `Mode`: groups of members that one part of the lab reads. A mode may omit all of them but its health. */

import type { Paging, Selector, Success } from './answer-statements.ts'
import type {
  ClusterInspector,
  DeadEnd,
  FaultView,
  LeaveProgress,
  NodeView,
  PredictedHealth,
  ProtocolTimeout,
  RunObserver,
  Settings,
} from './cluster-view.ts'
import type {
  InvariantWatch,
  JobProgress,
  KeyReplicas,
  NodeStatusRow,
  RingLayout,
  ShardLayout,
  StatusFact,
  ViewLine,
} from './display-types.ts'
import type { EndpointId, Message, Operation } from './machine.ts'
import type { ModeRequest } from './mode-checks.ts'
import type { DataOptionSpec } from './mode-commands.ts'
import type { ModePicture } from './mode-picture.ts'
import type { Random } from './random.ts'
import type { MissedWrite, Responsible } from './responsible-setting.ts'

/** A kind of process that a mode runs beside its nodes: a load balancer, a monitor. */
export interface HelperKind {
  /** The letter that starts these processes' ids: `b` for `b0`. Not `n` (nodes), `c` or `l` (clients), or `p` (the health probe). */
  readonly letter: string
  /** The display name: `load balancer`. */
  readonly name: string
  /** Whether the helper has a disk that survives restarts. */
  readonly hasDisk?: true
  /** Whether clients reach the nodes through this helper, so that its failure stops all service. */
  readonly inRequestPath?: true
  /**
   * Whether clients can fail over between several instances of this helper. The simulator injects faults into a helper only if it is
   * redundant or has a disk.
   */
  readonly redundant?: true
  /**
   * Whether the helper follows changes of the cluster's nodes. If so, it starts with the current node list instead of the initial one, and
   * gets a `nodes` control message on each change.
   */
  readonly tracksNodes?: true
  /**
   * Whether each instance shares a machine with the node of the same number, as the Sentinel s1 does with n1. It is then on that node's
   * side of a partition or isolation, unless the command names it.
   */
  readonly besideNode?: true
}

/** The mode-independent facts that the status line and the views show. */
export interface ClusterSummary {
  readonly leader: EndpointId | null
  /** The current leader's term, even if candidates are campaigning in a later one. If there is no leader, the highest term of any node. */
  readonly term: number | null
  /** The health problem, if any, that the nodes' own status reports reveal. */
  readonly concern: HealthConcern
  /** What a leaderless mode shows in the status line instead of leader and term, such as `hints 3`. */
  readonly facts?: readonly StatusFact[]
  /** How many of the current members can fail without an outage. If omitted, `ModeHealth.faultTolerance` gives the number. */
  readonly tolerates?: number
}

/** A leader-based mode's names for its roles. */
export interface LeaderLabels {
  /** The mode's word for its leader, such as `primary`. Commands accept the word too: `kill primary`, `expect primary = n2`. */
  readonly lead: string
  /**
   * The word that selects one non-leader in commands, such as `follower` or `backup`. `followAll` is the plural, which selects them all.
   */
  readonly follow: string
  readonly followAll: string
  /** The mode's word for the counter that increases with each change of leader, such as `term` or `epoch`. */
  readonly term: string
  /** The type of the event by which a node announces that it has become leader. */
  readonly event: string
  /** Further words that select nodes, each with the role that it stands for: `leader` for `lead` lets `kill leader` hit the primary. */
  readonly aliases?: ReadonlyMap<string, 'lead' | 'follow' | 'followAll'>
}

/** A technical term with a definition of one or two sentences, as `help term` shows it. */
export interface GlossaryEntry {
  readonly word: string
  readonly means: string
}

/** The mode's introduction, shown in help and at the prompt until the first fault. */
export interface ModeBanner {
  /** What the mode does, worded to follow "5 servers" in the introduction. Example: `agree on one store`. */
  readonly claim: string
  /** What the mode does with a single node, worded to follow "One server" in the introduction. Default: `keeps one store`. */
  readonly alone?: string
  /** Three commands to try: a write, a fault, and a read of the written key. */
  readonly tries: readonly string[]
  /** What help says about the first and the last of `tries`, if they are not a write and a read of one key. */
  readonly triesHelp?: readonly [first: string, last: string]
  /** Whether both sides of a network partition keep accepting writes, which become visible after it heals. */
  readonly partsApart?: true
  /** The name of the mode's main view (`log`, `ring`), and what that view shows. */
  readonly keeps?: GlossaryEntry
}

/**
 * The cluster's health as judged from node statuses. `none`: healthy. `unclear`: keep the previous judgement, as during an election. `why`
 * has at most ten words.
 */
export type HealthConcern =
  /** The cluster is healthy. If `settling` is set, it explains why some nodes may not respond yet, although all are present. */
  | { readonly kind: 'none'; readonly settling?: string }
  /** Health is reduced or uncertain. `nodes` lists the missing nodes. If other nodes then stop responding too, the lab blames these. */
  | {
      readonly kind: 'degraded' | 'unclear'
      readonly why: string
      readonly nodes?: readonly EndpointId[]
      /** Set if `why` says only that failure detectors suspect some nodes. The lab prefers to name the failure, if it knows one. */
      readonly isSuspicion?: true
      /** The time that a known backlog needs. `recover` waits that much longer. */
      readonly endsInMs?: number
      /** Set if the user's settings are the cause, so that `recover` does not wait for its end. */
      readonly isConfigured?: true
    }

export type ReadSource = 'lead' | 'one' | 'several'

/** The nodes whose answers a mode's guarantees cover, and which the final reads of a check therefore ask. */
export interface FinalReadScope {
  /** `leader`: the other nodes may lag or diverge without breaking a guarantee. `all`: every node that answers a read must be right. */
  readonly nodes: 'leader' | 'all'
  /** The options of each read, such as one that rules out a stale answer. */
  readonly options?: Operation['options']
  /** Set if a node may ignore a read in place of refusing it. While a fault is in force, the client then chooses the node. */
  readonly mayIgnoreReads?: true
}

/** The operation and key that the load generator chose for a client's next request. `unique` is a text that no other request has. */
export interface LoadContext extends Pick<Operation, 'f' | 'key'> {
  readonly client: EndpointId
  readonly unique: string
  readonly random: Random
  readonly nodes: readonly EndpointId[]
}

export interface TransactionSupport {
  /** Set if the mode has the operation `txn` alone, and neither `begin` nor `pay` and `total`. */
  readonly hasOnlyTxn?: true
  /** The features that the mode lacks, each with the reason: the level `strict`, the option `stop` of `commit`, and `at` of `get`. */
  readonly refused?: Readonly<Partial<Record<'strict' | 'stop' | 'at', string>>>
}

/** An HTTP request as the user described it. Its path, body and headers may hold `{id}`. */
export interface HttpRequestTemplate {
  readonly method: string
  readonly path: string
  readonly headers: Readonly<Record<string, string>>
  readonly body: string | null
  readonly success: Success | null
}

/** How the stored ids are read. What the user has not stated is null. */
export interface ReadDescription {
  readonly source: HttpRequestTemplate | { readonly command: string }
  readonly ids: Selector | null
  /** Selects what identifies a record, so that one which is shown twice counts once. */
  readonly key: Selector | null
  readonly pages: Paging | null
  /** Whether the application may answer from its memory, and is therefore restarted before the last read. */
  readonly needsRestart: boolean
  /** Whether `{id}` occurs. A read with it asks for one id, and any other lists all ids. */
  readonly hasId: boolean
  /** How long it may lack an acknowledged write, while its answer does not change, before the write counts as lost. */
  readonly catchUpMs: number
}

/** The requests that perform the operations of `models/id-workload.ts`. */
export interface HttpWorkload {
  /** Whether the copies of the user's application answer them. Otherwise the nodes do. */
  readonly isApplication: boolean
  /** The ids of those copies. */
  readonly copies?: readonly EndpointId[]
  /** Whether the write adds a job, and the read lists the finished jobs. Undefined if the user has not said. */
  readonly hasWorker?: boolean | undefined
  readonly write: HttpRequestTemplate
  readonly read: ReadDescription | null
}

/** Which processes a cluster has, and the words that select them in commands. */
export interface ModeTopology {
  /** The number of nodes if the user gives none. Default 5. */
  readonly defaultNodeCount?: number
  /** Returns the ids of the initial nodes, each `n` and a number. Default: n1, n2, … Read it through `initialNodeIds`. */
  nodeIds?(count: number, settings: Settings): readonly EndpointId[]
  /** Network endpoints that the lab itself provides, without a process, such as `lin-kv`. Each name must satisfy `isService`. */
  readonly services?: readonly EndpointId[]
  /** The kinds of helper process that the mode can run beside its nodes. */
  readonly helperKinds?: readonly HelperKind[]
  /** Returns the helpers that these settings require, such as the load balancer `b0`. Default: none. */
  helpers?(settings: Settings): readonly EndpointId[]
  /** Returns the members of each replica group, by group name (such as `g1`). Commands accept a group name in place of a node list. */
  groups?(nodes: readonly EndpointId[], settings: Settings): ReadonlyMap<string, readonly EndpointId[]>
  /** Returns the nodes that should hold a key. */
  replicasOf?(cluster: ClusterInspector, key: string): KeyReplicas
  /** The names of the roles. Omitted in a leaderless mode. */
  readonly leaderLabels?: LeaderLabels
  /** The words in the role column of a protocol's initial status rows. Each selects the processes that have this role now. */
  readonly roleWords?: readonly string[]
  /** V8's semi-space size (half of the young generation) in a node process, in MB. Default 1. */
  readonly semiSpaceMb?: number
}

/** How nodes join and leave a running cluster. */
export interface ModeMembership {
  /**
   * Whether membership changes go through the leader's log, with new nodes catching up before they vote. If not, the joining or leaving
   * node carries out the change itself.
   */
  readonly isInLog?: true
  /** Returns the current members according to the nodes' statuses, or null while unknown. Omitted if every node is a member. */
  current?(nodes: readonly NodeView[]): { readonly members: readonly EndpointId[]; readonly voters: readonly EndpointId[] } | null
  /** Returns a leaving node's progress from its status, or null if it is not leaving. Omitted if nodes cannot leave. */
  leaveProgress?(status: unknown): LeaveProgress | null
}

/** What a service file says about one of its actions. */
export interface ActionTraits {
  /** Whether its command names a second node. */
  readonly takesOther: boolean
  /** Whether its command has `{key}`. */
  readonly takesKey: boolean
  /** Whether chaos may run it beside another action. */
  readonly overlaps: boolean
  /** Whether it must succeed again once no fault is in force. */
  readonly mustRecover: boolean
  /** The time in which it must do so, if the file states one. */
  readonly recoversWithinMs?: number
  /** The time limit of one run. */
  readonly withinMs: number
}

/** Which faults differ from those that every mode has. */
export interface ModeFaults {
  /** The names of what an operator can do with the command `act`. */
  readonly actions?: readonly string[]
  /** The traits of each of `actions`. */
  readonly actionTraits?: Readonly<Record<string, ActionTraits>>
  /**
   * The faults that cannot work in this mode, each with the reason. A key is a command (`clock`, `powercut`) or an option of `link`
   * (`corrupt`, `dup`). The parser refuses them, and `chaos`, help and completion leave them out.
   */
  readonly refused?: Readonly<Record<string, string>>
  /** Set if the nodes talk over TCP connections, through the TCP relay. Only such a mode has the fault `disconnect`. */
  readonly transport?: 'tcp'
  /**
   * Set if nodes can be made to lie. `kinds` has one line of help for each lie. A node reads its lie from the hidden setting that
   * `settingOf` names, whose value is empty once the node is honest again.
   */
  readonly lies?: {
    readonly kinds: Readonly<Record<string, string>>
    settingOf(id: EndpointId): string
    validateArgument(lie: string, argument: string): string | null
  }
}

/** How the lab observes and predicts whether the cluster serves requests. */
export interface ModeHealth {
  /** Summarizes the nodes' statuses. Without `settings`, facts that depend on them are omitted. */
  summarize(nodes: readonly NodeView[], settings?: Settings, helpers?: readonly NodeView[]): ClusterSummary
  predict(view: FaultView): PredictedHealth
  /** Returns f, the number of failures that a cluster of this size tolerates. Omitted if that depends on which nodes fail. */
  faultTolerance?(nodes: number): number
  /** How long the cluster may take to reach its predicted health, such as a few election timeouts. Omitted if negligible. */
  settleTimeMs?(settings: Settings): number
  /** Returns how long the host machine must stall, in milliseconds, to trigger a leader change. Omitted in a mode without elections. */
  failureTimeoutMs?(settings: Settings): number
  /** Returns the timeouts that a delay can exceed, the one with the worst effect first. */
  timeouts?(settings: Settings): readonly ProtocolTimeout[]
  /** Returns whose disk syncs a write waits for. Omitted or undefined if the lab cannot know. */
  awaitedSyncs?(settings: Settings): 'all' | 'leader' | 'quorum' | 'none' | undefined
  /** Whether the process keeps clients' writes on its disk. It stands in for `awaitedSyncs`, where the quorum is unknown. */
  storesWrites?(id: EndpointId): boolean
  /** Whether two processes need the link between them, so that its cut is a failure. If omitted, every link is needed. */
  needsLink?(a: EndpointId, b: EndpointId, leader: EndpointId | null): boolean
  /**
   * The request with which the health probe tests the cluster as a whole. It is sent as an ordinary client would send it, and any process
   * may answer. `none` turns probing off. If omitted, the probe sends a read through each node.
   */
  readonly serviceProbe?: ModeRequest | 'none'
  /** Returns the key for the health probe's next read, which must be a key that is never written. Default: PROBE_KEY. */
  probeKey?(turn: number, settings: Settings): string
  /** Normally a cluster must serve requests again once all faults have ended. Returns the reason if this one is exempt; otherwise null. */
  excuseOutage?(hasLostDisk: boolean): string | null
  /**
   * Checks whether lost disks leave permanent damage after the `recover` command has undone all faults. Returns a description of the
   * damage, or null if the cluster heals by itself. `view` shows only the wiped processes as down. If omitted, the data counts as lost when
   * `predict` returns unhealthy.
   */
  findDeadEnd?(view: FaultView, helpers: readonly NodeView[]): DeadEnd | null
  /** Whether a node that lost its disk counts towards quorums at once, and gets its data back from the others. */
  readonly refillsAfterDiskLoss?: true
  /**
   * Whether a process that lost its disk counts towards quorums again, judged from its status. Omitted if such a process never counts
   * again. Not used if `refillsAfterDiskLoss` is set.
   */
  hasRecoveredFromDiskLoss?(status: unknown): boolean
}

/** What clients can store, and how the lab sends, shows and checks their operations. */
export interface ModeData {
  /** The mode's own error codes that are the answers of a working system, beside those of `data-errors.ts`. */
  readonly answerCodes?: readonly string[] | undefined
  /** The operations that may rightly get no answer, as when they wait for a lock. */
  readonly mayWait?: readonly string[] | undefined
  /** Set if the mode's clients run the multi-key transactions of `models/transactions.ts`. Those need not be listed in `operations`. */
  readonly transactions?: TransactionSupport
  /** Set if the load, and the commands `write` and `read`, send HTTP requests. */
  readonly http?: HttpWorkload
  /** Mode-specific options of the data commands. */
  readonly options?: readonly DataOptionSpec[]
  /** Operations and keywords that only other modes have, each with a message that says why this mode lacks it and what to use instead. */
  readonly unsupported?: Readonly<Record<string, string>>
  /** Returns what is wrong with an operation that the user typed, or null. */
  validateRequest?(request: ModeRequest, cluster: Pick<ClusterInspector, 'nodes' | 'settings'>): string | null
  /** Returns how long a client waits for this operation if the user gives no `timeout=`; undefined for the lab's default. */
  operationTimeoutMs?(f: string): number | undefined
  /** Returns the line that gives this operation at the prompt; undefined if that is its name, key and value. */
  formatRequest?(request: ModeRequest): string | undefined
  /** Returns the text to print for a successful operation; undefined for the lab's own format. */
  formatResult?(request: ModeRequest, value: string | null): string | undefined
  /**
   * Whether the mode itself writes this key, in ways that the history does not record. Reads of such a key are recorded but not checked.
   */
  isInternalKey?(key: string, settings: Settings): boolean
  /** Returns which copy of a key a read sees: the leader's, that of any one node, or a merge of several. Omitted if nodes store no keys. */
  readSource?(settings: Settings): ReadSource
  /** Where the final reads go. Omitted if the mode's client finds the right node by itself, as Raft's finds the leader. */
  readonly finalReads?: FinalReadScope
  /** Set if a user's client program gets the addresses of all nodes, and finds the right one itself. */
  readonly clientsChooseNodes?: boolean
  /** Returns why the named check cannot judge a run of this mode, which makes its verdict `unknown`; null if it can. */
  whyUncheckable?(check: string): string | null
  /**
   * Asks the nodes for the most recently written keys, or for all keys. A resumed run needs this if its history is truncated or missing.
   */
  recentKeys?(cluster: ClusterInspector): Promise<readonly string[]>
  /** Live settings under which the servers end what the clients of a resumed run left unfinished, and a test of whether they have. */
  readonly resumeCleanup?: { readonly settings: Settings; isDone(cluster: ClusterInspector): Promise<boolean> }
}

/** How the `load` command chooses operations. */
export interface ModeLoad {
  /**
   * The mode-specific operations that the load generator can issue, with default weights. If omitted, it issues only key-value operations.
   */
  readonly mix?: Readonly<Record<string, number>>
  /** Returns the next request for a load-generating client, or null to let the lab's own generator choose it. */
  nextRequest?(context: LoadContext): (ModeRequest & { readonly timeoutMs?: number }) | null
  /** Whether `nextRequest` chooses operations and keys itself, so that the `load` command's options for choosing them do not apply. */
  readonly hasOwnWorkload?: true
  /** Set if the driver generates the load's operations: the number of clients of a load that names none. */
  readonly clients?: number
  /** The most clients of one load. Default: `MAX_LOAD_CLIENTS`. */
  maxClients?(settings: Settings): number
  /** Set if a load keeps the clients with which it starts, because its workload numbers them. */
  readonly hasFixedClients?: true
  /** Set if the clients perform `OPEN_SESSION`. A load then prepares its spare clients, so that no request waits for a session. */
  readonly opensSessions?: true
}

/** What follows a live run from its start to its end, and keeps state about it. */
export interface ModeObservers {
  /** Creates a live checker of the mode's invariants. */
  createInvariantWatch?(settings: Settings): InvariantWatch
  /** Creates the receiver of the run's events. The mode gets it back as `ClusterInspector.observer`. */
  createRunObserver?(): RunObserver
  /** Names the setting that let a read miss a write. Returns null unless that setting explains these very operations. */
  findResponsible?(missed: MissedWrite): Responsible | null
}

/** A message type. With `when`, only some messages of the type are routine. */
export type RoutineRule = string | { readonly type: string; when(message: Message): boolean }

export type MessageFilter = (from: EndpointId, to: EndpointId, message: Message) => boolean

/** The names by which `why election` finds an election in the record. Its events and messages have a `term`, and a reply has `granted`. */
export interface ElectionTerms {
  /** In their order. `event` is what a node reports when it begins the phase. */
  readonly phases: readonly { readonly event: string; readonly request: string; readonly reply: string }[]
  /** The setting after whose time a candidate begins again. */
  readonly timeoutSetting: string
}

/** What the screen, the report and help show of the mode. */
export interface ModeDisplay {
  readonly banner?: ModeBanner
  /** The protocol's technical terms with their definitions, in teaching order. */
  readonly glossary?: readonly GlossaryEntry[]
  /** The types of keyless messages between nodes that the health probe's reads cause. Slow motion hides them. */
  readonly probeMessages?: readonly string[]
  readonly election?: ElectionTerms
  /** The message types that flow all the time, and are hidden until asked for. */
  readonly routineMessages?: readonly RoutineRule[]
  /** Recognises messages that only earlier ones show to be routine. In slow motion, the filter sees all messages in the order of sending. */
  createRoutineFilter?(): MessageFilter
  /** Which texts come from the user's program, and so count as the user's data: those of all replies, or those with the code `failed`. */
  readonly userText?: 'replies' | 'failures'
  /** Plain names for the message types that do not explain themselves. The types cannot change, because saved schedules name them. */
  readonly messageLabels?: ReadonlyMap<string, string>
  /** Returns a message for a reader: with its encoded parts decoded, and without padding. */
  readableMessage?(message: Message): Message
  /** Says in a few words what a message carries. The space-time diagram shows that in place of its type, unless it is null. */
  describeContents?(message: Message): string | null
  /** Returns the clock inside an operation's opaque `context`, or null if it has none. */
  readableContext?(key: string, context: string): string | null
  /** Formats an event of `node` as one line for the user, or returns null for an event that only views use. */
  describeEvent?(node: EndpointId, event: { readonly type: string; readonly [field: string]: unknown }): string | null
  /**
   * Builds a node's row in the status table. `nodes` allows comparing it with the others, as for lag. If omitted, the row shows only the
   * process state.
   */
  statusRow?(node: NodeView, nodes: readonly NodeView[], settings: Settings): NodeStatusRow
  /** Extracts a node's mode-specific counters from its status, for `metrics` and `metric(NAME)`. They count from the node's start. */
  counters?(status: unknown): Readonly<Record<string, number>>
  /** Returns the owners of the ring's partitions, according to the newest ring that any node has. Omitted in a mode without a ring. */
  ringLayout?(nodes: readonly NodeView[], settings: Settings): RingLayout | null
  /** Returns the assignment of shards to replica groups. `processes` includes the helpers. */
  shardLayout?(processes: readonly NodeView[], settings: Settings): ShardLayout | null
  /** Returns the state of the current job's tasks. `processes` includes the helpers. */
  jobProgress?(processes: readonly NodeView[]): JobProgress | null
  /**
   * Creates the function that draws the mode's main view as lines of text. It may query the nodes, and never rejects. In a mode with a
   * `shardLayout`, the lines stand below the shards.
   */
  createView?(): (cluster: ClusterInspector) => Promise<readonly ViewLine[]>
  /** Whether the main screen shows the first lines of that view below the node table. */
  readonly showsViewOnMainScreen?: true
  readonly picture?: ModePicture
}
