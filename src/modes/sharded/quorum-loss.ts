/** Detects a shard group that has lost so many disks that it can never elect a leader again. */
import type { DeadEnd, FaultView } from '../../protocol/mode.ts'
import { predictRaftHealth as predictGroup } from '../raft/view/health-prediction.ts'
import { parseShardOptions } from './settings.ts'
import { groupsOf } from './shard-map/shard-map.ts'

export function deadEnd(view: FaultView): DeadEnd | null {
  const lostGroups = [...groupsOf(view.members, parseShardOptions(view.settings).replicas)].filter(
    ([, members]) => predictGroup({ ...view, members, nodes: view.nodes.filter(({ id }) => members.includes(id)) }).state === 'unhealthy',
  )
  if (lostGroups.length === 0) return null
  const lost = lostGroups.flatMap(([, members]) => members.filter((id) => !view.isUp(id))).join(' ')
  const groups = lostGroups.map(([group]) => group).join(' ')
  return {
    code: 'lost',
    remedy: 'reset',
    why: `${lost} lost the disk and cannot vote, so no majority is left in ${groups}: the keys there are lost. Type "reset" to start a new cluster`,
  }
}
