/** Warns about a comparison of the running lab that has held, but could not have failed. */
import { initialNodeIds, isNode } from '../../protocol/endpoint-ids.ts'
import type { CommandScope } from '../commands/command-context.ts'
import type { Claim, Expectation } from '../language/command-ast.ts'
import type { Run } from '../run/run.ts'
import { type ComparisonContext, whyConstant } from './constant-comparison.ts'

export function warnIfConstant(
  { run, session, line, ruleBaseline }: CommandScope,
  { not, text, time }: Expectation,
  comparison: Extract<Claim, { kind: 'comparison' }>,
  values: Pick<ComparisonContext, 'wanted' | 'observed'>,
): void {
  const isWatched = ruleBaseline !== undefined || time?.kind === 'for' || time?.steadyMs !== undefined
  const context = { ...values, mode: run.mode, not, variables: [...session.variables.keys()] }
  const why = whyConstant(comparison, isWatched ? context : { ...context, cluster: endpointsOf(run) })
  if (why !== null)
    session.warn({ code: 'constant-comparison', message: `"${text}" cannot fail: ${why}`, ...(line !== undefined && { line }) })
}

/** The nodes include those that have left, which a lab may well compare with. */
function endpointsOf({ mode, options, cluster, history, plan, clientIds }: Run): NonNullable<ComparisonContext['cluster']> {
  const recorded = history.recorder.faults().flatMap(({ nodes }) => nodes.filter(isNode))
  return {
    nodes: [...new Set([...initialNodeIds(mode, options.nodes, options.settings), ...cluster.ids, ...recorded])],
    clients: [...plan.clients, ...clientIds],
  }
}
