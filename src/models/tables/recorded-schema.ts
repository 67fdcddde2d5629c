import type { ResultFacts } from '../../protocol/machine.ts'
import { builtInTable } from './built-in-tables.ts'
import { parseTableDefinitions } from './definition-parser.ts'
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
