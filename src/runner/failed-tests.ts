/** Stores what did not pass in the last `splitbrain run`, for `run --failed`. */

import { existsSync } from 'node:fs'
import { join, relative, resolve } from 'node:path'
import { isTiming } from '../protocol/timing-seed.ts'
import { exitOfSuite } from '../report/exit-codes.ts'
import type { SuiteResult } from '../report/result.ts'
import { runName } from '../report/run-name.ts'
import { writeFileAtomically } from '../util/io/atomic-write.ts'
import { readBounded } from '../util/io/bounded-read.ts'
import { systemReasonOf } from '../util/io/environment-errors.ts'
import { parseJsonObject } from '../util/io/json-lines.ts'
import { makeLabDataFolder } from '../util/io/lab-data-folder.ts'
import { fields, list, optional, text } from '../util/schema.ts'
import { parseSeed } from '../util/seed-range.ts'
import { UsageError } from '../util/usage-error.ts'

/** One lab or schedule in one configuration. */
export interface TestId {
  readonly file: string
  readonly mode: string
  readonly configuration?: string | undefined
}

export interface SeededTest extends TestId {
  /** The seeds to run with. If there are none, as in the records of earlier versions, a lab takes its own seed or draws one. */
  readonly seeds?: readonly string[] | undefined
  /** If it failed on a simulated computer, the timing to run each of the seeds with. */
  readonly timings?: readonly number[] | undefined
  /** The seed that the lab's file fixes, if any. */
  readonly labSeed?: string | undefined
}

const isSeed = (value: unknown): boolean => typeof value === 'string' && parseSeed(value) !== null
const isTestList = list(
  fields<SeededTest>({
    file: text,
    mode: text,
    configuration: optional(text),
    seeds: optional(list(isSeed)),
    labSeed: optional(text),
    timings: optional(list(isTiming)),
  }),
)

export function isSameTest(a: TestId, b: TestId): boolean {
  return runName(a) === runName(b) && resolve(a.file) === resolve(b.file)
}

/** Returns the record of a test's failure. It no longer applies once the user has written another seed into the lab. */
export function earlierFailureOf(test: SeededTest, failures: readonly SeededTest[]): SeededTest | undefined {
  return failures.find((failure) => isSameTest(failure, test) && failure.labSeed === test.labSeed)
}

/** Returns the tests that have not passed, each with its seeds that failed or did not run, as after `--bail`. */
export function failuresOf(planned: readonly SeededTest[], suites: readonly SuiteResult[]): readonly SeededTest[] {
  return planned.flatMap((test) => {
    const rounds = suites.filter((suite) => isSameTest(suite, test))
    const failedRounds = rounds.filter((suite) => exitOfSuite(suite) !== 0)
    const failed = failedRounds.map(({ seed }) => seed)
    const timings = rounds.length === 0 ? test.timings : failedRounds.flatMap(({ simulated }) => simulated?.timing ?? [])
    const untried = (test.seeds ?? []).filter((seed) => !rounds.some((suite) => Number(suite.seed) === Number(seed)))
    // A seed that failed with several timings stays once for each, because the two lists are read in pairs.
    const seeds = timings?.length ? [...failed, ...untried] : [...new Set([...failed, ...untried])]
    return rounds.length > 0 && seeds.length === 0 ? [] : [{ ...test, seeds, timings: timings?.length ? timings : undefined }]
  })
}

/** Returns the tests with absolute paths. Throws a UsageError if there are none, because an empty selection is no pass. */
export function readFailedTests(baseDir = '.'): readonly SeededTest[] {
  const file = recordIn(baseDir)
  if (!existsSync(file)) throw new UsageError('nothing to run: no earlier run is recorded in this folder. Run the labs without --failed')
  const failed = parseJsonObject(readBounded(file).toString())?.failed
  if (!isTestList(failed)) throw new UsageError(`${file} is damaged. Run the labs without --failed`)
  const tests = (failed as SeededTest[]).map((test) => ({ ...test, file: resolve(baseDir, test.file) }))
  if (tests.length === 0) throw new UsageError('nothing to run: no lab failed in the last run')
  const existing = tests.filter((test) => existsSync(test.file))
  if (existing.length === 0) throw new UsageError('nothing to run: the labs that failed last time are gone, or came from standard input')
  return existing
}

/** Returns a warning if an outdated record stays. A missing record needs none, since `--failed` reports it. */
export function writeFailedTests(tests: readonly SeededTest[], baseDir = '.'): string | null {
  const file = recordIn(baseDir)
  try {
    const failed = tests.map((test) => ({ ...test, file: relative(baseDir, test.file) }))
    makeLabDataFolder(baseDir)
    writeFileAtomically(file, `${JSON.stringify({ failed }, null, 2)}\n`)
    return null
  } catch (cause) {
    return existsSync(file) ? `${file} cannot be written, so --failed will repeat an older run: ${systemReasonOf(cause)}` : null
  }
}

function recordIn(baseDir: string): string {
  return join(baseDir, '.splitbrain', 'failed.json')
}
