import type { KvOperation, RegisterValue } from './register-model.ts'

/**
 * Drops indeterminate writes whose value was never observed, since each one doubles the search space. This is sound because nothing
 * observed the key while it held such a value, or one appended to it. It is skipped if the history has cas mismatches, add or mul, which
 * can observe any value.
 */
export function dropUnobservedWrites(operations: readonly KvOperation[]): readonly KvOperation[] {
  if (!operations.some(({ open }) => open)) return operations
  let appends = false
  for (const { step } of operations) {
    if (step.kind === 'see-not' || step.kind === 'see-many' || step.kind === 'absurd') return operations
    if (step.kind === 'change') {
      if (step.by !== 'append') return operations
      appends = true
    }
  }
  const observed = observedValues(operations)
  const isObserved = appends ? substringTest(observed) : (value: RegisterValue) => observed.has(value)
  return operations.filter(({ open, step }) => {
    if (!open) return true
    if (step.kind === 'write') return isObserved(step.value)
    return step.kind !== 'change' || isObserved(step.operand)
  })
}

function observedValues(operations: readonly KvOperation[]): Set<RegisterValue> {
  const seen = new Set<RegisterValue>()
  for (const { step } of operations) {
    if (step.kind === 'see') seen.add(step.value)
    else if (step.kind === 'swap') seen.add(step.from)
    else if (step.kind === 'change' && step.result !== undefined) seen.add(step.result)
  }
  return seen
}

/** Returns a predicate: was this value observed, perhaps as a substring after appends? It is always true for null and ''. */
function substringTest(observed: ReadonlySet<RegisterValue>): (value: RegisterValue) => boolean {
  // Search one joined string. A false match is harmless: it only keeps an operation that could have been dropped.
  const all = [...observed].filter((value) => value !== null).join('\u0000')
  return (value) => value === null || value === '' || all.includes(value)
}
