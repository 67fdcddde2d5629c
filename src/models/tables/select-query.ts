/** The conditions of a `select`, which the client that runs it and the checkers that judge it share. */
import { parseNormalizedFields } from './field-syntax.ts'
import { columnNames, type TableRow } from './table-row.ts'
import { canonicalValue, columnOf, type FragmentedTable, type TableColumn, validateRange } from './table-schema.ts'
import { rangeContains, splitRange, type ValueRange } from './value-ranges.ts'

export interface RangeCondition extends ValueRange {
  readonly column: TableColumn
}

/** A row matches if all equalities (`where`) and all ranges hold. */
export interface SelectQuery {
  readonly where: TableRow
  readonly ranges: readonly RangeCondition[]
  readonly show: readonly string[]
}

interface Term {
  readonly name: string
  readonly operator: string
  readonly value: string | null
}

const COMPARISON = /^([A-Za-z][\w-]*)([<>]=?)(?![<>=])(.*)$/s

export function parseSelectQuery(table: FragmentedTable, text: string): SelectQuery | string {
  const terms = parseTerms(text)
  if (typeof terms === 'string') return terms
  const names = columnNames(table)
  const where = new Map<string, string | null>()
  const ranges: RangeCondition[] = []
  const given = new Set<string>()
  let show = names
  for (const term of terms) {
    const { name, operator, value } = term
    if (name === 'show' && operator === '=') {
      show = (value ?? '').split(',')
      continue
    }
    if (given.has(name + operator)) return `${name} is given twice`
    given.add(name + operator)
    const column = columnOf(table, name)
    const range = rangeOf(column, term)
    if (range === null) where.set(name, value === null ? null : canonicalValue(column, value))
    else ranges.push({ ...range, column })
  }
  const unknown = usedColumns({ where, ranges, show }).find((name) => !names.includes(name))
  if (unknown !== undefined) return `${table.name} has no column ${unknown || '""'}; available columns: ${names.join(', ')}`
  return ranges.map((range) => validateRange(range.column, range)).find((why) => why !== null) ?? { where, ranges, show }
}

function parseTerms(text: string): readonly Term[] | string {
  const terms: Term[] = []
  const fields = parseNormalizedFields(text).values()
  for (const field of fields) {
    if (field.name !== null) {
      terms.push({ name: field.name, operator: '=', value: field.value })
      continue
    }
    const [, name, operator = '', bound = ''] = COMPARISON.exec(field.value ?? '') ?? []
    if (name === undefined)
      return /[<>]/.test(text)
        ? `${field.value} is not a condition. Write each one without spaces, like price>=10 price<50`
        : `the arguments of select must look like column=value or show=column,column, but got ${field.value}`
    // A quoted bound, as in `city>="Tel Aviv"`, is a field of its own.
    const operand = bound === '' ? fields.next().value : { name: null, value: bound === 'null' ? null : bound }
    if (operand === undefined || operand.name !== null) return `expected a value after ${name}${operator}`
    if (operand.value === null) return `null is neither less nor greater than a value. To find it, write ${name}=null`
    terms.push({ name, operator, value: operand.value })
  }
  return terms
}

/** Returns null for an equality. A text such as `../a` may contain two dots, so only comparisons make a range of texts. */
function rangeOf({ kind }: TableColumn, { operator, value }: Term): ValueRange | null {
  if (operator.startsWith('<')) return { from: null, to: value, excludesTo: operator === '<' }
  if (operator.startsWith('>')) return { from: value, to: null, excludesFrom: operator === '>' }
  return kind === 'text' || value === null ? null : splitRange(value)
}

export function usedColumns({ where, ranges, show }: SelectQuery): readonly string[] {
  return [...where.keys(), ...ranges.map(({ column }) => column.name), ...show]
}

export function matchesQuery(row: ReadonlyMap<string | null, string | null>, { where, ranges }: SelectQuery): boolean {
  return (
    [...where].every(([name, value]) => row.get(name) === value) &&
    ranges.every((range) => rangeContains(range.column.kind, range, row.get(range.column.name) ?? null))
  )
}

/** Whether a value meets the query's conditions on its column. */
export function meetsConditions({ where, ranges }: SelectQuery, name: string, value: string | null): boolean {
  return (
    (!where.has(name) || where.get(name) === value) &&
    ranges.every((range) => range.column.name !== name || rangeContains(range.column.kind, range, value))
  )
}
