/** Checks a history file or stream against a named model. */
import { BadHistory } from '../../history/bad-history-error.ts'
import { importHistory, importPacked } from '../../history/formats/history-importer.ts'
import type { CheckLimits, Verdict } from '../checker.ts'
import { judgeSteps } from '../linearizability/checker.ts'
import { withNotes } from '../scope.ts'
import { checkTransactionBytes } from '../transactions/check-transaction-file.ts'
import { bankWithTotal, historyFileModels, historyModelNames } from './checkers-by-model.ts'
import { type ModelOptions, transactionKindOf, validateModelOptions } from './model-options.ts'
import { StepTableReader } from './step-table-reader.ts'
import { describeOutOfScope, otherObjectTest, rejectUnsupportedOperations } from './supported-operations.ts'
import { normalizeValues } from './value-normalization.ts'

/** Default limits for checking a history file: one minute, and four million search states (about 1 GB). */
const DEFAULT_LIMITS: CheckLimits = { timeMs: 60_000, configurations: 4_000_000 }

export class UnknownModel extends Error {
  static override readonly name = 'UnknownModel'
  readonly code = 'unknown-model'
}

/** Checks a history given as bytes. Rejects with UnknownModel, or with BadHistory, which names `file` and the line. */
export async function checkHistoryBytes(
  bytes: AsyncIterable<Buffer | string>,
  file: string,
  model: string,
  limits: CheckLimits = DEFAULT_LIMITS,
  options: ModelOptions = {},
): Promise<Verdict> {
  validateModelOptions(model, options)
  const kind = transactionKindOf(model)
  if (kind !== undefined) {
    const { consistency: models = [], assume } = options
    return (await checkTransactionBytes(bytes, file, { kind, models, limits, ...(assume !== undefined && { assume }) })).verdict
  }
  const checker = options.total === undefined ? historyFileModels.get(model) : bankWithTotal(String(options.total))
  if (checker === undefined) throw new UnknownModel(`unknown model ${model}; available: ${historyModelNames.join(', ')}`)
  const { semantics } = checker
  const history = await (semantics === undefined
    ? importHistory(bytes, file)
    : importPacked(bytes, file, (eventAt) => new StepTableReader(semantics, eventAt)))
  if ('result' in history) return withNotes(judgeSteps(history.result.table, history.result.counts, limits), history.notes)
  const { events: all, faults, lines, notes: parseNotes } = history
  const isOfOtherObject = otherObjectTest(all, checker)
  const drafts = all.filter((event) => !isOfOtherObject(event))
  try {
    const { events, notes: valueNotes, asWritten } = normalizeValues(drafts, checker.values ?? 'fixed')
    rejectUnsupportedOperations(events, model)
    const result = checker.check(events, limits, faults)
    return withNotes({ ...result, witness: result.witness.map(asWritten) }, [
      ...parseNotes,
      ...valueNotes,
      ...describeOutOfScope(all, checker),
    ])
  } catch (error) {
    if (!(error instanceof BadHistory)) throw error
    const positions = [...all.entries()].flatMap(([at, event]) => (isOfOtherObject(event) ? [] : at))
    throw new BadHistory(lines[positions[error.line - 1] ?? -1] ?? error.line, error.why, file)
  }
}
