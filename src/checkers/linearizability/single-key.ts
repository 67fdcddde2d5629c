/** Checks the linearizability of one key: by Gibbons and Korach's fast zone test if written values are unique, else by search. */
import type { KvOperation, RegisterValue } from './register-model.ts'
import { type SearchResult, searchLinearization } from './search.ts'
import type { SearchBudget } from './search-budget.ts'
import { dropUnobservedWrites } from './unobserved-writes.ts'
import { checkZones } from './zone-test.ts'

export type KeyVerdict =
  | { readonly verdict: 'valid' }
  /** `witness` shows the violation. `stuckAt` is the position of the completion that the search could not linearize. */
  | { readonly verdict: 'invalid'; readonly witness: readonly KvOperation[]; readonly stuckAt?: number }
  | (SearchResult & { readonly verdict: 'unknown' })

/** Checks one key by the fast tests alone. Returns undefined if only a search can decide. */
export function checkKeyWithoutSearch(all: readonly KvOperation[], initial: RegisterValue): KeyVerdict | undefined {
  const steps = dropUnobservedWrites(all)
  // A register holds one value, so a read that returns siblings is a violation by itself.
  const siblingRead = steps.find(({ step }) => step.kind === 'see-many')
  const witness = siblingRead === undefined ? checkZones(steps, initial) : [siblingRead]
  return witness === undefined ? undefined : witness === null ? { verdict: 'valid' } : { verdict: 'invalid', witness }
}

export function checkKey(all: readonly KvOperation[], initial: RegisterValue, budget: SearchBudget): KeyVerdict {
  const quick = checkKeyWithoutSearch(all, initial)
  if (quick !== undefined) return quick
  const result = searchLinearization(dropUnobservedWrites(all), initial, budget)
  if (result.verdict !== 'invalid') return result
  const { operation, possible } = result.stuck
  return { verdict: 'invalid', witness: [...possible.flatMap(({ writer }) => writer ?? []), operation], stuckAt: operation.end }
}
