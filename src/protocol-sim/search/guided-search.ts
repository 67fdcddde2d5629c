/** The guided search of a protocol with plain state: a series of epochs on the fast engine, whose candidates the simulator confirms. */

import { type Random, seededRandom } from '../../protocol/random.ts'
import { mergeRemarks, remarksOf } from '../../sim/runner/seed-remarks.ts'
import { ScheduleRun } from '../../sim/schedule/schedule-run.ts'
import { confirm } from '../../sim/search/confirmation.ts'
import { type Finding, type GuidedSearch, type SearchCounts, simulatorWork } from '../../sim/search/search-types.ts'
import type { SimulatedMode } from '../../sim/simulation.ts'
import type { Recovery } from '../../sim/world/world.ts'
import { ProtocolMistake } from '../../user-protocol/protocol-errors.ts'
import type { Program } from '../../user-protocol/resolved-definition.ts'
import { choicesOf } from '../engine/records.ts'
import { Epoch, type Outcome } from './epoch.ts'
import { drawScope } from './scope.ts'

/** The work of the shortest epochs. Every second epoch is twice as long, every fourth four times, and so on, since no length suits all bugs. */
const EPOCH_WORK = 100_000
const MAX_EPOCH_BYTES = 120 * 1024 * 1024
/** The work of one call of `next` at most. */
const BATCH_WORK = 20_000
/**
 * After a refused candidate, further ones for its rule in that epoch are replayed only within this share of the work. The final operations
 * of the simulator depend on the epoch's seed. If they repair the damage of one candidate, they mostly repair that of the next.
 */
const REFUSAL_SHARE = 0.1
/** The share of the work for replays of runs that seem correct. They test the engine, and get the real recovery phase. */
const SAMPLE_SHARE = 0.04
/** The share of those replays in which some faults outlast the run. */
const LASTING_SHARE = 0.3

export class ProtocolSearch implements GuidedSearch {
  readonly #mode: SimulatedMode
  readonly #program: Program
  readonly #bug: string
  readonly #random: Random
  readonly #counts: SearchCounts
  /** The work of the replays that found nothing, by the suspected rule, or null for none. */
  readonly #replays = new Map<string | null, number>()
  readonly #refusedInEpoch = new Set<string>()
  #epoch: Epoch | null = null
  #epochs = 0
  /** The totals of the epoch that are already in the counts. */
  #counted: Readonly<Record<string, number>> = {}

  constructor(mode: SimulatedMode, program: Program, bug: string, seed: number, counts: SearchCounts) {
    this.#mode = mode
    this.#program = program
    this.#bug = bug
    this.#random = seededRandom(`${seed}/guided`)
    this.#counts = counts
  }

  next(): Finding | null {
    try {
      return this.#continueEpoch()
    } catch (error) {
      if (!(error instanceof ProtocolMistake)) throw error
      // The workload or the configuration has thrown. No schedule can show that, so the work of the epoch goes to seeds, which can.
      this.#epoch = null
      this.#counts.mistake ??= error.message
      this.#counts.guidedWork += EPOCH_WORK
      return null
    }
  }

  #continueEpoch(): Finding | null {
    const epoch = this.#epoch ?? this.#beginEpoch()
    const restoreBuiltIns = this.#program.file?.watchBuiltIns()
    let outcome: Outcome | null
    try {
      outcome = this.#runBatch(epoch)
    } finally {
      restoreBuiltIns?.()
      this.#count(epoch)
    }
    const lengthFactor = this.#epochs & -this.#epochs
    this.#epoch = epoch.work < EPOCH_WORK * lengthFactor && epoch.bytes < MAX_EPOCH_BYTES ? epoch : null
    return outcome === null ? null : this.#replay(epoch, outcome)
  }

  #beginEpoch(): Epoch {
    this.#epochs++
    this.#counted = {}
    this.#refusedInEpoch.clear()
    return new Epoch(drawScope(this.#mode, this.#program, this.#bug, this.#random), this.#random)
  }

  /** Returns the first run that the simulator should replay. */
  #runBatch(epoch: Epoch): Outcome | null {
    const lastWork = epoch.work + BATCH_WORK
    do {
      const outcome = epoch.next()
      const { suspect } = outcome
      if (suspect !== null && !this.#refusedInEpoch.has(suspect)) return outcome
      if ((this.#replays.get(suspect) ?? 0) < (suspect === null ? SAMPLE_SHARE : REFUSAL_SHARE) * this.#counts.guidedWork) return outcome
      if (suspect !== null) this.#counts.skipped++
    } while (epoch.work < lastWork && epoch.bytes < MAX_EPOCH_BYTES)
    return null
  }

  /** Adds what the epoch has done since the last call. */
  #count({ run, runs, recoveries, archive, work }: Epoch): void {
    const { operations, succeeded } = run.totals
    const totals = {
      runs,
      recoveries,
      features: archive.size,
      steps: run.engine.turns.ofNodes,
      operations,
      succeeded,
      guidedWork: Math.round(work),
    }
    for (const name of Object.keys(totals) as (keyof typeof totals)[]) this.#counts[name] += totals[name] - (this.#counted[name] ?? 0)
    this.#counted = totals
  }

  #replay(epoch: Epoch, { cluster, suspect, recovery }: Outcome): Finding | null {
    const { start, engine } = epoch.run.scope
    const { seed, changes = {} } = start
    const run = new ScheduleRun(start)
    const hasLastingFaults = suspect === null && this.#random.chance(LASTING_SHARE)
    const drawRecovery = (): Recovery => ({ does: 'recover', ...(hasLastingFaults && run.run.drawLastingFaults(this.#random)) })
    const { violation, refusal } = confirm(run, choicesOf(cluster, engine.setup.ids), () => recovery ?? drawRecovery())
    const cost = simulatorWork(run.world.stats)
    this.#counts.steps += run.world.stats.steps
    this.#counts.replayWork += cost
    this.#counts.replayed++
    if (violation !== null) return { violation, seed, schedule: { seed, changes, choices: run.choices } }
    if (run.refusal !== null) {
      this.#counts.remarks = mergeRemarks(this.#counts.remarks, remarksOf({ seed, refusal: run.refusal }))
      this.#counts.undecided.push(seed)
    }
    this.#replays.set(suspect, (this.#replays.get(suspect) ?? 0) + cost)
    if (suspect !== null) {
      this.#counts.refused++
      this.#refusedInEpoch.add(suspect)
    }
    if (refusal !== null) this.#counts.diverged++
    return null
  }
}
