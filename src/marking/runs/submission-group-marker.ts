/**
 * Marks a group of identical submissions, which usually has just one member. The group is run once, and every member gets its own rows of
 * marks.
 */
import { basename } from 'node:path'
import { unexplainedIncidents } from '../../report/exit-codes.ts'
import { incidentLine } from '../../report/formats/reporter-phrases.ts'
import { simulationFlags } from '../../report/formats/simulation-phrases.ts'
import { messageOf } from '../../util/error-message.ts'
import { shellQuote } from '../../util/io/command-hint.ts'
import { type AnswerKey, todoOfRow } from '../answer-key.ts'
import type { MarkRow } from '../mark-row.ts'
import type { MarkRequest, StudentMarked } from '../marking-types.ts'
import { notMarkedRows, scoreSubmission, withSourceLocations, zeroPointRows } from '../scoring/block-scores.ts'
import { combineSeedMarks } from '../scoring/final-marks.ts'
import type { ParsedSubmission } from '../submissions/submission-preparation.ts'
import { type SeedSample, SeedSampler } from './repeat-until-stable.ts'
import type { SubmissionRunner } from './run-in-one-mode.ts'
import { type MarkingAttempt, runAttempt } from './run-with-one-seed.ts'

export class SubmissionGroup {
  readonly submissions: readonly ParsedSubmission[]
  readonly #key: AnswerKey
  readonly #isSimulated: boolean
  readonly #signal: AbortSignal
  /** Runs the submission under several seeds; null if there is nothing to run. */
  readonly #sampler: SeedSampler | null
  #internalError: string | null = null
  #ms = 0

  constructor(
    key: AnswerKey,
    submissions: readonly ParsedSubmission[],
    request: MarkRequest,
    runOnce: SubmissionRunner,
    signal: AbortSignal,
  ) {
    this.submissions = submissions
    this.#key = key
    this.#isSimulated = request.simulated === true
    this.#signal = signal
    const [first] = submissions
    const taken = first?.taken
    const lab = taken?.lab
    if (first === undefined || taken == null || lab == null) {
      this.#sampler = null
      return
    }
    this.#sampler = new SeedSampler({
      seeds: first.seeds,
      requireAllSeeds: request.seeds !== undefined || taken.namesServers,
      maxPoints: new Map([...key.maxPoints].map(([block, of]) => [block, taken.refused.has(todoOfRow(block).todo) ? 0 : of])),
      run: async (seed) => {
        const one = await runAttempt(key, taken, lab, seed, { ...request, runOnce, signal })
        return { attempt: one, points: new Map(scoreAttempt(key, first, one).map(({ block, points }) => [block, points ?? 0])) }
      },
    })
  }

  async runFirstPass(): Promise<void> {
    await this.#timed(async (sampler) => sampler.runSeeds(this.#signal))
  }

  get needsRerun(): boolean {
    return !this.#signal.aborted && this.#internalError === null && (this.#sampler?.seedsToRerun.length ?? 0) > 0
  }

  get wasOnlyStarved(): boolean {
    return this.needsRerun && this.#sampler?.wasOnlyStarved === true
  }

  async runSecondPass(): Promise<void> {
    await this.#timed(async (sampler) => sampler.rerunOnce(this.#signal))
  }

  async runAlone(): Promise<void> {
    await this.#timed(async (sampler) => sampler.rerunAlone(this.#signal))
  }

  resultOf(submission: ParsedSubmission): StudentMarked {
    const { student, file } = submission.solution
    const samples = this.#sampler?.samples ?? []
    const attempts = samples.map((sample) => sample.attempt)
    const rows = this.#rowsOf(submission, samples).map((row) => ({
      ...row,
      work: submission.work,
      ...(this.#isSimulated && { simulated: true as const }),
      ...(todoOfRow(row.block).hidden && { hidden: true }),
      ...(row.failed !== null && samples.length > 0 && { repeat: repeatCommand(file, row.block, samples) }),
    }))
    const incidents = attempts.flatMap(({ suites, saveErrors: unkept }) => [
      ...suites.flatMap((suite) => unexplainedIncidents(suite).map(incidentLine)),
      ...unkept,
    ])
    const hasUnsavedRun = attempts.some(({ saveErrors }) => saveErrors.length > 0)
    return {
      student,
      file,
      rows,
      incidents: [...new Set(incidents)],
      reproduceCommands: reproduceWorstRun(samples),
      hasUnsavedRun,
      ms: this.#ms,
    }
  }

  #rowsOf(submission: ParsedSubmission, samples: readonly SeedSample[]): readonly MarkRow[] {
    const { broken, solution, taken } = submission
    const { content, file, student } = solution
    const why = broken ?? this.#internalError
    if (why !== null) return notMarkedRows(this.#key, student, `${file}: it could not be marked: ${why}`)
    if (!content.ok) return zeroPointRows(this.#key, student, `${file}: ${content.why}`)
    if (taken === null || this.#sampler === null) return taken === null ? [] : scoreSubmission(this.#key, student, content.text, taken, [])
    if (samples.length === 0) return notMarkedRows(this.#key, student, 'the marking was interrupted before it reached this work')
    return combineSeedMarks(
      samples.map((sample) => ({ sample, rows: scoreAttempt(this.#key, submission, sample.attempt) })),
      this.#sampler.minReliableRuns,
    )
  }

  /** Runs `work` and adds its duration to the total. Catches errors, so that one submission cannot stop the marking of others. */
  async #timed(work: (sampler: SeedSampler) => Promise<void>): Promise<void> {
    const startedMs = performance.now()
    try {
      if (this.#sampler !== null) await work(this.#sampler)
    } catch (error) {
      this.#internalError = messageOf(error)
    }
    this.#ms += performance.now() - startedMs
  }
}

/** Scores an attempt for one student, with line numbers that refer to that student's file. */
function scoreAttempt(
  key: AnswerKey,
  { solution: { student, content }, taken }: ParsedSubmission,
  { suites }: MarkingAttempt,
): readonly MarkRow[] {
  if (taken === null || !content.ok) return []
  const mapped = suites.map((suite) => withSourceLocations(suite, taken.origins))
  return scoreSubmission(key, student, content.text, taken, mapped)
}

/** The command that runs the student's own file with the seed that gave the block its fewest points. */
function repeatCommand(file: string, block: string, samples: readonly SeedSample[]): string {
  const [worst] = [...samples].sort((a, b) => (a.points.get(block) ?? 0) - (b.points.get(block) ?? 0))
  return `splitbrain run ${shellQuote(basename(file))} --seed ${worst?.attempt.seed}${simulationFlags(worst?.attempt.suites[0]?.simulated ?? null)}`
}

/** Returns the reproduction commands of the lowest-scoring run, which is the most informative one. */
function reproduceWorstRun(samples: readonly SeedSample[]): readonly string[] {
  const sum = ({ points }: SeedSample): number => [...points.values()].reduce((all, one) => all + one, 0)
  const unspoiled = samples.filter(({ attempt: { spoiled } }) => spoiled === null)
  const [worst] = [...(unspoiled.length > 0 ? unspoiled : samples)].sort((a, b) => sum(a) - sum(b))
  return (worst?.attempt.suites ?? []).flatMap(({ folder, reproduce }) => (folder === null ? [] : [reproduce]))
}
