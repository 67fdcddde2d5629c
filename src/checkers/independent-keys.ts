/** Applies a single-object checker to each key of a history separately, like Jepsen's `independent/checker`. */

import type { HistoryEvent } from '../history/event-types.ts'
import { groupBy } from '../util/group-by.ts'
import type { Checker, Verdict } from './checker.ts'
import { joinEvidence } from './evidence.ts'
import { checkSubhistory } from './subhistory-check.ts'

/**
 * Operations of workloads that test a single object. Only histories with these are split by key here; checkers split key-value histories
 * themselves.
 */
const SINGLE_OBJECT_OPERATIONS: ReadonlySet<string> = new Set(['read', 'enqueue', 'dequeue', 'transfer', 'push', 'take', 'done', 'queue'])

/**
 * Applies `checker` to each key separately and merges the verdicts. An `unknown` verdict is ignored if `isUnused` accepts that key's
 * events, unless this would leave no key.
 */
export function perKey(checker: Checker, isUnused: (events: readonly HistoryEvent[]) => boolean = () => false): Checker {
  return {
    ...checker,
    check(history, limits, ...rest) {
      if (!history.some(({ f, key }) => key !== null && SINGLE_OBJECT_OPERATIONS.has(f))) return checker.check(history, limits, ...rest)
      const keys = [...groupBy(history.keys(), (at) => history[at]?.key ?? '')]
      return mergeVerdicts(
        keys.map(([key, positions]) => {
          const verdict = checkSubhistory(checker, history, positions, limits, ...rest)
          return [key, verdict, verdict.verdict === 'unknown' && isUnused(positions.flatMap((at) => history[at] ?? []))]
        }),
      )
    },
  }
}

function mergeVerdicts(all: readonly (readonly [key: string, verdict: Verdict, unused: boolean])[]): Verdict {
  const used = all.filter(([, , unused]) => !unused)
  const verdicts = used.length > 0 ? used : all
  const sum = (count: (verdict: Verdict) => number): number => all.reduce((total, [, verdict]) => total + count(verdict), 0)
  const evidence = joinEvidence(all.map(([, verdict]) => verdict.evidence))
  const counts = { operations: sum(({ operations }) => operations), open: sum(({ open }) => open), evidence }
  const worst =
    verdicts.find(([, { verdict }]) => verdict === 'invalid') ?? verdicts.find(([, { verdict }]) => verdict === 'unknown') ?? verdicts[0]
  if (worst === undefined)
    return { verdict: 'unknown', why: 'no operations were recorded, so nothing can be judged', witness: [], ...counts }
  const [key, verdict] = worst
  const others = verdict.verdict === 'valid' && verdicts.length > 1 ? `${verdicts.length} keys, each judged alone; ` : ''
  return { ...verdict, why: `${others}${key === '' ? 'without a key' : key}: ${verdict.why}`, key, ...counts }
}
