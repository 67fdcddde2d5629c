/** Shrinks the failure of a recorded run to a short lab, and tries that lab without its deliberate bug and on real processes. */
import { isMachineMode } from '../../protocol/machine-mode.ts'
import { exit } from '../../util/exit-code-table.ts'
import { LinkedAbortSignal } from '../../util/io/linked-abort-signal.ts'
import { withFirstWrite, withLongerPauses } from './edits.ts'
import type { Recording } from './recording.ts'
import { type Conditions, type LabRunner, type Replay, Replayer } from './replayer.ts'
import type { Script } from './script.ts'
import { type Failing, Shrinker } from './shrinker.ts'
import type { Violation } from './violation.ts'

/** The share of the time for the search. The rest is for the trials of its result. */
const SEARCH_SHARE = 0.75
const REAL_TRIALS = 6
/** More real clusters at once would disturb each other's timeouts. */
const MAX_REAL_JOBS = 2

export interface MinimiseOptions {
  readonly recording: Recording
  readonly run: LabRunner
  readonly limitMs: number
  /** How many simulated replays run at once. */
  readonly jobs: number
  readonly signal: AbortSignal
  /** `commands` is the length of the best lab so far; null if the failure has not come back yet. */
  onProgress(progress: { readonly phase: string; readonly replays: number; readonly commands: number | null }): void
}

export interface Trials {
  readonly failed: number
  readonly of: number
}

export interface MinimalLab {
  readonly text: string
  readonly commands: number
  readonly violation: Violation
  /** A timing with which the simulated lab fails. Null if the mode has no simulation. */
  readonly timing: number | null
  /** Null where no trial has ended. */
  readonly simulated: Trials | null
  readonly real: Trials | null
  /** Null if there is no deliberate bug, or no time was left. */
  readonly exitCodeWithoutBug: number | null
}

export interface Minimised {
  /** Null if the failure did not come back, or only in labs that fail without the deliberate bug too. */
  readonly lab: MinimalLab | null
  readonly replays: number
  readonly stoppedBy: 'time-limit' | 'interrupt' | null
}

export async function minimise({ recording, run, limitMs, jobs, signal, onProgress }: MinimiseOptions): Promise<Minimised> {
  const isSimulated = isMachineMode(recording.mode)
  const searching = new LinkedAbortSignal(signal, AbortSignal.timeout(Math.ceil(limitMs * SEARCH_SHARE)))
  const ending = new LinkedAbortSignal(signal, AbortSignal.timeout(limitMs))
  let phase = ''
  const show = (now = phase): void => {
    phase = now
    const lengths = [...shrinker.results.values()].map(({ script }) => replayer.commandsOf(script)?.length ?? 0)
    onProgress({ phase, replays: replayer.count, commands: lengths.length === 0 ? null : Math.min(...lengths) })
  }
  const replayer: Replayer = new Replayer(recording, (...args) => run(...args).finally(show))
  const searchJobs = isSimulated ? jobs : Math.min(jobs, MAX_REAL_JOBS)
  const shrinker = new Shrinker({ recording, replayer, isSimulated, jobs: searchJobs, signal: searching.signal, onProgress: show })
  try {
    await shrinker.run()
    const isCutShort = searching.signal.aborted
    show('trying the result')
    const lab = await new Finish(replayer, shrinker.conditions, jobs, ending.signal).best(
      [...shrinker.results.values()],
      !recording.limitsFaults,
    )
    return {
      lab,
      replays: replayer.count,
      stoppedBy: signal.aborted ? 'interrupt' : isCutShort || ending.signal.aborted ? 'time-limit' : null,
    }
  } finally {
    searching.release()
    ending.release()
  }
}

/** Tries the results of the search, and chooses the lab that fails most often on real processes. */
class Finish {
  readonly #replayer: Replayer
  readonly #conditions: readonly Conditions[]
  readonly #jobs: number
  readonly #signal: AbortSignal

  constructor(replayer: Replayer, conditions: readonly Conditions[], jobs: number, signal: AbortSignal) {
    this.#replayer = replayer
    this.#conditions = conditions
    this.#jobs = jobs
    this.#signal = signal
  }

  async best(results: readonly Failing[], maySlowDown: boolean): Promise<MinimalLab | null> {
    const lengthOf = ({ script }: Failing): number => this.#replayer.commandsOf(script)?.length ?? 0
    const ranked = results.toSorted((a, b) => b.replays.length - a.replays.length || lengthOf(a) - lengthOf(b))
    const slower = ranked.slice(0, maySlowDown ? 1 : 0).map((failing) => ({ failing, script: withLongerPauses(failing.script, 2) }))
    let best: MinimalLab | null = null
    const shareOf = (lab: MinimalLab | null): number => (lab?.real == null ? -1 : lab.real.failed / lab.real.of)
    for (const { failing, script } of [...ranked.map((failing) => ({ failing, script: failing.script })), ...slower]) {
      if (shareOf(best) === 1 || (best !== null && (this.#signal.aborted || best.timing === null))) break
      const confirmed = script === failing.script ? failing : await this.#confirm(script, failing)
      const lab = confirmed && (await this.#try(confirmed))
      if (lab !== null && (best === null || shareOf(lab) > shareOf(best))) best = lab
    }
    return best
  }

  async #confirm(script: Script | null, { replays }: Failing): Promise<Failing | null> {
    const replay = script && (await this.#replayer.replay(script, replays[0].conditions, this.#signal))
    return script !== null && replay?.violation != null ? { script, replays: [replay] } : null
  }

  async #try(found: Failing): Promise<MinimalLab | null> {
    const replayer = this.#replayer
    const { conditions } = found.replays[0]
    const control = async ({ script }: Failing): Promise<number | null> =>
      replayer.hasBug ? (await replayer.replay(script, { ...conditions, withoutBug: true }, this.#signal)).exitCode : null
    const needsWrite = (await control(found)) !== exit.passed
    const failing = (needsWrite ? await this.#confirm(withFirstWrite(found.script), found) : null) ?? found
    const exitCodeWithoutBug = await control(failing)
    const { cause } = failing.replays[0].violation as Violation
    // If a setting is the cause, the bug had no part in the original failure either.
    if (exitCodeWithoutBug === exit.failed && (cause === null || cause.startsWith('--bug '))) return null
    const { script, replays } = failing
    const isSimulated = conditions.timing !== null
    const real = Array.from({ length: isSimulated ? REAL_TRIALS : this.#conditions.length }, () => ({ timing: null }))
    return {
      text: replayer.textOf(script) ?? '',
      commands: replayer.commandsOf(script)?.length ?? 0,
      violation: replays[0].violation as Violation,
      timing: conditions.timing,
      simulated: isSimulated ? await this.#trials(script, [conditions, ...this.#conditions.slice(1)]) : null,
      real: await this.#trials(script, real),
      exitCodeWithoutBug,
    }
  }

  async #trials(script: Script, conditions: readonly Conditions[]): Promise<Trials | null> {
    const replays: Replay[] = []
    const jobs = conditions[0]?.timing === null ? Math.min(this.#jobs, MAX_REAL_JOBS) : this.#jobs
    for (let at = 0; at < conditions.length; at += jobs)
      replays.push(...(await Promise.all(conditions.slice(at, at + jobs).map((one) => this.#replayer.replay(script, one, this.#signal)))))
    const ended = replays.filter(({ exitCode }) => exitCode !== null)
    return ended.length === 0 ? null : { failed: ended.filter(({ violation }) => violation !== null).length, of: ended.length }
  }
}
