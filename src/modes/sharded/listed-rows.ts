/** The keys and values that a server lists in its status, for the picture. */
import type { KvStore } from '../../models/kv-store.ts'

/** A status is sent several times a second and must fit a datagram, so a larger store is not listed. */
const MAX_KEYS = 100
const MAX_CHARACTERS = 4_000

export type StoredRows = readonly (readonly [key: string, value: string])[]

/** Returns null if the store is too large. */
export function listedRows(keys: KvStore): StoredRows | null {
  if (keys.size > MAX_KEYS) return null
  const rows = keys.rowsOf(() => true)
  return rows.reduce((sum, [key, value]) => sum + key.length + value.length, 0) > MAX_CHARACTERS ? null : rows
}

export function listedRowsOf(status: unknown): StoredRows | null {
  const { rows = [] }: { rows?: StoredRows | null } = Object(status)
  return rows
}
