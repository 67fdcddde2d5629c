/** The operations from which the passes of the strategy are built. No result depends on how many replays run at once. */
import { isMachineMode } from '../../../protocol/machine-mode.ts'
import { hasRoles } from '../printing/node-names.ts'
import type { Recording } from '../recording/recording.ts'
import { type Conditions, type FailedReplay, hasFailed, type Replayer } from '../replayer.ts'
import type { Script } from '../script.ts'
import { isSameViolation, type Violation } from '../violation.ts'
import type { Edits } from './reducing-edits.ts'

/** A script that was seen to fail. */
export interface Failing {
  readonly script: Script
  /** The replays that failed. The first ran the lab exactly as it is written, and its violation is the one that counts from now on. */
  readonly replays: readonly [FailedReplay, ...FailedReplay[]]
}

export interface SearchOptions {
  readonly recording: Recording
  readonly replayer: Replayer
  /** How many replays run at once. */
  readonly jobs: number
  /** The time limit of the whole shrinking. */
  readonly limitMs: number
  /** The folder for the run folders of replays. */
  readonly baseDir: string
  readonly signal: AbortSignal
  /** Receives each script that the search goes on with. */
  onAccepted(failing: Failing): void
}

interface Candidate {
  readonly script: Script
  /** The script must fail under each of them. */
  readonly conditions: readonly Conditions[]
}

/** An edit is kept if the script still fails under this many conditions, or under as many as before. */
const CONFIRMATIONS = 2

export class Search {
  readonly recording: Recording
  readonly replayer: Replayer
  readonly signal: AbortSignal
  readonly jobs: number
  readonly limitMs: number
  readonly baseDir: string
  /** Whether replays use the simulated computer. */
  readonly isSimulated: boolean
  /** The conditions under all of which a lab should fail. */
  readonly conditions: readonly Conditions[]
  readonly #options: SearchOptions

  constructor(options: SearchOptions) {
    this.#options = options
    this.recording = options.recording
    this.replayer = options.replayer
    this.signal = options.signal
    this.jobs = options.jobs
    this.limitMs = options.limitMs
    this.baseDir = options.baseDir
    this.isSimulated = isMachineMode(options.recording.mode)
    this.conditions = this.isSimulated
      ? simulatedConditions(options.recording)
      : [1, 2, 3].map((timing) => ({ isSimulated: false, timing }))
  }

  /** Returns the first script that shows one of the violations under one of the timings. */
  async repeat(scripts: readonly Script[], timings: readonly number[], sought: readonly Violation[]): Promise<Failing | null> {
    const { isSimulated } = this
    const candidates = timings.flatMap((timing) => scripts.map((script) => ({ script, conditions: [{ isSimulated, timing }] })))
    const found = await this.#firstFailing(candidates, sought)
    if (found === null) return null
    const [first] = found.failing.replays
    const others = this.conditionsFrom(first.conditions).slice(1, CONFIRMATIONS + 1)
    const confirmed = await this.#failedReplays(found.failing.script, others, this.soughtAfter(first))
    return this.accept({ script: found.failing.script, replays: [first, ...confirmed.slice(0, CONFIRMATIONS - 1)] })
  }

  /** Tries each edit once, and keeps those after which the script still fails. */
  async sweep(start: Failing, editsOf: Edits): Promise<Failing> {
    let best = start
    for (let from = 0; ;) {
      const found = await this.#firstLike(best, editsOf(best.script).slice(from))
      if (found === null) return best
      best = this.accept(found.failing)
      // The new list lacks the edit that was made, so its position now holds the next one.
      from += found.position
    }
  }

  /** Returns the first of the scripts that fails as `current` does, or else `current`. */
  async replaceBy(current: Failing, scripts: readonly Script[]): Promise<Failing> {
    const found = await this.#firstLike(current, scripts)
    return found === null ? current : this.accept(found.failing)
  }

  /** Replays a script under all conditions. Returns null unless it fails as it is written, and under `least` conditions in all. */
  async score(script: Script, { replays: [plain] }: Failing, least: number): Promise<Failing | null> {
    const { jobs } = this
    const conditions = this.conditionsFrom(plain.conditions)
    const failed: FailedReplay[] = []
    for (let from = 0; from < conditions.length; from += jobs) {
      failed.push(...(await this.#failedReplays(script, conditions.slice(from, from + jobs), this.soughtAfter(plain))))
      const untried = Math.max(0, conditions.length - from - jobs)
      // Every real run is one of the lab as it is written.
      const failsAsWritten = !this.isSimulated || failed[0]?.conditions === plain.conditions
      const isSame = failed[0] === undefined || isSameViolation(plain.violation, failed[0].violation)
      if (failed.length + untried < least || !failsAsWritten || !isSame || this.signal.aborted) return null
    }
    const [first, ...others] = failed
    return first === undefined ? null : { script, replays: [first, ...others] }
  }

  /** Under another timing, one bug may show as another violation of the original run. The lab then fails all the same. */
  soughtAfter({ violation }: FailedReplay): Violation[] {
    return [violation, ...this.recording.violations]
  }

  isRobust({ replays }: Failing): boolean {
    return replays.length === this.conditions.length
  }

  accept(failing: Failing): Failing {
    this.#options.onAccepted(failing)
    return failing
  }

  /** Returns the search's conditions, with `plain` in place of the first. A timing is not used twice. */
  conditionsFrom(plain: Conditions): Conditions[] {
    const [first, ...others] = this.conditions
    return [plain, ...others.map((other) => (other.timing === plain.timing ? { ...other, timing: first?.timing ?? 1 } : other))]
  }

  #firstLike({ replays }: Failing, scripts: readonly Script[]): Promise<{ failing: Failing; position: number } | null> {
    const conditions = replays.slice(0, CONFIRMATIONS).map((replay) => replay.conditions)
    const candidates = scripts.map((script) => ({ script, conditions }))
    return this.#firstFailing(candidates, [replays[0].violation])
  }

  async #firstFailing(
    candidates: readonly Candidate[],
    sought: readonly Violation[],
  ): Promise<{ failing: Failing; position: number } | null> {
    const { jobs } = this
    for (let from = 0; from < candidates.length && !this.signal.aborted; from += jobs) {
      const batch = candidates.slice(from, from + jobs)
      // If jobs are idle, they run the confirmations ahead. The replayer remembers the results.
      const ahead = Math.floor(jobs / batch.length)
      await Promise.all(batch.map(({ script, conditions }) => this.#failedReplays(script, conditions.slice(0, ahead), sought)))
      for (const [at, { script, conditions }] of batch.entries()) {
        const [first] = await this.#failedReplays(script, conditions.slice(0, 1), sought)
        if (first === undefined) continue
        const others = await this.#failedReplays(script, conditions.slice(1), this.soughtAfter(first))
        if (others.length === conditions.length - 1) return { failing: { script, replays: [first, ...others] }, position: from + at }
      }
    }
    return null
  }

  async #failedReplays(script: Script, conditions: readonly Conditions[], sought: readonly Violation[]): Promise<FailedReplay[]> {
    const replays = await Promise.all(conditions.map((one) => this.replayer.replay(script, one, sought, this.signal)))
    return replays.filter(hasFailed)
  }
}

/** Pauses after each command imitate a real computer. Another seed elects another leader, which only a script with roles can follow. */
function simulatedConditions({ mode }: Recording): Conditions[] {
  const reseeded = (seedOffset: number): Partial<Conditions> => (hasRoles(mode) ? { seedOffset } : {})
  const variations = [{}, { lagMs: 10, ...reseeded(1) }, {}, { lagMs: 40 }, reseeded(2)]
  return variations.map((variation, at) => ({ isSimulated: true, timing: at + 1, ...variation }))
}
