/** Connections of `pg` and `ioredis` that never reconnect, and report each result as a code. */
import { Socket } from 'node:net'
import { Redis } from 'ioredis'
import pg from 'pg'
import { onTestFinished } from 'vitest'

export interface Client {
  /** Resolves to `ok` after the login, or to an error code. */
  readonly login: Promise<string>
  /** Resolves to what has ended the connection: an error code, or `closed` for an orderly close. */
  readonly ending: Promise<string>
  /** Whether TCP's handshake has completed. */
  hasConnected(): boolean
  write(): Promise<string>
}

/** Returns the SQLSTATE, the system's code, or the first word of a Redis error. Neither library has a code for a closed connection. */
export function codeOf({ code, name, message }: Error & { code?: string }): string {
  return code ?? (name === 'ReplyError' ? String(message.split(' ')[0]) : 'closed')
}

export const outcomeOf = (work: Promise<unknown>): Promise<string> => work.then(() => 'ok', codeOf)

export function postgresClient(url: string, config: pg.ClientConfig = {}): Client & { readonly pg: pg.Client } {
  const socket = new Socket()
  let hasConnected = false
  socket.once('connect', () => {
    hasConnected = true
  })
  const client = new pg.Client({ connectionString: url, stream: () => socket, ...config })
  onTestFinished(() => void socket.destroy())
  return {
    pg: client,
    login: outcomeOf(client.connect()),
    ending: new Promise((resolve) => client.on('error', (error) => resolve(codeOf(error)))),
    hasConnected: () => hasConnected,
    write: () => outcomeOf(client.query('CREATE TABLE IF NOT EXISTS written ()')),
  }
}

export function redisClient(url: string): Client & { readonly redis: Redis } {
  const redis = new Redis(url, { lazyConnect: true, retryStrategy: () => null, enableReadyCheck: false, disableClientInfo: true })
  onTestFinished(() => redis.disconnect())
  const ending = new Promise<string>((resolve) => redis.on('error', (error) => resolve(codeOf(error))).on('end', () => resolve('closed')))
  // ioredis gives a socket's error only to the listener of `error`.
  const explained = async (work: Promise<unknown>): Promise<string> => {
    const outcome = await outcomeOf(work)
    return outcome === 'closed' ? ending : outcome
  }
  return {
    redis,
    login: explained(redis.connect().then(() => redis.ping())),
    ending,
    hasConnected: () => redis.stream?.remotePort !== undefined,
    write: () => explained(redis.set('written', 1)),
  }
}

/** Returns the client once it has logged in. */
export async function loggedIn<T extends Client>(client: T): Promise<T> {
  const outcome = await client.login
  if (outcome !== 'ok') throw new Error(`the login has failed with ${outcome}`)
  return client
}
