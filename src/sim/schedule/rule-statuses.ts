/** Lists the rules of a run, and what is known of each. */
import type { RuleStatus } from '../../events/step-types.ts'
import { withPureGlobals } from '../invariants/determinism-guard.ts'
import { collectVerdicts, type HistoryCheckResult } from '../invariants/history-checks.ts'
import type { SimViolation } from '../runner/run-violation.ts'
import type { RuleNames } from '../simulation.ts'
import type { ScheduleRun } from './schedule-run.ts'

export const AFTER_RECOVERY = 'it is checked after the recovery phase'
const REFUSED = 'the run stopped at code that the simulator cannot run'
const STOPPED = 'a violation stopped the run before this rule was checked'

/** `names` are the rules that the run itself checks. The test evaluates any others. */
export function ruleStatuses(run: ScheduleRun, { always, atEnd, history }: RuleNames): RuleStatus[] {
  const judged: { violation: SimViolation | null } = { violation: null }
  const verdicts = collectVerdicts(() => {
    judged.violation = run.judge()
  })
  const { wasStopped, refusal } = run
  const hasRecovered = run.isOver && !wasStopped
  const status = (name: string, kind: RuleStatus['kind'], whyOpen: string | null): RuleStatus =>
    whyOpen === null ? { name, kind, status: 'holds' } : { name, kind, status: 'open', why: whyOpen }
  const checks = new Set([...history, ...verdicts.map(({ check }) => check)])
  const evaluated = withPureGlobals(() => run.test.evaluateRules?.(hasRecovered) ?? [])
  const rules = [
    ...always.map((name) => status(name, 'always', wasStopped ? STOPPED : null)),
    ...evaluated,
    ...atEnd
      .filter((name) => !evaluated.some((rule) => rule.name === name))
      .map((name) => status(name, 'atEnd', hasRecovered ? null : AFTER_RECOVERY)),
    ...[...checks].map((name) => status(name, 'history', whyUndecided(name, verdicts, judged.violation !== null))),
  ]
  if (refusal !== null) return rules.map(({ name, kind }) => status(name, kind, REFUSED))
  if (judged.violation === null) return rules
  const { invariant: name, why } = judged.violation
  const violated = rules.find((rule) => rule.name === name && rule.status === 'violated') ?? rules.find((rule) => rule.name === name)
  const marked: RuleStatus = { name, kind: violated?.kind ?? 'always', status: 'violated', why }
  return violated === undefined ? [marked, ...rules] : rules.map((rule) => (rule === violated ? marked : rule))
}

function whyUndecided(name: string, verdicts: readonly HistoryCheckResult[], hasViolation: boolean): string | null {
  const own = verdicts.filter(({ check }) => check === name)
  if (own.length === 0) return hasViolation ? STOPPED : 'this rule has had nothing to check in this run so far'
  return own.find(({ verdict }) => verdict.verdict !== 'valid')?.verdict.why ?? null
}
