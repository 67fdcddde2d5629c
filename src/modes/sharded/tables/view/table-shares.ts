/** Reads each group's share of a table from its server's status, for the picture. */

import { comparePrimaryKeys } from '../../../../models/tables/primary-keys.ts'
import { type KeyedRow, reconstructRows } from '../../../../models/tables/statements.ts'
import { decodeColumns, type TableRow } from '../../../../models/tables/table-row.ts'
import type { FragmentedTable, TableFragment } from '../../../../models/tables/table-schema.ts'
import type { EndpointId, InspectQuery } from '../../../../protocol/machine.ts'
import type { PicturedProcess } from '../../../../protocol/mode-picture.ts'
import { asRaftStatus } from '../../../raft/view/cluster-view.ts'
import { listedRowsOf, type StoredRows } from '../../listed-rows.ts'
import { shardNumberInKey } from '../../shard-map/placement.ts'
import { fragmentScanKey } from '../rows/row-keys.ts'
import { parseRowRecord } from '../rows/row-record.ts'

export interface TableShare {
  /** The server that speaks for the group. */
  readonly server: EndpointId
  readonly isUp: boolean
  /** A restarted server has an empty store until it has applied its log again. */
  readonly isRecovering: boolean
  readonly fragments: readonly TableFragment[]
  /** The rows in the order of their keys, each with the columns that the group has. Null if the server does not list them. */
  readonly rows: readonly KeyedRow[] | null
}

/** A dead server has no status, but its last report is kept. So a server with rows of a table is asked for its status once more. */
export function queryForRows(status: unknown): InspectQuery | null {
  const stored = listedRowsOf(status)
  return stored?.some(([key]) => shardNumberInKey(key) !== null) ? { what: 'status' } : null
}

/** `owns` tells whether the group owns a fragment. Without it, as without a shard map, the group has those of which it stores rows. */
export function shareOf(table: FragmentedTable, server: PicturedProcess, owns?: (fragment: TableFragment) => boolean): TableShare {
  const { id, state, status, report } = server
  const known = status ?? report
  const { applied, last = 0 } = asRaftStatus(status) ?? {}
  const isRecovering = applied === 0 && last > 0
  const stored = known === null || isRecovering ? null : listedRowsOf(known)
  const rowsOf = (fragment: TableFragment): ReadonlyMap<string, TableRow> => rowsIn(stored ?? [], fragmentScanKey(table, fragment))
  const fragments = table.fragments.filter(owns ?? ((fragment) => rowsOf(fragment).size > 0))
  const rows = reconstructRows(table, fragments.map(rowsOf)).toSorted(([a], [b]) => comparePrimaryKeys(table, a, b))
  return { server: id, isUp: state === 'live', isRecovering, fragments, rows: stored === null ? null : rows }
}

function rowsIn(stored: StoredRows, prefix: string): ReadonlyMap<string, TableRow> {
  return new Map(
    stored.flatMap(([key, record]) => {
      const { columns } = parseRowRecord(record)
      return columns !== null && key.startsWith(prefix) ? [[key.slice(prefix.length), decodeColumns(columns)] as const] : []
    }),
  )
}
