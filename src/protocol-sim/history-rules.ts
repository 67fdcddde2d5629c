/** Checks the history of a simulated run, and finds the operation at which it first went wrong. */

import { checkers } from '../checkers/registry.ts'
import { operationsJudgedBy, storeOfOperation } from '../checkers/subhistory-check.ts'
import type { HistoryEvent } from '../history/event-types.ts'
import { withOperationTexts } from '../history/operation-texts.ts'
import type { HistoryEntry, Rule } from '../protocol/public/types.ts'
import { checkSimHistory, type HistoryCheckResult } from '../sim/invariants/history-checks.ts'
import { Violation } from '../sim/invariants/invariant-checker.ts'
import { isKeyValue, type Program } from '../user-protocol/resolved-definition.ts'
import { evaluateHistoryRule } from '../user-protocol/rules-and-workload.ts'
import { wordedModeOf } from './prompt-words.ts'

/**
 * Checks the history. Throws Violation with the time of the first result that broke a rule. If a check could not decide, returns its
 * result.
 */
export function checkHistory(
  program: Program,
  history: readonly HistoryEvent[],
  entries: readonly HistoryEntry[],
): HistoryCheckResult | null {
  const { checks, definition } = program
  // Leave out user-defined operations, because the built-in checks do not understand them.
  const known = history.filter(({ f }) => isBuiltIn(program, f))
  const result = checkSimHistory(known, checks)
  if (result?.verdict.verdict === 'invalid') {
    const { check } = result
    const verdictAt = (length: number) => checkSimHistory(known.slice(0, length), [check])?.verdict
    const length = shortestFailingPrefix(known.length, (shorter) => verdictAt(shorter)?.verdict === 'invalid')
    const { why, witness } = verdictAt(length) ?? result.verdict
    throw new Violation(check, why, (known[length - 1]?.time ?? 0) / 1000, withOperationTexts(wordedModeOf(program), witness))
  }
  for (const [name, rule] of Object.entries(definition.history ?? {})) {
    const why = evaluateHistoryRule(name, rule, entries)
    if (why === null) continue
    // Find the shortest prefix of the history that fails with the same message. A rule meant for a whole run may fail on any prefix for
    // other reasons.
    const ends = entries
      .map(answeredAt)
      .filter(Number.isFinite)
      .sort((a, b) => a - b)
    const failsAt = (length: number): boolean => complaintAt(name, rule, entries, ends[length - 1] ?? 0) === why
    const endMs = !failsAt(0) && failsAt(ends.length) ? ends[shortestFailingPrefix(ends.length, failsAt) - 1] : undefined
    throw new Violation(name, why, endMs === undefined ? undefined : endMs * 1000)
  }
  // If the faults let no operation succeed, the rule `answers` decides the seed instead of the lack of evidence.
  return result?.verdict.leftOut !== undefined && !history.some(({ type }) => type === 'ok') ? null : result
}

/** Returns the operations in the history whose results nothing judges. A `history` rule or a guarantee receives them all. */
export function uncheckedOperations(program: Program, entries: readonly HistoryEntry[]): string[] {
  const { history, guarantees } = program.definition
  if (Object.keys({ ...history, ...guarantees }).length > 0) return []
  return [...new Set(entries.map(({ f }) => f))].filter((f) => !hasCheck(program, f))
}

/** Whether one of the protocol's built-in checks judges the results of this operation. */
export function hasCheck(program: Program, f: string): boolean {
  const specs = program.checks.flatMap((name) => checkers.get(name) ?? [])
  return isBuiltIn(program, f) && specs.some((spec) => operationsJudgedBy(spec).includes(f))
}

function isBuiltIn(program: Program, f: string): boolean {
  return isKeyValue(program, f) || storeOfOperation(f) !== 'keys'
}

const answeredAt = ({ end, abandonedAt = end }: HistoryEntry): number => abandonedAt

function complaintAt(name: string, rule: Rule<readonly HistoryEntry[]>, entries: readonly HistoryEntry[], ms: number): string | null {
  const pending = { outcome: 'unknown', result: null, end: Number.POSITIVE_INFINITY } as const
  const asPending = ({ code: _code, abandonedAt: _at, ...entry }: HistoryEntry): HistoryEntry => ({ ...entry, ...pending })
  const prefix = entries.filter(({ start }) => start < ms).map((entry) => (answeredAt(entry) > ms ? asPending(entry) : entry))
  try {
    return evaluateHistoryRule(name, rule, prefix)
  } catch {
    // The rule was written for a complete history, so it may throw on a prefix. That does not count as a failure.
    return null
  }
}

/** Finds the length of the shortest failing prefix by binary search, given that the full `length` fails. */
function shortestFailingPrefix(length: number, failsAt: (length: number) => boolean): number {
  let [passes, fails] = [0, length]
  while (fails - passes > 1) {
    const middle = (passes + fails) >> 1
    if (failsAt(middle)) fails = middle
    else passes = middle
  }
  return fails
}
