/** The rounds of a plan, in order. It gives each its seed and its extra fault, and writes their labs a batch at a time. */
import { availableParallelism } from 'node:os'
import { optionsFromSettings } from '../../lab/run/options-from-settings.ts'
import { formatDuration, formatRoughDuration } from '../../util/units.ts'
import { type ChaosPlan, type Print, withChoices } from '../plan.ts'
import { extraFaultMsOf } from './hunt.ts'
import { type RoundSpec, roundAsGiven } from './round.ts'
import { writeRounds } from './round-files.ts'
import { plannedRoundMs, withNeededSettings } from './round-lab.ts'
import { type ProtocolTimeouts, timeoutFaultMs } from './timeout-fault-length.ts'

/** In a hunt, each job gets this many simulated rounds at a time, so that it seldom waits for the others. */
const SIMULATED_ROUNDS_PER_JOB = 4

export class RoundSeries {
  /** How many rounds run at once. */
  readonly concurrency: number
  /** Null unless the system is a user's protocol. */
  readonly timeouts: ProtocolTimeouts | null
  readonly #plan: ChaosPlan
  #written = 0

  /** Finds the timeouts of a user's protocol first, and tells the user how long they make a round. Throws UsageError for an invalid round. */
  static async prepare(plan: ChaosPlan, print: Print): Promise<RoundSeries> {
    const { spec } = plan
    const round = plan.rounds === 0 ? null : roundAsGiven(spec)
    if (round?.limits.profile.isUserProtocol !== true) return new RoundSeries(plan, null)
    const { findTimeouts } = await import('./protocol-timeouts.ts')
    const series = new RoundSeries(plan, await findTimeouts(optionsFromSettings(spec.mode, withNeededSettings(spec))))
    const first = series.specOf(spec.seed)
    const extraFaultMs = first.choices?.extraFaultMs
    if (!plan.isSimulated && extraFaultMs !== undefined && round.holdMs === undefined) {
      const least = formatRoughDuration(plannedRoundMs(first) / 1000)
      print([
        `Each round ends with a fault of ${formatDuration(extraFaultMs)}, for the protocol's timeouts. A round takes at least ${least}.`,
      ])
    }
    return series
  }

  private constructor(plan: ChaosPlan, timeouts: ProtocolTimeouts | null) {
    this.#plan = plan
    this.timeouts = timeouts
    // Real clusters would delay each other's timers.
    const wanted = plan.concurrency ?? (plan.isSimulated ? availableParallelism() : 1)
    this.concurrency = Math.max(1, Math.min(plan.rounds, wanted))
  }

  get hasMore(): boolean {
    return this.#written < this.#plan.rounds
  }

  specOf(seed: number): RoundSpec {
    const spec = { ...this.#plan.spec, seed }
    const extraFaultMs = spec.choices?.extraFaultMs ?? this.#extraFaultMs(seed - this.#plan.spec.seed)
    return extraFaultMs === undefined ? spec : withChoices(spec, { extraFaultMs })
  }

  /** Writes the labs of the next rounds, and returns their paths. Only a hunt has more than one batch. */
  writeBatch(): string[] {
    const { spec, rounds, hunt, isSimulated, baseDir } = this.#plan
    const batchSize = hunt === null ? rounds : this.concurrency * (isSimulated ? SIMULATED_ROUNDS_PER_JOB : 1)
    const length = Math.min(batchSize, rounds - this.#written)
    const specs = Array.from({ length }, (_, index) => this.specOf(spec.seed + this.#written + index))
    this.#written += length
    return writeRounds(specs, baseDir)
  }

  /** `index` counts the rounds from 0. */
  #extraFaultMs(index: number): number | undefined {
    const { spec, hunt, isSimulated } = this.#plan
    if (this.timeouts !== null) return timeoutFaultMs(roundAsGiven(spec), this.timeouts, { index, hasTime: hunt !== null || isSimulated })
    return hunt === null ? undefined : extraFaultMsOf(roundAsGiven(spec), index)
  }
}
