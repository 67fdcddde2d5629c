/** The interfaces of a mode's simulator test: scenario, invariant checker, workload and recovery checks. */

import type { AddNote, ObservedCall, RuleStatus } from '../events/step-types.ts'
import type { HistoryEvent } from '../history/event-types.ts'
import type { EndpointId, MachineTimer, Message, OperationResult, Send } from '../protocol/machine.ts'
import type { MachineMode } from '../protocol/machine-mode.ts'
import type { FaultView, Settings } from '../protocol/mode.ts'
import type { Random } from '../protocol/random.ts'
import type { RuleWitness } from '../protocol/rule-witness.ts'
import type { FaultModel } from './fault-model.ts'
import type { HistoryCheckResult } from './invariants/history-checks.ts'
import type { InvariantChecker, SimNodeView } from './invariants/invariant-checker.ts'
import type { StepDigest } from './invariants/replay-check.ts'
import type { LastingFaultLimits, LastingFaults } from './liveness/lasting-faults.ts'
import type { WorldView } from './nemesis/fault-injector.ts'
import type { LongFaultPlan } from './nemesis/long-faults.ts'
import type { ClientRequest, ScriptedFault, SendRequest } from './nemesis/scripted-fault.ts'
import type { TimedFaultPlan } from './nemesis/timed-faults.ts'
import type { ReadBackPlan } from './runner/read-backs.ts'
import type { RefusalLog } from './runner/refusal-log.ts'
import type { Scenario, ScenarioChanges } from './runner/scenario.ts'
import type { SeedScope } from './runner/seed-scope.ts'
import type { SimClock } from './world/clock.ts'
import type { SimEndpoint } from './world/endpoint.ts'
import type { World, WorldObserver } from './world/world.ts'

export type { ClientRequest }

/** Generates client requests and checks their results. Each client has one operation in flight at a time. */
export interface Workload {
  next(client: EndpointId, random: Random): ClientRequest
  /** Returns a request of another run without what this run has not produced, such as a context that no result has carried. */
  adapt?(request: ClientRequest): ClientRequest
  /** Returns why this test cannot judge a request that the user typed into the debugger, or null if it can. */
  whyNotJudged?(request: ClientRequest, client: EndpointId): string | null
  onRequest?(client: EndpointId, request: ClientRequest, nowUs: number): void
  /** Throws Violation if no correct store could have returned this result. */
  onResult(client: EndpointId, result: OperationResult, request: ClientRequest): void
}

/** The operations that a test can perform on its cluster after all faults have ended. */
export interface RecoveryPhase {
  readonly nowUs: number
  /** The running clients that existed when the faults ended. */
  readonly oldClients: readonly EndpointId[]
  isBusy(client: EndpointId): boolean
  /** Makes a client end its operation with an unknown outcome. */
  giveUp(client: EndpointId): void
  nodeViews(): readonly SimNodeView[]
  advance(us: number): void
  /** Runs until no client is waiting and the invariant checker reports that the cluster has settled. Throws Violation after `withinUs`. */
  settle(withinUs: number, when: string): void
  /** Runs one request, by default from a new client. Throws Violation if it does not succeed. */
  mustSucceed(request: ClientRequest, client?: EndpointId): OperationResult
  /** Like `mustSucceed`, but returns a failed result instead of throwing. */
  tryRequest(request: ClientRequest, timeoutUs: number, client?: EndpointId): OperationResult
  /** Blocks these directed links until `heal`. */
  cut(links: readonly (readonly [from: EndpointId, to: EndpointId])[]): void
  heal(): void
  /** Ends all faults, except these, which are injected if they are not active. */
  endFaults(lasting: LastingFaults | null): void
  faultView(): FaultView
}

/** How a test demands progress from a quorum while the other nodes keep their faults. */
export interface ProgressCheck extends LastingFaultLimits {
  /** Runs while the faults last. It demands nothing if the protocol promises nothing under them. */
  check(phase: RecoveryPhase, faults: LastingFaults): void
}

/** What a directed scenario controls, in place of the random faults and requests. */
export interface DirectedPhase {
  readonly world: World
  readonly send: SendRequest
  /** Returns a client's process, which is started if it is new. */
  client(id: EndpointId): SimEndpoint
  /** Ends the operation that a crashed client had in flight, with an unknown outcome. */
  abandon(id: EndpointId): void
  /** Tells a saved run of a fault that the scenario injects or undoes. */
  noteFault(kind: 'fault' | 'undone', text: string): void
}

/** Access to the running simulation, for a test that wraps the protocol's state machines to observe them. */
export interface RunAccess {
  readonly bug: string
  readonly history: readonly HistoryEvent[]
  now(): number
  clockOf(id: EndpointId): SimClock
  /** Adds a line to the run's trace. Null if the trace will not be shown. */
  readonly addRow: ((text: string) => void) | null
  /** Whether the steps are worded for the outcomes of a schedule file, and not for a reader. */
  readonly isForFile?: boolean | undefined
  /** Reports a call of a user's handler, and then each of its log lines and events. Undefined if no steps are described. */
  readonly onHandler: ((call: ObservedCall, id: EndpointId) => AddNote) | undefined
  /** Reports that the test has taken the timeout from a client's operation, so that a schedule can repeat that. */
  onDeadlineRemoved(client: EndpointId): void
  readonly onFiltered?: WorldObserver['onFiltered']
  /** The records that a node or helper would recover from its disk now. */
  readLog(id: EndpointId): readonly Uint8Array[]
}

/** What described steps show of a process. */
export interface ProcessViews {
  /** Returns the process's state, or what is on its disk if it is down. */
  stateOf(process: SimEndpoint): unknown
  timersOf(process: SimEndpoint): readonly MachineTimer[]
  /** Returns the messages that the process's last turn made. A held one waits until the disk has synced. */
  outgoingOf(process: SimEndpoint): readonly OutgoingMessage[]
}

export interface OutgoingMessage extends Send {
  readonly isHeld: boolean
}

/** The simulator test for one seed. It is stateful, so it can run only once. It supplies the views if its simulation `showsSteps`. */
export interface SimTest extends Partial<ProcessViews> {
  readonly scenario: Scenario
  readonly description: string
  readonly checker: InvariantChecker
  readonly workload: Workload
  /** Default: `ASYNCHRONOUS`. */
  readonly faultModel?: FaultModel
  /** Number of operations that must succeed under faults, or the run proves too little. */
  readonly minOkOps: number
  /** The fault phase is extended while fewer than this many operations have succeeded. Default: `minOkOps`. */
  readonly wantedOkOps?: number
  /** Whether the idle clients begin their requests in the same millisecond. It may change during the run. */
  readonly sendsTogether?: boolean
  /** Lets the test wrap the mode's state machines, and returns the wrapped mode to run. Called once, before the run. */
  instrument?(mode: MachineMode, run: RunAccess): MachineMode
  /** Returns the error to report in place of the one that ended the run. */
  explainError?(error: unknown): unknown
  /** Draws an administrative request from the cluster's current state (`SimEndpoint.inspect`). Returns null if none applies now. */
  drawAdminRequest?(random: Random, cluster: WorldView): ClientRequest | null
  /** The mode's own scripted faults that this seed enables. */
  readonly scriptedFaults?: readonly ScriptedFault[]
  /** If set, this runs as the fault phase. */
  readonly direct?: ((phase: DirectedPhase) => void) | undefined
  /** Evaluates the rules that can be evaluated at any time, without changing the run. */
  evaluateRules?(hasRecovered: boolean): RuleStatus[]
  /** Returns what the rule of this name rests on, if it is broken now and the test can tell. */
  witnessOf?(rule: string): RuleWitness | null
  /** Words the operation of a client's request, or the answer in a reply. Undefined for any other message. */
  wordMessage?(message: Message): string | undefined
  /** Throws Violation if the run so far breaks a rule that `checkRecovery` would judge, and that holds for every prefix of a correct run. */
  checkSafety?(): void
  /** Called after the step `Scenario.exploredAfter`. */
  beginSearchedSteps?(): void
  /** Returns the faults that replace all others in this seed, or null. */
  drawTimedFaults?(): TimedFaultPlan | null
  /** Returns the read-backs that accompany the load of this seed, or null. */
  drawReadBacks?(): ReadBackPlan | null
  /** Called when the short faults are over. Returns the long ones that follow, or null. */
  drawLongFaults?(): LongFaultPlan | null
  /** What the run has left untested, given how long its longest fault lasted. That is null if it had no random faults. */
  scopeOf?(longestFaultUs: number | null): SeedScope
  /**
   * What the checks, rules and assertions had to judge. Call it at the end of a run without a violation. Absent in a core mode,
   * whose invariants judge every step.
   */
  evidence?(): SeedScope
  /** If absent, no fault outlasts the fault phase. */
  readonly progress?: ProgressCheck | undefined
  /** Takes the timeout from a client's operation. Absent if the mode's clients always keep theirs. */
  removeDeadline?(client: EndpointId): void
  /** Called at the moment at which the fault phase ends. */
  onFaultsEnd?(): void
  /** Why a run without a violation proves nothing. Null if it does. */
  readonly whyUndecided?: string | null
  /** The steps so far, if the code may be nondeterministic. A seed may then run twice, and the steps must be equal. */
  readonly stepDigests?: readonly StepDigest[] | undefined
  /** The limits of the simulator that the code has met. A refusal replaces whatever else ended the run. */
  readonly refusals?: RefusalLog
  /** Runs the final checks, and throws Violation if one fails. */
  checkRecovery(phase: RecoveryPhase): void
  /** Runs the history checkers. Returns null if all verdicts are valid. */
  checkHistory(history: readonly HistoryEvent[]): HistoryCheckResult | null
}

/**
 * Creates the test for a seed. It is not told which bug is injected, so that every variant of the protocol meets the same faults. `given`
 * has the user's values of the mode's `simSettings`.
 */
export type SimTestFactory = (mode: MachineMode, seed: number, changes: ScenarioChanges, given?: Settings) => SimTest

export const FRESH_CLIENT: EndpointId = 'c90'
