/**
 * The event types from which all views are rendered, so that recorded and live runs look the same. `time` is nanoseconds since the run
 * began.
 */

import type {
  InvariantRow,
  JobProgress,
  KeyReplicas,
  LoggedWrite,
  NodeStatusRow,
  RingLayout,
  RuleStateRow,
  ShardLayout,
  StoredVersion,
} from '../protocol/display-types.ts'
import type { DisplayLabels } from '../protocol/leader-labels.ts'
import type { EndpointId } from '../protocol/machine.ts'
import type { HealthState, ModeBanner, ReadSource, StatusFact } from '../protocol/mode.ts'
import type { NodeProgress } from '../protocol/node-progress.ts'
import type { FaultTimer } from './fault-timers.ts'
import type { VerdictRow } from './history-verdicts.ts'
import type { LoadShortfall } from './load-shortfall-types.ts'
import type { CheckedPicture } from './picture-check.ts'
import type { StyledRange } from './view-styles.ts'
import type { Zones } from './zone-types.ts'

/** A server listens on `real`, and the others reach it at `front`. */
export interface MemberHosts {
  readonly real: string
  readonly front: string
}

/** One line of events.jsonl. It has further fields, which depend on its type. */
export interface LabEvent {
  /** Nanoseconds since the run began. */
  readonly time: number
  /** The event type, such as `command`, `answer`, `fault` or `health`. Readers must allow for types that they do not know. */
  readonly type: string
  /** A line of text for display; absent if the event is only for programs. */
  readonly text?: string
  readonly [field: string]: unknown
}

/** A node's status row: its protocol state from the mode, and its process state from the lab. */
export interface SampledStatusRow extends NodeStatusRow, NodeProgress {
  readonly id: EndpointId
  readonly state: 'starting' | 'live' | 'asleep' | 'dead' | 'restarting'
  readonly rssMb: number | null
  /** CPU usage since the previous sample, in percent of one core. */
  readonly cpuPercent: number | null
  /** The disk fault (`slow 200 ms`, `full`, `fails`, `lost`), or null. */
  readonly disk: string | null
  /** The clock fault (`+60 s`, `drift 1 %`), or null. */
  readonly clock: string | null
}

/** Where a recently used key is stored: its regular replicas (`homes`) and its fallback nodes. */
export interface KeyPlacement extends KeyReplicas {
  readonly key: string
}

/** The value of one key on each live node, truncated if long. Nodes whose group does not own the key are omitted. */
export interface ReplicaValues {
  readonly key: string
  readonly readsFrom: ReadSource
  readonly held: readonly (readonly [node: EndpointId, value: string | null])[]
  /** The newest versions behind those values. Absent if no node reported any, as in a mode that keeps only one. */
  readonly versions?: Readonly<Record<EndpointId, readonly StoredVersion[]>>
}

/** One datagram in the message trace. Times are microseconds since the run began. */
export type MessageRecord = readonly [
  atUs: number,
  from: EndpointId,
  to: EndpointId,
  /** The type of the datagram's first message, with a suffix such as `+2` if it carries more. `?` if it cannot be decoded. */
  type: string,
  /** What the network did with the datagram: `passed`, or the reason why it was dropped. */
  fate: string,
  /** The transit time; 0 if dropped. */
  tookUs: number,
  /** The logical timestamp of the send event. Absent or empty if the sender has no logical clock. */
  stamp?: string,
  /** The message as JSON, with its type; one line for each message of the datagram. A long line is cut short, and ends with `…`. */
  body?: string,
  /** Set if every message of the datagram is of a kind that flows all the time, such as a heartbeat. */
  isRoutine?: boolean,
  /** The indices of the body's routine lines, in a datagram that also has other messages. */
  routineLines?: readonly number[],
]

/** How many messages of each type were sent, and how many of those were dropped. */
export type MessageTotals = readonly (readonly [type: string, sent: number, lost: number])[]

/** How far a lost value came. A hop's `record` is the index of its message in the event's records; null for a send that was never made. */
export interface RecordedValuePath {
  readonly summary: string
  readonly hops: readonly { readonly text: string; readonly record: number | null }[]
}

/** A message that was sent in slow motion. */
export interface MessageInFlight {
  /** The number by which `pending` and `drop` name it. If it is routine or lost from the start, only `pending all` gives it one. */
  readonly number?: number
  readonly from: EndpointId
  readonly to: EndpointId
  /** Its type, with `yes` or `no` if it grants or refuses a request. */
  readonly label: string
  readonly sentNs: number
  readonly dueNs: number
  /** Set for heartbeats and the like, and for what the health probe causes. */
  readonly isRoutine?: true
  /** Set if the health probe caused it. The screen hides it. */
  readonly isProbe?: true
  /** Where it is lost: on its link, or at a receiver that is down. */
  readonly lostAt?: 'link' | 'receiver'
}

/** An impaired directed link. `words` describes it: `cut`, `held`, `50 ms ± 10, 5 % loss`. */
export interface ImpairedLink {
  readonly from: EndpointId
  readonly to: EndpointId
  readonly cut: boolean
  readonly words: string
  /** Whether the link holds messages back until released. This field and `loss` are absent on cut links. */
  readonly held?: boolean
  readonly loss?: number
}

/** An event that updates one aspect of the displayed cluster state, such as links or throughput, and leaves the rest unchanged. */
export type SampleEvent =
  /** The run has started. `tolerates` is the number of node failures tolerated, if any. `banner` is shown until the first fault. */
  | {
      readonly type: 'started'
      readonly mode: string
      /** Set if the nodes were external programs (`Mode.driver`). */
      readonly driver?: string
      /** What the program of real servers gave as its version. Absent if it gave none. */
      readonly serverVersion?: string
      /** The IP addresses of real servers and their helpers, by id. */
      readonly hosts?: Readonly<Record<string, MemberHosts>>
      /** Set if the lab ran on a simulated computer: the seed of its delays. */
      readonly timing?: number
      /** The absolute path of the user-written protocol file, if any. Only `--resume` loads the file from this path. */
      readonly source?: string
      readonly nodes: number
      /** The ids of the initial nodes, if the mode names them itself. The default is n1, n2, … */
      readonly ids?: readonly EndpointId[]
      readonly seed: number
      readonly bug: string
      readonly settings?: Readonly<Record<string, string>>
      /** The names of the settings that have a mask in place of a value. Only runs of external programs have it. */
      readonly maskedSettings?: readonly string[]
      readonly tolerates: number | null
      readonly banner?: ModeBanner
      /** The operations that the mode's clients support. Absent if they are not known, as in a run of `sim`. */
      readonly operations?: readonly string[]
      /** The commands and `link` options that the mode refuses. */
      readonly refusedFaults?: readonly string[]
      readonly messageLabels?: readonly (readonly [type: string, label: string])[]
      /** `ModeDisplay.probeMessages`. */
      readonly probeMessages?: readonly string[]
      /** What the mode calls its leader and its leadership periods. The defaults are `leader` and `term`. */
      readonly led?: DisplayLabels
      /** The observed health when monitoring began. */
      readonly observed?: { readonly state: HealthState; readonly why: string; readonly since: number }
    }
  /** A node status update: `ids` lists all processes in display order (helpers last), and `faces` holds the rows that changed. */
  | { readonly type: 'faces'; readonly ids: readonly EndpointId[]; readonly faces: readonly SampledStatusRow[] }
  | {
      readonly type: 'cluster'
      readonly leader: EndpointId | null
      readonly term: number | null
      readonly facts: readonly StatusFact[] | null
      /** The number of failures that the current membership tolerates; omitted if the `started` event already gave it. */
      readonly tolerates?: number
      readonly predicted: { readonly state: HealthState; readonly uncertain: boolean; readonly spare: number; readonly why: string }
      /**
       * The current reason for the observed health state. The reason can change while the state stays the same. Omitted before the first
       * observation.
       */
      readonly why?: string
      /** Set while the state `healthy` rests on probes from before the latest fault or repair. */
      readonly unconfirmed?: boolean
      /** The active faults, one line each. */
      readonly faults: readonly string[]
      /** The timers of those that `for=` will end, the next one first. Absent if there are none. */
      readonly timers?: readonly FaultTimer[]
      /** The command to suggest if lost disks keep `recover` from working. */
      readonly remedy?: string
      /** The endpoints that serve clients. Absent if they are not known, as when the health probe cannot tell. */
      readonly answering?: readonly EndpointId[]
    }
  /** A throughput sample: operations completed since the previous one. The percentiles are null if there were none. */
  | {
      readonly type: 'tempo'
      readonly ms: number
      readonly ok: number
      readonly fail: number
      /** How many of `fail` were answers, such as the conflict of a `cas`, which a working store has too. Absent if none was counted. */
      readonly conflicts?: number | undefined
      readonly info: number
      readonly p50Ms: number | null
      readonly p99Ms: number | null
      /** Set if the p99 is much longer from when a load's requests were due. `wantedRate` is that load's, in requests a second. */
      readonly behind?: { readonly dueP99Ms: number; readonly wantedRate: number } | undefined
      /** Number of messages that the nodes sent, by type. */
      readonly sent: Readonly<Record<string, number>>
    }
  /** The zones at the start, and whenever their members change. A run without zones has no such event. */
  | ({ readonly type: 'zones' } & Zones)
  | { readonly type: 'links'; readonly bent: readonly ImpairedLink[] }
  /** Datagrams passed and dropped per directed link since the previous sample. Idle links are omitted. */
  | {
      readonly type: 'traffic'
      readonly ms: number
      /** Number of links left out of `links`, which keeps only the busiest. Defaults to 0. */
      readonly left?: number
      readonly links: readonly (readonly [from: EndpointId, to: EndpointId, passed: number, dropped: number])[]
    }
  /** Traced datagrams, oldest first. `left` is the number omitted. `totals` counts all messages so far, if the network can. */
  | { readonly type: 'messages'; readonly records: readonly MessageRecord[]; readonly left: number; readonly totals?: MessageTotals }
  /** The messages that matter for a violation of `check`, chosen from all that the network kept and not from the samples. */
  | { readonly type: 'evidence'; readonly check: string; readonly records: readonly MessageRecord[]; readonly path?: RecordedValuePath }
  /** The speed of lab time has changed. All times in events and histories are lab time. */
  | { readonly type: 'speed'; readonly speed: number }
  /** The share of real time at which a busy machine now lets lab time pass, before `speed`; 1 if the machine keeps up. */
  | { readonly type: 'pace'; readonly pace: number }
  | { readonly type: 'departures'; readonly messages: readonly MessageInFlight[] }
  /** Messages that departed without a number have been given one. */
  | { readonly type: 'numbered-in-flight'; readonly messages: readonly MessageInFlight[] }
  /** Numbered messages were lost after their departure. */
  | { readonly type: 'lost-in-flight'; readonly numbers: readonly number[] }
  | { readonly type: 'invariants'; readonly rows: readonly InvariantRow[] }
  | { readonly type: 'verdicts'; readonly rows: readonly VerdictRow[] }
  | { readonly type: 'ring'; readonly ring: RingLayout | null; readonly keys: readonly KeyPlacement[] }
  | { readonly type: 'parts'; readonly parts: ShardLayout | null }
  /** The lines of the view that the mode draws itself. `onMainScreen` is `ModeDisplay.showsViewOnMainScreen`. */
  | {
      readonly type: 'drawn'
      /** Set if the lines only add to the view of the shards. */
      readonly belowShards?: true
      readonly lines: readonly string[]
      readonly styles?: readonly StyledRange[]
      readonly onMainScreen?: true
    }
  | { readonly type: 'picture'; readonly picture: CheckedPicture }
  | { readonly type: 'tasks'; readonly tasks: JobProgress | null }
  /** The replicas' values of the most recently used key. */
  | { readonly type: 'copies'; readonly copies: ReplicaValues }
  | {
      readonly type: 'block'
      readonly file: string
      readonly line: number
      readonly heading: string
      readonly status: 'begun' | 'passed' | 'failed' | 'unknown' | 'skipped'
    }

export type SampleType = SampleEvent['type']

/** The fields of a command's answer that readers of the event stream use. */
export interface RecordedAnswer {
  readonly status: 'ok' | 'fail' | 'unknown' | 'refused'
  readonly code?: string
  readonly text?: string
  readonly value?: string | null
  readonly siblings?: readonly string[]
  readonly verbatim?: boolean
}

/** What a command asks of the store, and the client that sends it. */
export interface ClientRequest {
  readonly client: EndpointId
  /** The operation, such as `put`. */
  readonly f: string
  readonly key?: string
  readonly value?: string
  /** The name of the lab's `why`, in a mode that has its own command of that name. */
  readonly whyCommand?: string
}

/** A displayable event that has structured fields besides its text. */
type NoticeEvent =
  /** A change of health. If the health is observed (not predicted), `fromNs` is when the new state actually began. */
  | {
      readonly type: 'health'
      readonly which: 'observed' | 'predicted'
      readonly state: HealthState
      readonly why: string
      readonly fromNs?: number
    }
  /** A fault was injected or undone. `command` names the actual nodes: `kill n3` for `kill leader`. Only a whole zone keeps its name. `restartsLive` marks the restart of a running node. */
  | { readonly type: 'fault' | 'undone'; readonly command?: string; readonly beganNs?: number; readonly restartsLive?: boolean }
  /** A rule was seen to be broken. Without `rule` and `why`, only the text describes it. */
  | {
      readonly type: 'broken'
      readonly rule?: string
      readonly why?: string
      readonly writes?: readonly LoggedWrite[]
      readonly state?: readonly RuleStateRow[]
    }
  /** How far the loads had fallen behind when the user asked for a report; null if they had kept their rate. It has no text. */
  | { readonly type: 'shortfall'; readonly shortfall: LoadShortfall | null }
  /** A command was issued. `scripted` is set if it came from a lab file instead of the user. */
  | { readonly type: 'command'; readonly author: string; readonly scripted?: boolean; readonly request?: ClientRequest }
  /** A command was answered. `sinceNs` is the time at which the command was issued. */
  | {
      readonly type: 'answer'
      readonly command: string
      readonly author: string
      readonly scripted?: boolean
      readonly answer: RecordedAnswer | null
      readonly sinceNs?: number
      /** The context that the client now holds, for a reader. */
      readonly clock?: string
    }

/** An event of a type whose fields are declared above. */
export type KnownEvent = LabEvent & (SampleEvent | NoticeEvent)
export type EventOf<Type extends KnownEvent['type']> = KnownEvent & { readonly type: Type }

const SAMPLES: Readonly<Record<SampleType, true>> = {
  started: true,
  faces: true,
  cluster: true,
  tempo: true,
  zones: true,
  links: true,
  traffic: true,
  messages: true,
  evidence: true,
  speed: true,
  pace: true,
  departures: true,
  'numbered-in-flight': true,
  'lost-in-flight': true,
  invariants: true,
  verdicts: true,
  ring: true,
  parts: true,
  tasks: true,
  drawn: true,
  picture: true,
  copies: true,
  block: true,
}

export function isSample(type: string): type is SampleType {
  return Object.hasOwn(SAMPLES, type)
}
