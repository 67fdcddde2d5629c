/** The built-in example tables and their possible fragmentations. */
import { type Fragmentation, hashFragments, type RowFragmentSpec, type TableColumn, type TableDefinition } from './table-schema.ts'

interface BuiltInTable {
  /** The table's columns; the first is the primary key. */
  readonly columns: readonly TableColumn[]
  /** The ways to split the table into fragments, by name. The first is the default. */
  readonly fragmentations: Readonly<Record<string, Fragmentation>>
}

const text = (name: string): TableColumn => ({ name, kind: 'text' })
const valueFragment = (value: string): RowFragmentSpec => ({ name: value, ranges: [{ from: value, to: value }] })
const rangeFragment = (name: string, from: string | null, to: string | null): RowFragmentSpec => ({ name, ranges: [{ from, to }] })

const TABLES: Readonly<Record<string, BuiltInTable>> = {
  users: {
    columns: [
      { name: 'user_id', kind: 'number', isWhole: true },
      ...['fname', 'lname', 'city', 'country', 'account'].map(text),
      { name: 'birthdate', kind: 'date' },
    ],
    fragmentations: {
      account: { by: 'rows', column: 'account', pieces: [valueFragment('Normal'), valueFragment('Premium')] },
      'user-id': {
        by: 'rows',
        column: 'user_id',
        pieces: [rangeFragment('100 to 102', '100', '102'), rangeFragment('103 and more', '103', null)],
      },
      birthdate: {
        by: 'rows',
        column: 'birthdate',
        pieces: [rangeFragment('before 1970', null, '1969-12-31'), rangeFragment('from 1970', '1970-01-01', null)],
      },
      columns: {
        by: 'columns',
        sets: [
          ['fname', 'lname'],
          ['city', 'country', 'account', 'birthdate'],
        ],
      },
      'each-column': { by: 'columns', sets: ['fname', 'lname', 'city', 'country', 'account', 'birthdate'].map((name) => [name]) },
      hash: { by: 'rows', column: 'user_id', pieces: hashFragments(2) },
    },
  },
  artists: {
    columns: [{ name: 'id', kind: 'number', isWhole: true }, ...['fname', 'lname', 'colour'].map(text)],
    fragmentations: {
      id: { by: 'rows', column: 'id', pieces: [rangeFragment('1 to 2', '1', '2'), rangeFragment('3 and more', '3', null)] },
      columns: { by: 'columns', sets: [['fname', 'lname'], ['colour']] },
      'each-column': { by: 'columns', sets: [['fname'], ['lname'], ['colour']] },
    },
  },
}

export const BUILT_IN_TABLE_NAMES: readonly string[] = Object.keys(TABLES)

export function fragmentationsOf(name: string): readonly string[] {
  return Object.keys(TABLES[name]?.fragmentations ?? {})
}

export function builtInTable(name: string, fragmentationName: string): TableDefinition | null {
  const table = Object.hasOwn(TABLES, name) ? TABLES[name] : undefined
  const cut = table?.fragmentations[fragmentationName]
  const [key] = table?.columns ?? []
  if (table === undefined || cut === undefined || key === undefined) return null
  return { name, key: [key.name], columns: table.columns, cut, told: fragmentationName }
}
