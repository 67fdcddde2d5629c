/** Stores what did not pass in the last `splitbrain run`, for `run --failed`. */
import { existsSync, readFileSync } from 'node:fs'
import { join, relative, resolve } from 'node:path'
import { runName } from '../../report/run-name.ts'
import { writeFileAtomically } from '../../util/io/atomic-write.ts'
import { systemReasonOf } from '../../util/io/environment-errors.ts'
import { parseJsonObject } from '../../util/io/json-lines.ts'
import { makeLabDataFolder } from '../../util/io/lab-data-folder.ts'
import { fields, list, optional, text } from '../../util/schema.ts'
import { UsageError } from '../usage-error.ts'

/** One lab or schedule in one configuration. */
export interface TestId {
  readonly file: string
  readonly mode: string
  readonly configuration?: string | undefined
}

const isTestList = list(fields<TestId>({ file: text, mode: text, configuration: optional(text) }))

export function isSameTest(a: TestId, b: TestId): boolean {
  return runName(a) === runName(b) && resolve(a.file) === resolve(b.file)
}

/** Returns the tests with absolute paths. Throws a UsageError if there are none, because an empty selection is no pass. */
export function readFailedTests(baseDir = '.'): readonly TestId[] {
  const file = recordIn(baseDir)
  if (!existsSync(file)) throw new UsageError('nothing to run: no earlier run is recorded in this folder. Run the labs without --failed')
  const failed = parseJsonObject(readFileSync(file, 'utf8'))?.failed
  if (!isTestList(failed)) throw new UsageError(`${file} is damaged. Run the labs without --failed`)
  const tests = (failed as TestId[]).map((test) => ({ ...test, file: resolve(baseDir, test.file) }))
  if (tests.length === 0) throw new UsageError('nothing to run: no lab failed in the last run')
  const existing = tests.filter((test) => existsSync(test.file))
  if (existing.length === 0) throw new UsageError('nothing to run: the labs that failed last time are gone, or came from standard input')
  return existing
}

/** Returns a warning if an outdated record stays. A missing record needs none, since `--failed` reports it. */
export function writeFailedTests(tests: readonly TestId[], baseDir = '.'): string | null {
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
