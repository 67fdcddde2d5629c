/** Adds to the mode of a service what roles and several leaders need: node sets, the summary, and the event of a new leader. */
import { abbreviateIds } from '../../protocol/endpoint-ids.ts'
import type { ClusterSummary, HealthConcern, Mode, NodeView, SubjectSpec } from '../../protocol/mode.ts'
import { clusterSubject } from '../../protocol/mode-subjects.ts'
import { claimedLeaders } from '../servers/server-status.ts'
import { summarizeServers } from '../servers/view.ts'
import { assignRoles, type ServiceSpec } from './service-spec.ts'

/** The event of a node that has become one of several leaders. */
export const JOINED_LEADERS = 'joined-leaders'

/** Without this subject, `expect leader = n1` would be answered with the advice to change the mode. */
const NO_SINGLE_LEADER: SubjectSpec = {
  name: 'leader',
  help: 'has no value, because there are several leaders. In commands, leader selects one of them, and leaders selects all',
  args: [],
  readsStatuses: true,
  read: () => ({ why: 'this service has several leaders; test one node, as in role(n1) = leader, or count them, as in leaders = 3' }),
}

/** Makes the name of each role a set of nodes, dead ones included, so that `restart router` undoes `kill router`. */
export function withRoleSets(mode: Mode, spec: ServiceSpec): Mode {
  const sets = (spec.roles ?? []).map(
    ({ name }, at): SubjectSpec => ({
      name,
      help: `the nodes of the role ${name}`,
      args: [],
      selects: true,
      read: (cluster) => assignRoles(spec, idsOf(cluster.nodes()))[at]?.ids ?? [],
    }),
  )
  return { ...mode, subjects: [...mode.subjects, ...sets] }
}

/** Takes a mode without leader labels, since those stand for a single leader. */
export function withSeveralLeaders(mode: Mode, spec: ServiceSpec): Mode {
  const { display, health } = mode
  return {
    ...mode,
    subjects: [
      ...mode.subjects,
      NO_SINGLE_LEADER,
      clusterSubject('leaders', 'how many servers consider themselves a leader', (nodes) => claimedLeaders(nodes).length),
    ],
    topology: { ...mode.topology, roleWords: ['leader', 'follower'] },
    ...(health !== undefined && { health: { ...health, summarize: (nodes) => summarize(spec, nodes) } }),
    ...(display !== undefined && {
      display: {
        ...display,
        describeEvent: (node, event) =>
          event.type === JOINED_LEADERS ? `${node} is a leader` : (display.describeEvent?.(node, event) ?? null),
      },
    }),
  }
}

function summarize(spec: ServiceSpec, nodes: readonly NodeView[]): ClusterSummary {
  const leaders = idsOf(claimedLeaders(nodes))
  const concerns = assignRoles(spec, idsOf(nodes)).flatMap(({ name, ids, leader, leaders: expected = 1 }): HealthConcern[] => {
    const claimed = ids.filter((id) => leaders.includes(id))
    const of = name === '' ? '' : ` of ${name}`
    if (leader === null) return []
    if (claimed.length === 0) return [{ kind: 'unclear', why: `there is no leader${of} now` }]
    if (expected === 'any' || claimed.length === expected) return []
    if (claimed.length < expected) return [{ kind: 'unclear', why: `only ${claimed.length} of ${expected} leaders${of}` }]
    return [{ kind: 'degraded', why: `${abbreviateIds(claimed)} each act as a leader${of}; expected: ${expected}` }]
  })
  const base = summarizeServers(null, nodes)
  return {
    leader: null,
    term: null,
    concern: concerns.find(({ kind }) => kind === 'degraded') ?? concerns[0] ?? base.concern,
    facts: [{ name: 'leaders', value: leaders.length === 0 ? 'none' : abbreviateIds(leaders) }],
  }
}

function idsOf(nodes: readonly NodeView[]): string[] {
  return nodes.map(({ id }) => id)
}
