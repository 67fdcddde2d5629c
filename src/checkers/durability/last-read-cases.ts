/** Decides which case a key's last read is. `last-read-explanation.ts` puts the case into words. */
import type { CheckLimits } from '../checker.ts'
import { BUILT_IN_KV, type KvOperation } from '../linearizability/register-model.ts'
import { SearchBudget } from '../linearizability/search-budget.ts'
import { checkKey } from '../linearizability/single-key.ts'
import { StepTable } from '../linearizability/step-table.ts'
import { addedSumOf } from './added-sums.ts'
import { areAll, type Copies, type Fit, isResent, type LastWrites, mayBeInNumber, operandOf, signOf } from './last-writes.ts'
import { fits, isLeftByOverwrite, type Mismatch } from './write-orders.ts'

/** The search for a linearization is only a shortcut, so it gets this many states, and this many more for each write. */
const [SHORTCUT_STATES, SHORTCUT_STATES_PER_WRITE] = [20_000, 20]

export type LastReadCase =
  | { readonly kind: 'explained' }
  // These are violations.
  | { readonly kind: 'no-such-overwrite' }
  | { readonly kind: 'missing-append'; readonly append: KvOperation }
  | { readonly kind: 'no-such-order' }
  // These leave the verdict open.
  | { readonly kind: 'needs-further-copies' }
  | { readonly kind: 'lost-or-repeated' }
  | { readonly kind: 'too-many-orders' }
  | Mismatch

type FitWith = (copies: Copies) => Fit

/** `writes` are all writes of the key, and `last` those that can show in the read. */
export function caseOf(writes: readonly KvOperation[], last: LastWrites, limits: CheckLimits): LastReadCase {
  if (last.changes.length === 0) return { kind: isLeftByOverwrite(last) ? 'explained' : 'no-such-overwrite' }
  const append = findMissingAppend(last)
  if (append !== undefined) return { kind: 'missing-append', append }
  const mismatches: Mismatch[] = []
  const found = caseOfChanges(writes, last, limits, (copies) => {
    const fit = fits(last, copies, limits)
    if (typeof fit === 'string') return fit
    mismatches.push(fit)
    return 'gave-up'
  })
  // After a mismatch the search cannot be trusted, whatever its other attempts found.
  return mismatches[0] ?? found
}

function caseOfChanges(writes: readonly KvOperation[], last: LastWrites, limits: CheckLimits, fitWith: FitWith): LastReadCase {
  if (fitsWithoutCopies(writes, last, limits, fitWith)) return { kind: 'explained' }
  const isOneWay = areAll(last.changes, 'append') || signOf(last.changes) !== 0
  return isOneWay ? caseOfOneWayCopies(last, fitWith) : caseOfMixedCopies(last, fitWith)
}

/** Tries the cheaper way first: arithmetic for a sum, and otherwise a linearization. */
function fitsWithoutCopies(writes: readonly KvOperation[], last: LastWrites, limits: CheckLimits, fitWith: FitWith): boolean {
  if (addedSumOf(last) === null) return isLinearizable(writes, last.read, limits) || fitWith('once') === 'yes'
  const once = fitWith('once')
  return once === 'gave-up' ? isLinearizable(writes, last.read, limits) : once === 'yes'
}

/** Changes that all move the value one way leave a trace of each, however often the others are repeated. So the allowed copies pass. */
function caseOfOneWayCopies({ changes }: LastWrites, fitWith: FitWith): LastReadCase {
  const twice = fitWith('twice')
  if (twice === 'yes') return { kind: 'explained' }
  if (changes.some(isResent) && fitWith('resent') === 'yes') return { kind: 'explained' }
  if (twice === 'gave-up') return { kind: 'too-many-orders' }
  const often = fitWith('any')
  if (often === 'gave-up') return { kind: 'too-many-orders' }
  return { kind: often === 'yes' ? 'needs-further-copies' : 'no-such-order' }
}

/** In any other mix a repeat may hide a loss, so a read that needs one never passes. */
function caseOfMixedCopies({ changes }: LastWrites, fitWith: FitWith): LastReadCase {
  if (changes.some(isResent)) return { kind: 'lost-or-repeated' }
  const twice = fitWith('twice')
  if (twice === 'gave-up') return { kind: 'too-many-orders' }
  return { kind: twice === 'yes' ? 'lost-or-repeated' : 'no-such-order' }
}

/** The values that adds and appends answer reveal their order, which spares the search that ignores them. */
function isLinearizable(writes: readonly KvOperation[], read: KvOperation, limits: CheckLimits): boolean {
  if (read.step.kind !== 'see') return false
  const operations = [...writes, read].map(({ operation }) => operation).sort((a, b) => a.begin - b.begin)
  const table = StepTable.of(operations, BUILT_IN_KV)
  const budget = new SearchBudget(limits).limitedTo(SHORTCUT_STATES + SHORTCUT_STATES_PER_WRITE * writes.length)
  return table.rowsByKey().every((rows) => checkKey(table, rows, budget).verdict === 'valid')
}

/** Finds an append that followed every overwrite, and whose text is nowhere in the value. Arithmetic can change only a number. */
function findMissingAppend({ overwrites, changes, read, value }: LastWrites): KvOperation | undefined {
  const areAppends = areAll(changes, 'append')
  const lasting = changes.filter((change) => change.operation.f === 'append' && (areAppends || !mayBeInNumber(operandOf(change))))
  const overwrittenUntil = overwrites.reduce((latest, { end }) => Math.max(latest, end), -1)
  return lasting.find((append) => append.begin > overwrittenUntil && append.end < read.begin && !(value ?? '').includes(operandOf(append)))
}
