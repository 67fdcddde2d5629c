/** Warns about a comparison of the running lab that has held, but could not have failed. */

import type { Claim, Expectation, Fact } from '../../../language/command-ast.ts'
import { initialNodeIds, isNode } from '../../../protocol/endpoint-ids.ts'
import type { CommandScope } from '../../context/command-context.ts'
import { findSubject } from '../../context/subject-reader.ts'
import type { Run } from '../../run/run.ts'
import { type ComparisonContext, whyConstant } from './constant-comparison.ts'
import { whyAlwaysZero } from './idle-counters.ts'

export function warnIfConstant(
  scope: CommandScope,
  expectation: Expectation,
  comparison: Extract<Claim, { kind: 'comparison' }>,
  values: Pick<ComparisonContext, 'wanted' | 'observed'>,
): void {
  const { run, session, line, ruleBaseline } = scope
  const { not, text, time } = expectation
  const isWatched = ruleBaseline !== undefined || time?.kind === 'for' || time?.steadyMs !== undefined
  const context = { ...values, mode: run.mode, not, variables: [...session.variables.keys()] }
  const why = whyConstant(comparison, isWatched ? context : { ...context, cluster: endpointsOf(run) })
  const place = line === undefined ? {} : { line }
  if (why !== null) session.warn({ code: 'constant-comparison', message: `"${text}" cannot fail: ${why}`, ...place })
  const whyZero = (): string | null => whyAlwaysZero(run, comparison.fact, Number.isFinite(session.lastElectionNs))
  // The first election or a second node may still come.
  if (whyZero() !== null && values.observed.includes(0))
    session.unusedNames.await(
      { claim: text, canCount: () => whyZero() === null },
      { code: 'constant-comparison', message: `"${text}" cannot fail: ${whyZero()}`, ...place },
    )
  const key = keyOf(run, comparison.fact)
  if (key !== null)
    session.unusedNames.await(
      { key },
      { code: 'constant-comparison', message: `"${text}" cannot fail: no operation has used ${key}`, ...place },
    )
}

/** Returns the key, lock or queue whose stored state the fact reads. A subject that selects nodes is defined for any key. */
function keyOf({ mode }: Run, fact: Fact): string | null {
  if (fact.kind === 'local') return fact.key
  if (fact.kind !== 'mode' || fact.nodes !== null) return null
  const { args, selects } = findSubject(mode, fact.name, false)
  const [key] = fact.args
  return args === 'key' && selects !== true && typeof key === 'string' ? key : null
}

/** The nodes include those that have left, which a lab may well compare with. */
function endpointsOf({ mode, options, cluster, history, plan, clientIds }: Run): NonNullable<ComparisonContext['cluster']> {
  const recorded = history.recorder.faults().flatMap(({ nodes }) => nodes.filter(isNode))
  return {
    nodes: [...new Set([...initialNodeIds(mode, options.nodes, options.settings), ...cluster.ids, ...recorded])],
    clients: [...plan.clients, ...clientIds],
  }
}
