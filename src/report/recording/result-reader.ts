/** The one reader of stored results: a run folder's `result.json`, and the output of `--json` and `--report`. */
import { join } from 'node:path'
import { attempt } from '../../util/attempt.ts'
import { readBounded } from '../../util/io/bounded-read.ts'
import { type JsonObject, parseJsonObject } from '../../util/io/json-lines.ts'
import { refuseNewerFormat } from '../../util/stored-format.ts'
import { RESULT_FORMAT } from '../formats/json.ts'
import type { RunResult } from '../result.ts'
import type { SavedResult } from './model.ts'
import { migrateSuite } from './result-migration.ts'
import { isSavedResult, isStoredRun, type StoredRun } from './saved-result-schema.ts'

const RESULT_FILE = 'result.json'

/** Returns a run folder's result, or null if that is missing or damaged. Throws UsageError if it has a newer format. */
export function readSavedResult(folder: string): SavedResult | null {
  const file = join(folder, RESULT_FILE)
  return parseSavedResult(attempt(() => readBounded(file).toString()) ?? '', file)
}

export function parseSavedResult(source: string, file = RESULT_FILE): SavedResult | null {
  const result = parseKnownFormat(source, file)
  return isSavedResult(result) ? migrateSuite(result as unknown as SavedResult) : null
}

/** Returns the result of a whole command, or null if the text is none. Throws UsageError if it has a newer format. */
export function parseRunResult(source: string, file = RESULT_FILE): RunResult | null {
  const run = parseKnownFormat(source, file)
  if (!isStoredRun(run)) return null
  const { searches = [], ...result } = run as unknown as StoredRun
  return { ...result, suites: [...searches, ...result.suites].map(migrateSuite) }
}

function parseKnownFormat(source: string, file: string): JsonObject | null {
  const result = parseJsonObject(source)
  refuseNewerFormat(file, result?.format, RESULT_FORMAT)
  return result
}
