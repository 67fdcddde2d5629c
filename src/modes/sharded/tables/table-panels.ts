/** Draws the table of the user's latest statement: its fragments on their servers, and those that a `select` has asked. */

import { parseSelectQuery } from '../../../models/tables/select-query.ts'
import { decodeColumns, formatRowCells, type TableRow } from '../../../models/tables/table-row.ts'
import { isTableOperation } from '../../../models/tables/table-schema.ts'
import type { NodeView } from '../../../protocol/mode.ts'
import type { PictureSource } from '../../../protocol/mode-picture.ts'
import type { Picture, PictureItem, PicturePanel } from '../../../protocol/public/picture-types.ts'
import { ellipsize } from '../../../util/text-width.ts'
import { listedRowsOf, type StoredRows } from '../listed-rows.ts'
import type { Placement } from '../shard-map/placement.ts'
import { fragmentScanKey } from './rows/row-keys.ts'
import { parseRowRecord } from './rows/row-record.ts'
import { findTable } from './schema/catalog.ts'
import { fragmentsAskedBy } from './statements/select.ts'

const MAX_FRAGMENTS = 6
const MAX_ROWS = 6
const MAX_COLUMNS = 3
const MAX_CELL_LENGTH = 11

/** `serverOf` finds the server that speaks for a shard. Returns null unless the latest request is a statement. */
export function tablePicture(
  { request, settings }: PictureSource,
  placement: Placement,
  serverOf: (shard: string) => NodeView | undefined,
): Picture | null {
  const table = request !== undefined && isTableOperation(request.f) ? findTable(request.key, settings, placement) : null
  if (request === undefined || table === null) return null
  const text = typeof request.value === 'string' ? request.value : ''
  const parsed = request.f === 'select' ? parseSelectQuery(table, text) : ''
  const query = typeof parsed === 'string' ? null : parsed
  const asked = query === null ? [] : fragmentsAskedBy(table, query, settings.bug)
  const wanted = [table.rangeColumn, ...(query?.where.keys() ?? []), ...(query?.show ?? [])]
  const panels = table.fragments.flatMap((fragment): PicturePanel[] => {
    const server = serverOf(fragment.part)
    const tableRows = listedRowsOf(server?.status)
    const rows = rowsIn(tableRows ?? [], fragmentScanKey(table, fragment))
    const isAsked = asked.includes(fragment)
    if (fragment.range === 'null' && rows.length === 0) return []
    const own = fragment.columns.filter((name) => !table.key.includes(name))
    const chosen = [...new Set([...wanted, ...own])].filter((name) => own.includes(name ?? '')).slice(0, MAX_COLUMNS)
    const columns = own.filter((name) => chosen.includes(name))
    const cellOf = (cell: string): PictureItem => ({ text: ellipsize(cell, MAX_CELL_LENGTH), ...(isAsked && { colour: 0 }) })
    const facts = [
      `${fragment.name}, at ${server?.id ?? 'no server'}${server?.state === 'live' ? '' : ' (down)'}`,
      query !== null && (isAsked ? 'asked' : 'not asked'),
      tableRows === null && 'too many rows to draw',
      rows.length > MAX_ROWS && `${MAX_ROWS} of ${rows.length} rows`,
    ]
    const shown = rows.slice(0, MAX_ROWS).map(([key, row]) => ({
      label: ellipsize(key, MAX_CELL_LENGTH),
      items: formatRowCells(row, columns).map(cellOf),
      note: columns.length < own.length ? '…' : undefined,
    }))
    return [{ title: facts.filter(Boolean).join(': '), columns, rows: shown }]
  })
  const some = panels.length > MAX_FRAGMENTS ? ` ${MAX_FRAGMENTS} of ${panels.length} fragments are drawn.` : ''
  const caption =
    query === null
      ? `The table ${table.name} is cut by ${table.rangeColumn ?? 'its columns'}.`
      : ellipsize(`select ${table.name} ${text}`, 60)
  return { caption: caption + some, panels: panels.slice(0, MAX_FRAGMENTS), focus: 'panels' }
}

function rowsIn(stored: StoredRows, prefix: string): (readonly [string, TableRow])[] {
  return stored.flatMap(([key, record]) => {
    const { columns } = parseRowRecord(record)
    return columns !== null && key.startsWith(prefix) ? [[key.slice(prefix.length), decodeColumns(columns)] as const] : []
  })
}
