/** Evaluates all rules of a protocol at one point of a simulated run, for the debugger. */

import type { RuleStatus } from '../events/step-types.ts'
import type { HistoryEntry, Rule } from '../protocol/public/types.ts'
import { AFTER_RECOVERY } from '../sim/schedule/rule-statuses.ts'
import { ownCopy } from '../user-protocol/frozen-data.ts'
import { evaluateGuarantee, GUARANTEE_PARTS } from '../user-protocol/guarantees.ts'
import type { Program } from '../user-protocol/resolved-definition.ts'
import { evaluateRule } from '../user-protocol/rules-and-workload.ts'
import type { ObservedCluster } from './observed-cluster.ts'

type Finding = Pick<RuleStatus, 'status' | 'why'>

export function evaluateRules(
  { definition }: Program,
  cluster: ObservedCluster,
  history: readonly HistoryEntry[],
  hasRecovered: boolean,
): RuleStatus[] {
  const { always = {}, sometimes = {}, atEnd = {}, guarantees = {} } = definition
  const ofRules = <T>(kind: RuleStatus['kind'], rules: Readonly<Record<string, Rule<T>>>, subject: T, isDue: boolean): RuleStatus[] =>
    Object.entries(rules).map(([name, rule]) => ({ name, kind, ...find(() => findingOf(evaluateRule(name, rule, subject)), isDue) }))
  const ofGuarantees = Object.entries(guarantees).flatMap(([name, guarantee]) => {
    const findings = GUARANTEE_PARTS.filter((part) => guarantee[part] !== undefined).map((part) =>
      find(
        (): Finding => {
          const { verdict, why } = evaluateGuarantee(name, guarantee, part, cluster.toRun(history)) ?? { verdict: 'unknown', why: '' }
          return verdict === 'unknown' ? { status: 'open', why } : findingOf(verdict === 'valid' ? null : why)
        },
        part === 'safety' || hasRecovered,
      ),
    )
    const worst = findings.find(({ status }) => status === 'violated') ?? findings.find(({ status }) => status === 'open') ?? findings[0]
    const isSafe = worst?.status === 'open' && findings[0]?.status === 'holds'
    return worst === undefined
      ? []
      : [{ name, kind: 'guarantee', ...worst, ...(isSafe && { why: `safety holds; liveness: ${worst.why}` }) } as const]
  })
  const ofSometimes = Object.keys(sometimes).map(
    (name): RuleStatus => ({
      name,
      kind: 'sometimes',
      ...(cluster.hasSeen(name) ? { status: 'holds' } : { status: 'open', why: 'not true so far' }),
    }),
  )
  return [
    ...ofRules('always', always, cluster.world, true),
    ...ofGuarantees,
    ...ofRules('history', definition.history ?? {}, ownCopy(history), true),
    ...ofRules('atEnd', atEnd, cluster.world, hasRecovered),
    ...ofSometimes,
  ]
}

function findingOf(why: string | null): Finding {
  return why === null ? { status: 'holds' } : { status: 'violated', why }
}

/** A rule that is not due yet has no verdict. A rule that throws has none either; the run reports that mistake. */
function find(evaluate: () => Finding, isDue: boolean): Finding {
  try {
    const finding = evaluate()
    return isDue ? finding : { status: 'open', why: `${AFTER_RECOVERY}. Now: ${finding.why ?? 'true'}` }
  } catch (error) {
    return { status: 'open', why: error instanceof Error ? error.message : String(error) }
  }
}
