/** The short labs of `splitbrain chaos`: finds the steps of the actions, plays the labs in their share of the time, and prints a line for each. */

import { holdRunFolder, markAsLatest, removeRunFolder } from '../../lab/run/recording/run-folder.ts'
import { exitOfSuite } from '../../report/exit-codes.ts'
import { formatReportDuration } from '../../report/formats/reporter-phrases.ts'
import type { RunResult, SuiteResult } from '../../report/result.ts'
import { shortLabWarnings } from '../../report/short-lab-coverage.ts'
import type { LabWarning } from '../../report/warning.ts'
import type { LabPlayer, UnseenRun } from '../../runner/lab-player.ts'
import { exit } from '../../util/exit-code-table.ts'
import { displayPath } from '../../util/io/user-script-files.ts'
import { plural } from '../../util/plural.ts'
import { MAX_REAL_JOBS } from '../minimise/trials.ts'
import { type ChaosPlan, ownClusterOptions } from '../plan.ts'
import { SHORT_LABS_PER_ROUND } from '../rounds/default-rounds.ts'
import { followedBy } from '../rounds/hunt.ts'
import { type Round, roundAsGiven } from '../rounds/round.ts'
import { writeShortLab } from '../rounds/round-files.ts'
import type { ActionSteps, FailedAction } from './action-steps.ts'
import { hasFindingOf, mostRepeatable, type Played, REPEATS } from './repeating-lab.ts'
import { outcomeOf, whyMissed, whyUndecided } from './short-lab-outcome.ts'
import { ShortLabPlan } from './short-lab-plan.ts'
import { type ShortLab, shortLabText, shortLabTitle } from './short-lab-text.ts'
import { discoverSteps } from './step-discovery.ts'

/** In a long hunt, a round begins at the latest after this time. */
const MAX_SHARE_MS = 600_000
/** How long the search for a lab that always repeats a finding may take. */
const MAX_REPEATING_MS = 300_000

type PlayedLab = Played & UnseenRun

export class ShortLabs {
  readonly #chaos: ChaosPlan
  readonly #round: Round
  readonly #player: LabPlayer
  readonly #startedMs = performance.now()
  readonly #jobs: number
  /** The first lab of each finding. */
  readonly #shown: SuiteResult[] = []
  readonly #failedFolders = new Set<string>()
  /** A repeat of a lab keeps its number, and so its seed and file. */
  readonly #numbers = new Map<ShortLab, number>()
  readonly #warnings: LabWarning[] = []
  #plan: ShortLabPlan | null = null
  #begun = 0
  #spentMs = 0
  #isExhausted = false

  constructor(chaos: ChaosPlan, player: LabPlayer) {
    this.#chaos = chaos
    this.#round = roundAsGiven(chaos.spec)
    this.#player = player
    this.#jobs = chaos.concurrency ?? MAX_REAL_JOBS
  }

  /** Plays short labs, unless they have had more time than the rounds. Resolves to a result with those that failed, or else to null. */
  async playShare(): Promise<RunResult | null> {
    const beganMs = performance.now()
    if (this.#isExhausted || (this.#plan !== null && 2 * this.#spentMs > beganMs - this.#startedMs)) return null
    const player = this.#player
    this.#plan ??= await this.#makePlan()
    const run = await this.#playUntil(this.#plan, this.#shareEndMs(beganMs))
    player.showProgress(null)
    const ms = performance.now() - beganMs
    this.#spentMs += ms
    return { ...run, ms }
  }

  withCoverage(run: RunResult): RunResult {
    const shortLabs = this.#plan?.coverage ?? []
    const warnings = [...(run.warnings ?? []), ...this.#warnings, ...shortLabWarnings(shortLabs)]
    return { ...run, shortLabs, ...(warnings.length > 0 && { warnings }) }
  }

  get #maxLabs(): number {
    const { shortLabs, hunt, rounds } = this.#chaos
    return shortLabs ?? (hunt === null ? SHORT_LABS_PER_ROUND * rounds : Number.POSITIVE_INFINITY)
  }

  #shareEndMs(beganMs: number): number {
    const { hunt } = this.#chaos
    return hunt === null ? Number.POSITIVE_INFINITY : Math.min(hunt.endMs, beganMs + Math.min(MAX_SHARE_MS, hunt.lengthMs / 2))
  }

  async #makePlan(): Promise<ShortLabPlan> {
    const player = this.#player
    const round = this.#round
    const overlaps = this.#maxLabs > SHORT_LABS_PER_ROUND
    const discovery = { round, options: ownClusterOptions(this.#chaos), overlaps, signal: player.signal }
    const actions: ActionSteps[] = []
    player.print(['', `Running each action without faults${round.nodes === 1 ? '' : ', over slow links,'} to find its steps.`])
    player.showProgress('finding the steps of the actions')
    const problem = await discoverSteps(discovery, (found) => {
      if ('answer' in found) return this.#reportFailure(found)
      player.print(found.flatMap((action) => this.#stepLines(action)))
      actions.push(...found)
    })
    if (problem !== null) this.#warn('undecided-short-labs', `not every action got short labs, since ${problem.why}`)
    // Each machine of a split run takes the faults in another order.
    const seed = `${this.#chaos.spec.seed}/${this.#chaos.shard?.part ?? 0}`
    return new ShortLabPlan(round, actions, seed, overlaps ? SHORT_LABS_PER_ROUND : null)
  }

  #stepLines({ call, steps }: ActionSteps): string[] {
    const labels = this.#chaos.isVerbose ? steps.map(({ label }) => `    ${label}`) : []
    return [`  ${call.name} ${call.node}: ${plural(steps.length, 'step')}`, ...labels]
  }

  #reportFailure({ name, tries, command, answer }: FailedAction): void {
    const failed = `"${name}" failed without any fault, in ${plural(tries, 'try', 'tries')} on a new cluster, so it gets no short labs`
    this.#warn('action-never-succeeded', `${failed}. The last was "${command}", with the answer: ${answer}`)
  }

  #warn(code: LabWarning['code'], message: string): void {
    this.#warnings.push({ code, message })
    this.#player.print([`  ? ${message}`])
  }

  async #playUntil(plan: ShortLabPlan, endMs: number): Promise<RunResult> {
    const player = this.#player
    const goesOn = (): boolean => !player.signal.aborted && !this.#isExhausted && performance.now() < endMs
    let failed = player.empty
    while (goesOn() && (failed.suites.length === 0 || !this.#chaos.stopsAtViolation))
      for (const first of await this.#playUntilFinding(plan, goesOn)) {
        if (this.#isNew(first.suite)) failed = followedBy(failed, await this.#showMostRepeatable(plan, first))
      }
    this.#removeFolders(failed.suites)
    const folder = failed.suites.at(-1)?.folder
    if (folder != null) markAsLatest(folder)
    return failed
  }

  /** Resolves to the labs that have failed. Those that run beside the first one run to their end. */
  async #playUntilFinding(plan: ShortLabPlan, goesOn: () => boolean): Promise<PlayedLab[]> {
    const failed: PlayedLab[] = []
    const work = async (): Promise<void> => {
      while (goesOn() && failed.length === 0) {
        const lab = this.#begun < this.#maxLabs ? plan.next() : null
        this.#isExhausted = lab === null
        const played = lab === null ? null : await this.#play(lab)
        if (played === null) return
        plan.record(played.lab, outcomeOf(played.suite))
        if (exitOfSuite(played.suite) === exit.failed) failed.push(played)
      }
    }
    await Promise.all(Array.from({ length: this.#jobs }, work))
    return failed
  }

  async #showMostRepeatable(plan: ShortLabPlan, first: PlayedLab): Promise<RunResult> {
    const player = this.#player
    player.print([
      `That lab failed. Running it ${REPEATS} more times, and similar labs if it does not always fail. ctrl-c shows the failure now.`,
    ])
    const endMs = performance.now() + MAX_REPEATING_MS
    const { run, failed, of } = await mostRepeatable(first, { plan, jobs: this.#jobs, endMs, play: (lab) => this.#play(lab) })
    const replays = of === 0 ? undefined : `it failed again in ${failed} of ${plural(of, 'run')}`
    run.show(replays)
    if (replays !== undefined) player.print([`    repeats   ${replays}`])
    return run.result
  }

  /** Prints one line about the lab. Resolves to null after ctrl-c. */
  async #play(lab: ShortLab): Promise<PlayedLab | null> {
    const player = this.#player
    if (player.signal.aborted) return null
    const number = this.#numbers.get(lab) ?? ++this.#begun
    if (this.#numbers.size === 0) player.print(['', 'Short labs, each with a fault at one step:'])
    this.#numbers.set(lab, number)
    player.showProgress(
      `short lab ${number}${number <= this.#maxLabs && Number.isFinite(this.#maxLabs) ? ` of ${this.#maxLabs}` : ''}: ${shortLabTitle(lab)}`,
    )
    const spec = { ...this.#chaos.spec, seed: this.#chaos.spec.seed + number - 1 }
    const paths = writeShortLab(spec, shortLabText(spec, this.#round, lab), this.#chaos.baseDir)
    const { result, show } = await player.playUnseen(paths, `chaos.short-lab-${number}`)
    const [suite] = result.suites as [SuiteResult]
    const code = exitOfSuite(suite)
    const outcome = outcomeOf(suite)
    if (code !== exit.interrupted) player.print(outcomeLines(lab, suite))
    if (suite.folder !== null && code === exit.failed) {
      holdRunFolder(suite.folder)
      this.#failedFolders.add(suite.folder)
    }
    // The folders of hundreds of short labs would displace those of the user's earlier runs.
    else if (suite.folder !== null && (outcome !== 'undecided' || code === exit.interrupted)) removeRunFolder(suite.folder)
    return code === exit.interrupted ? null : { lab, suite, result, show }
  }

  /** Removes the folders of the failed labs that were not shown. */
  #removeFolders(shown: readonly SuiteResult[]): void {
    for (const folder of this.#failedFolders) if (!shown.some((suite) => suite.folder === folder)) removeRunFolder(folder)
    this.#failedFolders.clear()
  }

  /** With `--keep-going`, a hunt may meet one finding in hundreds of labs. */
  #isNew(suite: SuiteResult): boolean {
    if (this.#shown.some((earlier) => hasFindingOf(earlier, suite) && hasFindingOf(suite, earlier))) return false
    this.#shown.push(suite)
    return true
  }
}

function outcomeLines(lab: ShortLab, suite: SuiteResult): string[] {
  const outcome = outcomeOf(suite)
  if (outcome === 'missed') return [`  - ${shortLabTitle(lab)}  ${whyMissed(suite)}`]
  const line = `${shortLabTitle(lab)}  ${formatReportDuration(suite.ms)}`
  if (outcome === 'undecided') return [`  ? ${line}`, `      ${whyUndecided(suite)}`, `      ${displayPath(suite.file)}`]
  return [`  ${exitOfSuite(suite) === exit.failed ? '✗' : '✓'} ${line}`]
}
