/** How servers and balancers are shown: values that `expect` can test, the cluster summary and status rows. */

import type { NodeStatusRow } from '../../protocol/display-types.ts'
import { abbreviateIds, isNode } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { ClusterSummary, HealthConcern, NodeView, Settings, StatusFact, SubjectSpec } from '../../protocol/mode.ts'
import { clusterSubject, processSubject } from '../../protocol/mode-subjects.ts'
import { DEFAULT_OPERATION_TIMEOUT_MS } from '../../protocol/time.ts'
import { MAX_STATUS_AGE_MS, UNKNOWN } from '../shared/node-status-readers.ts'
import type { BalancerStatus } from './balancer/load-balancer.ts'
import { coordinatorStatusRow } from './mapreduce/view.ts'
import type { JobServerStatus } from './node.ts'
import { parseJobsOptions } from './settings.ts'

export function asJobServerStatus(status: unknown): JobServerStatus | null {
  return typeof status === 'object' && status !== null && 'role' in status && status.role === 'server' ? (status as JobServerStatus) : null
}

export function asBalancerStatus(status: unknown): BalancerStatus | null {
  return typeof status === 'object' && status !== null && 'role' in status && status.role === 'balancer' ? (status as BalancerStatus) : null
}

export function totalOpenJobs({ open }: BalancerStatus): number {
  return Object.values(open).reduce((sum, count) => sum + count, 0)
}

function nodeSubject(
  name: string,
  help: string,
  ofServer: (status: JobServerStatus) => number | null,
  ofBalancer: (status: BalancerStatus) => number | null = () => null,
): SubjectSpec {
  return processSubject(name, help, ({ status }) => {
    const [server, balancer] = [asJobServerStatus(status), asBalancerStatus(status)]
    return server !== null ? ofServer(server) : balancer !== null ? ofBalancer(balancer) : null
  })
}

export const subjects: readonly SubjectSpec[] = [
  nodeSubject(
    'waiting',
    'how many jobs wait at a server or balancer: waiting(n1), waiting(b0)',
    ({ waiting }) => waiting,
    ({ waiting }) => waiting,
  ),
  nodeSubject(
    'running',
    'how many jobs a server is running; for a balancer: the sent jobs with no answer yet',
    ({ running }) => running,
    totalOpenJobs,
  ),
  nodeSubject(
    'done',
    'how many jobs the node has finished since it started',
    ({ done }) => done,
    ({ done }) => done,
  ),
  nodeSubject(
    'refused',
    'how many jobs a server refused because its queue was full; for a balancer: all jobs that it abandoned',
    ({ refused }) => refused,
    ({ notDone }) => notDone,
  ),
  nodeSubject('failures', 'how many jobs failed on the server', ({ failed }) => failed),
  nodeSubject('speed', 'how many jobs the server finished in the last second', ({ perSecond }) => perSecond),
  clusterSubject('longest-queue', 'the length of the longest server queue', (nodes) => {
    const waiting = nodes.flatMap(({ state, status }) => (state === 'live' ? (asJobServerStatus(status)?.waiting ?? []) : []))
    return waiting.length === 0 ? null : Math.max(...waiting)
  }),
]

export function summarize(nodes: readonly NodeView[], settings: Settings = {}): ClusterSummary {
  const servers = nodes.flatMap(({ id, state, status, statusAgeMs }) => {
    const reported = state === 'live' && statusAgeMs <= MAX_STATUS_AGE_MS ? asJobServerStatus(status) : null
    return reported === null ? [] : [{ id, ...reported }]
  })
  const sum = (of: (server: JobServerStatus) => number): number => servers.reduce((all, server) => all + of(server), 0)
  const full = servers.filter(isFull).map(({ id }) => id)
  return {
    leader: null,
    term: null,
    concern: brokenConcern(nodes, settings) ?? concernOf(servers, full),
    facts: [
      { name: 'waiting', value: String(sum(({ waiting }) => waiting)), ...(full.length > 0 ? { warn: true as const } : {}) },
      { name: 'done/s', value: String(sum(({ perSecond }) => perSecond)) },
    ],
  }
}

export function isFull({ waiting, bound, running, slots }: JobServerStatus): boolean {
  return running >= slots && waiting >= Math.max(1, bound)
}

/** Clients notice broken servers only if a job can use up its tries on them. */
function brokenConcern(nodes: readonly NodeView[], settings: Settings): HealthConcern | null {
  const { broken, tries } = parseJobsOptions(settings)
  const failing = nodes.map(({ id }) => id).filter((id) => broken.includes(id))
  if (failing.length === 0 || failing.length < Math.min(tries, nodes.length)) return null
  return { kind: 'degraded', why: `every job fails on ${abbreviateIds(failing)}`, isConfigured: true }
}

function concernOf(servers: readonly (JobServerStatus & { readonly id: EndpointId })[], full: readonly EndpointId[]): HealthConcern {
  const behind = servers.filter(({ backlogMs = 0 }) => backlogMs >= DEFAULT_OPERATION_TIMEOUT_MS).map(({ id }) => id)
  if (full.length + behind.length === 0) return { kind: 'none' }
  const why =
    full.length === 0
      ? `a new job waits over ${DEFAULT_OPERATION_TIMEOUT_MS / 1000} s at ${abbreviateIds(behind)}`
      : `${abbreviateIds(full)} ${full.length === 1 ? 'is full and refuses' : 'are full and refuse'} jobs`
  return { kind: 'degraded', why, endsInMs: Math.max(...servers.map(({ backlogMs = 0 }) => backlogMs)) }
}

export function jobsStatusRow({ id, state, status }: NodeView): NodeStatusRow {
  const live = state === 'live' ? status : null
  const shown = { weight: live === null ? ('none' as const) : ('plain' as const), strip: null }
  if (id.startsWith('q')) return coordinatorStatusRow(live)
  if (!isNode(id)) {
    const reported = asBalancerStatus(live)
    return {
      ...shown,
      // A balancer needs no role, because its row is already labelled as a balancer.
      role: null,
      facts: [
        fact('waiting', reported?.waiting),
        fact('open', reported === null ? undefined : totalOpenJobs(reported)),
        fact('done', reported?.done),
        fact('not done', reported?.notDone),
      ],
    }
  }
  const reported = asJobServerStatus(live)
  return {
    ...shown,
    role: reported === null ? null : 'server',
    facts: [
      fact('queue', reported?.waiting, reported !== null && isFull(reported)),
      fact('doing', reported?.running),
      fact('done', reported?.done),
      fact('refused', reported?.refused),
      fact('failed', reported?.failed, (reported?.failed ?? 0) > 0),
      { name: 'speed', value: reported === null ? UNKNOWN : `${reported.perSecond}/s` },
      { name: 'task', value: reported === null ? UNKNOWN : (reported.tasks.doing[0] ?? 'none') },
    ],
  }
}

function fact(name: string, value: number | undefined, warn = false): StatusFact {
  return { name, value: value === undefined ? UNKNOWN : String(value), ...(warn ? { warn } : {}) }
}
