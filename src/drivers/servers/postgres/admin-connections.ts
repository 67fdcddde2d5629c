/** The lab's own connections to the PostgreSQL servers. They use the real addresses, so no network fault applies to them. */
import type { EndpointId } from '../../../protocol/machine.ts'
import { ConnectionPool } from '../connection-pool.ts'
import type { Address, ServerHost } from '../types.ts'
import { ADMIN_ROLE, Connection, PORT_NAME, type Row } from './connection.ts'

const DEFAULT_TIMEOUT_MS = 5_000
/** An application may change these defaults with ALTER DATABASE. The values that a session gives at its login take precedence. */
const PARAMETERS = ['statement_timeout=0', 'lock_timeout=0', 'idle_in_transaction_session_timeout=0']

export class AdminConnections {
  readonly #host: ServerHost
  readonly #pool = new ConnectionPool<Connection>()

  constructor(host: ServerHost) {
    this.#host = host
  }

  query(id: EndpointId, sql: string, timeoutMs = DEFAULT_TIMEOUT_MS): Promise<readonly Row[]> {
    return this.use(id, timeoutMs, (connection) => connection.query(sql))
  }

  /** Lends `work` a connection of its own, and closes that connection if the work fails or outlasts the timeout. */
  use<T>(id: EndpointId, timeoutMs: number, work: (connection: Connection) => Promise<T>): Promise<T> {
    const open = (): Promise<Connection> => this.connect(this.#host.real(id, PORT_NAME), timeoutMs)
    return this.#pool.use(id, open, timeoutMs, (connection) =>
      work(connection).catch((error: unknown) => {
        connection.close()
        throw error
      }),
    )
  }

  close(): void {
    this.#pool.close()
  }

  connect(address: Address, timeoutMs: number): Promise<Connection> {
    const login = { ...address, user: ADMIN_ROLE, password: this.#host.password, name: 'splitbrain', parameters: PARAMETERS }
    return Connection.open(login, AbortSignal.timeout(Math.ceil(timeoutMs)))
  }
}
