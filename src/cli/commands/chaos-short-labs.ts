/** The short labs of `splitbrain chaos`: finds the steps of the actions, plays the labs in their share of the time, and prints a line for each. */
import { SHORT_LABS_PER_ROUND } from '../../lab/chaos-rounds/default-rounds.ts'
import { followedBy } from '../../lab/chaos-rounds/hunt.ts'
import { type Round, type RoundSpec, roundAsGiven } from '../../lab/chaos-rounds/round.ts'
import { writeShortLab } from '../../lab/chaos-rounds/round-files.ts'
import { Findings } from '../../lab/minimise/findings.ts'
import { MAX_REAL_JOBS } from '../../lab/minimise/trials.ts'
import { markAsLatest, removeRunFolder } from '../../lab/run/recording/run-folder.ts'
import type { ActionSteps, FailedAction } from '../../lab/short-labs/action-steps.ts'
import { outcomeOf, whyUndecided } from '../../lab/short-labs/short-lab-outcome.ts'
import { ShortLabPlan } from '../../lab/short-labs/short-lab-plan.ts'
import { type ShortLab, shortLabText, shortLabTitle } from '../../lab/short-labs/short-lab-text.ts'
import { discoverSteps } from '../../lab/short-labs/step-discovery.ts'
import { exitOfSuite } from '../../report/exit-codes.ts'
import { formatReportDuration } from '../../report/formats/reporter-phrases.ts'
import type { RunResult, SuiteResult } from '../../report/result.ts'
import { shortLabWarnings } from '../../report/short-lab-coverage.ts'
import type { LabWarning } from '../../report/warning.ts'
import { exit } from '../../util/exit-code-table.ts'
import { LinkedAbortSignal } from '../../util/io/linked-abort-signal.ts'
import { displayPath } from '../../util/io/user-script-files.ts'
import { plural } from '../../util/plural.ts'
import type { ChaosFlags } from '../flags/chaos-flags.ts'
import { ownClusterOptions } from './chaos-failover-time.ts'
import type { LabPlayer } from './run.ts'

/** In a long hunt, a round begins at the latest after this time. */
const MAX_SHARE_MS = 600_000

export interface ShortLabBudget {
  readonly player: LabPlayer
  /** How many rounds will be played. */
  readonly rounds: number
  /** When a hunt ends, by `performance.now()`. */
  readonly endMs: number
}

export class ShortLabs {
  readonly #spec: RoundSpec
  readonly #round: Round
  readonly #flags: ChaosFlags
  readonly #budget: ShortLabBudget
  readonly #startedMs = performance.now()
  readonly #findings = new Findings()
  readonly #warnings: LabWarning[] = []
  #plan: ShortLabPlan | null = null
  #begun = 0
  #spentMs = 0
  #isExhausted = false

  constructor(spec: RoundSpec, flags: ChaosFlags, budget: ShortLabBudget) {
    this.#spec = spec
    this.#round = roundAsGiven(spec)
    this.#flags = flags
    this.#budget = budget
  }

  /** Plays short labs, unless they have had more time than the rounds. Resolves to a result with those that failed, or else to null. */
  async playShare(): Promise<RunResult | null> {
    const beganMs = performance.now()
    if (this.#isExhausted || (this.#plan !== null && 2 * this.#spentMs > beganMs - this.#startedMs)) return null
    const { player } = this.#budget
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
    const { shortLabs, for: huntMs } = this.#flags
    return shortLabs ?? (huntMs === undefined ? SHORT_LABS_PER_ROUND * this.#budget.rounds : Number.POSITIVE_INFINITY)
  }

  #shareEndMs(beganMs: number): number {
    const { for: huntMs } = this.#flags
    return huntMs === undefined ? Number.POSITIVE_INFINITY : Math.min(this.#budget.endMs, beganMs + Math.min(MAX_SHARE_MS, huntMs / 2))
  }

  async #makePlan(): Promise<ShortLabPlan> {
    const { player } = this.#budget
    const round = this.#round
    const discovery = { round, options: ownClusterOptions(this.#spec, this.#flags), signal: player.signal }
    const actions: ActionSteps[] = []
    player.print(['', 'Running each action without faults, over slow links, to find its steps.'])
    for (const name of round.actions) {
      player.showProgress(`finding the steps of ${name}`)
      const found = await discoverSteps(name, discovery)
      if (found === null) {
        // The first round meets the same problem, and reports it with its logs and exit code.
        if (!player.signal.aborted) this.#warn('undecided-short-labs', `the service did not start or serve, so "${name}" got no short labs`)
        break
      }
      if ('answer' in found) {
        this.#reportFailure(found)
        continue
      }
      player.print(found.flatMap((action) => this.#stepLines(action)))
      actions.push(...found)
    }
    // Each machine of a split run takes the faults in another order.
    return new ShortLabPlan(round, actions, `${this.#spec.seed}/${this.#flags.shard?.part ?? 0}`, SHORT_LABS_PER_ROUND)
  }

  #stepLines({ call, steps }: ActionSteps): string[] {
    const labels = this.#flags.reporter === 'verbose' ? steps.map(({ label }) => `    ${label}`) : []
    return [`  ${call.name} ${call.node}: ${plural(steps.length, 'step')}`, ...labels]
  }

  #reportFailure({ name, tries, command, answer }: FailedAction): void {
    const failed = `"${name}" failed without any fault, in ${plural(tries, 'try', 'tries')} on a new cluster, so it gets no short labs`
    this.#warn('action-without-steps', `${failed}. The last was "${command}", with the answer: ${answer}`)
  }

  #warn(code: LabWarning['code'], message: string): void {
    this.#warnings.push({ code, message })
    this.#budget.player.print([`  ? ${message}`])
  }

  async #playUntil(plan: ShortLabPlan, endMs: number): Promise<RunResult> {
    const { player } = this.#budget
    const { keepGoing, jobs = MAX_REAL_JOBS } = this.#flags
    const failure = new AbortController()
    const stopping = new LinkedAbortSignal(player.signal, failure.signal)
    let failed = player.empty
    const work = async (): Promise<void> => {
      while (!stopping.signal.aborted && performance.now() < endMs) {
        const lab = this.#begun < this.#maxLabs ? plan.next() : null
        this.#isExhausted = lab === null
        if (lab === null) return
        const run = await this.#play(plan, lab, stopping.signal)
        if (run === null) continue
        failed = followedBy(failed, run)
        if (keepGoing !== true) failure.abort()
      }
    }
    await Promise.all(Array.from({ length: jobs }, work)).finally(() => stopping.release())
    const folder = failed.suites.at(-1)?.folder
    if (folder != null) markAsLatest(folder)
    return failed
  }

  /** Resolves to the lab's result if the user must see it whole. */
  async #play(plan: ShortLabPlan, lab: ShortLab, signal: AbortSignal): Promise<RunResult | null> {
    const { player } = this.#budget
    const number = ++this.#begun
    if (number === 1) player.print(['', 'Short labs, each with a fault at one step:'])
    player.showProgress(`short lab ${number}${Number.isFinite(this.#maxLabs) ? ` of up to ${this.#maxLabs}` : ''}: ${shortLabTitle(lab)}`)
    const spec = { ...this.#spec, seed: this.#spec.seed + number - 1 }
    const paths = writeShortLab(spec, shortLabText(spec, this.#round, lab), this.#flags.folder ?? '.')
    const { run, show } = await player.playUnseen(paths, `chaos.short-lab-${number}`, signal)
    const [suite] = run.suites as [SuiteResult]
    const code = exitOfSuite(suite)
    if (code === exit.interrupted) return removeFolder(suite)
    const outcome = outcomeOf(suite)
    plan.record(lab, outcome)
    // With `--keep-going`, a hunt may meet one finding in hundreds of labs.
    if (code === exit.failed && this.#isNew(suite)) {
      show()
      return run
    }
    const mark = { judged: code === exit.failed ? '✗' : '✓', missed: '-', undecided: '?' }[outcome]
    player.print([`  ${mark} ${shortLabTitle(lab)}  ${outcome === 'missed' ? 'the step did not come' : formatReportDuration(suite.ms)}`])
    if (outcome !== 'undecided') return removeFolder(suite)
    player.print([`      ${whyUndecided(suite)}`, `      ${displayPath(suite.file)}`])
    return null
  }

  /** A failure without a violation, such as that of `expect recovered`, always counts as new. */
  #isNew(suite: SuiteResult): boolean {
    const countOf = (): number => this.#findings.all.reduce((sum, { rounds }) => sum + rounds, 0)
    const before = countOf()
    return this.#findings.add(suite) !== undefined || countOf() === before
  }
}

/** The folders of hundreds of short labs would displace those of the user's earlier runs. */
function removeFolder({ folder }: SuiteResult): null {
  if (folder !== null) removeRunFolder(folder)
  return null
}
