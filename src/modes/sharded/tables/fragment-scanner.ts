/** Wraps a group's shard state machine so that one read can return all rows of a table fragment. Writes pass through unchanged. */
import type { KvStore } from '../../../models/kv-store.ts'
import type { ShardOwner, SnapshotRow, StoreCommand, StoreResponse } from '../../../models/state-machine.ts'
import { formatFieldValue } from '../../../models/tables/field-syntax.ts'
import { fitsInBytes, MAX_VALUE_BYTES } from '../../../protocol/size-limits.ts'
import { isFragmentScanKey } from './rows/row-keys.ts'
import { parseRowRecord } from './rows/row-record.ts'

export class FragmentScanner implements ShardOwner {
  readonly #owner: ShardOwner
  readonly #keys: KvStore

  constructor(owner: ShardOwner, keys: KvStore) {
    this.#owner = owner
    this.#keys = keys
  }

  interceptRead(key: string): StoreResponse | null {
    return this.#owner.interceptRead(key) ?? (isFragmentScanKey(key) ? this.#scan(key) : null)
  }

  #scan(prefix: string): StoreResponse {
    const rows = this.#keys.rowsOf((key) => key.startsWith(prefix) && key !== prefix)
    return formatFragmentScan(prefix, rows)
  }

  intercept(change: StoreCommand): StoreResponse | null {
    if (isFragmentScanKey(change.key))
      return { status: 'refused', value: null, why: 'this key is reserved for reading the rows of a table' }
    return this.#owner.intercept(change)
  }

  recordApplied(change: StoreCommand, answer: StoreResponse): void {
    this.#owner.recordApplied(change, answer)
  }

  apply(change: StoreCommand): StoreResponse {
    return this.#owner.apply(change)
  }

  read(key: string, atMs: number): StoreResponse {
    return this.#owner.read(key, atMs)
  }

  snapshot(): Iterable<SnapshotRow> {
    return this.#owner.snapshot()
  }

  restore(rows: Iterable<SnapshotRow>): void {
    this.#owner.restore(rows)
  }
}

/** Returns the answer to a read of a fragment's scan key (`prefix`), given the keys and values under it. */
export function formatFragmentScan(prefix: string, rows: readonly (readonly [key: string, value: string])[]): StoreResponse {
  const lines = rows.flatMap(([key, text]) => {
    const { columns } = parseRowRecord(text)
    return columns === null ? [] : [`${formatFieldValue(key.slice(prefix.length))} ${columns}`]
  })
  const value = lines.join('\n')
  if (fitsInBytes(value, MAX_VALUE_BYTES)) return { status: 'ok', value }
  return { status: 'too-many-rows', value: null, why: 'the rows of one fragment exceed the limit of 64 kB for one answer' }
}
