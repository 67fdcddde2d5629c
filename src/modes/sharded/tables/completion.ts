/** Tab completion of table statements. */
import { columnNames } from '../../../models/tables/table-row.ts'
import type { Settings } from '../../../protocol/mode.ts'
import { findDefinition, tableNames } from './schema/catalog.ts'

export function completeTable(before: readonly string[], settings: Settings): readonly string[] {
  return before.length === 0 ? tableNames(settings) : []
}

/** Offers a table, and after it that table's columns and the statement's own `options`. */
export function completeColumns([name]: readonly string[], settings: Settings, options: readonly string[] = []): readonly string[] {
  if (name === undefined) return tableNames(settings)
  const table = findDefinition(name, settings)
  return table === null ? [] : [...columnNames(table), ...options].map((word) => `${word}=`)
}
