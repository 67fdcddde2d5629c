/** Applies a single-object checker to each key of a history separately, like Jepsen's `independent/checker`. */

import type { HistoryEvent } from '../history/event-types.ts'
import { plural } from '../util/plural.ts'
import type { Checker, Verdict } from './checker.ts'
import { joinEvidence } from './evidence.ts'
import { formatElementList } from './operation-helpers.ts'
import { checkSubhistory } from './subhistory-check.ts'

/**
 * Operations of workloads that test a single object. Only histories with these are split by key here; checkers split key-value histories
 * themselves.
 */
const SINGLE_OBJECT_OPERATIONS: ReadonlySet<string> = new Set(['read', 'enqueue', 'dequeue', 'transfer', 'push', 'take', 'done', 'queue'])

/** Clauses may hold counts, so each key may have another. */
const MAX_CAVEATS = 3

/**
 * Applies `checker` to each key separately and merges the verdicts. An `unknown` verdict is ignored if `isUnused` accepts that key's
 * events, unless this would leave no key.
 */
export function perKey(checker: Checker, isUnused: (events: readonly HistoryEvent[]) => boolean = () => false): Checker {
  return {
    ...checker,
    check(history, limits, ...rest) {
      if (!history.some(({ f, key }) => key !== null && SINGLE_OBJECT_OPERATIONS.has(f))) return checker.check(history, limits, ...rest)
      const keys = [...Map.groupBy(history.keys(), (at) => history[at]?.key ?? '')]
      return mergeVerdicts(
        keys.map(([key, positions]) => {
          const verdict = checkSubhistory(checker, history, positions, limits, ...rest)
          return [key, verdict, verdict.verdict === 'unknown' && isUnused(positions.flatMap((at) => history[at] ?? []))]
        }),
      )
    },
  }
}

type KeyVerdict = readonly [key: string, verdict: Verdict, unused: boolean]

function mergeVerdicts(all: readonly KeyVerdict[]): Verdict {
  const used = all.filter(([, , unused]) => !unused)
  const verdicts = used.length > 0 ? used : all
  const sum = (count: (verdict: Verdict) => number): number => all.reduce((total, [, verdict]) => total + count(verdict), 0)
  const evidence = joinEvidence(all.map(([, verdict]) => verdict.evidence))
  const counts = { operations: sum(({ operations }) => operations), open: sum(({ open }) => open), evidence }
  const withCaveat = verdicts.filter(([, { notRuledOut }]) => notRuledOut !== undefined)
  const worst =
    verdicts.find(([, { verdict }]) => verdict === 'invalid') ??
    verdicts.find(([, { verdict }]) => verdict === 'unknown') ??
    withCaveat[0] ??
    verdicts[0]
  if (worst === undefined)
    return { verdict: 'unknown', why: 'no operations were recorded, so nothing can be judged', witness: [], ...counts }
  const [key, verdict] = worst
  const why = `${nameOf(key)}: ${verdict.why}`
  if (verdict.verdict !== 'valid' || verdicts.length === 1) return { ...verdict, why, key, ...counts }
  // The sentence of this key ends with the first caveat, so the rest continues both.
  const rest = describeCaveatsAfterFirst(withCaveat)
  const caveat = verdict.notRuledOut !== undefined && { notRuledOut: verdict.notRuledOut + rest }
  return { ...verdict, why: `${verdicts.length} keys, each judged alone; ${why}${rest}`, ...caveat, key, ...counts }
}

function nameOf(key: string): string {
  return key === '' ? 'without a key' : key
}

/** Returns the keys of the first caveat, and then the other caveats with their keys: ` (a, b); second caveat (c)`. */
function describeCaveatsAfterFirst(verdicts: readonly KeyVerdict[]): string {
  const groups = [...Map.groupBy(verdicts, ([, { notRuledOut }]) => notRuledOut)]
  const clauses = groups
    .slice(0, MAX_CAVEATS)
    .map(([clause, same], at) => `${at === 0 ? '' : clause} (${formatElementList(same.map(([key]) => nameOf(key)))})`)
  const others = groups.slice(MAX_CAVEATS).flatMap(([, same]) => same).length
  return [...clauses, ...(others === 0 ? [] : [`${plural(others, 'more key has', 'more keys have')} a caveat`])].join('; ')
}
