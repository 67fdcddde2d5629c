/** Reads the state of an idle session from its backend, and sets it up on another one. */
import { ADMIN_ROLE, CLIENT_ROLE } from '../connection.ts'
import type { Backend } from './backend.ts'
import type { SessionTracker } from './session-tracker.ts'
import { encode, unsigned } from './wire.ts'

export interface SessionState {
  /** The body of the startup message. */
  readonly startup: Buffer
  /** The requests that restore the state, in order. */
  readonly requests: readonly Buffer[]
}

/** The encoding comes first, since the later requests are written in it. The roles come last, since they may drop privileges. */
const settingsQuery = (customNames: Iterable<string>): string => `
  SELECT format('SELECT pg_catalog.set_config(%L, %L, false)', name, current_setting(name, true)) FROM (
    SELECT name, (name <> 'client_encoding')::int FROM pg_catalog.pg_settings
      WHERE source IN ('session', 'user', 'database user') AND name !~ '^transaction_'
    UNION ALL SELECT unnest('{${[...customNames].join(',')}}'::text[]), 1
    UNION ALL VALUES ('session_authorization', 2), ('role', 3)
  ) AS settings (name, rank) WHERE current_setting(name, true) IS NOT NULL ORDER BY rank`

/** `objsubid` is 1 for a lock on one bigint, and 2 for a lock on two integers (the manual on `pg_locks`). */
const LOCKS_QUERY = `
  SELECT format('SELECT pg_catalog.pg_try_advisory_lock%s(%s)', CASE mode WHEN 'ShareLock' THEN '_shared' END,
    CASE objsubid WHEN 1 THEN format('%L::bigint', (classid::bigint << 32) | objid::bigint)
      ELSE format('%L::int, %L::int', classid::int, objid::int) END)
  FROM pg_catalog.pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid()`

const STATEMENTS_QUERY = `
  SELECT from_sql, name, statement, array_to_string(parameter_types::oid[], ' ')
  FROM pg_catalog.pg_prepared_statements ORDER BY prepare_time`

/** The backend's unnamed statement is gone afterwards, so the session cannot go on there. */
export async function readSessionState(backend: Backend, session: SessionTracker): Promise<SessionState> {
  const commands = await backend.query(`${settingsQuery(session.customParameters)}; ${LOCKS_QUERY}`)
  const statements = await backend.query(STATEMENTS_QUERY)
  const requests = [
    ...commands.map(([sql = '']) => encode('Q', sql)),
    ...statements.flatMap(([isFromSql, name = '', text = '', types = '']) =>
      // The text of a PREPARE is the client's whole query, which may also have begun a transaction.
      isFromSql === 't' ? [encode('Q', text), encode('Q', 'ROLLBACK')] : [parse(name, text, encodeTypes(types))],
    ),
    ...(session.unnamedStatement === null ? [] : [parse(session.unnamedStatement)]),
  ]
  return { startup: startupOf(session), requests }
}

/**
 * Returns the server's reports of its parameters, from which a client learns of `in_hot_standby`. What a standby refuses is left out, such
 * as a statement that uses a temporary table.
 */
export async function restoreSessionState(backend: Backend, { startup, requests }: SessionState, password: string): Promise<Buffer> {
  await backend.logIn(startup, password)
  for (const request of requests) await backend.attempt(request)
  return Buffer.concat([...backend.reported.values()])
}

/** The lab does not know the password of a role that the application has created. The superuser logs in, and assumes that role. */
function startupOf({ startup, parameters }: SessionTracker): Buffer {
  const user = parameters.get('user') ?? ''
  const login = new Map([['database', user], ...parameters, ['user', user === CLIENT_ROLE ? user : ADMIN_ROLE]])
  const version = startup?.subarray(0, 4) ?? Buffer.alloc(0)
  return Buffer.concat([version, Buffer.from(`${[...login].flat().join('\0')}\0\0`, 'latin1')])
}

function parse(...fields: readonly (string | Buffer)[]): Buffer {
  return Buffer.concat([encode('P', ...fields), encode('S')])
}

function encodeTypes(list: string): Buffer {
  const oids = list.split(' ').filter(Boolean)
  return Buffer.concat([unsigned(oids.length, 2), ...oids.map((oid) => unsigned(Number(oid), 4))])
}
