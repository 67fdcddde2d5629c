/** Whether a shard group has lost so many disks that it can never elect a leader again. */
import type { DeadEnd, FaultView } from '../mode.ts'
import { predict as predictGroup } from '../raft/predict.ts'
import { readOptions } from './settings.ts'
import { groupsOf } from './shard-map.ts'

export function deadEnd(view: FaultView): DeadEnd | null {
  const gone = [...groupsOf(view.members, readOptions(view.settings).replicas)].filter(
    ([, members]) => predictGroup({ ...view, members, nodes: view.nodes.filter(({ id }) => members.includes(id)) }).state === 'unhealthy',
  )
  if (gone.length === 0) return null
  const lost = gone.flatMap(([, members]) => members.filter((id) => !view.up(id))).join(' ')
  const groups = gone.map(([group]) => group).join(' ')
  return {
    code: 'lost',
    why: `${lost} lost the disk and cannot vote, so no majority is left in ${groups}: the keys there are gone, and only reset helps`,
  }
}
