/**
 * Parses user-defined tables from the `tables` setting. Definitions are separated by a semicolon or a newline:
 *
 *    orders: region number=number customer, key region number, rows region: Europe Africa | Asia
 *    cars: plate maker built=date, columns maker | built
 *
 * Any error rejects the whole setting with a one-sentence message.
 */
import { formatFieldValue } from './field-syntax.ts'
import {
  COLUMN_TYPES,
  type Fragmentation,
  hashFragments,
  type RowFragmentSpec,
  type TableColumn,
  type TableDefinition,
  textOrderAdvice,
  validateRange,
} from './table-schema.ts'
import { rangesOverlap, splitRange, type ValueRange, withPrefixOfUpperBound } from './value-ranges.ts'

/** Maximum number of user-defined tables: enough for any lesson, and few enough to list on one screen. */
const MAX_TABLES = 16
const MAX_COLUMNS = 32
/** No placement has more shards than this. */
const MAX_HASH_FRAGMENTS = 64
/** This is not the number of groups, because a row must stay in its fragment when a group joins. */
const DEFAULT_HASH_FRAGMENTS = 4

const TABLE_NAME = /^[a-z][a-z0-9_-]{0,39}$/
const COLUMN_NAME = /^[A-Za-z][\w-]{0,39}$/
/** These are options of the table commands, so they cannot be column names. */
const RESERVED_COLUMN_NAMES = ['show', 'as', 'via', 'timeout']
const EXAMPLE = 'orders: id=number region city, rows region: Europe | Asia'

interface Token {
  /** The token's punctuation character, one of `, : ; | =`; null if the token is a word. */
  readonly punctuation: string | null
  readonly text: string
  readonly isQuoted: boolean
  readonly start: number
  readonly end: number
}

class DefinitionError extends Error {}

function refuse(why: string): never {
  throw new DefinitionError(why)
}

export function parseTableDefinitions(text: string): readonly TableDefinition[] | string {
  try {
    const tables = split(tokenize(text), ';').flatMap((tokens) => (tokens.length === 0 ? [] : [parseTable(tokens, text)]))
    if (tables.length > MAX_TABLES) refuse(`${tables.length} tables are too many; the limit is ${MAX_TABLES}`)
    const duplicate = tables.find(({ name }, i) => tables.findIndex((table) => table.name === name) < i)
    return duplicate === undefined ? tables : `the table ${duplicate.name} is defined twice`
  } catch (error) {
    if (error instanceof DefinitionError) return error.message
    throw error
  }
}

const TOKEN = /"(?:[^"\\]|\\.)*"|[,:;|=\n]|[^\s",:;|=]+/y

function tokenize(text: string): readonly Token[] {
  const tokens: Token[] = []
  for (let at = 0; at < text.length;) {
    TOKEN.lastIndex = at
    const found = TOKEN.exec(text)?.[0]
    if (found === undefined) {
      if (!/\s/.test(text.charAt(at))) refuse('a quote is never closed')
      at++
      continue
    }
    const isQuoted = found.startsWith('"')
    const punctuation = !isQuoted && /^[,:;|=\n]$/.test(found) ? (found === '\n' ? ';' : found) : null
    tokens.push({ punctuation, text: (isQuoted ? unquoted(found) : found).normalize('NFC'), isQuoted, start: at, end: at + found.length })
    at += found.length
  }
  return tokens
}

function unquoted(text: string): string {
  try {
    return String(JSON.parse(text))
  } catch {
    return refuse(`${text} is not a valid string: a \\ in quotes must come before a quote or another \\`)
  }
}

function split(tokens: readonly Token[], punctuation: string): readonly (readonly Token[])[] {
  const pieces: Token[][] = [[]]
  for (const token of tokens) {
    if (token.punctuation === punctuation) pieces.push([])
    else pieces.at(-1)?.push(token)
  }
  return pieces
}

function parseTable(tokens: readonly Token[], source: string): TableDefinition {
  const [head = [], ...clauses] = split(tokens, ',')
  const [first, colon, ...fields] = head
  if (first === undefined || first.punctuation !== null || colon?.punctuation !== ':')
    refuse(`a table definition must begin with its name and a colon, like ${EXAMPLE}`)
  const name = first.text
  if (!TABLE_NAME.test(name)) refuse(`a table name must be in lower case, like orders, not ${formatFieldValue(name)}`)
  try {
    const columns = parseColumns(fields)
    const [key, fragmentation] = parseClauses(clauses, columns)
    const told = source.slice(first.start, tokens.at(-1)?.end)
    return { name, key, columns, cut: fragmentation, told }
  } catch (error) {
    throw error instanceof DefinitionError ? new DefinitionError(`${name}: ${error.message}`) : error
  }
}

/** Parses a column list such as `region number=number born=date`. */
function parseColumns(tokens: readonly Token[]): readonly TableColumn[] {
  const columns: TableColumn[] = []
  for (let at = 0; at < tokens.length; at++) {
    const name = expectWord(tokens, at, 'a column')
    let kind: string = 'text'
    if (tokens[at + 1]?.punctuation === '=') {
      kind = expectWord(tokens, at + 2, `${name}= followed by a type`)
      at += 2
    }
    if (!COLUMN_NAME.test(name)) refuse(`expected a column name like city or user_id, not ${formatFieldValue(name)}`)
    if (RESERVED_COLUMN_NAMES.includes(name)) refuse(`a column cannot be called ${name}, since commands have an option of that name`)
    if (columns.some((column) => column.name === name)) refuse(`the column ${name} is defined twice`)
    if (!isKind(kind))
      refuse(`the type of the column ${name} must be one of ${Object.keys(COLUMN_TYPES).join(', ')}, not ${formatFieldValue(kind)}`)
    columns.push({ name, kind })
  }
  if (columns.length < 2) refuse('a table needs at least two columns')
  if (columns.length > MAX_COLUMNS) refuse(`${columns.length} columns are too many; the limit is ${MAX_COLUMNS}`)
  return columns
}

function isKind(kind: string): kind is TableColumn['kind'] {
  return Object.hasOwn(COLUMN_TYPES, kind)
}

function expectWord(tokens: readonly Token[], at: number, wanted: string): string {
  const token = tokens[at]
  if (token === undefined || token.punctuation !== null) refuse(`expected ${wanted}${token === undefined ? '' : `, not ${token.text}`}`)
  return token.text
}

/** Parses the `key`, `rows` and `columns` clauses. The key defaults to the first column. */
function parseClauses(
  clauses: readonly (readonly Token[])[],
  columns: readonly TableColumn[],
): readonly [readonly string[], Fragmentation] {
  const byKeyword = new Map<string, readonly Token[]>()
  for (const [word, ...rest] of clauses) {
    const name = word?.punctuation === null && !word.isQuoted ? word.text : ''
    if (!['key', 'rows', 'columns'].includes(name)) refuse(`after a comma, expected key, rows or columns, not ${word?.text ?? 'nothing'}`)
    if (byKeyword.has(name)) refuse(`${name} is defined twice`)
    byKeyword.set(name, rest)
  }
  const [first] = columns
  const named = byKeyword.get('key')
  const key = named === undefined ? [first?.name ?? ''] : parseColumnNames(named, columns, 'the key')
  const [rows, sets] = [byKeyword.get('rows'), byKeyword.get('columns')]
  if ((rows === undefined) === (sets === undefined))
    refuse('the table must be split either by "rows" or by "columns". Give exactly one of them, like rows region: Europe | Asia')
  const fragmentation =
    rows === undefined ? parseVerticalFragmentation(sets ?? [], columns, key) : parseHorizontalFragmentation(rows, columns)
  return [key, fragmentation]
}

function parseColumnNames(tokens: readonly Token[], columns: readonly TableColumn[], what: string): readonly string[] {
  const names = tokens.map((_, at) => expectWord(tokens, at, 'a column'))
  if (names.length === 0) refuse(`${what} needs a column`)
  for (const [at, name] of names.entries()) {
    if (!columns.some((column) => column.name === name)) refuse(`there is no column ${formatFieldValue(name)}`)
    if (names.indexOf(name) < at) refuse(`${what} lists the column ${name} twice`)
  }
  return names
}

/** Parses `columns city | maker built`. A bare `columns` puts each column in its own fragment. */
function parseVerticalFragmentation(tokens: readonly Token[], columns: readonly TableColumn[], key: readonly string[]): Fragmentation {
  const others = columns.map(({ name }) => name).filter((name) => !key.includes(name))
  if (others.length === 0) refuse('cannot split the table by columns, because all columns belong to the key. Split it by rows')
  if (tokens.length === 0) return { by: 'columns', sets: others.map((name) => [name]) }
  const sets = split(tokens, '|').map((piece) => parseColumnNames(piece, columns, 'a fragment'))
  const all = sets.flat()
  const inKey = all.find((name) => key.includes(name))
  if (inKey !== undefined)
    refuse(`${inKey} is a key column, so every fragment has it automatically. Remove it from the list after "columns"`)
  const duplicate = all.find((name, at) => all.indexOf(name) < at)
  if (duplicate !== undefined) refuse(`the column ${duplicate} is in two fragments`)
  const missing = others.find((name) => !all.includes(name))
  if (missing !== undefined) refuse(`no fragment has the column ${missing}. Add it to the list after "columns"`)
  return { by: 'columns', sets }
}

/** Parses `rows region: Europe Africa | Asia`, `rows price: 0..49.99 | 50..` or `rows hash id: 3`. */
function parseHorizontalFragmentation(tokens: readonly Token[], columns: readonly TableColumn[]): Fragmentation {
  // In `rows hash: a | b`, hash is the name of a column.
  const isHash = tokens[0]?.text === 'hash' && tokens[1]?.punctuation === null
  const [name, colon, ...values] = tokens.slice(isHash ? 1 : 0)
  const column = columns.find((candidate) => name?.punctuation === null && candidate.name === name.text)
  if (column === undefined && /^hash($|\()/.test(name?.text ?? '')) refuse('to split by a hash, name the column like this: rows hash id')
  if (column === undefined)
    refuse(name === undefined ? 'expected a column name after "rows"' : `there is no column ${formatFieldValue(name.text)}`)
  if (isHash) return { by: 'rows', column: column.name, pieces: hashFragments(parseFragmentCount(tokens.slice(2), column)) }
  if (colon?.punctuation !== ':')
    refuse(`after rows ${column.name}, expected a colon and the values of that column, like rows region: Europe | Asia`)
  const pieces = split(values, '|').map((piece) => parseRowFragment(piece, column))
  const all = pieces.flatMap(({ ranges }) => ranges)
  const bounds = all.flatMap(({ from, to }) => [from, to])
  const advice = textOrderAdvice(column, bounds)
  const hint = advice === null ? '' : `. ${advice}`
  for (const [at, range] of all.entries()) {
    const other = all.slice(0, at).find((candidate) => rangesOverlap(column.kind, [candidate, range]))
    if (other !== undefined)
      refuse(`${column.name} ${formatRange(other)} and ${formatRange(range)} overlap, but each value may be listed only once${hint}`)
  }
  if (column.kind !== 'text') return { by: 'rows', column: column.name, pieces }
  const extended = pieces.map((piece) => ({ ...piece, ranges: piece.ranges.map((range) => withPrefixOfUpperBound(range, all)) }))
  return { by: 'rows', column: column.name, pieces: extended }
}

function parseFragmentCount([colon, count, ...rest]: readonly Token[], { name }: TableColumn): number {
  if (colon === undefined) return DEFAULT_HASH_FRAGMENTS
  const fragments = /^\d+$/.test(count?.text ?? '') ? Number(count?.text) : 0
  if (colon.punctuation !== ':' || rest.length > 0 || fragments < 1 || fragments > MAX_HASH_FRAGMENTS)
    refuse(`after rows hash ${name}, expected a colon and a number of fragments from 1 to ${MAX_HASH_FRAGMENTS}, like rows hash ${name}: 3`)
  return fragments
}

function parseRowFragment(tokens: readonly Token[], column: TableColumn): RowFragmentSpec {
  if (tokens.length === 0)
    refuse(`a fragment is empty: list at least one value of ${column.name} for it (rows with null get their own fragment automatically)`)
  const ranges = tokens.map((token) => parseRange(token, column))
  return { name: ranges.map(formatRange).join(' '), ranges }
}

function parseRange({ punctuation, text, isQuoted }: Token, column: TableColumn): ValueRange {
  if (punctuation !== null) refuse(`expected a value of ${column.name}, not ${punctuation}`)
  if (text === 'null' && !isQuoted) refuse(`remove null from the values, because rows with null get their own fragment automatically`)
  const range = (isQuoted ? null : splitRange(text)) ?? { from: text, to: text }
  const why = validateRange(column, range)
  if (why !== null) refuse(why)
  return range
}

function formatRange({ from, to }: ValueRange): string {
  return from !== null && from === to ? formatFieldValue(from) : `${from ?? ''}..${to ?? ''}`
}
