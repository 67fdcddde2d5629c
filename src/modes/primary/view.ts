/** How the lab sees a cluster with a primary: the subjects of `expect`, the status line's facts, a server's row, and events in words. */
import type { EndpointId } from '../../machine/contract.ts'
import { isNode, some } from '../../machine/ids.ts'
import type { Face, LogStrip, Weight } from '../face.ts'
import type { Concern, DeadEnd, FaultView, NodeView, Settings, StatusFact, SubjectSpec, Summary } from '../mode.ts'
import type { MonitorStatus } from './appointing.ts'
import type { Role, ServerStatus } from './inspect.ts'
import { readOptions } from './settings.ts'

/** Older statuses say nothing about now. */
const FRESH_MS = 1_500
const UNKNOWN = '–'

export type Seen = NodeView & { readonly status: ServerStatus }

export function readStatus(status: unknown): ServerStatus | null {
  return typeof status === 'object' && status !== null && 'role' in status && 'settled' in status ? (status as ServerStatus) : null
}

export function readMonitor(status: unknown): MonitorStatus | null {
  return typeof status === 'object' && status !== null && 'role' in status && 'waitsFor' in status ? (status as MonitorStatus) : null
}

/** What the deciding monitor says that only an operator can resolve. Its advice is wrong until it has heard of every lost disk. */
export function deadEnd({ members, up }: Pick<FaultView, 'members' | 'up'>, monitors: readonly NodeView[]): DeadEnd | null {
  const said = monitors.flatMap(({ state, status }) => (state === 'live' ? (readMonitor(status) ?? []) : []))
  const [deciding] = said.filter(({ role }) => role === 'monitor').sort((a, b) => b.epoch - a.epoch)
  return deciding !== undefined && members.every((id) => up(id) || deciding.lost.includes(id)) ? deciding.deadEnd : null
}

export function fresh(nodes: readonly NodeView[]): readonly Seen[] {
  return nodes.flatMap((node) => {
    const status = readStatus(node.status)
    return status !== null && node.state === 'live' && node.statusAgeMs <= FRESH_MS ? [{ ...node, status }] : []
  })
}

function primaries(nodes: readonly NodeView[]): readonly Seen[] {
  return fresh(nodes).filter(({ status }) => status.role === 'primary')
}

/** The primary of the highest epoch: an old one may not know yet that it was replaced. */
export function primaryOf(nodes: readonly NodeView[]): Seen | null {
  const highest = highestEpoch(nodes)
  return primaries(nodes).find(({ status }) => status.epoch === highest) ?? null
}

function highestEpoch(nodes: readonly NodeView[]): number | null {
  const epochs = fresh(nodes).map(({ status }) => status.epoch)
  return epochs.length === 0 ? null : Math.max(...epochs)
}

function aboutNode(
  name: string,
  help: string,
  read: (status: ServerStatus, nodes: readonly NodeView[]) => string | number | null,
  more: Pick<SubjectSpec, 'aside'> = {},
): SubjectSpec {
  return {
    ...more,
    name,
    args: 'node',
    help,
    read: (nodes, id) => {
      const node = nodes.find((one) => one.id === id)
      // What a sleeping server said last is not what it would say.
      const status = node?.state === 'live' ? readStatus(node.status) : null
      return status === null ? null : read(status, nodes)
    },
  }
}

/** How many entries of the primary a server lacks; null while nobody is the primary. */
function lagOf({ last }: ServerStatus, nodes: readonly NodeView[]): number | null {
  const primary = primaryOf(nodes)
  return primary === null ? null : Math.max(0, primary.status.last - last)
}

export const subjects: readonly SubjectSpec[] = [
  { name: 'primary', args: 'none', help: 'the primary of the highest epoch', read: (nodes) => primaryOf(nodes)?.id ?? null },
  {
    name: 'primaries',
    args: 'none',
    help: 'how many servers answer as the primary',
    read: (nodes) => primaries(nodes).filter(({ status }) => status.serves).length,
  },
  { name: 'epoch', args: 'none', help: 'the highest epoch', read: highestEpoch },
  {
    name: 'backups',
    args: 'none',
    help: 'how many backups count, as the primary knows it',
    read: (nodes) => primaryOf(nodes)?.status.map.backups.length ?? null,
  },
  {
    name: 'role',
    args: 'node',
    help: 'primary, backup, joining (it is behind), replica, or waiting for a first primary; of monitors: monitor, or standby',
    read: (nodes, id) => {
      const node = nodes.find((one) => one.id === id && one.state === 'live')
      return readStatus(node?.status)?.role ?? readMonitor(node?.status)?.role ?? null
    },
  },
  aboutNode('epoch-known', 'the newest epoch that it knows', ({ epoch }) => epoch, { aside: true }),
  aboutNode('last', 'the last entry of its log', ({ last }) => last),
  aboutNode('lag', 'how many entries of the primary it lacks', lagOf),
  aboutNode('lease', 'how long the primary may serve still, in milliseconds', ({ leaseMs }) => leaseMs),
  aboutNode('discarded', 'entries that it had to give up, since the new primary does not have them', ({ discarded }) => discarded, {
    aside: true,
  }),
  aboutNode('answered-lost', 'how many of those its clients had been told are done', ({ discardedAnswered }) => discardedAnswered, {
    aside: true,
  }),
]

export function summarize(nodes: readonly NodeView[]): Summary {
  const primary = primaryOf(nodes)
  const backups = primary?.status.map.backups.length
  return {
    leader: primary?.id ?? null,
    term: highestEpoch(nodes),
    concern: concernOf(primary),
    ...(backups === undefined ? {} : { tolerates: backups }),
  }
}

function concernOf(primary: Seen | null): Concern {
  if (primary === null) return { kind: 'unclear', why: 'there is no primary now' }
  const { map, followers, alone, replicas } = primary.status
  const unheard = followers.filter(({ isHeard }) => !isHeard).map(({ id }) => id)
  if (unheard.length > 0) return { kind: 'degraded', why: `the primary does not hear ${some(unheard)}`, nodes: unheard }
  if (alone) return { kind: 'degraded', why: 'the primary answers alone: no backup kept up' }
  const joining = map.others.filter((id) => !replicas.includes(id))
  if (joining.length > 0) return { kind: 'degraded', why: `${some(joining)} ${joining.length === 1 ? 'does' : 'do'} not count yet: behind` }
  return { kind: 'none' }
}

const WEIGHTS: Readonly<Record<Role, Weight>> = { primary: 'lead', backup: 'plain', joining: 'plain', replica: 'plain', waiting: 'none' }

export function face(node: NodeView, nodes: readonly NodeView[], settings: Settings): Face {
  if (!isNode(node.id)) return monitorFace(node)
  const status = readStatus(node.status) ?? readStatus(node.lastStatus)
  // What a sleeping server said last is still its log, but no role: others may have gone on without it.
  const awake = node.state === 'live' ? status : null
  const lag = status === null ? null : lagOf(status, nodes)
  const hasLease = Number.isFinite(readOptions(settings).leaseUs)
  return {
    role: awake === null ? null : awake.role,
    weight: awake === null ? 'none' : WEIGHTS[awake.role],
    facts: [
      { name: 'epoch', value: status === null ? UNKNOWN : String(status.epoch) },
      { name: 'last', value: status === null ? UNKNOWN : String(status.last) },
      { name: 'lag', value: lag === null ? UNKNOWN : String(lag), ...(lag !== null && lag > 0 && awake === null ? { warn: true } : {}) },
      ...(hasLease ? [leaseFact(awake)] : []),
    ],
    strip: status === null ? null : stripOf(status, nodes),
  }
}

function leaseFact(status: ServerStatus | null): StatusFact {
  if (status?.leaseMs == null) return { name: 'lease', value: UNKNOWN }
  return { name: 'lease', value: `${(status.leaseMs / 1_000).toFixed(1)}s`, ...(status.leaseMs === 0 ? { warn: true } : {}) }
}

function monitorFace({ state, status }: NodeView): Face {
  const said = readMonitor(status)
  return {
    role: state === 'live' ? (said?.role ?? 'monitor') : null,
    weight: 'none',
    facts: [{ name: 'epoch', value: said === null ? UNKNOWN : String(said.epoch) }],
    strip: null,
  }
}

/** Up to where every server that counts has it, the log is drawn as kept. */
function stripOf({ tail, last }: ServerStatus, nodes: readonly NodeView[]): LogStrip {
  const shown = tail.reduce((sum, [, count]) => sum + count, 0)
  const settled = primaryOf(nodes)?.status.settled ?? last
  return { from: last - shown + 1, runs: tail, last, commit: Math.min(last, settled) }
}

type Event = { readonly type: string; readonly [field: string]: unknown }

/** Null: not worth a line. */
const WORDS: Readonly<Record<string, (node: EndpointId, event: Event) => string | null>> = {
  'became-primary': (node, { epoch }) => `${node} is the primary, epoch ${epoch}`,
  'was-replaced': (node, { epoch }) => `${node} knows that it is no longer the primary, epoch ${epoch}`,
  'takes-away': (node, { primary, epoch }) => `${node} removes ${primary} as the primary, epoch ${epoch}`,
  'compares-logs': (node, { primary, epoch }) => `${node} compares the logs, since the primary ${primary} has restarted, epoch ${epoch}`,
  appoints: () => null,
  'lease-over': (node) => `${node} has no lease any more, and answers nobody`,
  'answers-alone': (node, { after }) => `${node} answers without a backup: none kept up for ${after} ms`,
  'waits-again': (node) => `${node} waits for a backup again`,
  'lost-disk': (node) => `${node} lost its disk: it does not count until it has everything again`,
  discarded: (node, { entries, answered }) => `${node} gives up ${plural(entries)} that no other server has${answeredWords(answered)}`,
  'setting-refused': (node, { name, why }) => `${node} refused ${name}: ${why}`,
}

function plural(count: unknown): string {
  return count === 1 ? '1 entry' : `${count} entries`
}

function answeredWords(answered: unknown): string {
  if (answered === 0) return ''
  return `; clients had been told that ${answered === 1 ? '1 of them is' : `${answered} of them are`} done`
}

export function describe(node: EndpointId, event: Event): string | null {
  return WORDS[event.type]?.(node, event) ?? null
}
