/** Records what the user sees of the cluster. It must not read the clock, since that would change a recorded run of the page. */
import type { NodeScene } from '../../events/scene/scene.ts'
import type { SeenCluster } from '../../language/lab-file/saved/session-types.ts'
import type { Run } from '../run/run.ts'
import type { Session } from './session.ts'

export function seenClusterOf(run: Run, session: Session): SeenCluster {
  const { scene } = run.sceneTracker
  const { ids } = run.cluster
  const inState = (wanted: NodeScene['state']) => scene.nodes.flatMap(({ id, state }) => (state === wanted && ids.includes(id) ? [id] : []))
  const live = inState('live')
  const leader = scene.leader !== null && live.includes(scene.leader) ? scene.leader : null
  const { state, since } = run.health.observed
  // The scene is sampled, so a command from a pipe may start before it shows the previous change. The health shows a failure at once.
  const hasNewFault = run.record.changes.lastOfCluster?.kind === 'fault' && state !== 'healthy'
  const hasProcessFault = run.cluster.isImpaired || scene.nodes.some((node) => node.state !== 'live')
  return {
    leader,
    electedMs: session.lastElectionNs / 1e6,
    live,
    dead: inState('dead'),
    down: inState('dead').length + inState('asleep').length,
    unreachable: ids.filter((id) => !live.includes(id) || (leader !== null && id !== leader && !run.plan.isLinked(id, leader))),
    lastTargets: run.injected.lastTargets,
    isHealthy: state === 'healthy',
    healthSinceMs: since / 1e6,
    hasFaults: hasNewFault || hasProcessFault || run.plan.describe().length > 0,
    hasScheduledChange: run.injected.chaos !== null || run.record.changes.scheduled.length > 0,
    hasLoad: run.load.running,
    loadOutcome: session.background.loadOutcome,
  }
}
