/** How primary mode is shown: values that `expect` can test, the cluster summary, status rows and event texts. */

import type { LogStrip, NodeStatusRow, RoleClass } from '../../protocol/display-types.ts'
import { abbreviateIds, isNode } from '../../protocol/endpoint-ids.ts'
import type { EndpointId, MachineEvent } from '../../protocol/machine.ts'
import type { ClusterSummary, DeadEnd, FaultView, HealthConcern, NodeView, Settings, StatusFact, SubjectSpec } from '../../protocol/mode.ts'
import { clusterSubject, hiddenInTable, processSubject } from '../../protocol/mode-subjects.ts'
import { formatEntryCount, nodeSubjectBuilder, statusWith, UNKNOWN, withFreshStatus } from '../shared/node-status-readers.ts'
import type { MonitorStatus } from './failover/monitor-status.ts'
import { parsePrimaryOptions } from './settings.ts'
import type { PrimaryNodeStatus, PrimaryRole } from './status-queries.ts'

export type PrimaryNodeView = NodeView & { readonly status: PrimaryNodeStatus }

export const asPrimaryNodeStatus = statusWith<PrimaryNodeStatus>('role', 'settled')

export const asMonitorStatus = statusWith<MonitorStatus>('role', 'waitsFor')

/**
 * Returns the monitor's report that only an operator can restore a primary, or null. The report is withheld while any server is down,
 * unless that server is known to have lost its disk.
 */
export function deadEnd({ members, isUp: up }: Pick<FaultView, 'members' | 'isUp'>, monitors: readonly NodeView[]): DeadEnd | null {
  const active = activeMonitor(monitors)
  return active !== undefined && members.every((id) => up(id) || active.lost.includes(id)) ? active.deadEnd : null
}

/** Returns the status of the running monitor that decides, if one reports. */
export function activeMonitor(monitors: readonly NodeView[]): MonitorStatus | undefined {
  const reported = monitors.flatMap(({ state, status }) => (state === 'live' ? (asMonitorStatus(status) ?? []) : []))
  return reported.filter(({ role }) => role === 'monitor').sort((a, b) => b.epoch - a.epoch)[0]
}

export function nodesWithFreshStatus(nodes: readonly NodeView[]): readonly PrimaryNodeView[] {
  return withFreshStatus(nodes, asPrimaryNodeStatus)
}

function primaries(nodes: readonly NodeView[]): readonly PrimaryNodeView[] {
  return nodesWithFreshStatus(nodes).filter(({ status }) => status.role === 'primary')
}

/** Returns the primary of the highest epoch, since a deposed primary may not know yet that it was replaced. */
export function primaryOf(nodes: readonly NodeView[]): PrimaryNodeView | null {
  const highest = highestEpoch(nodes)
  return primaries(nodes).find(({ status }) => status.epoch === highest) ?? null
}

function highestEpoch(nodes: readonly NodeView[]): number | null {
  const epochs = nodesWithFreshStatus(nodes).map(({ status }) => status.epoch)
  return epochs.length === 0 ? null : Math.max(...epochs)
}

const nodeSubject = nodeSubjectBuilder(asPrimaryNodeStatus)

function lagOf({ last }: PrimaryNodeStatus, nodes: readonly NodeView[]): number | null {
  const primary = primaryOf(nodes)
  return primary === null ? null : Math.max(0, primary.status.last - last)
}

export const subjects: readonly SubjectSpec[] = [
  clusterSubject('primary', 'the primary of the highest epoch', (nodes) => primaryOf(nodes)?.id ?? null),
  clusterSubject(
    'primaries',
    'how many servers answer as the primary',
    (nodes) => primaries(nodes).filter(({ status }) => status.serves).length,
  ),
  clusterSubject('epoch', 'the highest epoch', highestEpoch),
  clusterSubject(
    'backups',
    'how many backups are in sync, according to the primary',
    (nodes) => primaryOf(nodes)?.status.map.backups.length ?? null,
  ),
  {
    ...processSubject(
      'role',
      'a server is primary, backup, joining (catching up), replica or waiting (no role yet); a monitor is monitor or standby',
      ({ status }) => asPrimaryNodeStatus(status)?.role ?? asMonitorStatus(status)?.role ?? null,
    ),
    values: ['primary', 'backup', 'joining', 'replica', 'waiting', 'monitor', 'standby'],
  },
  hiddenInTable(nodeSubject('epoch-known', 'the newest epoch that the server knows', ({ epoch }) => epoch)),
  nodeSubject('last', 'the index of the last entry in the log', ({ last }) => last),
  nodeSubject('lag', 'how many entries of the primary the server lacks', (status, _id, nodes) => lagOf(status, nodes)),
  processSubject(
    'lease',
    "the time left on the primary's lease, in milliseconds, by the clock of the primary or of the monitor",
    ({ status }) => (asPrimaryNodeStatus(status) ?? asMonitorStatus(status))?.leaseMs ?? null,
  ),
  hiddenInTable(
    nodeSubject(
      'discarded',
      'how many entries the server discarded because the new primary does not have them',
      ({ discarded }) => discarded,
    ),
  ),
  hiddenInTable(
    nodeSubject(
      'answered-lost',
      'how many discarded entries had been acknowledged to clients',
      ({ discardedAnswered }) => discardedAnswered,
    ),
  ),
]

export function summarize(nodes: readonly NodeView[]): ClusterSummary {
  const primary = primaryOf(nodes)
  const backups = primary?.status.map.backups.length
  return {
    leader: primary?.id ?? null,
    term: highestEpoch(nodes),
    concern: concernOf(primary),
    ...(backups === undefined ? {} : { tolerates: backups }),
  }
}

function concernOf(primary: PrimaryNodeView | null): HealthConcern {
  if (primary === null) return { kind: 'unclear', why: 'there is no primary now' }
  const { map, followers, alone, replicas } = primary.status
  const unheard = followers.filter(({ isHeard }) => !isHeard).map(({ id }) => id)
  if (unheard.length > 0) return { kind: 'degraded', why: `the primary gets no answer from ${abbreviateIds(unheard)}`, nodes: unheard }
  if (alone) return { kind: 'degraded', why: 'backups lag, so writes do not wait for them' }
  const joining = map.others.filter((id) => !replicas.includes(id))
  if (joining.length > 0)
    return {
      kind: 'degraded',
      why: `${abbreviateIds(joining)} ${joining.length === 1 ? 'is not a backup' : 'are not backups'} yet: still catching up`,
    }
  return { kind: 'none' }
}

const WEIGHTS: Readonly<Record<PrimaryRole, RoleClass>> = {
  primary: 'lead',
  backup: 'plain',
  joining: 'plain',
  replica: 'plain',
  waiting: 'none',
}

export function primaryStatusRow(node: NodeView, nodes: readonly NodeView[], settings: Settings): NodeStatusRow {
  if (!isNode(node.id)) return monitorStatusRow(node)
  const status = asPrimaryNodeStatus(node.status) ?? asPrimaryNodeStatus(node.lastStatus)
  // A paused server's last status still describes its log, but not its role, which may have changed since.
  const liveStatus = node.state === 'live' ? status : null
  const lag = status === null ? null : lagOf(status, nodes)
  const hasLease = Number.isFinite(parsePrimaryOptions(settings).leaseUs)
  return {
    role: liveStatus === null ? null : liveStatus.role,
    weight: liveStatus === null ? 'none' : WEIGHTS[liveStatus.role],
    facts: [
      { name: 'epoch', value: status === null ? UNKNOWN : String(status.epoch) },
      { name: 'last', value: status === null ? UNKNOWN : String(status.last) },
      {
        name: 'lag',
        value: lag === null ? UNKNOWN : String(lag),
        ...(lag !== null && lag > 0 && liveStatus === null ? { warn: true } : {}),
      },
      ...(hasLease ? [leaseFact(liveStatus)] : []),
    ],
    strip: status === null ? null : stripOf(status, nodes),
  }
}

function leaseFact(status: PrimaryNodeStatus | null): StatusFact {
  if (status?.leaseMs == null) return { name: 'lease', value: UNKNOWN }
  return { name: 'lease', value: `${(status.leaseMs / 1_000).toFixed(1)}s`, ...(status.leaseMs === 0 ? { warn: true } : {}) }
}

function monitorStatusRow({ state, status }: NodeView): NodeStatusRow {
  const reported = asMonitorStatus(status)
  return {
    role: state === 'live' ? (reported?.role ?? 'monitor') : null,
    weight: 'none',
    facts: [{ name: 'epoch', value: reported === null ? UNKNOWN : String(reported.epoch) }],
    strip: null,
  }
}

/** Builds the small picture of the log in a server's status row. Entries up to the primary's commit index are drawn as committed. */
function stripOf(status: PrimaryNodeStatus, nodes: readonly NodeView[]): LogStrip {
  const { tail, last } = status
  const shown = tail.reduce((sum, [, count]) => sum + count, 0)
  const settled = primaryOf(nodes)?.status.settled ?? last
  return { from: last - shown + 1, runs: tail, last, commit: Math.min(last, settled), labels: labelsOf(status, nodes) }
}

/**
 * A server that has installed a snapshot knows only the epochs of the entries in it. Two entries with the same index and epoch are the
 * same, so their labels come from the primary.
 */
function labelsOf(status: PrimaryNodeStatus, nodes: readonly NodeView[]): readonly string[] {
  const primary = primaryOf(nodes)?.status
  const labels = [...status.labels]
  if (primary === undefined) return labels
  for (let index = status.last - labels.length; index > 0; index--) {
    const label = primary.labels[primary.labels.length - 1 - (primary.last - index)]
    if (label === undefined || epochAt(status, index) !== epochAt(primary, index)) break
    labels.unshift(label)
  }
  return labels
}

function epochAt({ tail, last }: PrimaryNodeStatus, index: number): number | undefined {
  return tail.flatMap(([epoch, count]) => Array<number>(count).fill(epoch)).at(index - last - 1)
}

/** The text for each event type; null hides the event. */
const EVENT_TEXTS: Readonly<Record<string, (node: EndpointId, event: MachineEvent) => string | null>> = {
  'became-primary': (node, { epoch }) => `${node} is the primary, epoch ${epoch}`,
  'was-replaced': (node, { epoch }) => `${node} knows that it is no longer the primary, epoch ${epoch}`,
  'takes-away': (node, { primary, epoch }) => `${node} removes ${primary} as the primary, epoch ${epoch}`,
  'compares-logs': (node, { primary, epoch }) => `${node} compares the logs, since the primary ${primary} has restarted, epoch ${epoch}`,
  appoints: () => null,
  'lease-over': (node) => `${node} lost its lease, and stops serving`,
  'answers-alone': (node, { after }) => `${node} stops waiting for slow backups after ${after} ms`,
  'waits-again': (node) => `${node} waits for a backup again`,
  'lost-disk': (node) => `${node} lost its disk: it is not a backup until it catches up`,
  discarded: (node, { entries, answered }) =>
    `${node} discards ${formatEntryCount(entries)} that no other server has${formatAcknowledged(answered)}`,
  'setting-refused': (node, { name, why }) => `${node} refused the setting ${name}: ${why}`,
}

function formatAcknowledged(answered: unknown): string {
  if (answered === 0) return ''
  return `; clients had been told that ${answered === 1 ? '1 of them is' : `${answered} of them are`} done`
}

export function describePrimaryEvent(node: EndpointId, event: MachineEvent): string | null {
  return EVENT_TEXTS[event.type]?.(node, event) ?? null
}
