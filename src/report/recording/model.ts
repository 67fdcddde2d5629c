/** The data that a report page is rendered from. Times are nanoseconds since the start of the run. */

import type { Verdict } from '../../checkers/checker.ts'
import type { EventOf, MessageRecord, SampledStatusRow } from '../../events/event-types.ts'
import type { VerdictRow } from '../../events/history-verdicts.ts'
import type { LoadShortfall } from '../../events/load-shortfall-types.ts'
import type { SceneFaultMark } from '../../events/scene/scene.ts'
import type { InvariantRow } from '../../protocol/display-types.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { HealthState } from '../../protocol/mode.ts'
import type { EarlierCluster } from '../earlier-clusters.ts'
import type { UserPeriod } from '../outage.ts'
import type { CheckResult, SuiteResult, UserOutage } from '../result.ts'
import type { SharedView } from '../sharing/shared-view.ts'
import type { ApplicationLog } from './application-logs.ts'
import type { PartitionPeriod } from './partition-periods.ts'
import type { StoredFigures } from './stored-figures.ts'
import type { Explanation } from './trace-model.ts'
import type { ViewSnapshot } from './view-snapshots.ts'

export interface HealthInterval {
  readonly fromNs: number
  readonly state: HealthState
  readonly why: string
}

export interface NodeInterval extends Pick<SampledStatusRow, 'state' | 'weight' | 'role'> {
  readonly fromNs: number
}

export interface NodeLane {
  readonly id: EndpointId
  readonly stretches: readonly NodeInterval[]
}

export interface LeaderInterval {
  readonly fromNs: number
  readonly leader: EndpointId | null
  readonly term: number | null
}

export interface LogEvent {
  readonly atNs: number
  readonly type: string
  readonly text: string
  readonly node: EndpointId | null
  /** The lines of a node's standard error that go with the event. */
  readonly stderr?: readonly string[]
  /** Of the event `broken`. */
  readonly broken?: Pick<EventOf<'broken'>, 'rule' | 'writes'>
}

export interface RecordedCommand {
  readonly atNs: number
  readonly text: string
  readonly author: string
  /** Whether the command came from the lab file rather than the keyboard. */
  readonly scripted: boolean
  readonly answer: { readonly atNs: number; readonly text: string } | null
}

export interface BlockMark extends Pick<EventOf<'block'>, 'line' | 'heading' | 'status'> {
  readonly atNs: number
}

export type ShownOutcome = 'ok' | 'fail' | 'info'

/** An operation from invocation to completion. `endNs` is null if it never completed. */
export interface ShownOperation {
  readonly client: string
  readonly process: number
  readonly beginNs: number
  readonly endNs: number | null
  readonly outcome: ShownOutcome
  /** The request as text, such as `put x 1`. */
  readonly asked: string
  /** The result as text, such as `ok`, `1`, `none` or `unknown timeout`. */
  readonly answered: string
  readonly key: string | null
  /** The value that it writes, if that is a single string or number. */
  readonly written?: string | number
  /** Set if it changes no data. */
  readonly isRead?: true
  /** Set if it ended without an answer, or with an error that is not about the data. */
  readonly isUnserved?: true
  /** Set if the lab read this for a check. */
  readonly isFinalRead?: true
  /** In a witness: the key's value that a successful `get`, `put` or `del` has confirmed, as text. */
  readonly confirmed?: string
  readonly node: string | null
}

export type OperationBatches = AsyncIterable<readonly ShownOperation[]> | Iterable<readonly ShownOperation[]>

export interface ClientTrack {
  readonly client: string
  readonly counts: Readonly<Record<ShownOutcome, number>>
  /** The client's individual operations, or null if there were too many to draw one by one. */
  readonly single: readonly ShownOperation[] | null
  /** For each outcome, one flag per time slice: whether the client had an operation with that outcome in flight. */
  readonly covered: Readonly<Record<ShownOutcome, Uint8Array>>
}

/** Counts the clients' requests that ended in one time bucket. The latencies are null if none succeeded. */
export interface ThroughputBucket {
  readonly fromNs: number
  readonly toNs: number
  readonly ok: number
  readonly fail: number
  readonly info: number
  readonly p50Ms: number | null
  readonly p99Ms: number | null
}

export interface ReportedCheck extends Omit<CheckResult, 'witness'> {
  /**
   * Whether this check ran at the end of the run, and so decides its result. A violation found mid-run may be one that the lab expected.
   */
  readonly final: boolean
  /** Set if a step of the lab asked for this check, and failed by its verdict. */
  readonly failedStep?: true
  /** Set if the lab judged this by itself while it ran. `operations` and `open` are then not known. */
  readonly isLive?: true
  /** Why the cluster never promised to pass this check. */
  readonly notPromised?: string
  /** Set on a pass that covers only the operations that ended before this time. */
  readonly upToNs?: number
  /** The proof as the screen showed it, for a violation whose witness was not recorded. */
  readonly proofLines?: readonly string[]
  readonly atNs: number | null
  readonly witness: readonly ShownOperation[]
  /** Number of operations that prove the violation but are omitted from the page. */
  readonly witnessLeft: number
}

/** A suite result as saved in a run folder's `result.json`, with its status and program version. */
export type SavedResult = SuiteResult &
  StoredFigures & {
    /** Whether the run was a lab file or an interactive session. A session has verdicts, but no overall pass or fail. */
    readonly kind?: 'lab' | 'session'
    readonly status: string
    readonly version?: string
    readonly node?: string
    readonly platform?: string
  }

export interface TimeWindow {
  readonly fromNs: number
  readonly toNs: number
  readonly reasons: readonly string[]
  /**
   * Whether this time window shows part of a violation. If so, the violation's operations are kept even when others are omitted for space.
   */
  readonly violation: boolean
}

export interface WindowDetail {
  readonly window: TimeWindow
  readonly nodes: readonly EndpointId[]
  readonly messages: readonly MessageRecord[]
  /** Number of recorded messages by type, including those omitted from `messages`. */
  readonly messageCounts: ReadonlyMap<string, number>
  /** Number of messages that crossed the network in this window without being recorded. */
  readonly unrecorded: number
  readonly operations: readonly ShownOperation[]
  readonly operationsLeft: number
  readonly told: readonly LogEvent[]
  readonly toldLeft: number
}

export interface LabText {
  readonly file: string
  readonly text: string
}

export interface EventSummary {
  readonly started: {
    readonly mode: string
    /** The path of the protocol's file, if the mode is a user-written protocol. */
    readonly source?: string
    readonly serverVersion?: string
    readonly nodes: number
    readonly seed: number | null
    /** Present on a simulated computer: the seed of its delays. */
    readonly timing?: number
    readonly bug: string
    readonly settings: Readonly<Record<string, string>>
  }
  readonly tolerates: number | null
  readonly lanes: readonly NodeLane[]
  readonly leaders: readonly LeaderInterval[]
  /** The mode's word for a period of leadership, such as `term` or `epoch`. */
  readonly termWord: string
  readonly observed: readonly HealthInterval[]
  readonly predicted: readonly HealthInterval[]
  /** Number of health, leader and node changes removed by downsampling. */
  readonly changesLeft: number
  readonly marks: readonly SceneFaultMark[]
  /** Number of older faults, and of commands that undid faults, that were dropped from `marks`. */
  readonly marksLeft: number
  readonly faults: number
  readonly told: readonly LogEvent[]
  /** Number of older log events that were dropped. */
  readonly toldLeft: number
  readonly commands: readonly RecordedCommand[]
  readonly commandsLeft: number
  readonly blocks: readonly BlockMark[]
  readonly blocksLeft: number
  readonly checks: readonly (Verdict & { readonly atNs: number; readonly name: string })[]
  readonly checksLeft: number
  /** The last samples of the verdicts and invariants that the screen showed. */
  readonly live: { readonly verdicts: readonly VerdictRow[]; readonly invariants: readonly InvariantRow[] }
  /** Whether the run's events include node status reports. Without them the nodes' roles are unknown. */
  readonly drawn: boolean
  /** The view that the protocol draws itself, at some moments of the run. */
  readonly views?: readonly ViewSnapshot[]
  readonly lastNs: number
  /** As of the latest `report` command. It stands in for the result, which a running session has yet to write. */
  readonly shortfall?: LoadShortfall | null
}

export interface TimelineOverview extends Pick<EventSummary, 'observed' | 'predicted' | 'lanes'> {
  /** Number of health and node state changes left out so that the timelines fit the overview chart. */
  readonly changesLeft: number
}

export interface ReportData {
  /** All other fields have passed this view, and so must whatever else is read from the run folder. */
  readonly view: SharedView
  readonly name: string
  readonly endNs: number
  readonly result: SavedResult | null
  /** Whether the run has no result because it is still going on. */
  readonly isRunning: boolean
  readonly lab: LabText | null
  /** The lab that `minimise` has made of this run. Its text is null if it may hold the secrets of another program. */
  readonly shrunkLab: { readonly file: string; readonly text: string | null } | null
  /** The clusters that `reset` replaced before this one, in their order. */
  readonly earlier: readonly EarlierCluster[]
  /** The file names of those of their pages that are beside this one, by the name of the run. */
  readonly earlierPages: ReadonlyMap<string, string>
  readonly story: EventSummary
  readonly applicationLogs?: readonly ApplicationLog[]
  /** What the application's users saw. Absent if no write went through an application. */
  readonly users?: { readonly outage: UserOutage; readonly periods: readonly UserPeriod[] }
  readonly overview: TimelineOverview
  /** The periods of network partition, oldest first (`stretches`), and the number of older periods that were dropped (`left`). */
  readonly apart: { readonly stretches: readonly PartitionPeriod[]; readonly left: number }
  readonly clients: readonly ClientTrack[]
  readonly pace: readonly ThroughputBucket[]
  readonly judgements: readonly ReportedCheck[]
  readonly explanation: Explanation
  /** Whether `explanation` is made from the steps that `sim` or `explore` saved. */
  readonly hasSavedSteps: boolean
  readonly closeUps: readonly WindowDetail[]
  /** Number of notable moments (violations, incidents, elections, faults) that got no space-time diagram. */
  readonly windowsLeft: number
  /** Number of notable moments that belong to a violation but got no diagram. */
  readonly violationWindowsLeft: number
  /** Number of unparsable lines in the run's files. */
  readonly unread: number
}
