import type { HistoryEvent } from '../history/types.ts'
import { checkPart } from './part.ts'
import type { Checker, Verdict } from './types.ts'

/** Operations of workloads that are about one thing; the lab's own store has other words, and keys of its own. */
const ABOUT_ONE: ReadonlySet<string> = new Set(['read', 'enqueue', 'dequeue', 'transfer', 'push', 'take', 'done', 'queue'])

/** The same model where a history has many keys: a set, a counter or a queue each. A key that `isUnused` counts only where all are. */
export function eachKey(checker: Checker, isUnused: (verdict: Verdict) => boolean = () => false): Checker {
  return {
    ...checker,
    check(history, limits, ...more) {
      if (!history.some(({ f, key }) => key !== null && ABOUT_ONE.has(f))) return checker.check(history, limits, ...more)
      const keys = [...positionsByKey(history)]
      return together(
        keys.map(([key, places]) => [key, checkPart(checker, history, places, limits, ...more)]),
        isUnused,
      )
    },
  }
}

function positionsByKey(history: readonly HistoryEvent[]): Map<string, number[]> {
  const keys = new Map<string, number[]>()
  for (const [at, { key }] of history.entries()) {
    const places = keys.get(key ?? '')
    if (places === undefined) keys.set(key ?? '', [at])
    else places.push(at)
  }
  return keys
}

/** The worst of them, with the name of its key. */
function together(all: readonly (readonly [string, Verdict])[], isUnused: (verdict: Verdict) => boolean): Verdict {
  const used = all.filter(([, verdict]) => !isUnused(verdict))
  const verdicts = used.length > 0 ? used : all
  const sum = (count: (verdict: Verdict) => number): number => all.reduce((total, [, verdict]) => total + count(verdict), 0)
  const counts = { operations: sum(({ operations }) => operations), open: sum(({ open }) => open) }
  const worst =
    verdicts.find(([, { verdict }]) => verdict === 'invalid') ?? verdicts.find(([, { verdict }]) => verdict === 'unknown') ?? verdicts[0]
  if (worst === undefined) return { verdict: 'unknown', why: 'nothing was asked, so nothing can be judged', witness: [], ...counts }
  const [key, verdict] = worst
  const others = verdict.verdict === 'valid' && verdicts.length > 1 ? `${verdicts.length} keys, each judged alone; ` : ''
  return { ...verdict, why: `${others}${key === '' ? 'without a key' : key}: ${verdict.why}`, key, ...counts }
}
