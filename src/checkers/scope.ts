/** The rule that all checks share: `valid` is said only of a scope that was judged whole. */
import { plural } from '../util/plural.ts'
import type { Verdict } from './checker.ts'
import { VACUOUS } from './judgement.ts'

/**
 * Adds to a verdict what its check left out, such as `2 table statements were not judged`. That turns `valid` into `unknown`. A violation
 * stands, since the clients did observe it.
 */
export function withLeftOut<V extends Pick<Verdict, 'verdict' | 'kind' | 'why' | 'leftOut'>>(verdict: V, leftOut: readonly string[]): V {
  if (leftOut.length === 0) return verdict
  const all = [...(verdict.leftOut ?? []), ...leftOut]
  if (verdict.verdict === 'invalid') return { ...verdict, leftOut: all }
  // What was left out may have broken the rule, so the verdict is no longer vacuous.
  const kind = verdict.kind === VACUOUS && { kind: undefined }
  if (verdict.verdict === 'unknown') return { ...verdict, ...kind, leftOut: all, why: [verdict.why, ...leftOut].join('; ') }
  return { ...verdict, leftOut: all, verdict: 'unknown', why: `${leftOut.join('; ')}. The rest of the check passed: ${verdict.why}` }
}

/** The verdict of a check that could judge nothing in its scope. */
export function nothingJudged(why: string): Verdict {
  return { verdict: 'unknown', why, leftOut: [why], witness: [], operations: 0, open: 0 }
}

/** Adds notes to a verdict, such as what lies outside its check's scope. They do not change the verdict. */
export function withNotes(verdict: Verdict, notes: readonly string[]): Verdict {
  return notes.length === 0 ? verdict : { ...verdict, notes: [...notes, ...(verdict.notes ?? [])] }
}

/** Describes operations by their names, as in `3 operations (lock, unlock)`. */
export function countKinds(names: readonly string[]): string {
  return `${plural(names.length, 'operation')} (${[...new Set(names)].join(', ')})`
}
