/** Kills all node processes when the lab's process exits. */

export interface Killable {
  killAllNow(): void
}

const openClusters = new Set<Killable>()
const killAllClusters = (): void => {
  for (const cluster of openClusters) cluster.killAllNow()
}

/** Sets whether a cluster is killed when this process exits. All clusters share one listener, as Node warns of a leak above ten. */
export function setKillOnExit(cluster: Killable, enabled: boolean): void {
  if (enabled) openClusters.add(cluster)
  else openClusters.delete(cluster)
  process.off('exit', killAllClusters)
  if (openClusters.size > 0) process.on('exit', killAllClusters)
}
