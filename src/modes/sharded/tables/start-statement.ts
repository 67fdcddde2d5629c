/** Looks up a statement's table and creates the statement's generator, for use inside or outside a transaction. */

import type { TableOperation } from '../../../models/tables/table-schema.ts'
import type { Operation } from '../../../protocol/machine.ts'
import type { ClientMachineOptions } from '../../../protocol/mode.ts'
import { isDirectoryPlacement, keyPosition, type Placement } from '../shard-map/placement.ts'
import { type ShardMap, shardAt } from '../shard-map/shard-map.ts'
import { STATEMENT_RUNNERS } from './commands.ts'
import { fragmentScanKey } from './rows/row-keys.ts'
import { findTable, tableNames } from './schema/catalog.ts'
import { type StatementContext, type StatementResult, type StatementRun, statementFailure } from './statements/statement-steps.ts'

/** Returns the statement, which has not yet made a request, or the failure if there is no such table. */
export function startStatement(
  f: TableOperation,
  { key, value }: Operation,
  { settings, bug = 'none' }: ClientMachineOptions,
  placement: Placement,
  currentMap: () => ShardMap,
): StatementRun | StatementResult {
  if (isDirectoryPlacement(placement)) {
    const why = `placement=${placement} puts each key in a shard of its own, and the rows of a table need shards that hold many: use placement=slots`
    return statementFailure('unsupported', why)
  }
  const table = findTable(key, settings, placement)
  if (table === null) return statementFailure('no-table', `there is no table ${key}; the tables are ${tableNames(settings).join(', ')}`)
  const context: StatementContext = {
    table,
    bug,
    shardOf: (fragment) => shardAt(currentMap(), keyPosition(fragmentScanKey(table, fragment), placement)),
  }
  return STATEMENT_RUNNERS[f](context, typeof value === 'string' ? value : '')
}
