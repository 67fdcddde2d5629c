/** Builds a process's status row for the node table. The row's size is bounded, because every process reports it several times a second. */

import type { Process, Role } from '../../protocol/public/types.ts'
import { messageOf } from '../../util/error-message.ts'
import { formatBytes, isBytes } from '../../util/io/bytes.ts'
import { runUserCallback } from '../../util/user-callbacks.ts'

export type Cell = string | number | null
export type Row = Readonly<Record<string, Cell>>

const MAX_COLUMNS = 16
const MAX_CELL_CHARS = 200
/** The default status row shows an object's content if it fits in this many characters, and otherwise only the object's size. */
const MAX_SUMMARY_CHARS = 24
/** The key count of an object with at least this many keys is cached, since listing the keys for every status report is too slow. */
const LARGE_TABLE_KEYS = 1_000
const largeTables = new WeakMap<object, { readonly keys: number; reuses: number }>()

/** Builds a process's status row. If the user's `row` function throws, the error is the only column, and the process goes on. */
export function rowOf({ handlers }: Role, process: Process): Row {
  const { row } = handlers as { readonly row?: (process: Process) => object }
  if (row === undefined) return toRow({ ...process.memory, ...process.disk }, summarize, [process.disk, process.memory])
  try {
    const columns = runUserCallback(() => row(process))
    if (typeof columns !== 'object' || columns === null || Array.isArray(columns)) return { error: 'row must return an object' }
    return toRow(columns, toCell, [columns])
  } catch (error) {
    return { error: `row: ${messageOf(error)}`.slice(0, MAX_CELL_CHARS) }
  }
}

function toRow(values: object, convert: (value: unknown) => Cell, order: readonly object[]): Row {
  const names = [...new Set(order.flatMap(Object.keys))].slice(0, MAX_COLUMNS)
  return Object.fromEntries(names.map((name) => [name.slice(0, MAX_SUMMARY_CHARS), convert(Reflect.get(values, name))]))
}

export function toCell(value: unknown, maxChars = MAX_CELL_CHARS): Cell {
  if (value === null || value === undefined) return null
  if (typeof value === 'number' && Number.isFinite(value)) return value
  const text = typeof value === 'object' ? preview(value, maxChars) : String(value)
  return text.length > maxChars ? `${text.slice(0, maxChars - 1)}…` : text
}

/** Reduces a state value to one table cell. An array becomes its length, so that `expect log(n1) = 3` works. */
function summarize(value: unknown): Cell {
  if (Array.isArray(value) || isBytes(value)) return value.length
  if (typeof value !== 'object' || value === null) return toCell(value)
  const keys = countKeys(value)
  const text = keys > MAX_SUMMARY_CHARS ? null : preview(value, MAX_SUMMARY_CHARS)
  return text !== null && text.length <= MAX_SUMMARY_CHARS ? text : `{${keys} ${keys === 1 ? 'key' : 'keys'}}`
}

/** Counts an object's keys. To keep the average cost constant, a count of N thousand keys is cached for the next N status reports. */
function countKeys(table: object): number {
  const known = largeTables.get(table)
  if (known !== undefined && known.reuses-- > 0) return known.keys
  const keys = Object.keys(table).length
  if (keys >= LARGE_TABLE_KEYS) largeTables.set(table, { keys, reuses: Math.floor(keys / LARGE_TABLE_KEYS) })
  return keys
}

/** Formats a value without quotes, and stops soon after `room` characters. */
function preview(value: unknown, room: number): string {
  if (typeof value !== 'object' || value === null) return String(value).slice(0, Math.max(0, room) + 1)
  if (isBytes(value)) return formatBytes(value)
  const isList = Array.isArray(value)
  let text = ''
  for (const key of isList ? value.keys() : Object.keys(value)) {
    if (text.length >= room) break
    text += `${text === '' ? '' : ' '}${isList ? '' : `${key}:`}`
    text += preview(Reflect.get(value, key), room - text.length - 1)
  }
  return isList ? `[${text}]` : `{${text}}`
}
