/** The strategy of the shrinking: which passes run in which order, and which of their results is best. */
import { linesOf } from '../printing/script-lines.ts'
import { hasLoad } from '../script.ts'
import { repeatInShortLab } from './last-actions.ts'
import * as pass from './passes.ts'
import { type Failing, Search, type SearchOptions } from './search.ts'

interface Attempt {
  /** What the progress line says. */
  readonly label: string
  readonly start: pass.Start
  readonly passes: readonly pass.Pass[]
  /** Set if the attempt is only made when no other has repeated the failure. */
  readonly isLastResort?: true
  /** Set if a lab of this attempt that always fails ends the shrinking, even if it has a load. */
  readonly endsShrinking?: true
}

const REDUCE = [pass.removeSteps, pass.resetSettings, pass.simplifySteps]
const FINISH = [pass.showLastRead, pass.addFirstWrite, pass.harden]

/** The attempts are made in turn, until one gives a lab without a load that always fails. A pass that is run again costs no replay. */
const ATTEMPTS: readonly Attempt[] = [
  {
    label: 'trying short labs of the last actions',
    start: repeatInShortLab,
    passes: [pass.harden, pass.removeSteps, pass.harden],
    endsShrinking: true,
  },
  {
    label: 'trying the load alone',
    start: pass.repeatWithoutFaults,
    passes: [pass.harden],
  },
  {
    label: 'trying the requests of the proof',
    start: pass.repeatWithWitness,
    passes: [pass.requireSecondFailure, ...REDUCE, ...FINISH],
  },
  {
    label: 'reading from a replica that is cut off',
    start: pass.repeatWithLaggingReplica,
    passes: [pass.requireSecondFailure, pass.resetSettings, pass.harden],
  },
  {
    label: 'waiting under the load',
    start: pass.repeatOnRealServers,
    passes: [pass.narrowLoad, pass.removeSteps, pass.resetSettings, pass.waitForViolation],
  },
  {
    label: 'replacing the load',
    start: pass.repeatAsRecorded,
    passes: [pass.narrowLoad, pass.removeSteps, pass.replaceLoad, pass.requireSecondFailure, ...REDUCE, ...FINISH],
  },
  {
    label: 'removing commands',
    start: pass.repeatAsRecorded,
    passes: [pass.narrowLoad, ...REDUCE, pass.halveClients, ...FINISH, pass.waitForViolation],
  },
  {
    label: 'waiting for the violation',
    start: pass.repeatWithLongLoad,
    passes: [pass.removeSteps, pass.resetSettings, pass.harden],
    isLastResort: true,
  },
  {
    label: 'trying other requests',
    start: pass.repeatWithAnyRequests,
    passes: [...REDUCE, ...FINISH],
    isLastResort: true,
  },
]

export interface StrategyOptions extends Omit<SearchOptions, 'onAccepted'> {
  onProgress(label: string): void
  /** Called when the run's own commands have been replayed, with the script that failed again, if any. */
  onReplayed(failing: Failing | null): void
}

export class Strategy {
  readonly search: Search
  readonly #onProgress: StrategyOptions['onProgress']
  readonly #onReplayed: StrategyOptions['onReplayed']
  /** The latest script of each attempt. */
  readonly #results = new Map<Attempt, Failing>()
  #attempt: Attempt | null = null

  constructor({ onProgress, onReplayed, ...options }: StrategyOptions) {
    this.#onReplayed = onReplayed
    this.#onProgress = onProgress
    this.search = new Search({ ...options, onAccepted: (failing) => this.#keep(failing) })
  }

  /** The results so far, the best first: those that fail most reliably, then those without a load, then the shortest. */
  get ranked(): Failing[] {
    const byLoad = (a: Failing, b: Failing): number => Number(hasLoad(a.script)) - Number(hasLoad(b.script))
    return [...this.#results.values()].sort(
      (a, b) => this.#reliability(b) - this.#reliability(a) || byLoad(a, b) || this.lengthOf(a) - this.lengthOf(b),
    )
  }

  lengthOf({ script }: Failing): number {
    return linesOf(script, this.search.recording)?.length ?? 0
  }

  async run(): Promise<void> {
    const { search } = this
    for (const attempt of ATTEMPTS) {
      const [best] = this.ranked
      const isDone = best !== undefined && (attempt.isLastResort === true || (search.isRobust(best) && !hasLoad(best.script)))
      if (isDone || search.signal.aborted) return
      this.#attempt = attempt
      this.#onProgress(attempt.label)
      let current = await attempt.start(search)
      const replaysRun = attempt.start === pass.repeatOnRealServers && !search.isSimulated
      if (replaysRun && best === undefined && !search.signal.aborted) this.#onReplayed(current)
      for (const next of attempt.passes) if (current !== null && !search.signal.aborted) current = await next(search, current)
      if (attempt.endsShrinking === true && current !== null && search.isRobust(current)) return
    }
  }

  #keep(failing: Failing): void {
    if (this.#attempt === null) return
    this.#results.set(this.#attempt, failing)
    this.#onProgress(this.#attempt.label)
  }

  /** 2 if the script failed under all conditions, 1 if under most, and else 0, as for each script that is not hardened yet. */
  #reliability(failing: Failing): number {
    if (this.search.isRobust(failing)) return 2
    return failing.replays.length > Math.max(2, this.search.conditions.length / 2) ? 1 : 0
  }
}
