/** The messages of memcache mode. Section numbers in this folder refer to "Scaling Memcache at Facebook" (NSDI 2013). */
import { type Id, protocol, sha256 } from 'splitbrain/protocol'

export const DATABASE = 'd0'
export const GUTTER = 'g0'
/** The client with which the lab probes health. */
export const PROBE = 'p0'

/** A key's value, with the number of the commit that wrote it. Only the checkers and the screen use `version`; no cache compares it. */
export interface Row {
  key: string
  value: string | null
  version: number
}

export type Invalidation = { key: string; version: number }

/** `id` is the id of the client's operation. */
export type Message =
  // Between a client and a cache.
  | { type: 'get'; id: string; key: string }
  | { type: 'hit'; id: string; row: Row }
  | { type: 'miss'; id: string; token: string | null }
  | { type: 'wait'; id: string }
  | { type: 'set'; id: string; row: Row; token: string | null }
  | { type: 'delete'; id: string; key: string }
  | { type: 'done'; id: string; isRefused: boolean }
  | { type: 'ping' }
  | { type: 'pong' }
  // Between a client and the database.
  | { type: 'select'; id: string; key: string }
  | { type: 'update'; id: string; seq: number; key: string; value: string | null }
  | { type: 'result'; id: string; row: Row }
  | { type: 'overloaded'; id: string }
  // Between the database and a cache.
  | { type: 'invalidate'; batch: Invalidation[] }
  | { type: 'invalidated'; batch: Invalidation[] }

export const p = protocol<Message>()

/** Returns the cache that holds a key. Clients compute this themselves; caches never talk to each other (§2). */
export function cacheOf(key: string, caches: readonly Id[]): Id {
  return caches[Number.parseInt(sha256(key).slice(0, 8), 16) % caches.length] as Id
}

/** Returns the property under which a table stores a key. The prefix keeps keys such as `constructor` apart from built-in properties. */
export const slot = (key: string): string => `key:${key}`
export const keyOfSlot = (name: string): string => name.slice(slot('').length)

/** How an operation was served. `database` means that no cache took part, and `invalidated` that a cache confirmed a write's delete. */
export type Served = 'hit' | 'miss' | 'invalidated' | 'database'
