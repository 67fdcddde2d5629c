/** Reads a PostgreSQL server's role and its position in the write-ahead log (WAL). */
import type { EndpointId } from '../../../protocol/machine.ts'
import type { AdminConnections } from './admin-connections.ts'

export interface ReplicationState {
  readonly isPrimary: boolean
  readonly timeline: number
  /** The end of the server's WAL in bytes: flushed by a primary, received by a standby. */
  readonly position: number
  /** How far a standby has replayed its WAL, in bytes. On a primary it equals `position`. */
  readonly replayed: number
  /** Whether a WAL receiver process exists. It may still be connecting. */
  readonly hasReceiver: boolean
  readonly isStreaming: boolean
  /**
   * False on a standby that has not asked for WAL since its start. It first replays the WAL on its own disk, and `position` covers only
   * the part that it has replayed (the manual on `pg_last_wal_receive_lsn`, "Recovery Information Functions").
   */
  readonly isPositionKnown: boolean
  /** The commits that wait for a synchronous standby, without those of the lab's own probes. */
  readonly waitingCommits: number
}

/** The timeline is the first eight hexadecimal digits of the newest WAL file's name; the control file learns it only at a checkpoint. */
const STATE_QUERY = `
  SELECT standby, (SELECT status FROM pg_stat_wal_receiver) AS receiver,
    ('x' || left(CASE WHEN standby
      THEN (SELECT max(name) FROM pg_ls_waldir() WHERE name ~ '^[0-9A-F]{24}$')
      ELSE pg_walfile_name(pg_current_wal_lsn()) END, 8))::bit(32)::int AS timeline,
    NOT standby OR pg_last_wal_receive_lsn() IS NOT NULL AS known,
    (SELECT count(*) FROM pg_stat_get_activity(NULL) WHERE wait_event = 'SyncRep' AND application_name <> current_setting('application_name')) AS waiting,
    CASE WHEN standby THEN greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) ELSE pg_current_wal_flush_lsn() END - '0/0' AS position,
    CASE WHEN standby THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END - '0/0' AS replayed
  FROM pg_is_in_recovery() AS standby`

export async function readState(admin: AdminConnections, id: EndpointId): Promise<ReplicationState> {
  const [row = {}] = await admin.query(id, STATE_QUERY)
  return {
    isPrimary: row.standby === 'f',
    timeline: Number(row.timeline),
    position: Number(row.position),
    replayed: Number(row.replayed),
    hasReceiver: row.receiver !== null,
    isStreaming: row.receiver === 'streaming',
    isPositionKnown: row.known === 't',
    waitingCommits: Number(row.waiting),
  }
}

/** Whether a standby without an upstream has replayed all WAL on its disk. Its startup process then waits before it looks for more. */
export async function hasReplayedLocalWal(admin: AdminConnections, id: EndpointId): Promise<boolean> {
  const sql = `SELECT FROM pg_stat_activity WHERE backend_type = 'startup' AND wait_event = 'RecoveryRetrieveRetryInterval'`
  return (await admin.query(id, sql)).length > 0
}
