/** Waits out the writes of a primary that a switchover has made read-only. */
import type { EndpointId } from '../../../../protocol/machine.ts'
import { becomesTrue } from '../../switchover.ts'
import type { ServerHost } from '../../types.ts'
import type { AdminConnections } from '../admin-connections.ts'
import { ADMIN_ROLE } from '../connection.ts'
import type { ClientSessions } from './client-sessions.ts'

/** How long a transaction that began before the fence may take to commit. */
const DRAIN_TIMEOUT_MS = 1_000
const CHECKPOINT_TIMEOUT_MS = 20_000
const CLIENT_SESSIONS = `pg_stat_activity WHERE backend_type = 'client backend' AND usename <> '${ADMIN_ROLE}'`

/** Holds each session after its open transaction, ends those that do not get there in time, and flushes all commits to the WAL. */
export async function drainWrites(host: ServerHost, admin: AdminConnections, sessions: ClientSessions, id: EndpointId): Promise<void> {
  sessions.hold(id)
  const [{ now = '' } = {}] = await admin.query(id, 'SELECT now()')
  const busy = (): string => `${CLIENT_SESSIONS} AND (xact_start <= '${now}' OR pid = ANY ('{${sessions.busyPids().join(',')}}'))`
  const isDrained = async (): Promise<boolean> => (await admin.query(id, `SELECT 1 FROM ${busy()}`)).length === 0
  if (!(await becomesTrue(host, isDrained, DRAIN_TIMEOUT_MS))) {
    await admin.query(id, `SELECT pg_terminate_backend(pid) FROM ${busy()}`)
    // A backend that is in the middle of a commit finishes it first.
    await host.waitUntil(`the transactions on ${id} to end`, isDrained)
  }
  await admin.query(id, 'CHECKPOINT', CHECKPOINT_TIMEOUT_MS)
}

/** Ends the clients' sessions with SQLSTATE 57P01, as a fast shutdown does. */
export async function endSessions(admin: AdminConnections, id: EndpointId): Promise<void> {
  await admin.query(id, `SELECT pg_terminate_backend(pid) FROM ${CLIENT_SESSIONS}`)
}
