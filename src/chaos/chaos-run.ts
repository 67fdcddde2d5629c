/** Carries out a plan: the search in the simulator, and then short labs and rounds in turn. The command `run` plays each lab. */

import { optionsFromSettings } from '../lab/run/options-from-settings.ts'
import type { RunOptions } from '../lab/run/run-options.ts'
import type { RunResult, SuiteResult } from '../report/result.ts'
import type { LabPlayer, SuiteOutput } from '../runner/lab-player.ts'
import type { SeedScope } from '../sim/runner/seed-scope.ts'
import type { ChaosPlan } from './plan.ts'
import { roundCommand, searchCommand } from './repeat-command.ts'
import { followedBy, hunt, mayGoOn } from './rounds/hunt.ts'
import { type RoundSpec, roundAsGiven } from './rounds/round.ts'
import { withNeededSettings } from './rounds/round-lab.ts'
import { withOneTimeNotes, withRecoveryAdvice } from './rounds/round-recovery.ts'
import type { RoundSeries } from './rounds/round-series.ts'
import { withTimeoutRemarks } from './rounds/timeout-note.ts'
import type { ShortLabs } from './short-labs/short-labs.ts'

type Amendment = (round: SuiteResult) => SuiteResult

export class ChaosRun {
  /** The labs of the first rounds. */
  readonly firstBatch: readonly string[]
  readonly #plan: ChaosPlan
  readonly #series: RoundSeries
  readonly #options: Omit<RunOptions, 'baseDir' | 'patience'>
  /** What the seeds of the search have tested. */
  #searched: SeedScope = {}
  #warnOfGaps: Amendment = (round) => round

  constructor(plan: ChaosPlan, series: RoundSeries) {
    this.#plan = plan
    this.#series = series
    this.#options = optionsFromSettings(plan.spec.mode, plan.spec.settings)
    this.firstBatch = series.writeBatch()
  }

  async search(output: SuiteOutput, signal: AbortSignal): Promise<SuiteResult> {
    const { runSearchSuite } = await import('./search/search-suite.ts')
    const { spec, concurrency: jobs, shard, patience, strict, baseDir, rounds } = this.#plan
    const { mode, checks, seed } = spec
    const onSearched = (scope: SeedScope): void => {
      this.#searched = scope
    }
    const request = { mode, options: this.#options, checks, seed, jobs, shard, patience, strict, baseDir, hasRounds: rounds > 0 }
    return runSearchSuite({ ...request, reproduce: searchCommand(this.#plan), signal, onSearched, ...output })
  }

  async playLabs(player: LabPlayer): Promise<RunResult> {
    const { spec, hunt: huntTime, stopsAtViolation } = this.#plan
    const { timeouts } = this.#series
    if (timeouts !== null) this.#warnOfGaps = await gapWarner(spec, this.#searched, player.signal)
    const shortLabs = await this.#shortLabs(player)
    let run = followedBy(player.empty, (await shortLabs?.playShare()) ?? player.empty)
    if (mayGoOn(run.suites, stopsAtViolation)) run = followedBy(run, await player.play(this.firstBatch))
    if (huntTime !== null) {
      const isOver = (): boolean => player.signal.aborted || performance.now() >= huntTime.endMs
      run = await hunt(run, { isOver, playNext: () => this.#playNext(player, shortLabs), stopsAtViolation })
    }
    if (timeouts !== null) run = withTimeoutRemarks(run, roundAsGiven(spec), timeouts, this.#searched.longestFaultMs ?? 0)
    return shortLabs?.withCoverage(run) ?? run
  }

  /** Adds what only chaos knows to the result of a round. */
  amend(round: SuiteResult): SuiteResult {
    return withOneTimeNotes(withRecoveryAdvice(this.#warnOfGaps(round), this.#options), this.#plan.spec)
  }

  commandOf({ seed, simulated }: Pick<SuiteResult, 'seed' | 'simulated'>): string {
    return roundCommand(this.#plan, this.#series.specOf(Number(seed)), simulated ?? null)
  }

  testNameOf({ seed }: Pick<SuiteResult, 'seed'>): string {
    return `chaos.round-${Number(seed) - this.#plan.spec.seed + 1}`
  }

  /** Resolves to null if the rounds have no actions, or the user wants no short labs. */
  async #shortLabs(player: LabPlayer): Promise<ShortLabs | null> {
    if (this.#plan.shortLabs === 0 || roundAsGiven(this.#plan.spec).actions.length === 0) return null
    const { ShortLabs } = await import('./short-labs/short-labs.ts')
    return new ShortLabs(this.#plan, player)
  }

  async #playNext(player: LabPlayer, shortLabs: ShortLabs | null): Promise<RunResult | null> {
    if (!this.#series.hasMore) return null
    const ofShortLabs = (await shortLabs?.playShare()) ?? null
    if (ofShortLabs === null) return player.play(this.#series.writeBatch())
    // The result does not list a short lab that ctrl-c has ended, so a round records the interruption.
    return player.signal.aborted ? followedBy(ofShortLabs, await player.play(this.#series.writeBatch())) : ofShortLabs
  }
}

/** For the rounds of a user's protocol. Where the simulator cannot tell what the protocol judges, the rounds' checks decide. */
async function gapWarner(spec: RoundSpec, searched: SeedScope, signal: AbortSignal): Promise<Amendment> {
  const { findEvidence, withGapWarnings } = await import('./rounds/protocol-evidence.ts')
  const { gaps, isComplete } = await findEvidence(optionsFromSettings(spec.mode, withNeededSettings(spec)), searched, signal)
  const ofProtocol = isComplete ? [] : spec.mode.checks.map((check) => (typeof check === 'string' ? check : check.name))
  return (round) => withGapWarnings(round, gaps, [...spec.checks, ...ofProtocol])
}
