/**
 * The result model that the runner fills, every reporter reads, and `result.json` stores. A suite is one lab in one mode, and a case is one
 * block. Durations are milliseconds, and event times are nanoseconds since the start of the run.
 */

import type { Verdict } from '../checkers/checker.ts'
import type { LabEvent } from '../events/event-types.ts'
import type { ResultFacts } from '../protocol/machine.ts'
import type { HealthState } from '../protocol/mode.ts'
import type { AnswerFailure } from '../util/answer-failure.ts'
import type { Exercised } from './exercised.ts'
import type { RunFigures } from './figures.ts'
import type { OmittedRounds } from './omitted-rounds.ts'
import type { ShortLabCoverage } from './short-lab-coverage.ts'
import type { LabNote, LabWarning } from './warning.ts'

export type CaseStatus = 'passed' | 'failed' | 'unknown' | 'skipped' | 'environment'

export interface CommandResult {
  /** Line in the lab file, 1-based. */
  readonly line: number
  /** The command's text. */
  readonly command: string
  /** Whether the answer was as the lab expects. */
  readonly passed: boolean
  /** The expected output, or null if the lab only expects `ok`. */
  readonly expected: string | null
  /** The command's answer. */
  readonly actual: string
  /** The parts of the first line of `actual`, masked like it. Null if the answer is `ok`, or if `actual` is all that is known. */
  readonly failure: AnswerFailure | null
  /** For a command that answers with a program's output: the answer without that output. */
  readonly summary?: string
  /** The verdicts of the checks that the command ran. Absent if it passed. */
  readonly verdicts?: readonly NamedVerdict[]
  /**
   * The structured part of the answer of an `expect`, or of one that did not pass. An `expect` that waited has `waitedFor` and `waitedMs`.
   * For a failed `expect recovered` it is an {@link UnservedRequest}.
   */
  readonly facts?: ResultFacts
  /** Set if the command only prepares the test, and did not pass: the lab's reason why there is no verdict then. */
  readonly unprepared?: string
  /** How many milliseconds later the command started than the lab scheduled with `at`. Zero if it was on time or had no `at`. */
  readonly lateMs: number
  /** How long the command took. */
  readonly ms: number
}

/** The request that failed an `expect recovered`. */
export type UnservedRequest = {
  /** `waiting`: it had no answer yet when the time was over. */
  readonly state: 'waiting' | 'failed'
  /** The client that sent it, such as `l1`. */
  readonly client: string
  /** Such as `POST /orders/100000007` or `put k1`. */
  readonly request: string
  /** The id of a write over HTTP. */
  readonly id?: string
  /** When it began. */
  readonly beginNs: number
  /** When it failed, or when the lab stopped waiting for it. */
  readonly endNs: number
  /** The node that got it. This field and the next ones are known only of a request that failed. */
  readonly node?: string
  /** Such as `timeout` or `http-503`. */
  readonly error?: string
  /** The error in the words of the server or its client. */
  readonly errorText?: string
  /** The start of the answer's text. */
  readonly answer?: string
}

export interface Stall {
  /** Nanoseconds since the run began. */
  readonly time: number
  /** How long the stall lasted. */
  readonly ms: number
  /** The process that stalled: `lab`, `shim` (the network relay) or a node id. */
  readonly where: string
  /** True if the pause came from the user suspending the lab (ctrl-Z), and not from a stall of the host machine. */
  readonly stopped?: boolean
  /** The lab time that passed meanwhile, which is less if lab time waited or stood still. */
  readonly labMs: number
}

/** How lab time waited for a busy machine, once the cluster had started. */
export interface Dilation {
  /** How long lab time waited in all. */
  readonly waitedMs: number
  /** The lab time that passed, as a share of the real time. */
  readonly pace: number
  /** Set if lab time could not slow down enough. */
  readonly reachedFloor?: true
}

/** An unplanned failure. */
export interface Incident {
  /** Nanoseconds since the run began. */
  readonly time: number
  /**
   * A node's crash (`death`), a forbidden line in a server's log (`log`), or health that was worse than the active faults explain
   * (`finding`).
   */
  readonly kind: 'death' | 'log' | 'finding'
  /** What identifies the line of a real server's log that names the incident, if there is such a line. */
  readonly signature?: string
  /** What happened. */
  readonly text: string
  /** The lab action that explains the incident. Null if nothing explains it, which makes the suite fail. */
  readonly explained: string | null
  /** For the crash of an application: the last fault before it, as a command. */
  readonly lastFault?: string
}

/** Datagrams that the host's kernel dropped, as opposed to those dropped on purpose by an injected fault. */
export interface HostLoss {
  /** The affected process: `shim` (the network relay) or a node id. */
  readonly where: string
  /** How many were dropped. */
  readonly datagrams: number
}

/** A row of a timeline, or a part of an explanation. */
export interface ExplanationEntry {
  /** The row's time, or the name of a part, such as `faults`. An empty label continues the part above. */
  readonly label: string
  /** What happened. */
  readonly text: string
}

/** The answer of `why`, before its lines are wrapped. */
export interface ExplanationText {
  /** The first line of the answer. */
  readonly title: string
  /** The lines below it. */
  readonly entries: readonly ExplanationEntry[]
}

/** What the requests show about a failed step or check. */
export interface FailureCause {
  /** The requests that were not served, by their code, the commonest first. Empty if the step is itself a request. */
  readonly errors: readonly { readonly code: string; readonly count: number }[]
  /** How many requests the step is about. */
  readonly requests: number
  /** Which one is explained: the step's `own`, a `typical` one of the commonest error, or the `slow` one at the claim's percentile. */
  readonly choice: 'own' | 'typical' | 'slow'
  /** How far that request came, as in the fact `reason` of `why`. */
  readonly reason: string
  /** What `why` says about that request. */
  readonly explanation: ExplanationText
}

/** The result of one block of a lab. */
export interface CaseResult {
  /** The lab file. */
  readonly file: string
  /** The block's line in that file. */
  readonly line: number
  /** The heading above the block. */
  readonly heading: string
  /** How the block ended. `environment` means that the machine could not run it. */
  readonly status: CaseStatus
  /** The failure reason in one sentence, or null if the block passed. */
  readonly why: string | null
  /** The result of each command that ran. */
  readonly commands: readonly CommandResult[]
  /** The index in `commands` of the command that failed the block. Absent if no command did. */
  readonly failedIndex?: number
  /** Set if the block has no verdict because a stall explains the answer of that command. */
  readonly stalled?: boolean
  /** Set if the failed command is a request, or a claim on requests, latency or health that one request explains. */
  readonly cause?: FailureCause | undefined
  /** The last ten log events before the block ended, oldest first. The verdict of the last check that the block ran is included too. */
  readonly events: readonly LabEvent[]
  /** The stalls during the block. */
  readonly stalls: readonly Stall[]
  /** How long the block took. */
  readonly ms: number
}

export type CheckResult = Verdict & {
  /** The name of the check. */
  readonly name: string
  /** Whether the check passed. An `invalid` verdict passes if the lab expects a violation (`expect not linearizable`). */
  readonly passed: boolean
  /** Set if an `invalid` verdict passes only because damage or a bug that the lab injected explains it. */
  readonly excused?: true
  /** For a check that did not pass before a `reset`: the line of that command. */
  readonly resetLine?: number | undefined
  /** For an `always` rule that did not hold: its line. */
  readonly line?: number | undefined
  /** Set if the check failed, rests on requests, latency or health, and one request explains it. */
  readonly cause?: FailureCause | undefined
}

export interface NamedVerdict {
  /** The name of the check. */
  readonly name: string
  /** Its verdict. */
  readonly verdict: Verdict['verdict']
  /** What a `valid` leaves open. */
  readonly notRuledOut?: string
}

export interface HealthSpan {
  /** The cluster's health. */
  readonly state: HealthState
  /** How long it lasted. */
  readonly ms: number
}

/** A write may spend up to `ns` within this period before it counts as late. */
export interface Allowance {
  /** `usual`: the application needs this time without a fault. */
  readonly cause: 'warm-up' | 'usual' | 'slow-link'
  /** The start of the period. */
  readonly fromNs: number
  /** Its end. */
  readonly toNs: number
  /** The time that a write may spend in it. */
  readonly ns: number
}

/** The time in which writes through the application failed or were over a second late. */
export interface UserOutage {
  /** The length of that time. */
  readonly ms: number
  /** The number of writes. */
  readonly writes: number
  /** The writes that were not acknowledged. */
  readonly failed: number
  /** The acknowledged writes that were over a second late. */
  readonly slow: number
  /** Whether a write succeeded after the last outage. */
  readonly hasEnded: boolean
  /** How many of the `failed` writes got an answer that may mean success. Absent if none did. */
  readonly unclear?: number
  /** The slowness that is no outage. Absent if there was none. */
  readonly allowances?: readonly Allowance[]
  /** How long the primary itself took no writes meanwhile. Absent if the servers have no single primary. */
  readonly databaseMs?: number
}

/** Counts of the writes through the application. `lost` and `doubled` follow the last read, and need a check's verdict to be certain. */
export interface WriteCounts {
  /** The acknowledged writes that the last read lacks. */
  readonly lost: number
  /** The writes that were stored twice. */
  readonly doubled: number
  /** The writes that got no answer within their timeout. */
  readonly hung: number
  /** The lost writes that `app-rpo` allows. They are not in `lost`. Absent if there are none. */
  readonly withinRpo?: number
}

/** The symptoms that have a section of that name in docs/guides/client-options.md. */
export const CLIENT_SYMPTOMS = [
  'crash',
  'writes-hang',
  'read-only-errors',
  'no-new-connection',
  'exhausted-pool',
  'lost-writes',
  'doubled-writes',
  'stalled-worker',
] as const

/** A class of mistake of an application. Scripts depend on these codes, so a code is never renamed. */
export const SYMPTOMS = [
  ...CLIENT_SYMPTOMS,
  'dead-read',
  'lost-session',
  'unused-database',
  'not-ready',
  'rejected-write',
  'rate-limit',
  'login',
  'unknown',
] as const
export type Symptom = (typeof SYMPTOMS)[number]

/** Why an application did not pass a lab. */
export interface Diagnosis {
  /** The class of the mistake. These codes are never renamed. */
  readonly symptom: Symptom
  /** A finer code than `symptom`, which selects the cure. */
  readonly cause: string
  /** What the lab saw, as one clause. */
  readonly seen: string
  /** The write that shows it, with its answer. */
  readonly request?: string
  /** Lines of the application's output from around that moment. */
  readonly log: readonly string[]
  /** The suggested fix. */
  readonly cure: string
}

/** An error in the words of a real server or its client. */
export interface ClientError {
  /** The error's text. */
  readonly text: string
  /** The number of operations that ended with it. */
  readonly count: number
}

/** Why a suite ended before its last block, or `none` if it ran to the end. */
export type EarlyEnd = 'none' | 'time-limit' | 'interrupted'

/** Marks a result as that of a simulated computer. Its times are then virtual. */
export interface Simulation {
  /** The seed of the computer's delays. */
  readonly timing: number
  /** A digest of all datagrams, which equal runs share. Absent if the lab did not run to its end. */
  readonly hash?: string
}

/** What the search of `splitbrain chaos` ran. */
export interface SearchCoverage {
  /** The number of seeds that ran. */
  readonly seeds: number
  /** The number of faults in their runs. */
  readonly faults: number
  /** The runs of the guided search. Absent if the mode has none, or a seed failed first. */
  readonly guidedRuns?: number
  /** The command for a longer search. Set if this one passed. */
  readonly longer?: string
  /** The first run that broke a rule. A guided run takes only its cluster from the seed. `report` names a file in the suite's folder. */
  readonly finding?: { readonly seed: number; readonly rule: string; readonly report?: string }
}

export interface SuiteResult {
  /** The lab file. */
  readonly file: string
  /** The lab's title. */
  readonly title: string
  /** Names the suite in JUnit, in place of a file and a title that differ from run to run. */
  readonly testName?: string
  /** Set if the suite is no lab, but the search of `splitbrain chaos`. */
  readonly search?: SearchCoverage
  /** The mode in which the lab ran. */
  readonly mode: string
  /** Set if the lab has started other programs than ours. */
  readonly driver?: string | undefined
  /** The mode and the settings that a matrix or the command line chose, as in `dynamo r=1 w=1`. Absent if they chose nothing. */
  readonly configuration?: string
  /** The position of `configuration` in its matrix, by which `join` restores the order. */
  readonly configurationIndex?: number
  /** The settings of `configuration` that the lab replaced for some or all requests, each as `NAME=VALUE`. Absent if there are none. */
  readonly configurationChanges?: readonly string[]
  /** What the program of real servers gave as its version. Absent if it gave none. */
  readonly serverVersion?: string
  /** The number of nodes. */
  readonly nodes: number
  /** The seed of the lab's random choices. */
  readonly seed: string
  /** Settings that are not the mode's defaults. */
  readonly settings: Readonly<Record<string, string>>
  /** The one-based repetition number under `--repeat`. */
  readonly round: number
  /** The result of each block of the lab. */
  readonly cases: readonly CaseResult[]
  /** The verdicts of the final checks and of the `always` rules. */
  readonly checks: readonly CheckResult[]
  /** What the lab did that the final checks do not cover by design, each with the reason. Absent if there is nothing. */
  readonly outOfScope?: readonly string[]
  /** For a schedule file: where and how the run departs from the saved one, as lines of text. Absent if it does not. */
  readonly departure?: readonly string[]
  /** Where the lab tested less than it seems to. Absent if there is nothing. */
  readonly warnings?: readonly LabWarning[]
  /** Commands that may have done something else than their author meant. Absent if there are none. */
  readonly notes?: readonly LabNote[]
  /** Set if a warning leaves the lab without a verdict. */
  readonly strict?: true
  /** The faults that struck, and the operations that succeeded. Absent if they were not recorded, as when no cluster ran. */
  readonly exercised?: Exercised
  /** The latest verdict of each check that the lab's commands ran, on any of its clusters. */
  readonly verdicts: readonly NamedVerdict[]
  /** The verdicts on the whole history of the last cluster. Present if the lab has configurations or several modes, and a cluster ran. */
  readonly historyVerdicts?: readonly NamedVerdict[]
  /**
   * Number of operations by outcome (`info` means unknown), from the last `reset` to the end of the last block. Covers the user and the
   * load generator, but not the reads that checkers make at the end. `conflicts` is the part of `fail` that has the code `conflict`, and
   * is absent if none has.
   */
  readonly operations: { readonly ok: number; readonly fail: number; readonly info: number; readonly conflicts?: number }
  /** The most frequent error texts since the last `reset`, in that order. Those of the final reads count too. Absent if there are none. */
  readonly clientErrors?: readonly ClientError[]
  /** The figures of the comparison table, since the last `reset`. Present with `configuration` or with periods, if a cluster ran. */
  readonly figures?: RunFigures
  /** The cluster's health over time, in order. */
  readonly ribbon: readonly HealthSpan[]
  /** The outage that the users of an application saw. Absent if no write went through an application. */
  readonly outage?: UserOutage
  /** What became of the writes through an application. Absent if none was counted. */
  readonly writeCounts?: WriteCounts
  /** How often a copy of the application ended by itself. Absent without an application. */
  readonly crashes?: number
  /** Whether every `expect recovered` held; `unknown` if one was undecided or did not run. Absent if the lab has none. */
  readonly recovered?: 'yes' | 'no' | 'unknown'
  /** The cure in the lab's front matter. With `cure: auto` it is that of the first diagnosis, or empty if there is none. */
  readonly cure?: string
  /** Why an application did not pass. Absent if the lab passed, or nothing points to a mistake of an application. */
  readonly diagnoses?: readonly Diagnosis[]
  /** Set if later labs run only after this one has passed. */
  readonly prerequisite?: true
  /** The times in which the machine did not run a process of the lab. */
  readonly stalls: readonly Stall[]
  /** How lab time waited for a busy machine. Absent if the machine kept up, or the lab ran in real time. */
  readonly dilation?: Dilation
  /** Unplanned failures, in time order. */
  readonly incidents: readonly Incident[]
  /** Datagrams that the host's kernel dropped. Those addressed to paused nodes are not counted, because such losses are expected. */
  readonly hostLoss: readonly HostLoss[]
  /** Why the suite ended before its last block, or `none` if it ran to the end. */
  readonly cut: EarlyEnd
  /** Why the lab did not run in this mode, which cannot be simulated. Absent if it ran. */
  readonly skipped?: string
  /** Set if the lab could not start, because a server's program is not installed. */
  readonly lacksProgram?: true
  /** The command that repeats the run. */
  readonly reproduce: string
  /** Set if the lab ran on a simulated computer. */
  readonly simulated?: Simulation
  /** Set if the lab ran on real processes, but could run on a simulated computer. */
  readonly canBeSimulated?: true
  /** The run's folder, or null if it has none. */
  readonly folder: string | null
  /** Set in a result for sharing that has left out the words of the programs. */
  readonly omitsLogs?: true
  /** Run folders of the clusters that `reset` replaced, in order. Absent if there were none. */
  readonly earlier?: readonly string[]
  /** File name of the suite's HTML page. Present only in the `result.json` of a report folder. */
  readonly page?: string
  /** How long the lab took. */
  readonly ms: number
}

export interface RunResult {
  /** The version of Splitbrain. */
  readonly version: string
  /** The version of Node.js. */
  readonly node: string
  /** The operating system and the processor's architecture. */
  readonly platform: string
  /** The start time in ISO 8601, UTC. */
  readonly startedAt: string
  /** The factor of `--patience`. */
  readonly patience: number
  readonly suites: readonly SuiteResult[]
  /** The warnings that belong to no lab, such as an unknown tag. Absent if there are none. */
  readonly warnings?: readonly LabWarning[]
  /** Set if a warning of the run leaves it without a verdict. */
  readonly strict?: true
  /** An error message for each output file that could not be written; absent if all were. The verdicts remain valid. */
  readonly unwritten?: readonly string[]
  /** The parts of a split CI run (`--shard`) that this result covers, such as `2/5`. Absent for a complete run. */
  readonly shards?: readonly string[]
  /** One message for each part of a split CI run that was missing when the `join` command merged the parts. Absent if none was. */
  readonly missing?: readonly string[]
  /** The earlier rounds of `chaos --for` that passed, and that `suites` leaves out. Absent if there are none. */
  readonly omitted?: OmittedRounds
  /** Present if `chaos` ran actions. Of the short labs themselves, `suites` has only those that failed. */
  readonly shortLabs?: readonly ShortLabCoverage[]
  /** How long the run took. */
  readonly ms: number
}

export interface CommandProgress {
  readonly command: string
  readonly isBackground: boolean
  /** Null when the command starts. */
  readonly answer: string | null
}

/** Where a running lab is. `startMs` and `stepEndMs` are times of `performance.now()`. */
export interface LabProgress {
  /** Counts from 1. */
  readonly part: number
  readonly parts: number
  readonly title: string
  /** How long the whole lab takes if its servers start and recover at once. */
  readonly plannedMs: number
  readonly startMs: number
  /** When the running command is expected to end. */
  readonly stepEndMs: number
  /** How long the lab is expected to go on after that command. */
  readonly afterStepMs: number
}

/** Progress events emitted during a run. The final `RunResult` repeats their contents. */
export type RunEvent =
  | {
      readonly type: 'suite-start'
      readonly simulated?: Simulation
      readonly file: string
      readonly title: string
      readonly mode: string
      readonly configuration?: string
      readonly round: number
      /** Total number of suites to run. Null with `--until-fail`, where the number is not known in advance. */
      readonly of: number | null
    }
  | ({ readonly type: 'command' } & CommandProgress & Pick<SuiteResult, 'file' | 'mode' | 'configuration' | 'round'>)
  | { readonly type: 'progress'; readonly progress: LabProgress }
  | { readonly type: 'case-end'; readonly mode: string; readonly result: CaseResult }
  | { readonly type: 'suite-end'; readonly result: SuiteResult }
