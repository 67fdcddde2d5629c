/** Simulates a user's protocol. After the faults it must serve again (unless `recovers: false`) and satisfy its `atEnd` rules and guarantees. */

import type { RuleStatus } from '../events/step-types.ts'
import type { HistoryEvent } from '../history/event-types.ts'
import { assert } from '../protocol/assert.ts'
import type { EndpointId, MachineTimer, Message } from '../protocol/machine.ts'
import type { MachineMode } from '../protocol/machine-mode.ts'
import type { RuleWitness } from '../protocol/rule-witness.ts'
import { reached } from '../protocol/situations.ts'
import { MS } from '../protocol/time.ts'
import type { FaultModel } from '../sim/fault-model.ts'
import type { HistoryCheckResult } from '../sim/invariants/history-checks.ts'
import { type InvariantChecker, Stall, Violation } from '../sim/invariants/invariant-checker.ts'
import type { LongFaultPlan } from '../sim/nemesis/long-faults.ts'
import type { ScriptedFault } from '../sim/nemesis/scripted-fault.ts'
import type { TimedFaultPlan } from '../sim/nemesis/timed-faults.ts'
import type { ReadBackPlan } from '../sim/runner/read-backs.ts'
import type { RefusalLog } from '../sim/runner/refusal-log.ts'
import { defaultSettings, isTimedSeed, type ScenarioChanges } from '../sim/runner/scenario.ts'
import { mergeScopes, type SeedScope } from '../sim/runner/seed-scope.ts'
import type { DirectedPhase, OutgoingMessage, ProgressCheck, RecoveryPhase, RunAccess, SimTest } from '../sim/sim-test.ts'
import { FRESH_CLIENT } from '../sim/sim-test.ts'
import { type SimResult, simulate } from '../sim/simulate.ts'
import type { SimOverrides, Simulation } from '../sim/simulation.ts'
import type { SimEndpoint } from '../sim/world/endpoint.ts'
import { FAULT_FREE_NETWORK } from '../sim/world/network.ts'
import { ownCopy } from '../user-protocol/frozen-data.ts'
import { evaluateGuarantee, type GuaranteePart } from '../user-protocol/guarantees.ts'
import { programOf } from '../user-protocol/mode.ts'
import { isLimit, outsideVariable, ProtocolMistake } from '../user-protocol/protocol-errors.ts'
import { hasObjectRole, ownInstance, type Program, takesRequests } from '../user-protocol/resolved-definition.ts'
import { evidenceOfRun } from '../user-protocol/rule-evidence.ts'
import { witnessOfRule } from '../user-protocol/rule-witness.ts'
import { firstBrokenRule } from '../user-protocol/rules-and-workload.ts'
import { fromWire } from '../user-protocol/wire-messages.ts'
import { messageOf } from '../util/error-message.ts'
import { plural } from '../util/plural.ts'
import { calmScenario } from './calm-scenario.ts'
import { configureSeed } from './configuration.ts'
import { runScenario, type ScriptFailure } from './directed-script.ts'
import { NodeRequests } from './each-node.ts'
import { FinalOperations } from './final-operations.ts'
import { type FinalPhase, FinalRequests, POLL_US } from './final-requests.ts'
import { checkHistory, hasCheck, uncheckedOperations } from './history-rules.ts'
import { type ControlRun, lastsWithoutFaults } from './lasting-refusals.ts'
import { drawLiarFaults } from './liars.ts'
import { drawLongFaults, outlastsAllTimers } from './long-fault-plan.ts'
import { ObservedCluster, situationsOf, validVerdictSituation } from './observed-cluster.ts'
import { mayWait, recoveryUs } from './operation-rules.ts'
import { progressLimits } from './progress-limits.ts'
import { drawAbsence, withManyKeys } from './rare-writes.ts'
import { drawFailoverFaults, drawReadBacks, hasReadBackSeeds, hasReadBacks, withStaleMessages } from './read-back-plan.ts'
import { type IdleTimes, NEVER_IDLE, RecoveryWait, type WaitLimits } from './recovery-wait.ts'
import { evaluateRules } from './rule-statuses.ts'
import {
  allowedFaults,
  type CustomScenario,
  DEFAULT_LONGEST_FAULT_US,
  drawScenario,
  faultModelOf,
  findLargerSize,
  LONGEST_SHORT_PHASE_US,
  longestFaultUs,
} from './scenario.ts'
import { drawScriptedFaults } from './scripted-faults.ts'
import { ProtocolSearch } from './search/guided-search.ts'
import { ProtocolShrinkEngine } from './shrinking/shrink-engine.ts'
import { drawTimedFaults } from './timed-fault-plan.ts'
import { answeredUnsentOperations } from './unsent-operations.ts'
import { CustomWorkload } from './workload.ts'

/**
 * The fault phase is extended until this many operations have succeeded, so that protocols with long timeouts are also tested under faults.
 */
const WANTED_OK_OPS = 3
const ANSWERS_AT_ALL = 'answers'
/** The mean time between two faults of a control run. It is so long that none occurs. */
const NO_FAULTS_US = 1e15

/** For each mode, the answers of `#askControl`. */
const controlAnswers = new WeakMap<MachineMode, Map<string, readonly unknown[]>>()

export function simulationOf(mode: MachineMode, overrides: SimOverrides = {}): Simulation {
  const program = programOf(mode)
  assert(program !== undefined, "the mode is a user's protocol")
  return {
    situations: situationsOf(program),
    showsSteps: true,
    hasCalmSeeds: overrides.scenario === undefined,
    hasIdleRecovery: true,
    hasReadBackSeeds: overrides.scenario === undefined && hasReadBackSeeds(program),
    hasRareWriteSeeds: overrides.scenario === undefined && Object.values(program.operations).some(({ readOnly }) => readOnly !== true),
    largerSize: findLargerSize(mode, program, overrides),
    rulesOf: ({ clients }) => ({
      always: [],
      atEnd:
        program.definition.recovers === false || clients.length === 0
          ? []
          : ['recovers', ...(program.definition.progress ? ['progress'] : [])],
      history: program.checks,
    }),
    scenarios: Object.keys(program.definition.scenarios ?? {}),
    expectedRules: new Map(Object.entries(program.bugs).map(([name, { caughtBy }]) => [name, caughtBy])),
    // The rules, the workload and the scenarios of a seed share one instance of the protocol. Each machine makes its own.
    drawTest: (simulated, seed, changes) => new CustomSimTest(simulated, ownInstance(program, 'rules'), seed, changes, overrides, null),
    ...(!hasObjectRole(program.definition) && {
      createGuidedSearch: (simulated, bug, seed, counts) => new ProtocolSearch(simulated, program, bug, seed, counts),
      createShrinkEngine: (simulated, bug, schedule) => new ProtocolShrinkEngine(simulated, program, bug, schedule),
    }),
  }
}

/** Returns the processes of a run of a user's protocol. */
export function clusterOf(test: SimTest): ObservedCluster {
  assert(test instanceof CustomSimTest, "the test is that of a user's protocol")
  return test.cluster
}

function adviceOnAnswering({ client, definition }: Program): string {
  if (client === definition.client) return 'Send the client the message that it waits for'
  if (!hasObjectRole(definition)) return 'Answer each operation with me.ok(op, value)'
  return 'Check that the promises returned by create() and request() resolve. No message is delivered until create() has finished'
}

class CustomSimTest implements SimTest {
  readonly scenario: CustomScenario
  readonly checker: InvariantChecker
  readonly workload: CustomWorkload
  readonly scriptedFaults: readonly ScriptedFault[]
  readonly direct: SimTest['direct']
  /** No operation has to succeed under faults. A protocol that never answers is caught by `#requireAnswersWithoutFaults` instead. */
  readonly minOkOps = 0
  readonly wantedOkOps = WANTED_OK_OPS
  readonly #mode: MachineMode
  readonly #program: Program
  readonly #cluster: ObservedCluster
  readonly #finalOperations: FinalOperations
  /** Set if this run has no faults, and only answers a question of another run. */
  readonly #control: ControlRun | null
  readonly #restoreBuiltIns: (() => string | null) | undefined
  readonly #waitLimits: WaitLimits
  readonly #playsOneScenario: boolean
  #run: RunAccess | null = null
  #hasReadBacks = false
  #hasLongFaults = false
  #faultsEndedUs = 0
  /** Whether the built-in checks have found the history valid. */
  #hasPassedChecks = false
  /** A violated guarantee or a failure to recover. It is reported after the history check, since a wrong answer is often the cause. */
  #deferred: Violation | null = null
  /** Why the final operations did not succeed. */
  #stalled: string | null = null
  /** A quorum's failure to serve. A failure with all nodes is reported in its place, since that is the simpler one. */
  #noProgress: Violation | null = null
  /** How the directed scenario failed under a deliberate bug. A broken rule is reported in its place, since it explains more. */
  #scriptFailure: ScriptFailure | null = null

  constructor(
    mode: MachineMode,
    program: Program,
    seed: number,
    changes: ScenarioChanges,
    overrides: SimOverrides,
    control: ControlRun | null,
  ) {
    const isControl = control !== null
    this.#mode = mode
    this.#program = program
    this.#control = control
    this.#playsOneScenario = overrides.scenario !== undefined
    this.#restoreBuiltIns = isControl ? undefined : program.file?.watchBuiltIns()
    const user = {
      ...overrides,
      nodes: changes.nodes?.length ?? overrides.nodes,
      settings: changes.settings ?? overrides.settings,
      scenario: changes.directed ?? overrides.scenario,
    }
    const plain = { size: user.nodes, settings: defaultSettings(mode) }
    try {
      const drawn = drawScenario(mode, program, seed, isControl ? plain : configureSeed(mode, program, seed, user))
      const isCalm = changes.calm === true && drawn.directed === undefined
      const keyed = changes.rareWrites === true && drawn.directed === undefined ? withManyKeys(drawn) : drawn
      const usual = hasReadBacks(program, drawn) ? withStaleMessages(program, drawn) : keyed
      this.scenario = { ...(isCalm ? calmScenario(program, drawn) : usual), ...changes, calm: isCalm }
      this.scriptedFaults = isControl
        ? []
        : [...drawScriptedFaults(this.scenario, allowedFaults(program)), ...drawLiarFaults(program, this.scenario)]
      this.direct = this.scenario.directed === undefined ? undefined : (phase) => this.#runScenario(phase)
    } catch (error) {
      // Throw the protocol's mistake when the run begins, so that it is reported as this seed's violation.
      this.scenario = drawScenario(mode, program, seed, plain)
      this.scriptedFaults = []
      this.direct = () => {
        throw error
      }
    }
    this.workload = new CustomWorkload(program, this.scenario, () => this.#run?.now() ?? 0)
    this.#cluster = new ObservedCluster(mode, program, this.scenario, (client, result) => this.workload.onEnded(client, result))
    this.#cluster.refusalsAreMistakes = overrides.refusalsAreMistakes === true
    this.checker = this.#cluster.checker
    this.#waitLimits = {
      baseUs: recoveryUs(program),
      idleTimes: () => this.#idleTimes(),
      steps: () => this.#cluster.steps,
      extraFaultUs: () => this.#cluster.time.extraFaultUs,
    }
    this.#finalOperations = new FinalOperations(program, this.workload, this.#cluster, this.scenario, this.#waitLimits)
  }

  get description(): string {
    const { nodes, clients, preset, directed, settings } = this.scenario
    const changed = this.#mode.settings.flatMap(({ name, defaultValue }) =>
      settings[name] === defaultValue ? [] : [`${name}=${settings[name]}`],
    )
    return [
      plural(nodes.length, 'node'),
      directed === undefined ? `${plural(clients.length, 'client')}, ${preset}` : `scenario ${directed}`,
      ...(this.sendsTogether ? ['equal clocks'] : []),
      ...(this.#hasReadBacks ? ['read-backs'] : []),
      ...(this.#hasLongFaults ? ['then a long fault'] : []),
      ...(changed.length === 0 ? [] : [`with the settings ${changed.join(', ')}`]),
    ].join(', ')
  }

  /** Only code that reads a clock can tell that two requests share a millisecond. Other code keeps the more varied random times. */
  get sendsTogether(): boolean {
    return this.scenario.clockSpreadMs === 0 && this.#cluster.time.hasReadClock
  }

  get faultModel(): FaultModel {
    return faultModelOf(this.#program, this.scenario)
  }

  instrument(mode: MachineMode, run: RunAccess): MachineMode {
    this.#run = run
    return this.#cluster.instrument(mode, run)
  }

  explainError(thrown: unknown): unknown {
    this.#cluster.abort()
    const error = this.#builtInMistake() ?? thrown
    if (isLimit(error)) this.refusals.first ??= { why: messageOf(error), caught: false }
    return error instanceof ProtocolMistake ? new Violation('mistake', error.message) : error
  }

  stateOf({ id }: SimEndpoint): unknown {
    return this.#cluster.stateOf(id)
  }

  outgoingOf({ id }: SimEndpoint): readonly OutgoingMessage[] {
    return this.#cluster.outgoingOf(id)
  }

  timersOf({ id }: SimEndpoint): readonly MachineTimer[] {
    return this.#cluster.timersOf(id)
  }

  evaluateRules(hasRecovered: boolean): RuleStatus[] {
    const rules = evaluateRules(this.#program, this.#cluster, this.workload.entries, hasRecovered)
    // A violation of the history or of safety is reported in place of a failure to recover, which must still not count as a success.
    return this.#stalled === null ? rules : [...rules, { name: 'recovers', kind: 'atEnd', status: 'violated', why: this.#stalled }]
  }

  wordMessage(message: Message): string | undefined {
    const decoded = fromWire(message)
    return decoded === null ? undefined : this.#cluster.words.message(decoded)
  }

  witnessOf(rule: string): RuleWitness | null {
    return witnessOfRule(this.#program.definition, rule, { ...this.#cluster.toRun(this.workload.entries), world: this.#cluster.world })
  }

  checkSafety(): void {
    const violation = this.#brokenGuarantee('safety')
    if (violation !== null) throw violation
  }

  get progress(): ProgressCheck | undefined {
    const { progress } = this.#program.definition
    if (progress === undefined || this.#control !== null || this.scenario.clients.length === 0) return undefined
    const limits = progressLimits(progress, allowedFaults(this.#program), this.#cluster.world)
    const check: ProgressCheck['check'] = (phase, faults) => {
      // An edited schedule may name a quorum that the protocol cannot rely on.
      const { isUp } = phase.faultView()
      const counted = faults.quorum.filter((id) => isUp(id) && limits.isTrusted?.(id))
      if (counted.length < limits.quorumSize(this.scenario.nodes.length)) return
      if (this.scenario.idleRecovery !== 'only') this.#noProgress = this.#finalOperations.checkProgress(phase, faults)
      else this.#requireStuckRequest(phase, 'progress')
    }
    return { ...limits, check }
  }

  get whyUndecided(): string | null {
    return this.#scriptFailure === null ? null : `the scenario ends early: ${this.#scriptFailure.error.message}`
  }

  get stepDigests(): SimTest['stepDigests'] {
    return this.#control === null ? this.#cluster.stepDigests : undefined
  }

  get refusals(): RefusalLog {
    return this.#cluster.refusals
  }

  get cluster(): ObservedCluster {
    return this.#cluster
  }

  beginSearchedSteps(): void {
    if (this.scenario.sendsToSelf === true) this.#cluster.sendToSelf()
  }

  drawTimedFaults(): TimedFaultPlan | null {
    const { calm, seed } = this.scenario
    return calm === true && isTimedSeed(seed) ? drawTimedFaults(this.#program, this.scenario, this.#cluster.time) : null
  }

  drawReadBacks(): ReadBackPlan | null {
    this.#hasReadBacks = this.#control === null && hasReadBacks(this.#program, this.scenario)
    return this.#hasReadBacks ? drawReadBacks(this.#program, this.scenario, this.workload) : null
  }

  drawLongFaults(): LongFaultPlan | null {
    if (this.#control !== null) return null
    // The timed faults of a calm seed may have been long already.
    if (outlastsAllTimers(this.#program) && this.scenario.calm !== true) this.#cluster.time.requireTimers()
    const plan = this.#planLongFaults()
    this.#hasLongFaults = plan !== null
    return plan
  }

  #planLongFaults(): LongFaultPlan | null {
    const { seed, rareWrites } = this.scenario
    if (this.#hasReadBacks) return drawFailoverFaults(this.#program, this.scenario, this.#cluster)
    if (rareWrites === true) return drawAbsence(this.#program, seed, this.#cluster)
    return drawLongFaults(this.#program, seed, this.#cluster)
  }

  scopeOf(longestFaultUs: number | null): SeedScope {
    const { notServed, notSent } = this.#finalOperations
    const { recovers } = this.#program.definition
    const { crash, pause, partition } = allowedFaults(this.#program)
    const timersNotOutlasted = this.#cluster.time.timers(hasObjectRole(this.#program.definition))
    return mergeScopes([
      longestFaultUs !== null && (crash || pause || partition)
        ? { longestFaultMs: Math.floor(longestFaultUs / MS), timersNotOutlasted }
        : {},
      {
        notChecked: uncheckedOperations(this.#program, this.workload.entries),
        notServed: [...notServed]
          .filter(([f]) => !mayWait(this.#program, f))
          .map(([f, { code, key }]) => ({
            f,
            seeds: 1,
            firstSeed: this.scenario.seed,
            ...(code !== undefined && { code }),
            ...(key !== undefined && { key }),
          })),
      },
      notSent !== null && typeof recovers === 'object' && Array.isArray(recovers.mustAnswer) ? { notSent } : {},
    ])
  }

  /** That the requests end, as `recovers` and `progress` demand, says nothing about their results. */
  evidence(): SeedScope {
    if (this.#control !== null) return {}
    const program = this.#program
    const { entries } = this.workload
    const succeeded = new Set(entries.filter(({ outcome }) => outcome === 'ok').map(({ f }) => f))
    const rules = evidenceOfRun(program, this.#cluster.world, this.#cluster.toRun(entries))
    const isChecked = this.#hasPassedChecks && [...succeeded].some((f) => hasCheck(program, f))
    const hasJudged = this.#cluster.hasAsserted || isChecked || rules.some((rule) => rule.hasJudged)
    const unknownEvents = rules.flatMap(({ name, unknownEvents: types }) => types.map((type) => ({ rule: name, type })))
    const found = { hasJudged, ...(unknownEvents.length > 0 && { unknownEvents }) }
    // One scenario need not use every rule and operation.
    if (this.#playsOneScenario) return found
    return {
      ...found,
      rulesNotJudged: rules.filter((rule) => !rule.hasJudged).map(({ name }) => name),
      neverSucceeded: this.#withoutSuccess(succeeded),
    }
  }

  #withoutSuccess(succeeded: ReadonlySet<string>): readonly string[] {
    const program = this.#program
    const { nodes } = this.scenario
    const others = takesRequests(program, nodes.length) ? Object.keys(program.operations).filter((f) => !succeeded.has(f)) : []
    if (others.length === 0 || program.definition.workload === undefined) return others
    const answered = this.#askControl('unsent operations', (requests, phase) => answeredUnsentOperations(program, nodes, requests, phase))
    return others.filter((f) => !answered.includes(f))
  }

  removeDeadline(client: EndpointId): void {
    this.#cluster.removeDeadline(client)
  }

  onFaultsEnd(): void {
    this.#faultsEndedUs = this.#run?.now() ?? 0
    this.#finalOperations.onFaultsEnd()
  }

  checkRecovery(phase: RecoveryPhase): void {
    if (this.#control !== null) {
      this.#control.script(new FinalRequests(this.#program, this.workload, this.scenario.seed, this.#waitLimits), phase)
      return
    }
    const { idleRecovery, stuckRequest } = this.scenario
    if (stuckRequest !== undefined) {
      this.#requireStuckRequest(phase, 'recovers')
      return
    }
    const unmetWhenIdle = idleRecovery === undefined ? undefined : this.#awaitEndRules(phase)
    if (idleRecovery === 'only') {
      this.#deferred = unmetWhenIdle ?? null
      return
    }
    const awaitEndRules = (): Violation | null => {
      const unmet = unmetWhenIdle === null ? null : this.#awaitEndRules(phase)
      return unmet !== null && unmet.invariant === unmetWhenIdle?.invariant ? unmetWhenIdle : unmet
    }
    const stalled = this.scenario.clients.length === 0 ? null : this.#finalOperations.check(phase)
    this.#stalled = stalled
    // If no operation ever succeeded, check the `atEnd` rules first: a broken rule explains more than a report of missing answers.
    const unmet = stalled !== null && !this.#hasSucceeded ? awaitEndRules() : null
    if (unmet !== null) throw this.#brokenGuarantee('safety') ?? unmet
    if (this.scenario.clients.length > 0 && !this.#hasSucceeded) this.#requireAnswersWithoutFaults()
    const stall = stalled === null ? awaitEndRules() : (this.#brokenGuarantee('liveness') ?? new Stall('recovers', stalled))
    this.#deferred = this.#brokenGuarantee('safety') ?? stall ?? this.#checkEachOperation(phase) ?? this.#noProgress
  }

  #requireStuckRequest(phase: RecoveryPhase, rule: string): void {
    const { stuckRequest } = this.scenario
    if (stuckRequest?.rule === rule && this.#finalOperations.staysStuck(phase, stuckRequest)) throw new Stall(rule, stuckRequest.why)
  }

  #checkEachOperation(phase: RecoveryPhase): Violation | null {
    const { seed, clients } = this.scenario
    const runControl = (control: ControlRun): boolean => this.#runControl(control).verdict === 'valid'
    const setup = [this.#run?.bug, this.#controlChanges, this.#cluster.refusalsAreMistakes]
    const run = { seed, clients, setup, requests: this.workload.entries.length, lengthUs: phase.nowUs, runControl }
    this.#stalled =
      clients.length === 0 ? null : this.#finalOperations.checkEach(phase, (refusal) => lastsWithoutFaults(this.#mode, refusal, run))
    this.#stalled ??= this.#checkEachNode(phase)
    return this.#stalled === null ? null : new Stall('recovers', this.#stalled)
  }

  /** A node that has lost its disk, or that lies, need not serve. */
  #checkEachNode(phase: RecoveryPhase): string | null {
    const { nodes, clients, livenessRules, wipes } = this.scenario
    const hasLiars = this.#cluster.world.all().some(({ hasLied }) => hasLied)
    if (livenessRules < 5 || clients.length === 0 || wipes !== 0 || hasLiars || nodes.length < 2) return null
    const [wanted = 0] = this.#askControl('answering nodes', (requests, control) => [
      NodeRequests.of(this.#program, requests, control)?.countAnswering(nodes) ?? 0,
    ])
    return wanted < 2 ? null : this.#finalOperations.checkEachNode(phase, nodes, wanted)
  }

  /** Returns what the script yields in a run without faults. Its seed is fixed, so that the answer holds for all seeds with this cluster. */
  #askControl<T>(question: string, ask: (requests: FinalRequests, phase: FinalPhase) => Iterable<T>): readonly T[] {
    const { nodes, settings, livenessRules } = this.scenario
    const changes = { nodes, settings, livenessRules, network: FAULT_FREE_NETWORK, faultEveryUs: NO_FAULTS_US }
    const answers = controlAnswers.getOrInsertComputed(this.#mode, () => new Map())
    return answers.getOrInsertComputed(JSON.stringify([question, this.#run?.bug, nodes, settings]), () => {
      const found: T[] = []
      const script: ControlRun['script'] = (requests, phase) => {
        for (const item of ask(requests, phase)) found.push(item)
      }
      this.#runControl({ hasLoad: false, script }, 1, changes)
      return found
    }) as readonly T[]
  }

  /** A timer that is too long for any fault to matter, such as the expiry of a cache, does not count. */
  #idleTimes(): IdleTimes {
    if (this.scenario.livenessRules === 1) return NEVER_IDLE
    const { time } = this.#cluster
    const faultsUs = this.#faultsEndedUs > LONGEST_SHORT_PHASE_US ? this.#faultsEndedUs : 0
    const limitUs = Math.max(DEFAULT_LONGEST_FAULT_US, longestFaultUs(this.#program))
    const timerUs = Math.max(0, ...time.longTimersUs(Math.max(limitUs, 2 * faultsUs)))
    return { timerUs, faultsUs, clockUs: time.hasReadClock ? limitUs : 0 }
  }

  checkHistory(history: readonly HistoryEvent[]): HistoryCheckResult | null {
    if (this.#control !== null) return null
    const result = checkHistory(this.#program, history, this.workload.entries)
    this.#hasPassedChecks = result === null
    const failure = this.#builtInMistake() ?? this.#deferred
    if (failure !== null) throw failure
    if (this.#scriptFailure?.isAssertion === true && result?.verdict.verdict !== 'invalid') throw this.#scriptFailure.error
    return result
  }

  /** Undoes the run's changes to built-in objects, so that they reach no other seed, and returns the mistake if there were any. */
  #builtInMistake(): ProtocolMistake | null {
    const name = this.#restoreBuiltIns?.() ?? null
    return name === null ? null : outsideVariable(name)
  }

  #runScenario(phase: DirectedPhase): void {
    const { directed = '', seed } = this.scenario
    const scenario = this.#program.definition.scenarios?.[directed]
    assert(scenario !== undefined, 'the protocol has the scenario')
    const hasBug = this.#run?.bug !== 'none'
    const context = { program: this.#program, phase, cluster: this.#cluster, history: this.workload.entries, seed, hasBug }
    this.#scriptFailure = runScenario(directed, scenario, context)
    this.checkSafety()
  }

  /** Returns the first guarantee whose part is violated. The verdict `unknown` passes, since faults may leave nothing to check. */
  #brokenGuarantee(part: GuaranteePart): Violation | null {
    for (const [name, guarantee] of Object.entries(this.#program.definition.guarantees ?? {})) {
      const judgement = guarantee[part] && evaluateGuarantee(name, guarantee, part, this.#cluster.toRun(ownCopy(this.workload.entries)))
      if (judgement?.verdict === 'invalid') return new (part === 'liveness' ? Stall : Violation)(name, judgement.why)
      if (judgement?.verdict === 'valid') reached(validVerdictSituation(name, part))
    }
    return null
  }

  get #hasSucceeded(): boolean {
    return this.workload.entries.some(({ outcome }) => outcome === 'ok')
  }

  get #controlChanges(): Partial<CustomScenario> {
    const { nodes, settings, livenessRules, clockSpreadMs, keys } = this.scenario
    return { nodes, settings, livenessRules, clockSpreadMs, keys, network: FAULT_FREE_NETWORK, faultEveryUs: NO_FAULTS_US }
  }

  #runControl(control: ControlRun, seed = this.scenario.seed, changes = this.#controlChanges): SimResult {
    const { refusalsAreMistakes } = this.#cluster
    const drawTest: Simulation['drawTest'] = (mode) =>
      new CustomSimTest(mode, this.#program, seed, changes, { refusalsAreMistakes }, control)
    return simulate({
      mode: { ...this.#mode, situations: [], simulation: { drawTest } },
      seed,
      bug: this.#run?.bug ?? 'none',
      skipsFaultPhase: !control.hasLoad,
      rowsOnDemand: true,
    })
  }

  #requireAnswersWithoutFaults(): void {
    const script: ControlRun['script'] = (requests, phase) => {
      const silence = requests.retry(phase, () => requests.draw(FRESH_CLIENT), { acceptsRefusal: false })
      if (silence === null) return
      const why = `no operation succeeded in ${silence.waited}, even without faults. ${adviceOnAnswering(this.#program)}`
      throw new Violation(ANSWERS_AT_ALL, why)
    }
    const { violation, refusal = null } = this.#runControl({ hasLoad: false, script })
    this.refusals.first ??= refusal
    this.refusals.stopIfRefused()
    if (violation !== undefined) throw new Violation(violation.invariant, violation.why)
  }

  #awaitEndRules(phase: RecoveryPhase): Violation | null {
    const wait = new RecoveryWait(phase, this.#waitLimits)
    for (;;) {
      const rule = firstBrokenRule(this.#program.definition.atEnd, this.#cluster.world)
      const broken = rule === null ? this.#brokenGuarantee('liveness') : new Violation(rule.name, rule.why)
      if (broken === null) return null
      if (wait.isOver) return new Stall(broken.invariant, `${wait.text} after the last fault: ${broken.message}`)
      phase.advance(wait.pollUs(POLL_US))
    }
  }
}
