/** Serialises a run result as `result.json`, adding the exit code and the verdict table. */
import { escapeJsonControls } from '../../util/control-characters.ts'
import { exitOfRun, suiteLabel } from '../exit-codes.ts'
import type { RunResult } from '../result.ts'
import { verdictTableOf } from '../verdict-table.ts'

/** The version of the `result.json` format. Incremented when a field changes its meaning, not when one is added. */
export const RESULT_FORMAT = 1

export function toJson(run: RunResult): string {
  const all = run.suites.map((suite) => ({ ...suite, status: suiteLabel(suite) }))
  // Scripts expect a lab in each entry of `suites`, so the searches of `splitbrain chaos` have their own list.
  const suites = all.filter(({ search }) => search === undefined)
  const searches = all.filter(({ search }) => search !== undefined)
  const lists = { suites, ...(searches.length > 0 && { searches }) }
  const model = { format: RESULT_FORMAT, exitCode: exitOfRun(run), ...run, ...lists, table: verdictTableOf(run) }
  return `${escapeJsonControls(JSON.stringify(model, null, 2))}\n`
}
