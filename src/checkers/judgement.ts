/** What a rule says of a part of a history. There is no null, so a rule that cannot decide has to say so. */
import type { HistoryOperation } from '../history/operation-pairing.ts'
import type { Verdict } from './checker.ts'
import { eventsOfOperations } from './explain/value-format.ts'

/** A verdict without its counts: explained (`valid`), violated (`invalid`) or undecided (`unknown`). */
export type Judgement = Pick<Verdict, 'verdict' | 'kind' | 'why' | 'witness' | 'key' | 'missed' | 'notRuledOut'>

/** The judgement of a rule that holds. Only the whole check has a sentence for that. */
export const EXPLAINED: Judgement = { verdict: 'valid', why: '', witness: [] }

/** `notRuledOut` is a clause on what the pass leaves open. */
export function valid(why: string, notRuledOut?: string): Judgement {
  return notRuledOut === undefined ? { ...EXPLAINED, why } : { ...EXPLAINED, why: `${why}; ${notRuledOut}`, notRuledOut }
}

export function undecided(why: string): Judgement {
  return { verdict: 'unknown', why, witness: [] }
}

/** The `kind` of an `unknown` whose only reason is that nothing happened which could have broken the rule. */
export const VACUOUS = 'vacuous'

export function vacuous(why: string): Judgement {
  return { ...undecided(why), kind: VACUOUS }
}

/** `proof` must be a violation by itself. */
export function invalid(why: string, proof: readonly HistoryOperation[]): Judgement {
  return { verdict: 'invalid', why, witness: eventsOfOperations(proof) }
}

/** Returns the first violation, else the first undecided judgement. The result is explained only if every item is, and keeps all caveats. */
export function judgeEach<T>(items: Iterable<T>, rule: (item: T) => Judgement): Judgement {
  let firstUndecided: Judgement | undefined
  let caveats: Set<string> | undefined
  for (const item of items) {
    const judgement = rule(item)
    if (judgement.verdict === 'invalid') return judgement
    if (judgement.verdict === 'unknown') firstUndecided ??= judgement
    else if (judgement.notRuledOut !== undefined) caveats = (caveats ?? new Set<string>()).add(judgement.notRuledOut)
  }
  return firstUndecided ?? (caveats === undefined ? EXPLAINED : valid('', [...caveats].join('; ')))
}

/** Like `judgeEach`, for several rules. No rule runs after one has found a violation. */
export function judgeAll(...rules: readonly (() => Judgement)[]): Judgement {
  return judgeEach(rules, (rule) => rule())
}

/** Gives an explained judgement the sentence of its check. */
export function conclude(judgement: Judgement, why: string): Judgement {
  return judgement.verdict === 'valid' ? valid(why, judgement.notRuledOut) : judgement
}
