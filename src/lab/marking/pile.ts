/** Students who handed in the same commands, most often one: what runs for them, and the rows that each gets. */
import { incidentLine } from '../../report/format.ts'
import { exit, unexplained } from '../../report/outcome.ts'
import { type Attempt, attempt } from './attempt.ts'
import { conclude } from './conclude.ts'
import type { Key } from './key.ts'
import type { MarkRequest, StudentMarked } from './mark-labs.ts'
import type { RunOnce } from './one-run.ts'
import type { Paper } from './paper.ts'
import { asWritten, rowsNotMarked, rowsOf, rowsWithout } from './rows.ts'
import { type Sample, Trial } from './trial.ts'
import type { MarkRow } from './types.ts'

export interface Marked extends StudentMarked {
  readonly code: number
}

export class Pile {
  readonly papers: readonly Paper[]
  readonly #key: Key
  readonly #signal: AbortSignal
  /** Null where there is nothing to run. */
  readonly #trial: Trial | null
  #broken: string | null = null
  #ms = 0

  constructor(key: Key, papers: readonly Paper[], request: MarkRequest, runOnce: RunOnce, signal: AbortSignal) {
    this.papers = papers
    this.#key = key
    this.#signal = signal
    const [first] = papers
    const taken = first?.taken
    const lab = taken?.lab
    if (first === undefined || taken == null || lab == null) {
      this.#trial = null
      return
    }
    this.#trial = new Trial({
      seeds: first.seeds,
      all: request.seeds !== undefined || taken.namesServers,
      most: new Map([...key.worth].map(([block, of]) => [block, taken.refused.has(block) ? 0 : of])),
      run: async (seed) => {
        const one = await attempt(key, taken, lab, seed, { ...request, runOnce, signal })
        return { attempt: one, points: new Map(rowsIn(key, first, one).map(({ block, points }) => [block, points ?? 0])) }
      },
    })
  }

  /** Beside others. */
  async begin(): Promise<void> {
    await this.#timed(async (trial) => trial.begin(this.#signal))
  }

  /** It has to run again. */
  get isOpen(): boolean {
    return !this.#signal.aborted && this.#broken === null && (this.#trial?.open.length ?? 0) > 0
  }

  /** It is open only because its runs had to wait for a processor. */
  get onlyWaited(): boolean {
    return this.isOpen && this.#trial?.onlyWaited === true
  }

  /** Beside few others. */
  async confirm(): Promise<void> {
    await this.#timed(async (trial) => trial.confirm(this.#signal))
  }

  /** Alone. */
  async repeat(): Promise<void> {
    await this.#timed(async (trial) => trial.repeat(this.#signal))
  }

  resultOf(paper: Paper): Marked {
    const { student } = paper.solution
    const samples = this.#trial?.samples ?? []
    const attempts = samples.map((sample) => sample.attempt)
    const rows = this.#rowsOf(paper, samples).map((row) => ({ ...row, work: paper.work }))
    const incidents = attempts.flatMap(({ suites, unkept }) => [
      ...suites.flatMap((suite) => unexplained(suite).map(incidentLine)),
      ...unkept,
    ])
    const failed = attempts.some(({ unkept }) => unkept.length > 0) || rows.some(({ result }) => result === 'not marked')
    const code = failed ? exit.environment : exit.passed
    return { student, rows, incidents: [...new Set(incidents)], again: againOf(samples), code, ms: this.#ms }
  }

  #rowsOf(paper: Paper, samples: readonly Sample[]): readonly MarkRow[] {
    const { broken, solution, taken } = paper
    const { content, file, student } = solution
    const why = broken ?? this.#broken
    if (why !== null) return rowsNotMarked(this.#key, student, `${file}: it could not be marked: ${why}`)
    if (!content.ok) return rowsWithout(this.#key, student, `${file}: ${content.why}`)
    if (taken === null || this.#trial === null) return taken === null ? [] : rowsOf(this.#key, student, content.text, taken, [])
    if (samples.length === 0) return rowsNotMarked(this.#key, student, 'the marking was interrupted before it')
    return conclude(
      samples.map((sample) => ({ sample, rows: rowsIn(this.#key, paper, sample.attempt) })),
      this.#trial.needed,
    )
  }

  /** What breaks over one student stops no other one. */
  async #timed(work: (trial: Trial) => Promise<void>): Promise<void> {
    const startedMs = performance.now()
    try {
      if (this.#trial !== null) await work(this.#trial)
    } catch (error) {
      this.#broken = error instanceof Error ? error.message : String(error)
    }
    this.#ms += performance.now() - startedMs
  }
}

/** What a run is worth to this student, whose lines are named. */
function rowsIn(key: Key, { solution: { student, content }, taken }: Paper, { suites }: Attempt): readonly MarkRow[] {
  if (taken === null || !content.ok) return []
  const written = suites.map((suite) => asWritten(suite, taken.origins))
  return rowsOf(key, student, content.text, taken, written)
}

/** The run that earned least: there is something to see. */
function againOf(samples: readonly Sample[]): readonly string[] {
  const sum = ({ points }: Sample): number => [...points.values()].reduce((all, one) => all + one, 0)
  const sound = samples.filter(({ attempt: { spoiled } }) => spoiled === null)
  const [worst] = [...(sound.length > 0 ? sound : samples)].sort((a, b) => sum(a) - sum(b))
  return (worst?.attempt.suites ?? []).flatMap(({ folder, reproduce }) => (folder === null ? [] : [reproduce]))
}
