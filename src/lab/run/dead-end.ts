/** Detects that lost disks have left a cluster in a state that `recover` cannot repair. */
import { controllerDeadEnd } from '../../protocol/controller-majority-loss.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { DeadEnd, FaultView } from '../../protocol/mode.ts'
import type { RunPort } from './run-interface.ts'

export function nodesWithLostDisk(run: RunPort): readonly EndpointId[] {
  return run
    .processViews()
    .map(({ id }) => id)
    .filter((id) => run.lostForGood(id))
}

export function cannotVoteText(lost: readonly EndpointId[]): string {
  return `${lost.join(' ')} lost the disk and cannot vote`
}

/** Returns the reason if lost disks make recovery impossible even with every other fault undone; otherwise null. */
export function deadEndOf(run: RunPort): DeadEnd | null {
  const { mode, cluster, settings } = run
  const lost = nodesWithLostDisk(run)
  const helpers = cluster.helperViews()
  const view: FaultView = {
    members: cluster.ids,
    settings,
    nodes: run.views(),
    helpersDown: [],
    isUp: (id) => !lost.includes(id),
    isOpen: () => true,
    isLinked: () => true,
    isImpaired: false,
  }
  if (mode.health.findDeadEnd !== undefined) return mode.health.findDeadEnd(view, helpers) ?? controllerDeadEnd(helpers)
  if (lost.length === 0 || mode.health.predict(view).state !== 'unhealthy') return controllerDeadEnd(helpers)
  return {
    code: 'lost',
    remedy: 'reset',
    why: `${cannotVoteText(lost)}, so no majority is left: the data is lost. Type "reset" to start a new cluster`,
  }
}
