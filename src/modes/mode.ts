/**
 * What a protocol brings to the house: its machines, settings, known-bad variants, health rule, expect subjects and checks.
 * All pure. A new protocol is a folder beside this file with one line in `registry.ts`, and its program in `host/programs/`.
 */
import type { EndpointId, Machine } from '../machine/contract.ts'
import type { Random } from '../machine/random.ts'
import type { Situation } from '../machine/situations.ts'
import type { ClusterPort, DeadEnd, Departure, FaultView, NodeView, PredictedHealth, Settings } from './cluster-seen.ts'
import type { Face, InvariantWatch, PartsPicture, RingPicture, TasksPicture } from './face.ts'
import type {
  ClusterCommandSpec,
  DataCommandSpec,
  DataOptionSpec,
  KeySubjectSpec,
  LiveCheckSpec,
  ModeCommandSpec,
  SubjectSpec,
  Term,
} from './own-words.ts'

export type * from './cluster-seen.ts'
export type * from './own-words.ts'

/** A setting as front matter, `--flag` and `set` write it: one kebab-case word and a text value. */
export interface SettingSpec {
  readonly name: string
  /**
   * `groups`: lists of nodes parted by slashes, `n1,n2/n3,n4,n5`, or one of the choices. `nodes` too may be one of the choices. `counts` and
   * `durations`: one for each node, in their order, `3,1`; the last one is for all others.
   */
  readonly kind:
    | 'on-off'
    | 'duration'
    | 'duration-range'
    | 'size'
    | 'count'
    | 'choice'
    | 'nodes'
    | 'groups'
    | 'counts'
    | 'durations'
    /** Anything: `Mode.refuse` reads it, and says what is wrong. */
    | 'text'
  readonly choices?: readonly string[]
  /** A word that may stand in the place of a number or a duration: `off`. */
  readonly word?: string
  readonly fallback: string
  /** The least a count may be, where that is not 1. */
  readonly min?: number
  /** The most a count may be, or a size in bytes, where less than anyone might want is too much. */
  readonly max?: number
  /** `set NAME=VALUE` may change it on a running cluster. */
  readonly live: boolean
  /** What the disks hold depends on it: a cluster that goes on from an earlier run keeps it. */
  readonly stored?: true
  /** Clients go by it, and nodes need not know it. */
  readonly ofClients?: true
  /** Choices that other modes have, and why this one has not. */
  readonly elsewhere?: Readonly<Record<string, string>>
  /** One line for `help settings`. */
  readonly help: string
}

/** A named switch that breaks one rule, so that a check can prove it bites. Never on by default. */
export interface BugSpec {
  readonly name: string
  readonly breaks: string
  readonly caughtBy: string
}

export interface NodeRoleOptions {
  readonly id: EndpointId
  /** The nodes of the first configuration. This one is among them, unless it was started to join a cluster that runs. */
  readonly members: readonly EndpointId[]
  readonly settings: Settings
  /** `none` or the name of a BugSpec. */
  readonly bug: string
  readonly random: Random
}

/** A kind of process that a mode runs beside its nodes: a load balancer, a monitor. */
export interface HelperKind {
  /** Their names begin with it: `b` of `b0`. Any letter but `n` of nodes, `c` and `l` of clients, and `p` of the probe. */
  readonly letter: string
  /** `load balancer` */
  readonly name: string
  /** It writes to a disk, and finds that again when it starts. */
  readonly disk?: true
  /** Clients reach the nodes through it: without it nobody is served. */
  readonly inPath?: true
  /** There may be several, and clients go to another one when one is silent. Left out of one without a disk: it is in no simulated fault. */
  readonly several?: true
  /** It starts with the nodes that the cluster has now, not the first ones, and gets the control `nodes` when they change. */
  readonly followsNodes?: true
}

export interface HelperRoleOptions {
  /** `b0` */
  readonly id: EndpointId
  readonly nodes: readonly EndpointId[]
  /** All that the settings want, this one among them. */
  readonly helpers: readonly EndpointId[]
  readonly settings: Settings
  /** `none` or the name of a BugSpec. */
  readonly bug: string
  readonly random: Random
}

export interface ClientRoleOptions {
  readonly id: EndpointId
  readonly nodes: readonly EndpointId[]
  readonly settings: Settings
  readonly random: Random
  /** `none` or the name of a BugSpec, for modes whose clients follow rules too; left out: none. */
  readonly bug?: string
}

/** The few facts that the status line and the views show, whatever the mode. */
export interface Summary {
  readonly leader: EndpointId | null
  /** In which it leads, though others may be campaigning in a later one; the highest where nobody leads. */
  readonly term: number | null
  /** What the nodes themselves say is not whole. */
  readonly concern: Concern
  /** What stands on the status line in place of leader and term, in a mode that has none: `hints 3`. */
  readonly facts?: readonly StatusFact[]
  /** How many nodes may fail of those that belong now; left out where `Mode.tolerates` has said it once and for all. */
  readonly tolerates?: number
}

export interface StatusFact {
  readonly name: string
  readonly value: string
  /** Worth a second look. */
  readonly warn?: true
}

/** What a mode calls the node that decides, where there is one. */
export interface LeadWords {
  /** `leader`, `primary`. It is a set of nodes (`kill primary`) and a subject (`expect primary = n2`) too. */
  readonly lead: string
  /** One that does not decide, as a set: `follower`, `backup`; and all of them: `followers`, `backups`. */
  readonly follow: string
  readonly followAll: string
  /** What grows with each change of the one that decides: `term`, `epoch`. */
  readonly term: string
  /** The type of the event by which a node says that it decides from now on. */
  readonly event: string
}

/** What the screen teaches of the mode: at the prompt until the first fault, and in help. */
export interface Banner {
  /** What the servers are to each other, after their number: `agree on one store`. */
  readonly claim: string
  /** Three commands to try: a write, a fault, and the read of what was written. */
  readonly tries: readonly string[]
  /** Both sides of a cut go on by themselves, and what each wrote is seen when they meet again. */
  readonly partsApart?: true
  /** What the nodes keep, by which the view of it is called: `log`, `ring`; and what that view shows. */
  readonly keeps?: Term
}

/** `none`: whole. `degraded`: not whole, and why. `unclear`: nobody can say now (between two leaders), so what was, stays. At most ten words. */
export type Concern =
  /** `settling`: why nodes may be silent although nothing is missing. */
  | { readonly kind: 'none'; readonly settling?: string }
  /** `nodes`: those that are missing. When others are silent too, they are the reason. */
  | { readonly kind: 'degraded' | 'unclear'; readonly why: string; readonly nodes?: readonly EndpointId[] }

export type ReadsFrom = 'lead' | 'one' | 'several'

export interface Mode {
  readonly name: string
  readonly settings: readonly SettingSpec[]
  readonly presets: Readonly<Record<string, Readonly<Record<string, string>>>>
  /** How many nodes start unless said; 5 if left out. */
  readonly usualNodes?: number
  readonly banner?: Banner
  /** Left out where no node decides for the others. */
  readonly led?: LeadWords
  /** The protocol's own words, in the order in which one would learn them. */
  readonly glossary?: readonly Term[]
  readonly bugs: readonly BugSpec[]
  /** The rare situations that its code handles. `sim --coverage` fails if one of them never occurs. */
  readonly situations?: readonly Situation[]
  /** Half of what V8 may keep in a node for objects that die young, in MB; 1 unless said. */
  readonly youngMb?: number
  /** Operations its clients understand. */
  readonly operations: readonly string[]
  /** Why it does not have an operation, or another word, that another mode has, and what to do instead; by that word. */
  readonly unsupported?: Readonly<Record<string, string>>
  /** A node that lost its disk gets back from the others what it held, and counts at once. */
  readonly refills?: true
  /** Elsewhere: whether one that lost its disk counts again, by its own status; a helper with a disk too. Left out where it never does. */
  remembers?(status: unknown): boolean
  /**
   * Who belongs to the cluster stands in its log: whoever leads sees to it, and who joins gets the log before it counts. Left out where a
   * node that comes or goes is asked itself.
   */
  readonly logsMembers?: true
  /** Who belongs to the cluster now, by what the nodes say; null while nobody can tell. Left out where every node does. */
  membership?(nodes: readonly NodeView[]): { readonly members: readonly EndpointId[]; readonly voters: readonly EndpointId[] } | null
  createNode(options: NodeRoleOptions): Machine
  createClient(options: ClientRoleOptions): Machine
  /** The kinds of processes beside the nodes that the mode may have. */
  readonly helperKinds?: readonly HelperKind[]
  /** The replica groups that these nodes form, by name (`g1`). Each name is a set of nodes in commands. */
  groups?(nodes: readonly EndpointId[], settings: Settings): ReadonlyMap<string, readonly EndpointId[]>
  /** Processes beside the nodes that these settings want: `b0`, a load balancer. None if left out. */
  helpers?(settings: Settings): readonly EndpointId[]
  createHelper?(options: HelperRoleOptions): Machine
  /** Why a cluster of this many nodes cannot have these settings, each of which is right alone: `n=7 is more than 5 nodes`; null if it can. */
  refuse?(settings: Settings, nodes: number): string | null
  /** The mode itself writes this key, with operations that no history has. Reads of it are recorded, but no check judges them. */
  isInternalKey?(key: string, settings: Settings): boolean
  /** The key of the probe's next question: whatever it is asked about, it is one that nobody writes. PROBE_KEY if left out. */
  probeKey?(turn: number, settings: Settings): string
  predict(view: FaultView): PredictedHealth
  /**
   * What lost disks leave broken after `recover` has undone every fault; null if the cluster heals by itself. In `view` only the processes that
   * lost their disks are down. Left out: the data are gone if `predict` says unhealthy.
   */
  deadEnd?(view: FaultView, helpers: readonly NodeView[]): DeadEnd | null
  /** Under these settings it may take this long until what is predicted shows: some elections. Milliseconds; nothing: no time worth naming. */
  settlesMs?(settings: Settings): number
  /** A machine that stands still for so long can make nodes elect another leader. Milliseconds; left out where nobody is elected. */
  silenceMs?(settings: Settings): number
  readonly subjects: readonly SubjectSpec[]
  readonly keySubjects?: readonly KeySubjectSpec[]
  readonly commands?: readonly ModeCommandSpec[]
  readonly liveChecks?: readonly LiveCheckSpec[]
  /** Operations on data that no other mode has. They are among its `operations` too. */
  readonly dataCommands?: readonly DataCommandSpec[]
  /** Operations that change the cluster and no data. They are among its `operations` too. */
  readonly clusterCommands?: readonly ClusterCommandSpec[]
  /** Operations of its own that a load can ask, and how often it does when nobody says. Left out: those on keys alone. */
  readonly loadMix?: Readonly<Record<string, number>>
  /** The options its data commands have beside the common ones, and the operations that take them. */
  readonly dataOptions?: readonly DataOptionSpec[]
  /** How far a node is that leaves, from its status; null for one that does not. Left out where none can leave. */
  departure?(status: unknown): Departure | null
  /** The nodes that keep a key, first the one that coordinates, and those that stand in for one of them now. */
  homes?(port: ClusterPort, key: string): { readonly homes: readonly EndpointId[]; readonly fallbacks: readonly EndpointId[] }
  /** Keys that were written last, or all that there are, in the nodes' own words: a history that was cut off does not name them. */
  newestKeys?(port: ClusterPort): Promise<readonly string[]>
  /**
   * Whose copy of a key a client gets when it reads: that of the node that leads, that of any one node, or what several have together. Left out where
   * nodes keep no keys.
   */
  readsFrom?(settings: Settings): ReadsFrom
  /** What a node has counted in its own words since it started, by name, from its status: shown by `metrics`, asked by `metric(NAME)`. */
  counters?(status: unknown): Readonly<Record<string, number>>
  /** Without settings, facts that depend on them are left out. */
  summarize(nodes: readonly NodeView[], settings?: Settings): Summary
  /** How a node stands in its row, from what it said last; `nodes` are all, for what only shows beside the others (lag). Left out: only its process shows. */
  face?(node: NodeView, nodes: readonly NodeView[], settings: Settings): Face
  /** f: how many of so many nodes may fail. Left out where that depends on which. */
  tolerates?(nodes: number): number
  /** Who owns which part of the keys, by the newest map that anybody has. Left out where there are no parts. */
  ring?(nodes: readonly NodeView[], settings: Settings): RingPicture | null
  /** The same where groups of nodes have the parts. `all`: helpers are among them. */
  parts?(all: readonly NodeView[], settings: Settings): PartsPicture | null
  /** Work that nodes do together, in tasks. `all`: helpers are among them. */
  tasks?(all: readonly NodeView[]): TasksPicture | null
  /** A fresh watch over the rules that hold at every moment. */
  watch?(settings: Settings): InvariantWatch
  /** One line for people, or null for an event that only views use. `node` is who said it. */
  describe(node: EndpointId, event: { readonly type: string; readonly [field: string]: unknown }): string | null
  /** Names of the checks that end every lab of this mode. */
  readonly checks: readonly string[]
}
