/** The status that the lab reads from a real server, such as etcd or Redis, and the choice of the leader among such statuses. */
import type { NodeView } from '../../protocol/mode.ts'
import { statusWith, withFreshStatus } from '../shared/node-status-readers.ts'

/** What a server or helper process says about itself. A field that the system does not have is omitted or null. */
export interface ServerStatus {
  /** The role in the system's own word, such as `leader`, `replica` or `standby`. */
  readonly role: string
  /** Whether the server takes itself for the leader or primary. After a failover, two may. */
  readonly isLeader: boolean
  /** The counter that grows with each change of leader: a Raft term, a Sentinel epoch or a PostgreSQL timeline. */
  readonly term?: number | null
  /** The position in the replicated log: a Raft index, a replication offset or a WAL position. */
  readonly offset?: number | null
  /** Set on a replaced leader that does not follow its successor. Usually it still takes itself for the leader. */
  readonly deposed?: boolean
  /** The `host:port` at which the server listens for clients. */
  readonly address?: string
  /** Why the server is not in working order, in a few words that follow its id: `has no link to the primary`. */
  readonly problem?: string | null
  /** The values of the system's own columns (`ServerModeSpec.columns`), by name. */
  readonly facts?: Readonly<Record<string, string | number | null>>
}

export type ServerView = NodeView & { readonly status: ServerStatus }

export const asServerStatus = statusWith<ServerStatus>('role', 'isLeader')

/** Returns the live servers whose status is recent. */
export function reportingServers(nodes: readonly NodeView[]): readonly ServerView[] {
  return withFreshStatus(nodes, asServerStatus)
}

/** Returns every server that takes itself for the leader, including deposed ones. */
export function claimedLeaders(nodes: readonly NodeView[]): readonly ServerView[] {
  return reportingServers(nodes).filter(({ status }) => status.isLeader)
}

/** Returns the leader of the highest term. Null if no server leads, or if two do and their terms cannot tell which is the newer. */
export function leaderOf(nodes: readonly NodeView[]): ServerView | null {
  const termOf = ({ status }: ServerView): number => status.term ?? -1
  const [first, second] = claimedLeaders(nodes)
    .filter(({ status }) => status.deposed !== true)
    .sort((a, b) => termOf(b) - termOf(a))
  return first === undefined || (second !== undefined && termOf(second) === termOf(first)) ? null : first
}

export function highestTerm(nodes: readonly NodeView[]): number | null {
  const terms = reportingServers(nodes).flatMap(({ status }) => status.term ?? [])
  return terms.length === 0 ? null : Math.max(...terms)
}

/** Returns how far a server's offset is behind the leader's. Null without a leader, and for a rival leader, whose log has diverged. */
export function lagOf(status: ServerStatus, nodes: readonly NodeView[]): number | null {
  const leader = leaderOf(nodes)?.status
  if (leader === undefined || (status.isLeader && status !== leader)) return null
  return typeof leader.offset === 'number' && typeof status.offset === 'number' ? Math.max(0, leader.offset - status.offset) : null
}
