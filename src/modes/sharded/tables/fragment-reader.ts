/** What a group adds to the store of keys for tables: it can be asked for all rows of a fragment at once. Every change is an ordinary one. */

import type { Change, KeyOwner, Row, StoreAnswer } from '../../led/state-machine.ts'
import type { Keys } from '../../led/stores/keys.ts'
import { fits, MAX_VALUE_BYTES } from '../../limits.ts'
import { asksForAllRows } from './keys.ts'
import { readRecord } from './record.ts'
import { valueText } from './words.ts'

export class FragmentReader implements KeyOwner {
  readonly #owner: KeyOwner
  readonly #keys: Keys

  constructor(owner: KeyOwner, keys: Keys) {
    this.#owner = owner
    this.#keys = keys
  }

  lacks(key: string): StoreAnswer | null {
    return this.#owner.lacks(key) ?? (asksForAllRows(key) ? this.#allRows(key) : null)
  }

  /** A line for each row: its key, then its columns. */
  #allRows(start: string): StoreAnswer {
    const rows = this.#keys.rowsOf((key) => key.startsWith(start) && key !== start)
    const lines = rows.flatMap(([key, text]) => {
      const { columns } = readRecord(text)
      return columns === null ? [] : [`${valueText(key.slice(start.length))} ${columns}`]
    })
    const value = lines.join('\n')
    if (fits(value, MAX_VALUE_BYTES)) return { status: 'ok', value }
    return { status: 'too-many-rows', value: null, why: 'the rows of one fragment are more than an answer holds, 64 kB' }
  }

  instead(change: Change): StoreAnswer | null {
    if (asksForAllRows(change.key))
      return { status: 'refused', value: null, why: 'under this key a group answers with the rows of a table' }
    return this.#owner.instead(change)
  }

  ran(change: Change, answer: StoreAnswer): void {
    this.#owner.ran(change, answer)
  }

  apply(change: Change): StoreAnswer {
    return this.#owner.apply(change)
  }

  read(key: string, atMs: number): StoreAnswer {
    return this.#owner.read(key, atMs)
  }

  snapshot(): Iterable<Row> {
    return this.#owner.snapshot()
  }

  restore(rows: Iterable<Row>): void {
    this.#owner.restore(rows)
  }
}
