/** Kills all node processes when the lab's process exits. */
import { perComputer } from '../../util/per-computer.ts'

export interface Killable {
  killAllNow(): void
}

const open = perComputer(() => ({ clusters: new Set<Killable>() }))
const killAllClusters = (): void => {
  for (const cluster of open.clusters) cluster.killAllNow()
}

/** Sets whether a cluster is killed when this process exits. All clusters share one listener, as Node warns of a leak above ten. */
export function setKillOnExit(cluster: Killable, enabled: boolean): void {
  if (enabled) open.clusters.add(cluster)
  else open.clusters.delete(cluster)
  process.off('exit', killAllClusters)
  if (open.clusters.size > 0) process.on('exit', killAllClusters)
}
