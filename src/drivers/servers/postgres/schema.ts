/** Creates the clients' role and the lab's tables on a new primary, and leaves the rest of the database to the application. */
import { BANK_SCHEMA } from './bank.ts'
import { CLIENT_ROLE, type Connection, DATABASE } from './connection.ts'
import { KEY_VALUE_SCHEMA } from './key-value.ts'

/** The schema of `kv` and `bank`. pg_dump leaves out a schema whose name begins with `pg_`. */
const LAB_SCHEMA = 'pg_lab'
/** The probe's schema is on no search path, so that tools do not list its table. */
const PROBE_SCHEMA = 'pg_lab_probe'
export const PROBE_TABLE = `${PROBE_SCHEMA}.health_probe`
/** The lab's loads deadlock often, and PostgreSQL's default of 1 s would use up their timeouts. */
const DEADLOCK_TIMEOUT_MS = 20
/** The first `server_version_num` with GRANT SET ON PARAMETER. */
const PARAMETER_GRANTS_VERSION = 150_000

/** Returns the parameters, as `name=value`, with which the lab's own clients must connect. */
export async function createSchema(admin: Connection, password: string, applicationDatabase: string): Promise<readonly string[]> {
  const [version] = await admin.query('SHOW server_version_num')
  const hasParameterGrants = Number(version?.server_version_num) >= PARAMETER_GRANTS_VERSION
  const statements = [
    `CREATE ROLE ${CLIENT_ROLE} LOGIN CREATEDB CREATEROLE REPLICATION PASSWORD '${password}'`,
    `ALTER DATABASE ${DATABASE} OWNER TO ${CLIENT_ROLE}`,
    `ALTER SCHEMA public OWNER TO ${CLIENT_ROLE}`,
    `ALTER DATABASE ${DATABASE} SET search_path = "$user", public, ${LAB_SCHEMA}`,
    hasParameterGrants
      ? `GRANT SET ON PARAMETER deadlock_timeout TO ${CLIENT_ROLE}`
      : `ALTER ROLE ${CLIENT_ROLE} SET deadlock_timeout = ${DEADLOCK_TIMEOUT_MS}`,
    // PostgreSQL refuses the prefix `pg_` without this parameter.
    'SET LOCAL allow_system_table_mods = on',
    `CREATE SCHEMA ${PROBE_SCHEMA}`,
    `CREATE SCHEMA ${LAB_SCHEMA} AUTHORIZATION ${CLIENT_ROLE}`,
    `CREATE TABLE ${PROBE_TABLE} AS SELECT 0::bigint AS writes`,
    `SET LOCAL ROLE ${CLIENT_ROLE}`,
    `SET LOCAL search_path = ${LAB_SCHEMA}`,
    KEY_VALUE_SCHEMA,
    BANK_SCHEMA,
  ]
  // No standby exists yet, so the commits must not wait for one.
  await admin.query('SET synchronous_commit = local')
  await admin.query(statements.join(';'))
  if (applicationDatabase !== DATABASE) await admin.query(`CREATE DATABASE "${applicationDatabase}" OWNER ${CLIENT_ROLE}`)
  await admin.query('RESET synchronous_commit')
  // The lab's schema comes first, since the application may have a table `kv` or `bank` too.
  const searchPath = `search_path=${LAB_SCHEMA},public`
  return hasParameterGrants ? [searchPath, `deadlock_timeout=${DEADLOCK_TIMEOUT_MS}`] : [searchPath]
}
