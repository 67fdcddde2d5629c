/** Finds the actions that do not succeed again even without a fault, such as an upgrade. The labs must not blame that on their faults. */
import { runAction } from '../../lab/commands/action-command.ts'
import { actionsThatStayStuck } from '../../lab/commands/action-recovery.ts'
import { ActionTrial } from '../../lab/commands/action-trial.ts'
import type { Lab } from '../../lab/lab.ts'
import type { Run } from '../../lab/run/run.ts'
import { clusterProblem, onOwnCluster } from '../own-cluster.ts'
import { type ChaosPlan, ownClusterOptions, type Print } from '../plan.ts'
import { loadIsServed } from '../short-labs/short-lab-text.ts'
import { roundAsGiven } from './round.ts'
import { shortLabLoad } from './round-load.ts'
import { describeOneTimeAction } from './round-recovery.ts'

/** After this time, an action that has not succeeded yet gets no further arguments. */
const FIRST_SUCCESS_MS = 30_000

/** Resolves to the plan, with the actions that its labs do not demand again. */
export async function withOneTimeActions(plan: ChaosPlan, print: Print, signal: AbortSignal): Promise<ChaosPlan | 'interrupted'> {
  const round = roundAsGiven(plan.spec)
  // With a time for its recovery, the user has said that an action succeeds again.
  const doubtful = round.actions.filter((name) => {
    const traits = round.mode.faults?.actionTraits?.[name]
    return traits?.mustRecover === true && traits.recoversWithinMs === undefined
  })
  if (doubtful.length === 0) return plan
  print(['Running each action twice without faults, to see whether it can succeed again.'])
  const stuck = await onOwnCluster(ownClusterOptions(plan), signal, async (lab, execute) => {
    await execute(shortLabLoad(round))
    await execute(loadIsServed(round))
    return findStuckActions(lab, round.actions, doubtful, signal)
  }).catch((error: unknown): string[] => {
    if (!signal.aborted) print([`  That stays unknown, since ${clusterProblem(error).why}.`])
    return []
  })
  if (signal.aborted) return 'interrupted'
  for (const name of stuck)
    print([
      `  ${describeOneTimeAction(name)}.`,
      '  If that is intended, give it "recovers: false" in the service file. If it needs longer, give it "recovers: 2m".',
    ])
  return { ...plan, spec: { ...plan.spec, oneTimeActions: stuck } }
}

/** All actions share the cluster, since one may succeed only after another. Resolves to the `doubtful` ones that stay stuck. */
async function findStuckActions(lab: Lab, names: readonly string[], doubtful: readonly string[], signal: AbortSignal): Promise<string[]> {
  const { run, session } = lab
  for (const name of names) await tryUntilSuccess(run, name, signal)
  const stuck: string[] = []
  const isOpen = (name: string): boolean => !stuck.includes(name) && hasOnlyFirstSuccesses(run, name)
  // An action may succeed once at each node, so only the pass after those can show that it is stuck.
  for (let pass = 0; pass < run.cluster.ids.length && doubtful.some(isOpen); pass++)
    stuck.push(...(await actionsThatStayStuck({ run, session, signal }, stuck)))
  return doubtful.filter((name) => stuck.includes(name))
}

async function tryUntilSuccess(run: Run, name: string, signal: AbortSignal): Promise<void> {
  const traits = run.mode.faults?.actionTraits?.[name]
  if (traits === undefined) return
  const trial = new ActionTrial(run, name, traits)
  const endMs = run.clock.nowMs() + FIRST_SUCCESS_MS
  while (!signal.aborted && !trial.hasTriedAll && run.clock.nowMs() < endMs) {
    const request = trial.next()
    if (request === undefined || (await runAction(run, request, signal)).status === 'ok') return
  }
}

/** Whether the action has succeeded, but at no node twice. */
function hasOnlyFirstSuccesses({ record: { actions } }: Run, name: string): boolean {
  const nodes = actions.runs.filter((run) => run.name === name && run.status === 'ok').map(({ node }) => node)
  return nodes.length > 0 && new Set(nodes).size === nodes.length
}
