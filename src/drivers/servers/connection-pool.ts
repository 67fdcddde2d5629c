/** Reuses idle connections to servers, by name. Calls that overlap get a connection each, so that one's timeout does not end the other. */

export interface PooledConnection {
  readonly isClosed: boolean
  /** Also rejects the requests that are under way. */
  close(): void
}

export class ConnectionPool<C extends PooledConnection> {
  readonly #idle = new Map<string, C[]>()
  readonly #lent = new Set<C>()
  #isClosed = false

  /** Lends `work` an idle connection of this name, or else one from `open`. The connection is closed if `work` outlasts the timeout. */
  async use<T>(name: string, open: () => Promise<C>, timeoutMs: number, work: (connection: C) => Promise<T>): Promise<T> {
    const idle = (this.#idle.get(name) ?? []).filter(({ isClosed }) => !isClosed)
    this.#idle.set(name, idle)
    const connection = idle.pop() ?? (await open())
    this.#lent.add(connection)
    try {
      return await closeOnTimeout(connection, timeoutMs, work)
    } finally {
      this.#lent.delete(connection)
      if (this.#isClosed) connection.close()
      else this.#idle.get(name)?.push(connection)
    }
  }

  closeIdle(name: string): void {
    for (const connection of this.#idle.get(name)?.splice(0) ?? []) connection.close()
  }

  close(): void {
    this.#isClosed = true
    for (const connection of [...this.#lent, ...[...this.#idle.values()].flat()]) connection.close()
  }
}

export async function closeOnTimeout<C extends PooledConnection, T>(
  connection: C,
  timeoutMs: number,
  work: (connection: C) => Promise<T>,
): Promise<T> {
  using _timer = setTimeout(() => connection.close(), timeoutMs)
  return await work(connection)
}
