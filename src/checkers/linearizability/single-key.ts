/** Checks the linearizability of one key: by Gibbons and Korach's fast zone test if written values are unique, else by search. */
import { type SearchResult, searchLinearization } from './search.ts'
import type { SearchBudget } from './search-budget.ts'
import type { Rows, StepTable } from './step-table.ts'
import { dropUnobservedWrites } from './unobserved-writes.ts'
import { checkZones } from './zone-test.ts'

export interface InvalidKey {
  readonly verdict: 'invalid'
  /** The rows that show the violation. */
  readonly witness: readonly number[]
  /** The position of the completion that the search could not linearize, if a search found the violation. */
  readonly stuckAt?: number
}

export type KeyVerdict = { readonly verdict: 'valid' } | InvalidKey | (SearchResult & { readonly verdict: 'unknown' })

/** Checks one key by the fast tests alone. Returns undefined if only a search can decide. */
export function checkKeyWithoutSearch(table: StepTable, rows: Rows): KeyVerdict | undefined {
  // A register holds one value, so a read that returns siblings is a violation by itself.
  const siblingRead = rows.find((row) => table.kind(row) === 'see-many')
  const witness = siblingRead === undefined ? checkZones(table, dropUnobservedWrites(table, rows)) : [siblingRead]
  return witness === undefined ? undefined : witness === null ? { verdict: 'valid' } : { verdict: 'invalid', witness }
}

export function searchKey(table: StepTable, rows: Rows, budget: SearchBudget): KeyVerdict {
  const result = searchLinearization(table, dropUnobservedWrites(table, rows), budget)
  if (result.verdict !== 'invalid') return result
  return { verdict: 'invalid', witness: [...result.writers, result.stuck], stuckAt: table.end(result.stuck) }
}

export function checkKey(table: StepTable, rows: Rows, budget: SearchBudget): KeyVerdict {
  return checkKeyWithoutSearch(table, rows) ?? searchKey(table, rows, budget)
}
