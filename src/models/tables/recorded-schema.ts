import type { ResultFacts } from '../../protocol/machine.ts'
import { builtInTable } from './built-in-tables.ts'
import { parseTableDefinitions } from './definition-parser.ts'
import { normalizePrimaryKey } from './primary-keys.ts'
import { parseFragmentScan, type TableRow } from './table-row.ts'
import { buildTable, type FragmentedTable } from './table-schema.ts'

/**
 * Rebuilds a table's schema from the `cut` field of a result in a history. That field holds the name of a built-in fragmentation, or the
 * whole definition of a user's table. Returns null if it holds neither.
 */
export function tableFromFacts(name: string, { cut }: ResultFacts): FragmentedTable | null {
  const declared = parseTableDefinitions(String(cut))
  const userTable = typeof declared === 'string' ? undefined : declared.find((table) => table.name === name)
  const definition = userTable ?? builtInTable(name, String(cut))
  return definition === null ? null : buildTable(definition, null)
}

/**
 * Parses the rows that a history records as an operation's result, into a map by primary key. Keys are normalised to Unicode NFC, because
 * histories from earlier releases may hold them in another form.
 */
export function rowsFromFact(fact: string | number | undefined): ReadonlyMap<string, TableRow> {
  return new Map([...parseFragmentScan(String(fact ?? ''))].map(([key, row]) => [normalizePrimaryKey('NFC', key), row]))
}
