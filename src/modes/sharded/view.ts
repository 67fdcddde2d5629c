/** Presents sharded mode to the lab: each group as a Raft cluster, and the controller with its shard map. */

import type { NodeStatusRow, ShardLayout } from '../../protocol/display-types.ts'
import { isNode } from '../../protocol/endpoint-ids.ts'
import type { EndpointId, MachineEvent } from '../../protocol/machine.ts'
import type { ClusterSummary, HealthConcern, NodeView, Settings, SubjectSpec } from '../../protocol/mode.ts'
import { clusterSubject, hiddenInTable } from '../../protocol/mode-subjects.ts'
import { describeRaftEvent as describeRaft, findRaftLeader, summarizeRaft as summarizeGroup } from '../raft/view/cluster-view.ts'
import { raftStatusRow as raftFace } from '../raft/view/status-row.ts'
import { nodeSubjectBuilder, statusWith } from '../shared/node-status-readers.ts'
import type { ShardControllerStatus } from './controller/shard-controller.ts'
import { viewsByGroup } from './group-views.ts'
import { parseShardOptions } from './settings.ts'
import { groupOf, groupsOf } from './shard-map/shard-map.ts'
import { SINGLE_COORDINATOR } from './transactions/settings.ts'
import { transactionFacts } from './transactions/view/group-counts.ts'
import { describeTransactionEvent } from './transactions/view/wording.ts'

export const asShardControllerStatus = statusWith<ShardControllerStatus>('moving')

export function summarize(nodes: readonly NodeView[], settings: Settings = {}): ClusterSummary {
  const groups = [...viewsByGroup(nodes, parseShardOptions(settings).replicas)]
  const withLeader = groups.filter(([, members]) => findRaftLeader(members) !== null)
  const concerns = groups.map(([group, members]) => [group, summarizeGroup(members).concern] as const)
  const all = `${withLeader.length} of ${groups.length}`
  return {
    leader: null,
    term: null,
    concern: concernOf(concerns),
    facts: [
      { name: 'groups with a leader', value: all, ...(withLeader.length < groups.length ? { warn: true as const } : {}) },
      ...transactionFacts(nodes, settings),
    ],
  }
}

function concernOf(concerns: readonly (readonly [group: string, concern: HealthConcern])[]): HealthConcern {
  const [group, worst] = concerns.find(([, { kind }]) => kind === 'degraded') ?? concerns.find(([, { kind }]) => kind === 'unclear') ?? []
  if (worst === undefined || worst.kind === 'none') return { kind: 'none' }
  return { ...worst, why: `${group}: ${worst.why}` }
}

export function shardedStatusRow(node: NodeView, nodes: readonly NodeView[], settings: Settings): NodeStatusRow {
  if (node.id === SINGLE_COORDINATOR) return { role: node.state === 'live' ? 'coordinator' : null, weight: 'none', facts: [], strip: null }
  if (!isNode(node.id)) return controllerStatusRow(node)
  const { replicas } = parseShardOptions(settings)
  const group = groupOf(node.id, replicas)
  const raftRow = raftFace(
    node,
    nodes.filter(({ id }) => isNode(id) && groupOf(id, replicas) === group),
  )
  return {
    ...raftRow,
    facts: [{ name: 'group', value: group }, ...raftRow.facts],
    // The picture shows shards instead of logs, so the entries' labels need not be recorded.
    strip: raftRow.strip === null ? null : { ...raftRow.strip, name: group, labels: [] },
  }
}

function controllerStatusRow({ state, status }: NodeView): NodeStatusRow {
  return { role: state === 'live' ? (asShardControllerStatus(status)?.role ?? 'controller') : null, weight: 'none', facts: [], strip: null }
}

export function newestControllerStatus(all: readonly NodeView[]): ShardControllerStatus | undefined {
  return all.flatMap(({ status }) => asShardControllerStatus(status) ?? []).sort((a, b) => b.version - a.version)[0]
}

/** Builds the overview of shard ownership from the newest map that any controller reports. */
export function shardOverviewOf(all: readonly NodeView[], settings: Settings): ShardLayout | null {
  const newest = newestControllerStatus(all)
  if (newest === undefined || newest.version === 0) return null
  const nodes = all.flatMap(({ id }) => (isNode(id) ? [id] : []))
  const groups = [...groupsOf(nodes, parseShardOptions(settings).replicas)].map(([name, members]) => ({ name, nodes: members }))
  const groupIndex = new Map(groups.map(({ name }, i) => [name, i]))
  const { map, moves } = newest
  return {
    groups,
    owners: map.parts.map(({ group }) => groupIndex.get(group) ?? -1),
    moving: moves.map(([part, to]) => [map.parts.findIndex(({ id }) => id === part), groupIndex.get(to) ?? -1] as const),
  }
}

const controllerSubject = nodeSubjectBuilder(asShardControllerStatus)

/** Returns the active controller. A deposed controller may still claim to be active, so the one with the newest shard map is chosen. */
function activeControllerOf(nodes: readonly NodeView[]): EndpointId | null {
  const all = nodes.flatMap(({ id, state, status }) => {
    const reported = state === 'live' ? asShardControllerStatus(status) : null
    return reported?.role === 'controller' ? [{ id, version: reported.version }] : []
  })
  return all.sort((a, b) => b.version - a.version)[0]?.id ?? null
}

export const controllerSubjects: readonly SubjectSpec[] = [
  clusterSubject('controller', 'the controller that moves shards now', (_, processes) => activeControllerOf(processes)),
  controllerSubject('map', 'the version of the shard map, as in map(v0)', ({ version }) => version),
  controllerSubject('moved', 'how many keys the controller has moved since it started: moved(v0)', ({ moved }) => moved),
  controllerSubject('moving', 'how many shards still have to move: moving(v0)', ({ moving, waiting }) =>
    moving === null ? 0 : waiting + 1,
  ),
].map(hiddenInTable)

export function describeShardedEvent(node: EndpointId, event: MachineEvent): string | null {
  if (event.type === 'moves')
    return event.parts === 1 ? `${event.first} moves to ${event.to}` : `${event.parts} shards move, one after the other`
  if (event.type === 'moved') return `all shards are where they belong, map version ${event.version}`
  if (event.type === 'map-lost') return 'the shard map is lost; rebuilding it from the groups'
  if (event.type === 'map-again') return `the shard map is rebuilt from the groups, version ${event.version}`
  return event.type.startsWith('txn-') ? describeTransactionEvent(node, event) : describeRaft(node, event)
}
