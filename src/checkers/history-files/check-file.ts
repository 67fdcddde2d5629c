/** Checks a history file or stream against a named model. */

import { BadHistory } from '../../history/bad-history-error.ts'
import { absentFieldError } from '../../history/formats/fields/absent-field-error.ts'
import type { ImportedHistory } from '../../history/formats/history-builder.ts'
import { importHistory, importPacked } from '../../history/formats/history-importer.ts'
import type { DraftEvent } from '../../history/formats/normalization/event-order.ts'
import type { CheckLimits, Verdict } from '../checker.ts'
import { judgeSteps } from '../linearizability/checker.ts'
import { withNotes } from '../scope.ts'
import { checkTransactionBytes } from '../transactions/check-transaction-file.ts'
import { bankWithTotal, type HistoryFileModel, historyFileModels, historyModelNames } from './checkers-by-model.ts'
import { mayBeTimeout, withFailAdvice, witnessRestsOnFail } from './fail-advice.ts'
import { fieldNeedsOf } from './field-needs.ts'
import { type FileVerdict, withWarnings } from './file-verdict.ts'
import { type ModelOptions, transactionKindOf, validateModelOptions } from './model-options.ts'
import { SeenWrites } from './seen-writes.ts'
import { StepTableReader } from './step-table-reader.ts'
import { describeOutOfScope, otherObjectTest, rejectUnsupportedOperations } from './supported-operations.ts'
import { judgeInTimeUnit } from './time-unit.ts'
import { judgeUntimedLeases } from './untimed-leases.ts'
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
): Promise<FileVerdict> {
  validateModelOptions(model, options)
  const kind = transactionKindOf(model)
  if (kind !== undefined) {
    const { consistency: models = [], assume } = options
    const seenWrites = new SeenWrites()
    const { verdict, cutOffLine } = await checkTransactionBytes(bytes, file, {
      onEvent: (event) => seenWrites.add(event),
      kind,
      models,
      limits,
      ...(assume !== undefined && { assume }),
    })
    return withWarnings(witnessRestsOnFail(verdict) ? withFailAdvice(verdict) : seenWrites.weigh(verdict), model, file, cutOffLine)
  }
  const checker = options.total === undefined ? historyFileModels.get(model) : bankWithTotal(String(options.total))
  if (checker === undefined) throw new UnknownModel(`unknown model ${model}; available: ${historyModelNames.join(', ')}`)
  const { semantics } = checker
  const needs = fieldNeedsOf(model)
  const history = await (semantics === undefined
    ? importHistory(bytes, file, needs)
    : importPacked(bytes, file, (eventAt) => new StepTableReader(semantics, eventAt), needs))
  const verdict =
    'result' in history
      ? history.result.seenWrites.weigh(judgeSteps(history.result.table, history.result.counts, limits))
      : judgeInTimeUnit(history, { unit: options.timeUnit, needs, file }, (timed) => checkImported(timed, checker, limits, file))
  if (verdict.verdict === 'invalid' && history.keyedReadings.length > 0) {
    const events = 'result' in history ? history.unpack() : history.events
    for (const { withKey, error } of history.keyedReadings) {
      const keyed = { events: events.map(withKey), faults: [], lines: [] }
      if (checkEvents(keyed, checker, limits, file).verdict !== 'invalid') throw error
    }
  }
  const restsOnFail = 'result' in history ? witnessRestsOnFail(verdict) : violationRestsOnFail(verdict, history, checker, limits)
  return withWarnings(withNotes(restsOnFail ? withFailAdvice(verdict) : verdict, history.notes), model, file, history.cutOffLine)
}

/** The witness of a set, counter or queue leaves out failed writes. Those checks need no search, so they can simply run again. */
function violationRestsOnFail(verdict: Verdict, history: ImportedHistory, checker: HistoryFileModel, limits: CheckLimits): boolean {
  // For `available`, a timeout is a violation under either name.
  if (verdict.verdict !== 'invalid' || checker.name === 'available') return false
  if (witnessRestsOnFail(verdict)) return true
  const isDoubtful = (event: DraftEvent): boolean => (event.f === 'add' || event.f === 'enqueue') && mayBeTimeout(event)
  if (checker.semantics !== undefined || !history.events.some(isDoubtful)) return false
  const events = history.events.map((event): DraftEvent => (isDoubtful(event) ? { ...event, type: 'info' } : event))
  return checkEvents({ ...history, events }, checker, limits, 'history').verdict !== 'invalid'
}

function checkImported(history: ImportedHistory, checker: HistoryFileModel, limits: CheckLimits, file: string): Verdict {
  const check = (events: readonly DraftEvent[]): Verdict => checkEvents({ ...history, events }, checker, limits, file)
  if (checker.semantics !== undefined) return SeenWrites.of(history.events, checker.semantics).weigh(check(history.events))
  if (checker.of !== 'locks' || history.untimedLine === null) return check(history.events)
  return judgeUntimedLeases(history.events, check, absentFieldError({ field: 'time', unknown: [], line: history.untimedLine }, file))
}

function checkEvents(
  { events: all, faults, lines }: Pick<ImportedHistory, 'events' | 'faults' | 'lines'>,
  checker: HistoryFileModel,
  limits: CheckLimits,
  file: string,
): Verdict {
  const isOfOtherObject = otherObjectTest(all, checker)
  const drafts = all.filter((event) => !isOfOtherObject(event))
  try {
    const { events, notes: valueNotes, asWritten } = normalizeValues(drafts, checker.values ?? 'fixed')
    rejectUnsupportedOperations(events, checker.name)
    const result = checker.check(events, limits, faults)
    return withNotes({ ...result, witness: result.witness.map(asWritten) }, [...valueNotes, ...describeOutOfScope(all, checker)])
  } catch (error) {
    if (!(error instanceof BadHistory)) throw error
    const positions = [...all.entries()].flatMap(([at, event]) => (isOfOtherObject(event) ? [] : at))
    throw new BadHistory(lines[positions[error.line - 1] ?? -1] ?? error.line, error.why, file)
  }
}
