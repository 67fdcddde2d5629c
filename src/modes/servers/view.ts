/** What the lab shows of real servers: the node table, the summary, and the values that `expect` can test. */

import type { NodeStatusRow } from '../../protocol/display-types.ts'
import { abbreviateIds, isNode } from '../../protocol/endpoint-ids.ts'
import type { ClusterSummary, HealthConcern, LeaderLabels, NodeView, SubjectSpec } from '../../protocol/mode.ts'
import { clusterSubject } from '../../protocol/mode-subjects.ts'
import { nodeSubjectBuilder, UNKNOWN } from '../shared/node-status-readers.ts'
import { asServerStatus, claimedLeaders, highestTerm, lagOf, leaderOf, reportingServers, type ServerStatus } from './server-status.ts'

/** A column of the node table, which `expect` can also test as `NAME(n1)`. */
export interface ServerColumn {
  readonly name: string
  readonly help: string
  /** The field of `ServerStatus` to show, or `lag`, which is computed from the offsets. Default: `ServerStatus.facts[name]`. */
  readonly from?: 'term' | 'offset' | 'lag'
  /** Set if only `expect` has the value, and the table does not. */
  readonly isHidden?: true
}

const nodeSubject = nodeSubjectBuilder(asServerStatus)

function readColumn({ name, from }: ServerColumn, status: ServerStatus, nodes: readonly NodeView[]): string | number | null {
  if (from === 'lag') return lagOf(status, serversAmong(nodes))
  return (from === undefined ? status.facts?.[name] : status[from]) ?? null
}

function serversAmong(processes: readonly NodeView[]): readonly NodeView[] {
  return processes.filter(({ id }) => isNode(id))
}

export function serverSubjects(labels: LeaderLabels | null, columns: readonly ServerColumn[]): readonly SubjectSpec[] {
  return [
    ...(labels === null ? [] : leaderSubjects(labels)),
    nodeSubject('role', 'the role that the server itself reports', ({ role }) => role),
    ...columns.map((column) => {
      // `term` names the cluster's highest term, so the term of one node needs another name, as in primary mode.
      const name = column.name === labels?.term ? `${column.name}-known` : column.name
      return nodeSubject(name, column.help, (status, _id, nodes) => readColumn(column, status, nodes))
    }),
  ]
}

function leaderSubjects({ lead, term, aliases }: LeaderLabels): readonly SubjectSpec[] {
  const read = (nodes: readonly NodeView[]): string | null => leaderOf(nodes)?.id ?? null
  const leaderSubject = (name: string, help: string): SubjectSpec => clusterSubject(name, help, read)
  const otherNames = [...(aliases ?? [])].flatMap(([word, role]) => (role === 'lead' && word !== lead ? [word] : []))
  return [
    leaderSubject(lead, `the ${lead} of the highest ${term}`),
    ...otherNames.map((name) => leaderSubject(name, `the same as ${lead}`)),
    clusterSubject(
      `${lead.replace(/y$/, 'ie')}s`,
      `how many servers consider themselves the ${lead}`,
      (nodes) => claimedLeaders(nodes).length,
    ),
    clusterSubject(term, `the highest ${term}`, highestTerm),
  ]
}

export function serverStatusRow(columns: readonly ServerColumn[], node: NodeView, nodes: readonly NodeView[]): NodeStatusRow {
  const status = asServerStatus(node.status)
  // A paused server's last status still describes its log, but its role may be out of date.
  const live = node.state === 'live' ? status : null
  return {
    role: live?.role ?? null,
    weight: live === null ? 'none' : live.isLeader ? 'lead' : 'plain',
    facts: columns
      .filter(({ isHidden }) => !isHidden)
      .map((column) => ({ name: column.name, value: String((status && readColumn(column, status, nodes)) ?? UNKNOWN) })),
    strip: null,
  }
}

export function summarizeServers(labels: LeaderLabels | null, nodes: readonly NodeView[]): ClusterSummary {
  const leader = leaderOf(nodes)
  const summary = { leader: leader?.id ?? null, term: leader?.status.term ?? highestTerm(nodes), concern: concernOf(labels, nodes) }
  if (labels !== null) return summary
  return { ...summary, facts: [{ name: 'running', value: `${nodes.filter(({ state }) => state === 'live').length} of ${nodes.length}` }] }
}

function concernOf(labels: LeaderLabels | null, nodes: readonly NodeView[]): HealthConcern {
  if (labels !== null) {
    const claimed = claimedLeaders(nodes).map(({ id }) => id)
    if (claimed.length > 1) return { kind: 'degraded', why: `${abbreviateIds(claimed)} each act as the ${labels.lead}` }
    if (leaderOf(nodes) === null) return { kind: 'unclear', why: `there is no ${labels.lead} now` }
  }
  const troubled = reportingServers(nodes).filter(({ status }) => typeof status.problem === 'string')
  const [first] = troubled
  if (first === undefined) return { kind: 'none' }
  return { kind: 'degraded', why: `${first.id} ${first.status.problem}`, nodes: troubled.map(({ id }) => id) }
}
