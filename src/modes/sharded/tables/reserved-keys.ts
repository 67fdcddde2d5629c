/** Keys that belong to tables, and what a client may do with them through `get`, `put` and the other commands on keys. */
import type { Operation } from '../../../machine/contract.ts'
import type { Settings } from '../../mode.ts'
import { isDirectory } from '../placement.ts'
import { readOptions } from '../settings.ts'
import { allRowsKey, asksForAllRows, partInKey } from './keys.ts'
import { tableNamed } from './known.ts'

/** The table that has a fragment under this key; null for an ordinary key, even one like `bob@p1/x`. */
export function tableOfKey(key: string, settings: Settings): string | null {
  if (partInKey(key) === null) return null
  const { placement } = readOptions(settings)
  const table = isDirectory(placement) ? null : tableNamed(key.slice(0, key.indexOf('@')), settings, placement)
  return table?.fragments.some((fragment) => key.startsWith(allRowsKey(table, fragment))) === true ? table.name : null
}

/** Null if the operation may go to a group. Rows can be read as keys, but only the table's commands write them. */
export function whyReserved({ f, key }: Pick<Operation, 'f' | 'key'>, settings: Settings): string | null {
  const table = tableOfKey(key, settings)
  if (table !== null) return f === 'get' ? null : `${key} belongs to the table ${table}; change its rows with insert and update`
  return asksForAllRows(key) ? `a key like ${key} is reserved for the rows of a table; use another key` : null
}
