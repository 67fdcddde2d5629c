import type { HistoryEvent } from '../../history/event-types.ts'
import { plural } from '../../util/plural.ts'
import { isAnswered, NO_ANSWER } from '../answers.ts'
import type { Checker, CheckLimits, Verdict } from '../checker.ts'
import { explainDuplicateWrite } from '../explain/duplicate-writes.ts'
import { explainNonLinearizable } from '../explain/linearizability-violation.ts'
import { VACUOUS, vacuous } from '../judgement.ts'
import { type Counts, dataOperations } from '../operation-helpers.ts'
import { nothingJudged } from '../scope.ts'
import { BUILT_IN_KV, eventsOfSteps, type KvSemantics } from './register-model.ts'
import { SearchBudget } from './search-budget.ts'
import { checkKeyWithoutSearch, type InvalidKey, type KeyVerdict, searchKey } from './single-key.ts'
import { type Rows, StepTable, selectRows } from './step-table.ts'

export const linearizabilityChecker: Checker = {
  name: 'linearizable',
  wantsReads: 'unread-keys',
  help: 'the store looks like one copy: once a write is confirmed, every later read sees it, or something newer',
  check: (history, limits) => judgeLinearizable(history, limits, BUILT_IN_KV),
}

/** Decides whether the history has a linearization, which one without reads always has. Throws BadHistory. */
export function checkLinearizable(history: readonly HistoryEvent[], limits: CheckLimits, semantics: KvSemantics): Verdict {
  const { operations, counts } = dataOperations(history)
  return checkSteps(StepTable.of(operations, semantics), counts, limits)
}

/** Like `checkLinearizable`, but gives the verdict on a test, which needs evidence: see `judgeSteps`. Throws BadHistory. */
export function judgeLinearizable(history: readonly HistoryEvent[], limits: CheckLimits, semantics: KvSemantics): Verdict {
  const { operations, counts } = dataOperations(history)
  return judgeSteps(StepTable.of(operations, semantics), counts, limits)
}

/**
 * Writes alone fit any order, so the verdict is `unknown` until some answer depends on a stored value. If the store itself refused
 * every write, as it does a `cas` that expects another value, it holds nothing that a read could confirm, and the history is valid.
 */
export function judgeSteps(table: StepTable, counts: Counts, limits: CheckLimits): Verdict {
  let hasWrite = false
  for (let row = 0; row < table.length; row++) {
    if (table.isObservation(row)) return checkAnsweredSteps(table, counts, limits)
    hasWrite ||= table.isMutation(row)
  }
  const hasFailedAll = !hasWrite && counts.operations > 0 && counts.open === 0
  if (table.isEmpty || hasFailedAll) return checkAnsweredSteps(table, counts, limits)
  return { ...nothingJudged(`no read was answered, so ${hasWrite ? 'no write' : 'nothing'} could be checked`), ...counts }
}

/** A violation stands without an answer: `cas-register-strict` takes every failed `cas` for a refusal, whatever its error. */
function checkAnsweredSteps(table: StepTable, counts: Counts, limits: CheckLimits): Verdict {
  const checked = checkSteps(table, counts, limits)
  return checked.verdict !== 'valid' || hasAnswer(table) ? checked : { ...nothingJudged(NO_ANSWER), kind: VACUOUS, ...counts }
}

function hasAnswer(table: StepTable): boolean {
  for (let row = 0; row < table.length; row++) if (isAnswered(table.operation(row))) return true
  return false
}

/** Checks each key separately, which suffices because linearizability is a local property. Keys that are cheap to check come first. */
function checkSteps(table: StepTable, counts: Counts, limits: CheckLimits): Verdict {
  if (table.isEmpty) return { ...vacuous('no operations were recorded, so nothing can be judged'), ...counts }
  const keys = table.rowsByKey()
  const budget = new SearchBudget(limits)
  const needSearch: { readonly rows: Rows; readonly steps: number }[] = []
  for (const rows of keys) {
    const quick = checkKeyWithoutSearch(table, rows)
    if (quick === undefined) needSearch.push({ rows, steps: rows.reduce((sum, row) => sum + (table.kind(row) === 'none' ? 0 : 1), 0) })
    else if (quick.verdict === 'invalid') return { ...counts, ...invalidVerdict(table, rows, quick) }
  }
  needSearch.sort((a, b) => a.steps - b.steps)
  let unknown: Verdict | null = null
  for (const { rows } of needSearch) {
    const result = searchKey(table, rows, budget)
    if (result.verdict === 'invalid') return { ...counts, ...invalidVerdict(table, rows, result) }
    if (result.verdict === 'unknown') unknown ??= { ...counts, ...unknownVerdict(keyOf(table, rows), result) }
  }
  return unknown ?? { verdict: 'valid', why: summary(counts, keys.length), witness: [], ...counts }
}

function keyOf(table: StepTable, rows: Rows): string {
  return table.operation(rows[0] as number).key ?? ''
}

function invalidVerdict(table: StepTable, rows: Rows, result: InvalidKey): Pick<Verdict, 'verdict' | 'kind' | 'why' | 'witness' | 'key'> {
  const key = keyOf(table, rows)
  const { kind, why, witness } = explainNonLinearizable(key, table, rows, result) ?? {
    kind: 'wrong',
    why: `${key === '' ? '' : `in key ${key}, `}no order of these operations explains their results`,
    witness: [...new Set(result.witness)].map((row) => table.describe(row)),
  }
  const unsequenced = Array.from(
    selectRows(rows, (row) => table.isUnsequenced(row)),
    (row) => table.operation(row),
  )
  return { verdict: 'invalid', kind, why: `${why}${explainDuplicateWrite(witness, unsequenced)}`, witness: eventsOfSteps(witness), key }
}

function unknownVerdict(
  key: string,
  result: KeyVerdict & { readonly verdict: 'unknown' },
): Pick<Verdict, 'verdict' | 'why' | 'witness' | 'key'> {
  const why = `${result.why}; the first ${result.reached} of ${result.returns} answers are linearizable`
  return { verdict: 'unknown', why: key === '' ? why : `${key}: ${why}`, witness: [], key }
}

function summary({ operations, open }: { readonly operations: number; readonly open: number }, keys: number): string {
  const unknown = open === 0 ? '' : `, ${open} of unknown outcome`
  return `${plural(operations, 'operation')} on ${plural(keys, 'key')} behaved as if there were only one server${unknown}`
}
