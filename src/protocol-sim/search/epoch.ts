/** One epoch of the guided search: an archive of snapshots within one scope, and the runs that continue them. Its end frees all its memory. */

import type { Random } from '../../protocol/random.ts'
import type { Recovery } from '../../sim/world/world.ts'
import { DISK } from '../../user-protocol/interned/state.ts'
import { RunRules } from '../engine/run-rules.ts'
import { copyCluster } from '../engine/snapshots.ts'
import { serversWorld } from '../engine/state-rules.ts'
import type { ClusterState, Packet, Process } from '../engine/types.ts'
import { progressLimits } from '../progress-limits.ts'
import { Archive, type Family, type Snapshot } from './archive.ts'
import { continueRun, disturb } from './continuation.ts'
import { Features } from './features.ts'
import { completeOperation, recover } from './recovery.ts'
import { risksOf } from './risks.ts'
import { findSteadyFields } from './routine-fields.ts'
import { copyRunState, GuidedRun } from './run.ts'
import type { Scope } from './scope.ts'
import { Summaries } from './summaries.ts'
import { Walk } from './walk.ts'

/** The cost of each kind of work, in memoised steps. */
const WORK = { run: 40, miss: 10, visit: 0.1, stateRule: 5, runRule: 50, features: 5 }
/** Estimates of the heap size of a snapshot for each process, of a step that leads to one, and of an entry of a cache or of the archive. */
const BYTES = { snapshotPerProcess: 200, step: 150, entry: 100 }
/** The share of the work that recovery phases may take. */
const RECOVERY_SHARE = 0.15
/** The shares of the runs that begin with a new cluster, and of the recoveries in which only a quorum is up. */
const NEW_RUN_SHARE = 0.1
const QUORUM_SHARE = 0.3
/** The share of the epochs whose features compare all of the disk, also what changes in an idle cluster, as a blockchain does. */
const WHOLE_DISK_SHARE = 0.5

export interface Outcome {
  /** The state at the end of the run. */
  readonly cluster: ClusterState
  /** The rule that the run seems to violate, which makes it a candidate. */
  readonly suspect: string | null
  /** The recovery phase in which the cluster seems stuck. */
  readonly recovery?: Recovery
}

export class Epoch {
  readonly run: GuidedRun
  readonly archive: Archive
  runs = 0
  recoveries = 0
  readonly #random: Random
  readonly #root: Snapshot
  readonly #rules: RunRules
  readonly #summaries: Summaries
  readonly #features: Features
  readonly #walk: Walk
  #stepsWithFeatures = 0
  #recoveryWork = 0
  #snapshotBytes = 0
  /** The newest snapshot of the current run. */
  #snapshot: Snapshot
  /** The actor that made the last step with features, and `Features.stage` after that step. */
  #process = 0
  #stage = 0

  constructor(scope: Scope, random: Random) {
    const run = new GuidedRun(scope)
    this.run = run
    this.archive = new Archive(random)
    this.#random = random
    this.#root = { state: copyRunState(run.state), process: 0 }
    this.#snapshot = this.#root
    this.#rules = new RunRules(scope.engine)
    completeOperation(run, 'write', random)
    this.#summaries = new Summaries(scope.engine, findSteadyFields(run, random.chance(WHOLE_DISK_SHARE)))
    this.#walk = new Walk(run, this.#summaries, random, disturb)
    this.#features = new Features(this.#walk, { isOpen: (family) => this.archive.isOpen(family), add: this.#addFeature })
  }

  get work(): number {
    const { cache, turns, rules } = this.run.engine
    const handlers = turns.calls + WORK.miss * cache.misses + WORK.visit * cache.table.visits
    const checks = WORK.stateRule * rules.evaluations + WORK.runRule * this.#rules.evaluations
    return handlers + checks + WORK.run * this.runs + WORK.features * this.#stepsWithFeatures
  }

  /** An estimate of the memory that the epoch holds. A measurement would make the search depend on the garbage collector. */
  get bytes(): number {
    const { cache, rules } = this.run.engine
    const entries = this.archive.size + rules.evaluations + this.#rules.evaluations
    return cache.bytes + this.#summaries.bytes + this.#snapshotBytes + BYTES.entry * entries
  }

  /** Makes one more run. */
  next(): Outcome {
    const { run } = this
    const chosen = this.archive.choose()
    this.#snapshot = chosen === undefined || this.#random.chance(NEW_RUN_SHARE) ? this.#root : chosen.snapshot
    run.restore(this.#snapshot.state)
    this.#stage = this.#features.stage
    run.onStep = this.#onStep
    // The first run has no faults, so that the archive has a working cluster even if that takes long to form.
    if (this.runs++ === 0) completeOperation(run, 'write', this.#random)
    else continueRun(this.#walk, this.#snapshot.process, chosen?.family)
    run.onStep = null
    const suspect = this.#judge()
    const mayRecover = suspect === null && this.#recoveryWork <= RECOVERY_SHARE * this.work
    return mayRecover ? this.#recover() : { cluster: run.state.cluster, suspect }
  }

  readonly #onStep = (before: Readonly<Process>, packet: Packet | null): void => {
    const { engine, scope } = this.run
    const after = engine.process(before.index)
    const { answered } = this.run.state
    for (const { input } of engine.turns.sent)
      if (input.name === '$reply') this.run.state.answered |= this.#summaries.operationsIn(input.content.get('id') ?? null)
    const isActor = before.index < scope.actors.length
    const hasChanged = isActor && (this.#differs(before, after) || before.isUp !== after.isUp || before.lie !== after.lie)
    if (hasChanged) this.#walk.noteChange(before.index)
    else if (packet === null || before.invocation === after.invocation) return
    // A step with a write in flight is only the first half of a power cut.
    if (this.run.isOver || after.writes.length > 0) return
    if (isActor) this.#process = before.index
    if (before.state.items[DISK] !== after.state.items[DISK] || this.run.state.answered !== answered) this.#reportRisks()
    if (this.run.state.operations > scope.maxOperations) return
    this.#stepsWithFeatures++
    if (hasChanged) this.#features.reportStep(before, packet)
    if (before.invocation !== after.invocation) this.#features.reportCopies(0)
    if (this.#features.stage !== this.#stage) this.#features.reportState()
    this.#stage = this.#features.stage
  }

  /** These features are few, and need long runs. So they depend neither on the stage nor on the scope's limit of operations. */
  #reportRisks(): void {
    for (const hash of risksOf(this.#walk).hashes) this.#addFeature('risk', hash)
  }

  readonly #addFeature = (family: Family, feature: number): void =>
    this.archive.add(family, feature, this.run.state.cost, this.#takeSnapshot)

  readonly #takeSnapshot = (): Snapshot => {
    const { state } = this.run
    const steps = state.cluster.stepCount - this.#snapshot.state.cluster.stepCount
    if (steps > 0) {
      this.#snapshot = { state: copyRunState(state), process: this.#process }
      this.#snapshotBytes += BYTES.snapshotPerProcess * state.cluster.processes.length + BYTES.step * steps
    }
    return this.#snapshot
  }

  #differs(before: Readonly<Process>, after: Readonly<Process>): boolean {
    return before.state !== after.state && this.#summaries.of(before).digest !== this.#summaries.of(after).digest
  }

  /** A guarantee may assume that all servers are up, as they are when the simulator judges it. */
  #judge(): string | null {
    if (this.#rules.judge() === null) return null
    for (const server of this.run.scope.servers) this.run.restart(server)
    return this.#rules.judge()
  }

  #recover(): Outcome {
    const { run, work } = this
    const cluster = copyCluster(run.state.cluster)
    const recovery = this.#drawRecovery()
    const down = (recovery.down ?? []).map((id) => run.engine.indexOf(id))
    const unmet = recover(run, this.#rules, down, this.#random)
    const suspect = this.#judge()
    this.recoveries++
    this.#recoveryWork += this.work - work
    if (suspect !== null) return { cluster: run.state.cluster, suspect }
    return { cluster, suspect: unmet, ...(unmet !== null && { recovery }) }
  }

  /** If the protocol guarantees progress with a quorum, some recoveries leave the other nodes down. */
  #drawRecovery(): Recovery {
    const { engine, scope } = this.run
    const { program, nodes } = engine.setup
    const { progress } = program.definition
    if (progress === undefined || !scope.faults.crash || !this.#random.chance(QUORUM_SHARE)) return { does: 'recover' }
    const size = progressLimits(progress, scope.faults, serversWorld(engine)).quorumSize(nodes.length)
    const trusted = nodes.filter((_, node) => !engine.process(node).hasLied && engine.process(node).wipedIncarnation === 0)
    const quorum = this.#random.shuffle(trusted).slice(0, size)
    const down = nodes.filter((id) => !quorum.includes(id))
    return quorum.length < size || down.length === 0 ? { does: 'recover' } : { does: 'recover', quorum, down }
  }
}
