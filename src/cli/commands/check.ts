/** `splitbrain check HISTORY --model NAME`: checks a recorded history against a consistency model. */

import { statSync } from 'node:fs'
import { dirname } from 'node:path'
import type { Verdict } from '../../checkers/checker.ts'
import { formatCycle, formatMeasurements, formatWitnessEvents } from '../../checkers/explain/verdict-format.ts'
import { checkInSubprocess } from '../../checkers/history-files/check-in-subprocess.ts'
import { historyModelNames as models } from '../../checkers/history-files/checkers-by-model.ts'
import { type ModelOptions, type TimeUnit, validateModelOptions } from '../../checkers/history-files/model-options.ts'
import { NO_VERDICT_WHEN_STRICT, warningLine } from '../../report/formats/scope-phrases.ts'
import { findHistory } from '../../report/history-lookup.ts'
import { pathShortener } from '../../report/sharing/relative-paths.ts'
import { exit } from '../../util/exit-code-table.ts'
import { writeFileAtomically } from '../../util/io/atomic-write.ts'
import { isFolder } from '../../util/io/is-folder.ts'
import { UsageError } from '../../util/usage-error.ts'
import { conclude } from '../../verdict/conclusion.ts'
import { type CliContext, printLine } from '../context.ts'
import type { StrictFlag } from '../flags/strict-flags.ts'
import { unknownWordMessage } from '../spelling-suggestions.ts'

const EXIT_CODES: Readonly<Record<Verdict['verdict'], number>> = { valid: exit.passed, invalid: exit.failed, unknown: exit.unknown }

export interface CheckFlags extends StrictFlag {
  readonly model: string
  readonly consistency?: readonly string[]
  readonly assume?: readonly string[]
  readonly total?: string
  readonly timeUnit?: TimeUnit
  readonly report?: string
}

/**
 * Checks `history` (a file, a run, or `-` for stdin) and returns the exit code. Notes on how the history was interpreted go to stderr, to
 * keep them separate from the verdict.
 */
export async function checkCommand(
  context: CliContext,
  history: string,
  { model, consistency, assume, total, timeUnit, report, strict = true }: CheckFlags,
): Promise<number> {
  if (!models.includes(model)) throw new UsageError(`${unknownWordMessage('model', model, models)} (${models.join(', ')})`)
  const options: ModelOptions = {
    ...(consistency !== undefined && { consistency }),
    ...(assume !== undefined && { assume: assume.filter((name) => name !== 'none') }),
    ...(total !== undefined && { total }),
    ...(timeUnit !== undefined && { timeUnit }),
  }
  validateModelOptions(model, options)
  if (report !== undefined) validateReportPath(report)
  if (history === '-' && context.isInteractive === true)
    printLine(context.stderr, 'reading a history from standard input; press ctrl-D to finish')
  const verdict = await checkInSubprocess(history === '-' ? context.stdin : findHistory(process.cwd(), history), model, options)
  for (const note of verdict.notes ?? []) printLine(context.stderr, `note: ${note}`)
  printLine(context.stdout, `${model}: ${verdict.verdict}: ${verdict.why}`)
  for (const row of [...formatMeasurements(verdict), ...formatCycle(verdict), ...formatWitnessEvents(verdict)])
    printLine(context.stdout, row)
  const { warnings = [] } = verdict
  for (const warning of warnings) printLine(context.stderr, warningLine(warning))
  const code = conclude({ codes: [EXIT_CODES[verdict.verdict]], warnings, strict })
  if (code !== EXIT_CODES[verdict.verdict]) printLine(context.stderr, `? ${NO_VERDICT_WHEN_STRICT}`)
  if (report !== undefined) {
    const { renderHistoryPage } = await import('../../report/page/history-page.ts')
    const notes = [...(verdict.notes ?? []), ...warnings.map(warningLine)]
    const name = history === '-' ? 'standard input' : pathShortener([history])(history)
    writeFileAtomically(report, renderHistoryPage(name, model, { ...verdict, notes }))
    printLine(context.stderr, `wrote ${report}`)
  }
  return code
}

function validateReportPath(report: string): void {
  if (statSync(report, { throwIfNoEntry: false })?.isDirectory() === true)
    throw new UsageError(`--report ${report} is a folder; name a file`)
  if (!/\.html?$/i.test(report)) throw new UsageError(`--report ${report}: the report is a web page, so its name must end in .html`)
  if (!isFolder(dirname(report))) throw new UsageError(`--report ${report}: there is no folder ${dirname(report)}`)
}
