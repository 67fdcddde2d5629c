/** The picture of sharded mode: the groups with their shards, the shard that moves, and the transactions. */

import { shardPanel } from '../../protocol/display-panels.ts'
import { isNode, PROBE_KEY } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { NodeView } from '../../protocol/mode.ts'
import type { PictureSource } from '../../protocol/mode-picture.ts'
import type { Picture, PictureArrow, PictureNode, PicturePanel } from '../../protocol/public/types.ts'
import { plural } from '../../util/plural.ts'
import { ellipsize } from '../../util/text-width.ts'
import { raftStatusOf } from '../raft/view/cluster-view.ts'
import { UNKNOWN } from '../shared/node-status-readers.ts'
import { picturedViews } from '../shared/pictured-views.ts'
import { keySpacePanel } from './key-space-panel.ts'
import { listedRowsOf } from './listed-rows.ts'
import { parseShardOptions } from './settings.ts'
import { isDirectoryPlacement, shardNumberInKey } from './shard-map/placement.ts'
import { EMPTY_SHARD_MAP, groupOf, groupsOf, type ShardMap } from './shard-map/shard-map.ts'
import { tablePicture } from './tables/view/picture.ts'
import { SINGLE_COORDINATOR } from './transactions/settings.ts'
import { activityOf } from './transactions/view/activity.ts'
import { countsByGroup } from './transactions/view/group-counts.ts'
import { transactionPicture } from './transactions/view/picture.ts'
import { newestControllerStatus, shardOverviewOf } from './view.ts'

/** The links within a larger group are not drawn, since their number grows with the square of its size. */
const MAX_LINKED_REPLICAS = 7
const MAX_HELD_VALUES = 2
const MAX_HELD_LENGTH = 16

export function shardedPicture(source: PictureSource): Picture {
  const { settings } = source
  const options = parseShardOptions(settings)
  const { replicas } = options
  const views = picturedViews(source)
  const viewsById = new Map(views.map((view) => [view.id, view]))
  const nodes = views.filter(({ id }) => isNode(id))
  const ids = nodes.map(({ id }) => id)
  const groups = groupsOf(ids, replicas)
  const counts = countsByGroup(nodes, settings)
  const processOf = (site: string): EndpointId => counts.find(({ group }) => group === site)?.source ?? groups.get(site)?.[0] ?? site
  const viewOf = (site: string): NodeView | undefined => viewsById.get(processOf(site))
  const sites = [...groups.keys(), SINGLE_COORDINATOR].map((name) => {
    const view = viewOf(name)
    return { name, isUp: counts.find(({ group }) => group === name)?.hasLeader ?? view?.state === 'live', ...activityOf(view?.status) }
  })
  const transactions = transactionPicture(sites)

  const { map = EMPTY_SHARD_MAP, moves = [] } = newestControllerStatus(views) ?? {}
  const layout = shardOverviewOf(views, settings)
  const shardIds = map.parts.map(({ id }) => id)
  const entriesOf = (group: string): number | undefined => raftStatusOf(viewOf(group))?.commit
  const shards = layout === null ? { title: 'The shard map is not available' } : withLogLengths(shardPanel(layout, shardIds), entriesOf)
  const keySpace = layout === null || isDirectoryPlacement(options.placement) ? [] : [keySpacePanel(map, options)]
  const [shard, to] = moves[0] ?? []
  const from = map.parts.find(({ id }) => id === shard)?.group
  const move: PictureArrow | null = from && to ? { from, to, label: shard, style: 'strong' } : null
  const hasLocks = sites.some(({ holders }) => holders.length > 0)
  const mayShowTable = settings.panel === 'tables' || (!hasLocks && move === null)
  const servers = new Map([...groups.keys()].map((group) => [group, processOf(group)]))
  const table = mayShowTable ? tablePicture(source, map, servers) : null
  const leaderless = counts.find(({ hasLeader }) => !hasLeader)?.group
  return {
    caption: move === null ? (transactions?.caption ?? mapCaption(map, leaderless)) : `Shard ${shard} is moving to ${to}.`,
    groups: [...groups].map(([name, members]) => ({ name, members })),
    links: replicas > MAX_LINKED_REPLICAS ? [] : [...groups.values()].flatMap(pairsOf),
    arrows: (move === null ? (transactions?.arrows ?? []) : [move])
      .filter((arrow) => arrow.from !== arrow.to)
      .map((arrow) => ({ ...arrow, from: processOf(arrow.from), to: processOf(arrow.to) })),
    panels: transactions === null ? [...keySpace, shards] : [...(transactions.panels ?? []), ...(move === null ? [] : [shards])],
    ...table,
    nodes: Object.fromEntries(
      ids.map((id) => [
        id,
        { ...serverNode(groupOf(id, replicas), map), ...(transactions && heldValues(viewsById.get(id))), ...table?.nodes?.[id] },
      ]),
    ),
  }
}

/** The number of committed log entries shows which group gets the writes. */
function withLogLengths(panel: PicturePanel, entriesOf: (group: string) => number | undefined): PicturePanel {
  return { ...panel, rows: panel.rows?.map((row) => ({ ...row, note: `${row.note}, log length ${entriesOf(row.label) ?? UNKNOWN}` })) }
}

/** A transaction spans keys, so a server with few keys shows them all, and not only the one that was used last. */
function heldValues(server: NodeView | undefined): PictureNode {
  const rows = listedRowsOf(server?.status)?.filter(([key]) => !key.includes(PROBE_KEY) && shardNumberInKey(key) === null) ?? []
  if (rows.length === 0 || rows.length > MAX_HELD_VALUES) return {}
  return { holds: rows.map(([key, value]) => ellipsize(`${key} = ${value}`, MAX_HELD_LENGTH)) }
}

function pairsOf(members: readonly EndpointId[]): readonly (readonly [EndpointId, EndpointId])[] {
  return members.flatMap((one, at) => members.slice(at + 1).map((other) => [one, other] as const))
}

function serverNode(group: string, { groups, parts }: ShardMap): PictureNode {
  const foreign = parts.find((shard) => shard.group !== group)?.id
  if (foreign === undefined) return {}
  if (!groups.includes(group)) return { commands: { [`Give ${group} its share of shards`]: `grow ${group}` } }
  return { commands: { [`Move shard ${foreign} to ${group}`]: `move ${foreign} ${group}` } }
}

function mapCaption({ version, parts, groups }: ShardMap, leaderless: string | undefined): string {
  if (leaderless !== undefined) return `${leaderless} has no leader, so it serves no shard.`
  if (version === 0) return 'No running controller has the shard map.'
  return `Version ${version} of the map assigns ${plural(parts.length, 'shard')} to ${plural(groups.length, 'group')}.`
}
