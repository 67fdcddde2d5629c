/** Describes a step and the state after it by features: hashes that leave out the names of nodes and the values of counters. */

import { DISK } from '../../user-protocol/interned/state.ts'
import { mixHash } from '../../util/mix-hash.ts'
import type { Packet, Process } from '../engine/types.ts'
import type { Family } from './archive.ts'
import { copiesOfWrites } from './copies.ts'
import type { LeaderProbe } from './leader-probe.ts'
import type { Memberships } from './memberships.ts'
import { dataFields, durableFields, Projection, progressFields } from './projections.ts'
import type { GuidedRun } from './run.ts'
import type { Summaries } from './summaries.ts'
import type { Walk } from './walk.ts'

/** Runs are told apart by their numbers of wipes and of crashes, up to these. Each epoch draws its limit for the crashes. */
const MAX_WIPES = 2
const MAX_CRASHES = [0, 0, 1, 2]
/** The families that describe the whole cluster. */
const STATE_FAMILIES = ['disk', 'data'] as const

export interface FeatureSink {
  isOpen(family: Family): boolean
  add(family: Family, feature: number): void
}

export class Features {
  readonly #run: GuidedRun
  readonly #summaries: Summaries
  readonly #leaderProbe: LeaderProbe
  readonly #memberships: Memberships
  readonly #sink: FeatureSink
  readonly #maxCrashes: number
  readonly #projections: Readonly<Record<'disk' | 'data' | 'progress', Projection>>
  /** For each actor, the others of its role. */
  readonly #peers: readonly (readonly number[])[]

  constructor({ run, summaries, leaderProbe, memberships, random }: Walk, sink: FeatureSink) {
    const { actors } = run.scope
    this.#run = run
    this.#summaries = summaries
    this.#leaderProbe = leaderProbe
    this.#memberships = memberships
    this.#sink = sink
    this.#maxCrashes = random.pick(MAX_CRASHES)
    this.#projections = {
      disk: new Projection(summaries, durableFields),
      data: new Projection(summaries, dataFields),
      progress: new Projection(summaries, progressFields),
    }
    this.#peers = actors.map((actor) => actors.filter((other) => other !== actor && summaries.fields[other] === summaries.fields[actor]))
  }

  /** A hash of how far the run has come. It is part of every feature, since the shortest way to a state has no write that could be lost. */
  get stage(): number {
    const { crashes, wipes, lostDisks, hasWritten } = this.#run.state
    const disks = 2 * Math.min(MAX_WIPES, wipes) + Math.sign(lostDisks.nodes.length)
    return mixHash(disks, 2 * Math.min(this.#maxCrashes, crashes) + Number(hasWritten))
  }

  /** Reports the features of a step that changed an actor, and those of the state that it may have changed. */
  reportStep(before: Readonly<Process>, packet: Packet | null): void {
    const { engine } = this.#run
    const after = engine.process(before.index)
    const was = this.#summaries.of(before)
    const is = this.#summaries.of(after)
    const cause = packet?.input.nameHash ?? 0
    const step = this.#kindOfStep(before, after, packet)
    const situations = engine.rules.situations()
    this.#add('step', step)
    if (situations !== 0) this.#add('situation', mixHash(situations, cause))
    this.#reportOutput(after, cause)
    for (const family of STATE_FAMILIES) {
      if (!this.#sink.isOpen(family)) continue
      const hasNewPhase = family !== 'data' && was.phase !== is.phase
      if (hasNewPhase || this.#projections[family].compare(before, after) !== 0) this.#reportCluster(family)
    }
    if (was.phase !== is.phase || was.onDisk !== is.onDisk) this.reportCopies(was.onDisk & ~is.onDisk)
    if (packet !== null && before.state.items[DISK] !== after.state.items[DISK] && this.#isFromLostDisk(packet)) this.#add('lostDisk', step)
    this.#reportLostDisks()
  }

  /** Reports the features of the whole cluster, which are all new in a new stage. */
  reportState(): void {
    for (const family of STATE_FAMILIES) this.#reportCluster(family)
    this.#reportLostDisks()
  }

  /** Reports where the writes are, and with which configurations. `removed` is the set of those that the step took from a disk. */
  reportCopies(removed: number): void {
    const writes = copiesOfWrites(this.#run, this.#summaries)
    for (const { write, kind, missingAt } of writes) {
      const isMissingAtLeader = missingAt.some((node) => this.#leaderProbe.serves(node))
      const status = mixHash(kind, Number(isMissingAtLeader) + 2 * Math.sign(removed & write))
      this.#add('copies', mixHash(status, missingAt.length))
    }
    const configurations = this.#memberships.hash()
    if (configurations !== 0) this.#add('membership', mixHash(configurations, Number(writes[0]?.isAcknowledged)))
  }

  #add(family: Family, feature: number): void {
    this.#sink.add(family, mixHash(feature, this.stage))
  }

  /** Hashes the path through the handler, the phases, the way in which each field changed, and whether the sender has since restarted. */
  #kindOfStep(before: Readonly<Process>, after: Readonly<Process>, packet: Packet | null): number {
    const { engine } = this.#run
    const phases = mixHash(this.#summaries.phaseOf(before), this.#summaries.phaseOf(after))
    const isStale = packet !== null && packet.incarnation < engine.process(packet.input.from).incarnation
    return mixHash(mixHash(engine.turns.pathHash, phases), this.#projections.progress.compare(before, after) + Number(isStale))
  }

  /** Reports an event or a reply, with how many peers have the same data and how the others differ. Such a step cannot be taken back. */
  #reportOutput(process: Readonly<Process>, cause: number): void {
    const { engine } = this.#run
    const { lastEvent, nowUs } = engine.cluster
    const event = lastEvent?.atUs === nowUs && lastEvent.isDistinct ? lastEvent.event.get('type') : undefined
    if (event === undefined && !engine.turns.sent.some(({ input }) => input.name === '$reply')) return
    let equal = 0
    let differences = 0
    for (const peer of this.#peers[process.index] ?? []) {
      const relation = this.#projections.data.compare(process, engine.process(peer))
      if (relation === 0) equal++
      else differences |= 1 << relation
    }
    this.#add('output', mixHash(mixHash(engine.cache.table.hashOf(event), cause), mixHash(differences, equal)))
  }

  /** Hashes how each process relates to its peers. Sums do not depend on the order, so a renaming of the nodes gives the same hash. */
  #reportCluster(family: (typeof STATE_FAMILIES)[number]): void {
    const { engine, scope } = this.#run
    const projection = this.#projections[family]
    let sum = 0
    for (const actor of scope.actors) {
      const process = engine.process(actor)
      let relations = 0
      for (const peer of this.#peers[actor] ?? []) relations = (relations + projection.compare(process, engine.process(peer))) | 0
      sum = (sum + mixHash(relations, family === 'data' ? 0 : this.#summaries.phaseOf(process))) | 0
    }
    this.#add(family, sum)
  }

  /** Reports the held messages that have outlived their sender's disk, and would still change another. */
  #reportLostDisks(): void {
    const run = this.#run
    if (run.state.wipes === 0) return
    for (const packet of run.state.network.held) {
      if (!this.#isFromLostDisk(packet) || run.preview(packet)?.patches.some(({ part }) => part === DISK) !== true) continue
      const phases = run.scope.servers.reduce((sum, server) => (sum + this.#summaries.phaseOf(run.engine.process(server))) | 0, 0)
      this.#add('lostDisk', mixHash(packet.input.nameHash, phases))
    }
  }

  /** A message counts only once another wipe is allowed. */
  #isFromLostDisk({ input, incarnation }: Packet): boolean {
    return incarnation <= this.#run.engine.process(input.from).wipedIncarnation && this.#run.mayWipe(input.from)
  }
}
