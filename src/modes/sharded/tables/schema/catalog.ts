import { BUILT_IN_TABLE_NAMES, builtInTable } from '../../../../models/tables/built-in-tables.ts'
import { parseTableDefinitions } from '../../../../models/tables/definition-parser.ts'
import { buildTable, type FragmentedTable, type TableDefinition } from '../../../../models/tables/table-schema.ts'
import type { Settings } from '../../../../protocol/mode.ts'
import { initialShards, isDirectoryPlacement, type Placement } from '../../shard-map/placement.ts'
import { fragmentationSettingOf, NO_TABLES, TABLES_SETTING } from '../settings.ts'

/** Returns the tables that the settings define, or none if the definitions are invalid (a cluster rejects those at startup). */
function userTablesIn(settings: Settings): readonly TableDefinition[] {
  const tables = parseTableDefinitions(definitionsTextIn(settings))
  return typeof tables === 'string' ? [] : tables
}

function definitionsTextIn(settings: Settings): string {
  const text = settings[TABLES_SETTING] ?? NO_TABLES
  return text === NO_TABLES ? '' : text
}

export function tableNames(settings: Settings): readonly string[] {
  return [...BUILT_IN_TABLE_NAMES, ...userTablesIn(settings).map(({ name }) => name)]
}

/** Returns the first table that the settings define, or else the first built-in one. */
export function firstTableName(settings: Settings): string {
  return userTablesIn(settings)[0]?.name ?? BUILT_IN_TABLE_NAMES[0] ?? ''
}

export function findDefinition(name: string, settings: Settings): TableDefinition | null {
  return BUILT_IN_TABLE_NAMES.includes(name)
    ? builtInTable(name, fragmentationSettingOf(name, settings))
    : (userTablesIn(settings).find((table) => table.name === name) ?? null)
}

export function findTable(name: string, settings: Settings, placement: Placement): FragmentedTable | null {
  const definition = findDefinition(name, settings)
  return definition === null ? null : placeTable(definition, placement)
}

/** Under `mod` placement the fragments take consecutive shards, since those already belong to different groups. */
function placeTable(definition: TableDefinition, placement: Placement): FragmentedTable {
  return buildTable(definition, placement === 'mod' ? null : initialShards(placement).length)
}

function fitsPlacement({ fragments }: FragmentedTable, placement: Placement): boolean {
  const shards = new Set(fragments.map(({ part }) => part))
  return shards.size === fragments.length && fragments.every(({ part }) => Number(part.slice(1)) < initialShards(placement).length)
}

export function validateTableSettings(settings: Settings, placement: Placement): string | null {
  const tables = parseTableDefinitions(definitionsTextIn(settings))
  if (typeof tables === 'string') return `${TABLES_SETTING}: ${tables}`
  const clash = tables.find(({ name }) => BUILT_IN_TABLE_NAMES.includes(name))
  if (clash !== undefined) return `${TABLES_SETTING}: there is a table ${clash.name} already`
  if (tables.length > 0 && isDirectoryPlacement(placement))
    return `${TABLES_SETTING}: placement=${placement} puts each key in a shard of its own, but a table needs shards that hold many keys`
  const tooFragmented = tables.find((table) => !fitsPlacement(placeTable(table, placement), placement))
  return tooFragmented === undefined
    ? null
    : `${TABLES_SETTING}: ${tooFragmented.name} has too many fragments for placement=${placement}. Define fewer fragments`
}
