/** Keeps a resumed run from being accused of a value that the earlier run wrote and did not record. */
import type { Verdict } from '../../../checkers/checker.ts'

/**
 * A checker takes a key for absent at first. `known` are the keys whose first value the history does account for, or null for all keys. A
 * violation stands if its witness has only such keys, and keys that it overwrites.
 */
export function withUnknownInitialValues(verdict: Verdict, known: ReadonlySet<string> | null): Verdict {
  if (known === null || verdict.verdict !== 'invalid') return verdict
  const { witness, operations, open } = verdict
  const overwritten = new Set(witness.filter(({ type, f }) => type === 'ok' && (f === 'put' || f === 'del')).map(({ key }) => key))
  if (witness.every(({ key }) => key !== null && (known.has(key) || overwritten.has(key)))) return verdict
  const why = `the end of the earlier run's history may be missing, and a write there could explain this: ${verdict.why}`
  return { verdict: 'unknown', why, witness: [], operations, open }
}
