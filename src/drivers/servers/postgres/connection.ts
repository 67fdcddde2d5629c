/** One connection to a PostgreSQL server through `pg`. It never reconnects, resends or cancels. */
import { Socket } from 'node:net'
import pg from 'pg'
import type { Address } from '../types.ts'

export const PORT_NAME = 'sql'
export const DATABASE = 'postgres'
/** The role of the clients. It is no superuser, so clients that wait for a standby cannot use up the lab's own connection slots. */
export const CLIENT_ROLE = 'lab'
export const ADMIN_ROLE = 'postgres'
/** An application may make SERIALIZABLE the database's default, and a standby refuses every statement at that level. */
const COMMON_PARAMETERS = ['client_min_messages=warning', 'default_transaction_isolation=read committed']

export interface Login extends Address {
  readonly user: string
  readonly password: string
  /** The name under which the connection appears in `pg_stat_activity`. */
  readonly name: string
  /** The session's run-time parameters, as `name=value`. */
  readonly parameters?: readonly string[]
}

export type Row = Readonly<Record<string, string | null>>

export class Connection {
  readonly #socket = new Socket()
  readonly #client: pg.Client
  #warnings: string[] = []
  #hasFailed = false
  #closingError: Error | null = null

  constructor({ host, port, user, password, name, parameters = [] }: Login) {
    // `pg` takes every option that is missing or empty from a PG* variable, and a missing password from ~/.pgpass, so all are given.
    const config = {
      host,
      port,
      user,
      password,
      database: DATABASE,
      application_name: name,
      options: [...COMMON_PARAMETERS, ...parameters].map((one) => `-c ${one.replaceAll(' ', '\\ ')}`).join(' '),
      client_encoding: 'utf8',
      replication: 'false',
      ssl: false,
      sslnegotiation: 'postgres' as const,
      connectionTimeoutMillis: 0,
      stream: () => this.#socket,
      types: { getTypeParser: () => String },
    }
    this.#client = new pg.Client(config)
    this.#client.on('error', (error) => {
      this.#closingError ??= error
      this.close()
    })
    this.#client.on('notice', ({ message = '' }) => this.#warnings.push(message))
  }

  /** Connects and logs in. The attempt ends when `signal` is aborted. */
  static async open(login: Login, signal: AbortSignal): Promise<Connection> {
    signal.throwIfAborted()
    const connection = new Connection(login)
    const close = (): void => connection.close()
    signal.addEventListener('abort', close)
    try {
      await connection.#client.connect()
      return connection
    } catch (error) {
      close()
      throw error
    } finally {
      signal.removeEventListener('abort', close)
    }
  }

  get isClosed(): boolean {
    return this.#hasFailed || this.#socket.destroyed
  }

  /** The error that ended the connection, such as the server's message about an idle timeout; null if there was none. */
  get closingError(): Error | null {
    return this.#closingError
  }

  /** Runs SQL and returns its rows, with every value as text. Several statements are allowed without `values`, and return no rows. */
  async query(sql: string, values?: (string | null)[]): Promise<readonly Row[]> {
    return (await this.#client.query<Row>(sql, values)).rows ?? []
  }

  /** Sends COMMIT, and returns the server's command tag and warnings. */
  async commit(): Promise<{ readonly tag: string; readonly warnings: readonly string[] }> {
    this.#warnings = []
    const { command } = await this.#client.query('COMMIT')
    return { tag: command, warnings: this.#warnings }
  }

  /** Destroys the socket. A cancel request is never sent: it would end a wait for a standby, and make an unreplicated commit visible. */
  close(): void {
    this.#hasFailed = true
    this.#socket.destroy()
  }
}
