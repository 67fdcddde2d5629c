/** The `tables` checker for histories of table statements. */

import type { ModeStore, RecordedOperation, StoreVerdict } from '../../protocol/mode-specific-store.ts'
import { plural } from '../../util/plural.ts'
import { BUILT_IN_TABLE_NAMES } from './built-in-tables.ts'
import { formatFieldValue } from './field-syntax.ts'
import { comparePrimaryKeys } from './primary-keys.ts'
import { rowsFromFact, tableFromFacts } from './recorded-schema.ts'
import { type RowWriteHistory, writeHistoriesByRow } from './row-write-history.ts'
import { checkSelects } from './select-checker.ts'
import { type KeyedRow, reconstructRows } from './statements.ts'
import { columnNames, formatTableRow, primaryKeyColumns, type TableRow } from './table-row.ts'
import { columnOf, type FragmentedTable, fragmentAccepts, TABLE_OPERATIONS } from './table-schema.ts'

/**
 * Checks that the table reconstructed from its fragments is the table that clients wrote. If the table is split by rows, each row must be
 * only in the fragment whose range or hash matches it; if split by columns, in every fragment. A select that reported success must have returned
 * all matching rows.
 */
export const tables: ModeStore = {
  name: 'tables',
  help: 'the fragments of each table together hold exactly the written data: no row is lost, duplicated, partial or mixed',
  operations: TABLE_OPERATIONS,
  readAllOperation: 'table',
  notFoundCode: 'no-table',
  matches: ({ key, error, facts }) => BUILT_IN_TABLE_NAMES.includes(key ?? '') || error === 'no-table' || facts?.asked !== undefined,
  check: checkTableHistory,
}

function checkTableHistory(history: readonly RecordedOperation[]): StoreVerdict {
  // A read inside a transaction is not judged: it may show that transaction's own writes, or an old snapshot.
  const operations = history.filter(({ f, isInTransaction }) => isInTransaction !== true || f === 'insert' || f === 'update')
  const last = operations.findLast(({ f, outcome }) => f === 'table' && outcome === 'ok')
  const facts = last?.facts
  const name = last?.key ?? history[0]?.key ?? ''
  const table = facts === undefined ? null : tableFromFacts(name, facts)
  if (last === undefined || facts === undefined || table === null) {
    return { verdict: 'unknown', why: `${name}: not all of its fragments could be read`, witness: [] }
  }
  const written = writeHistoriesByRow(table, operations)
  const fragments = table.fragments.map((_, i) => rowsFromFact(facts[`rows${i}`]))
  const rows = reconstructRows(table, fragments)
  const violation =
    checkPlacement(table, fragments, written, last) ??
    checkContents(table, rows, written, last) ??
    checkSelects(table, operations, written) ??
    null
  // Only the last read tells the table's definition, so a proof needs it.
  if (violation !== null) return violation.verdict === 'invalid' ? { ...violation, witness: [...violation.witness, last] } : violation
  const hasLaterWrite = operations.some(({ f, begin, end, outcome }) => {
    return (f === 'insert' || f === 'update') && outcome !== 'fail' && (begin > last.begin || (outcome === 'ok' && end > last.begin))
  })
  if (hasLaterWrite) return { verdict: 'unknown', why: `${name}: the table was changed after the last read of its fragments`, witness: [] }
  return {
    verdict: 'valid',
    why: `${name}: ${plural(rows.length, 'row')}, each complete, in the right fragment, and with the written values`,
    witness: [],
  }
}

function invalid(why: string, formatCell: readonly RecordedOperation[]): StoreVerdict {
  return { verdict: 'invalid', why, witness: formatCell }
}

function checkPlacement(
  table: FragmentedTable,
  fragments: readonly ReadonlyMap<string, TableRow>[],
  written: ReadonlyMap<string, RowWriteHistory>,
  finalScan: RecordedOperation,
): StoreVerdict | null {
  const { name, rangeColumn } = table
  const keys = [...new Set(fragments.flatMap((rows) => [...rows.keys()]))].toSorted((a, b) => comparePrimaryKeys(table, a, b))
  for (const key of keys) {
    if (written.get(key)?.changesDuring(finalScan) === true) continue
    const has = table.fragments.filter((_, i) => fragments[i]?.has(key))
    const lacks = table.fragments.filter((_, i) => fragments[i]?.has(key) !== true)
    const names = (listed: FragmentedTable['fragments']): string => listed.map((fragment) => fragment.name).join(' and ')
    const violation = (why: string): StoreVerdict => invalid(`${name}: ${why}`, written.get(key)?.operations ?? [])
    if (rangeColumn === null) {
      if (lacks.length > 0) return violation(`part of row ${key} is missing: the row is in ${names(has)}, but not in ${names(lacks)}`)
      continue
    }
    if (has.length > 1) return violation(`row ${key} is in two fragments, ${names(has)}`)
    const [fragmentWithRow] = has
    const value = fragmentWithRow === undefined ? null : fragments[table.fragments.indexOf(fragmentWithRow)]?.get(key)?.get(rangeColumn)
    const fragmentingValue = table.key.includes(rangeColumn) ? (primaryKeyColumns(table, key).get(rangeColumn) ?? null) : (value ?? null)
    if (fragmentWithRow !== undefined && !fragmentAccepts(fragmentWithRow, columnOf(table, rangeColumn).kind, fragmentingValue))
      return violation(
        `row ${key} has ${rangeColumn}=${formatFieldValue(fragmentingValue)}, but is stored in the wrong fragment, ${fragmentWithRow.name}`,
      )
  }
  return null
}

function checkContents(
  table: FragmentedTable,
  rows: readonly KeyedRow[],
  written: ReadonlyMap<string, RowWriteHistory>,
  finalScan: RecordedOperation,
): StoreVerdict | null {
  const rowsByKey = new Map(rows)
  for (const [key, row] of written) {
    if (row.changesDuring(finalScan)) continue
    const found = rowsByKey.get(key)
    const violation = (why: string): StoreVerdict => invalid(`${table.name}: row ${key} ${why}`, [...row.operations, finalScan])
    if (found === undefined && row.mustExist(finalScan)) return violation('was inserted, but is in no fragment')
    if (found === undefined || row.canProduce(found, finalScan)) continue
    const columns = columnNames(table)
    const wrong = columns.find((column) => isImpossibleValue(row, column, found, finalScan))
    if (wrong !== undefined) return violation(`has ${wrong}=${formatCell(found, wrong)}, which is not what was written last`)
    return violation(`is ${formatTableRow(found, columns)}, a mix of different writes that no serial order explains`)
  }
  return null
}

function isImpossibleValue(written: RowWriteHistory, column: string, row: TableRow, read: RecordedOperation): boolean {
  const possible = written.possibleValues(column, read)
  return possible.length > 0 && !possible.includes(row.get(column) ?? null)
}

function formatCell(row: TableRow, column: string): string {
  return formatFieldValue(row.get(column) ?? null)
}
