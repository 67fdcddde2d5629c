/** Judges a live run's history by a protocol's `history` rules. */

import { ABANDONED } from '../../protocol/abandoned-result.ts'
import { HISTORY_CHECK, type Judge, type ModeCheck, type ModeOperation } from '../../protocol/mode-checks.ts'
import type { HistoryEntry } from '../../protocol/public/types.ts'
import { detailsInFacts } from '../../protocol/result-details.ts'
import { messageOf } from '../../util/error-message.ts'
import { toHistoryEntry, toOp, toResultValue } from '../operations.ts'
import type { Program } from '../resolved-definition.ts'
import { evaluateHistoryRule } from '../rules-and-workload.ts'

/** Returns the check of the protocol's `history` rules, or none if it has no such rule. */
export function historyChecksOf(program: Program): ModeCheck[] {
  const rules = Object.entries(program.definition.history ?? {})
  const safety: Judge = async (_cluster, operations) => {
    const history = (await operations()).map((operation) => toEntry(operation, program))
    for (const [name, rule] of rules) {
      const why = judge(() => evaluateHistoryRule(name, rule, history))
      if (why !== null) return { holds: false, why: `${name}: ${why}` }
    }
    return { holds: true, why: rules.map(([name]) => name).join('; ') }
  }
  return rules.length === 0 ? [] : [{ name: HISTORY_CHECK, help: "the history obeys the protocol's own rules", reads: 'history', safety }]
}

/** Evaluates a rule, and returns why it fails or null. A rule that throws counts as failed. */
function judge(evaluate: () => string | null): string | null {
  try {
    return evaluate()
  } catch (error) {
    return `the rule failed: ${messageOf(error)}`
  }
}

export function toEntry(
  { request, client, outcome, result, note, code, facts, begin, end, completedAt = end }: ModeOperation,
  program: Program,
): HistoryEntry {
  const op = toOp(request, client, 0, program)
  if (outcome === 'info') return toHistoryEntry(op, code === ABANDONED.code ? ABANDONED : null, begin, completedAt)
  if (outcome === 'fail')
    return toHistoryEntry(op, { ok: false, code: code === 'differs' && op.f === 'cas' ? 'conflict' : (code ?? 'refused') }, begin, end)
  const own = detailsInFacts(facts)
  const details = { ...(note !== undefined && { note }), ...(own && { facts: own }) }
  return toHistoryEntry(op, { ok: true, value: toResultValue(op.f, result, program), ...details }, begin, end)
}
