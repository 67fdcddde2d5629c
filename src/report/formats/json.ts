/** Serialises a run result as `result.json`, adding the exit code and the verdict table. */
import { escapeJsonControls } from '../../util/control-characters.ts'
import { exitOfRun, suiteLabel } from '../exit-codes.ts'
import type { RunResult, SuiteResult } from '../result.ts'
import { type VerdictTable, verdictTableOf } from '../verdict-table.ts'

/** The version of the `result.json` format. Incremented when a field changes its meaning, not when one is added. */
export const RESULT_FORMAT = 1

// `npm run docs` makes docs/reference/results.md from this type, the types that it uses, and their doc comments.
/** The output of `run --json` and `chaos --json`. */
export interface JsonResult extends Omit<RunResult, 'suites'> {
  /** The version of this format. It changes when a field changes its meaning, but not when a field is added. */
  readonly format: number
  /** The [exit code](docs/reference/cli.md#exit-codes) of the run. */
  readonly exitCode: number
  /** Why the command has no result. `suites` is then empty, and `table` is absent. */
  readonly error?: string
  /** The result of each lab. For `chaos`, that of each round, and of any short lab that failed. */
  readonly suites: readonly JsonSuite[]
  /** The result of the search of `chaos`. */
  readonly searches?: readonly JsonSuite[]
  /** The results of the labs side by side, by mode or configuration. */
  readonly table?: VerdictTable
}

/** A *suite* is the result of one lab in one mode or configuration. */
export interface JsonSuite extends SuiteResult {
  /** How the suite ended, such as `passed`, `failed`, `unknown` or `skipped`. */
  readonly status: string
}

export function toJson(run: RunResult): string {
  const all = run.suites.map((suite) => ({ ...suite, status: suiteLabel(suite) }))
  // Scripts expect a lab in each entry of `suites`, so the searches of `splitbrain chaos` have their own list.
  const suites = all.filter(({ search }) => search === undefined)
  const searches = all.filter(({ search }) => search !== undefined)
  const lists = { suites, ...(searches.length > 0 && { searches }) }
  const model: JsonResult = { format: RESULT_FORMAT, exitCode: exitOfRun(run), ...run, ...lists, table: verdictTableOf(run) }
  return `${escapeJsonControls(JSON.stringify(model, null, 2))}\n`
}
