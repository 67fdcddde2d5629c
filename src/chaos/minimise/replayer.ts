/** Runs candidate labs, on the simulated computer or on real processes, and remembers what each run showed. */

import { isFinalRead } from '../../history/final-reads.ts'
import { exitOfSuite } from '../../report/exit-codes.ts'
import type { CaseResult, SuiteResult } from '../../report/result.ts'
import { UsageError } from '../../util/usage-error.ts'
import { labText } from './printing/lab-text.ts'
import type { Recording } from './recording/recording.ts'
import type { Script } from './script.ts'
import { isLogged, isSameViolation, LINEARIZABLE, type Violation, violationsOf } from './violation.ts'

/** The conditions of one replay. With only a timing, the lab runs exactly as it is written. */
export interface Conditions {
  readonly isSimulated: boolean
  /** The seed of the simulated computer's delays. On real processes, it only tells one run of a lab from another. */
  readonly timing: number
  /** Is added to the lab's seed. */
  readonly seedOffset?: number
  /** Follows each command, as the lab's own work does on a real computer. */
  readonly lagMs?: number
  readonly withoutBug?: boolean
}

export interface Replay {
  readonly conditions: Conditions
  /** Null if the script makes no lab, or the run was stopped. */
  readonly result: SuiteResult | null
  /** The violation that was sought, if the lab showed it. */
  readonly violation: Violation | null
}

export type FailedReplay = Replay & { readonly result: SuiteResult; readonly violation: Violation }

/** Runs the text of a lab, and returns null if it was stopped. Throws UsageError if the text is no valid lab. */
export type LabRunner = (text: string, timing: number | null, signal: AbortSignal) => Promise<SuiteResult | null>

/** What became of the replays so far. */
export interface ReplayTally {
  started: number
  /** The replays in which all steps ran. */
  whole: number
  /** Why the first other lab was refused, or stopped at one of its steps. */
  firstProblem: string | null
  /** Why a cluster did not start, with the end of its log. */
  startFailure: string | null
}

const BUG_SETTINGS = ['bug', 'bug-on']

export class Replayer {
  readonly tally: ReplayTally = { started: 0, whole: 0, firstProblem: null, startFailure: null }
  readonly #recording: Recording
  readonly #run: LabRunner
  readonly #results = new Map<string, Promise<SuiteResult | null>>()
  readonly #cannotStart = new AbortController()

  constructor(recording: Recording, run: LabRunner) {
    this.#recording = recording
    this.#run = run
  }

  /** Aborts when a cluster has not started twice in a row. Such a replay says nothing about its script, so the work must end. */
  get cannotStart(): AbortSignal {
    return this.#cannotStart.signal
  }

  /** `sought` are the violations that count. */
  async replay(script: Script, conditions: Conditions, sought: readonly Violation[], signal: AbortSignal): Promise<Replay> {
    const text = labText(underConditions(script, conditions), this.#recording, { lagMs: conditions.lagMs })
    const result = text === null ? null : await this.#resultOf(text, conditions, signal)
    if (result === null) return { conditions, result, violation: null }
    // A crash may fail a step, such as the restart in which it happens. Its fatal line shows that it is the same crash.
    const isWhole = result.cases.every(hasRunWhole)
    const shown = violationsOf(result).filter((found) => isLogged(found) || (isWhole && isShownBy(script, found)))
    const [violation = null] = sought.flatMap((one) => shown.filter((found) => isSameViolation(one, found)))
    return { conditions, result, violation }
  }

  /** Runs a lab that is no script once, on real processes. */
  play(text: string, signal: AbortSignal): Promise<SuiteResult | null> {
    return this.#runOnce(text, null, signal)
  }

  async #resultOf(text: string, { isSimulated, timing }: Conditions, signal: AbortSignal): Promise<SuiteResult | null> {
    const key = JSON.stringify([isSimulated, timing, text])
    if (!this.#results.has(key) && !signal.aborted) this.#results.set(key, this.#runOnce(text, isSimulated ? timing : null, signal))
    const result = (await this.#results.get(key)) ?? null
    // A replay that the time limit has stopped may be tried again.
    if (result === null && signal.aborted) this.#results.delete(key)
    return result
  }

  async #runOnce(text: string, timing: number | null, signal: AbortSignal): Promise<SuiteResult | null> {
    this.tally.started++
    try {
      let result = await this.#run(text, timing, signal)
      // Another program may have taken a port for a moment.
      if (whyNotStarted(result) !== null) result = await this.#run(text, timing, signal)
      const startFailure = whyNotStarted(result)
      if (startFailure !== null) {
        this.tally.startFailure ??= startFailure
        this.#cannotStart.abort()
        return null
      }
      if (result !== null) this.#count(result)
      return result
    } catch (error) {
      if (!(error instanceof UsageError)) throw error
      this.tally.firstProblem ??= error.message
      return null
    }
  }

  #count({ cases }: SuiteResult): void {
    const stopped = cases.find((block) => !hasRunWhole(block))
    if (stopped === undefined) this.tally.whole++
    else this.tally.firstProblem ??= `${stopped.commands[stopped.failedIndex ?? -1]?.command ?? stopped.heading}: ${stopped.why}`
  }
}

export function hasFailed(replay: Replay): replay is FailedReplay {
  return replay.violation !== null
}

export function exitCodeOf({ result }: Replay): number | null {
  return result === null ? null : exitOfSuite(result)
}

function underConditions(script: Script, { seedOffset = 0, withoutBug = false }: Conditions): Script {
  const seeded = { ...script.settings, seed: String(Number(script.settings.seed) + seedOffset) }
  const settings = Object.entries(seeded).filter(([name]) => !(withoutBug && BUG_SETTINGS.includes(name)))
  return { ...script, settings: Object.fromEntries(settings) }
}

function whyNotStarted(result: SuiteResult | null): string | null {
  const [block] = result?.cases ?? []
  const hasNotStarted = block?.status === 'environment' && block.commands.length === 0
  return result?.skipped ?? (hasNotStarted ? block.why : null)
}

/**
 * A step that fails, such as `kill leader` without a leader, would fail the lab for another reason. The exception is the last step of a
 * script that waits for its violation.
 */
function hasRunWhole({ status, commands, failedIndex = -1 }: CaseResult): boolean {
  return status === 'passed' || commands[failedIndex]?.verdicts?.some(({ verdict }) => verdict === 'invalid') === true
}

/** In a script with a pinned read, that read must show a violation of linearizability, and not a later one of the final checks. */
function isShownBy({ steps }: Script, { check, witness }: Violation): boolean {
  const hasPinnedRead = steps.some(({ isPinned, command }) => isPinned === true && command.name === 'get')
  return check !== LINEARIZABLE || !hasPinnedRead || !witness.some(isFinalRead)
}
