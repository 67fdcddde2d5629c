/** The environment variables from which PostgreSQL's client libraries and tools take their connection. */
import { joinAddresses } from '../caller-environment.ts'
import type { Address, CallerAddresses, Environment } from '../types.ts'
import { CLIENT_ROLE } from './connection.ts'

export async function postgresEnvironment(
  { writer, nodes, reader }: CallerAddresses,
  password: string,
  database: string,
): Promise<Environment> {
  // The servers have no certificate, and some libraries, such as Go's lib/pq, require TLS unless they are told otherwise.
  const urlOf = (addresses: readonly Address[]): string =>
    `postgresql://${CLIENT_ROLE}:${password}@${joinAddresses(addresses)}/${database}?sslmode=disable`
  return {
    DATABASE_URL: urlOf([writer]),
    DATABASE_READER_URL: urlOf([await reader()]),
    DATABASE_MULTI_HOST_URL: `${urlOf(nodes)}&target_session_attrs=read-write`,
    PGHOST: writer.host,
    PGPORT: String(writer.port),
    PGUSER: CLIENT_ROLE,
    PGPASSWORD: password,
    PGDATABASE: database,
    PGSSLMODE: 'disable',
  }
}
