/** Plans the rounds of `splitbrain run`: which test runs how often, and with which seed and timing. */

import type { LoadedSchedule } from '../modes/load-schedule.ts'
import { DEFAULT_TIMING, timingFrom } from '../protocol/timing-seed.ts'
import { earlierFailureOf, type SeededTest } from './failed-tests.ts'
import type { LabSelection, LabSource } from './lab-loader.ts'
import type { LabInMode, LabTaskOptions, SimulatedLabRunner } from './lab-task.ts'

export interface RoundOptions extends Pick<LabSelection, 'failed'>, Pick<LabTaskOptions, 'seed'> {
  readonly repeat: number
  readonly untilFail: boolean
  /** Whether to run all labs on a simulated computer. A lab can also ask for that in its front matter. */
  readonly simulated?: boolean | undefined
  /** The timing of the first round on a simulated computer. Each further round takes the next one. */
  readonly timing?: number | undefined
  /** Absent within a lab, whose `run` stays on the same computer. */
  readonly runSimulated?: SimulatedLabRunner
  /** A test among these runs with the seeds that failed, unless `seed` is given. Default: `failed`. */
  readonly earlierFailures?: readonly SeededTest[]
}

/** How often `--until-fail` repeats the labs at most, unless `--repeat` is given. */
const MAX_ROUNDS = 10_000

type Subject = LabInMode | { readonly schedule: LoadedSchedule }

export type SuiteTask = Subject & {
  readonly round: number
  /** Overrides the lab's seed. */
  readonly seed: string | null
  /** Null on real processes. */
  readonly timing: number | null
  /** The total number of lab executions (one per lab, mode and repeat); null if they continue until a failure. */
  readonly of: number | null
}

export function isSimulated({ lab }: LabSource, { simulated, runSimulated }: RoundOptions): boolean {
  return runSimulated !== undefined && (simulated === true || lab.simulated === true)
}

export function subjectsOf(tests: readonly (LabSource | LoadedSchedule)[]): readonly Subject[] {
  return tests.flatMap<Subject>((test) => ('lab' in test ? test.lab.runs.map((labRun) => ({ source: test, labRun })) : { schedule: test }))
}

export function withSeeds(subject: Subject, { seed, timing, failed = [], earlierFailures = failed }: RoundOptions): SeededTest {
  if ('schedule' in subject) return { file: subject.schedule.file, mode: subject.schedule.mode.name }
  const { source, labRun } = subject
  const test = { file: source.file, mode: labRun.mode, configuration: labRun.configuration?.name, labSeed: labRun.seed ?? undefined }
  const earlier = earlierFailureOf(test, earlierFailures)
  return { ...test, seeds: seed === null ? (earlier?.seeds ?? []) : [seed], timings: timing === undefined ? earlier?.timings : undefined }
}

/** A test has at least one round for each of its seeds, and further rounds repeat them in turn. */
export function* allTasks(tests: readonly (LabSource | LoadedSchedule)[], request: RoundOptions): Generator<SuiteTask, undefined> {
  const untilOneFails = request.untilFail && request.repeat <= 1
  const suites = subjectsOf(tests).map((subject) => {
    const { seeds = [], timings = [] } = withSeeds(subject, request)
    const simulates = 'source' in subject && (isSimulated(subject.source, request) || timings.length > 0)
    const timingOf = (round: number): number | null =>
      simulates ? (timings[round - 1] ?? timingFrom((request.timing ?? DEFAULT_TIMING) + round - 1)) : null
    return { subject, seeds, timingOf, rounds: Math.max(seeds.length, timings.length, untilOneFails ? MAX_ROUNDS : request.repeat) }
  })
  const of = untilOneFails ? null : suites.reduce((sum, { rounds }) => sum + rounds, 0)
  for (let round = 1; suites.some(({ rounds }) => round <= rounds); round++)
    for (const { subject, seeds, timingOf, rounds } of suites)
      if (round <= rounds) yield { ...subject, round, of, seed: seeds[(round - 1) % seeds.length] ?? null, timing: timingOf(round) }
  return undefined
}
