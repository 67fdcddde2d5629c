/**
 * Tables of one's own, as somebody writes them in a setting, several with a semicolon or a new line between them:
 *
 *     orders: region number=number customer, key region number, rows region: Europe Africa | Asia
 *     cars: plate maker built=date, columns maker | built
 *
 * What is wrong is said in one sentence, and then there is no table at all.
 */
import { type Column, type Cut, type Definition, KINDS, overlap, type Piece, type Range, unfit } from './schema.ts'
import { valueText } from './words.ts'

/** Enough for any lesson, and few enough for one screen. */
const MOST_TABLES = 16
const MOST_COLUMNS = 32
const DATE_BOUND = /^\d{4}-(0[1-9]|1[0-2])-(0[1-9]|[12]\d|3[01])$/

const TABLE_NAME = /^[a-z][a-z0-9_-]{0,39}$/
const COLUMN_NAME = /^[A-Za-z][\w-]{0,39}$/
/** Options of the commands that name columns. */
const TAKEN = ['show', 'as', 'via', 'timeout']
const EXAMPLE = 'orders: id=number region city, rows region: Europe | Asia'

interface Token {
  /** One of `, : ; | =`; null for a word. */
  readonly sign: string | null
  readonly text: string
  readonly isQuoted: boolean
  readonly start: number
  readonly end: number
}

class Unfit extends Error {}

function refuse(why: string): never {
  throw new Unfit(why)
}

/** A sentence says what is wrong. */
export function readTables(text: string): readonly Definition[] | string {
  try {
    const tables = split(tokensOf(text), ';').flatMap((tokens) => (tokens.length === 0 ? [] : [tableIn(tokens, text)]))
    if (tables.length > MOST_TABLES) refuse(`${tables.length} tables are too many; ${MOST_TABLES} are possible`)
    const twice = tables.find(({ name }, i) => tables.findIndex((table) => table.name === name) < i)
    return twice === undefined ? tables : `${twice.name} is there twice`
  } catch (error) {
    if (error instanceof Unfit) return error.message
    throw error
  }
}

const TOKEN = /"(?:[^"\\]|\\.)*"|[,:;|=\n]|[^\s",:;|=]+/y

function tokensOf(text: string): readonly Token[] {
  const tokens: Token[] = []
  for (let at = 0; at < text.length; ) {
    TOKEN.lastIndex = at
    const found = TOKEN.exec(text)?.[0]
    if (found === undefined) {
      if (!/\s/.test(text.charAt(at))) refuse('a quote is never closed')
      at++
      continue
    }
    const isQuoted = found.startsWith('"')
    const sign = !isQuoted && /^[,:;|=\n]$/.test(found) ? (found === '\n' ? ';' : found) : null
    tokens.push({ sign, text: (isQuoted ? unquoted(found) : found).normalize('NFC'), isQuoted, start: at, end: at + found.length })
    at += found.length
  }
  return tokens
}

function unquoted(text: string): string {
  try {
    return String(JSON.parse(text))
  } catch {
    return refuse(`${text} is no text: a \\ in quotes stands before a quote or another \\`)
  }
}

function split(tokens: readonly Token[], sign: string): readonly (readonly Token[])[] {
  const pieces: Token[][] = [[]]
  for (const token of tokens) {
    if (token.sign === sign) pieces.push([])
    else pieces.at(-1)?.push(token)
  }
  return pieces
}

function tableIn(tokens: readonly Token[], source: string): Definition {
  const [head = [], ...clauses] = split(tokens, ',')
  const [first, colon, ...fields] = head
  if (first === undefined || first.sign !== null || colon?.sign !== ':') refuse(`a table begins with its name and a colon, like ${EXAMPLE}`)
  const name = first.text
  if (!TABLE_NAME.test(name)) refuse(`a table has a name in small letters, like orders, not ${valueText(name)}`)
  try {
    const columns = columnsIn(fields)
    const [key, cut] = clausesIn(clauses, columns)
    const told = source.slice(first.start, tokens.at(-1)?.end)
    return { name, key, columns, cut, told }
  } catch (error) {
    throw error instanceof Unfit ? new Unfit(`${name}: ${error.message}`) : error
  }
}

/** `region number=number born=date` */
function columnsIn(tokens: readonly Token[]): readonly Column[] {
  const columns: Column[] = []
  for (let at = 0; at < tokens.length; at++) {
    const name = wordAt(tokens, at, 'a column')
    let kind: string = 'text'
    if (tokens[at + 1]?.sign === '=') {
      kind = wordAt(tokens, at + 2, `${name}= and then what it is`)
      at += 2
    }
    if (!COLUMN_NAME.test(name)) refuse(`a column has a name like city or user_id, not ${valueText(name)}`)
    if (TAKEN.includes(name)) refuse(`a column cannot be called ${name}, since commands have an option of that name`)
    if (columns.some((column) => column.name === name)) refuse(`the column ${name} is there twice`)
    if (!isKind(kind)) refuse(`${name} is ${Object.keys(KINDS).join(', ')}, not ${valueText(kind)}`)
    columns.push({ name, kind })
  }
  if (columns.length < 2) refuse('a table has two columns or more')
  if (columns.length > MOST_COLUMNS) refuse(`${columns.length} columns are too many; ${MOST_COLUMNS} are possible`)
  return columns
}

function isKind(kind: string): kind is Column['kind'] {
  return Object.hasOwn(KINDS, kind)
}

function wordAt(tokens: readonly Token[], at: number, wanted: string): string {
  const token = tokens[at]
  if (token === undefined || token.sign !== null) refuse(`here should be ${wanted}${token === undefined ? '' : `, not ${token.text}`}`)
  return token.text
}

/** The key is the first column, unless the text says otherwise. */
function clausesIn(clauses: readonly (readonly Token[])[], columns: readonly Column[]): readonly [readonly string[], Cut] {
  const known = new Map<string, readonly Token[]>()
  for (const [word, ...rest] of clauses) {
    const name = word?.sign === null && !word.isQuoted ? word.text : ''
    if (!['key', 'rows', 'columns'].includes(name)) refuse(`after a comma comes key, rows or columns, not ${word?.text ?? 'nothing'}`)
    if (known.has(name)) refuse(`${name} is there twice`)
    known.set(name, rest)
  }
  const [first] = columns
  const named = known.get('key')
  const key = named === undefined ? [first?.name ?? ''] : namesIn(named, columns, 'the key')
  const [rows, sets] = [known.get('rows'), known.get('columns')]
  if ((rows === undefined) === (sets === undefined))
    refuse('say how it is cut: either rows with a column and its values, or columns, like rows region: Europe | Asia')
  const cut = rows === undefined ? columnsApart(sets ?? [], columns, key) : rowsApart(rows, columns)
  return [key, cut]
}

function namesIn(tokens: readonly Token[], columns: readonly Column[], what: string): readonly string[] {
  const names = tokens.map((_, at) => wordAt(tokens, at, 'a column'))
  if (names.length === 0) refuse(`${what} needs a column`)
  for (const [at, name] of names.entries()) {
    if (!columns.some((column) => column.name === name)) refuse(`there is no column ${valueText(name)}`)
    if (names.indexOf(name) < at) refuse(`${what} has ${name} twice`)
  }
  return names
}

/** `columns city | maker built`; `columns` alone: each in a fragment of its own. */
function columnsApart(tokens: readonly Token[], columns: readonly Column[], key: readonly string[]): Cut {
  const others = columns.map(({ name }) => name).filter((name) => !key.includes(name))
  if (others.length === 0) refuse('all columns belong to the key, so there are none to cut')
  if (tokens.length === 0) return { by: 'columns', sets: others.map((name) => [name]) }
  const sets = split(tokens, '|').map((piece) => namesIn(piece, columns, 'a fragment'))
  const all = sets.flat()
  const inKey = all.find((name) => key.includes(name))
  if (inKey !== undefined) refuse(`${inKey} belongs to the key, which stands in every fragment; leave it out`)
  const twice = all.find((name, at) => all.indexOf(name) < at)
  if (twice !== undefined) refuse(`${twice} is in two fragments`)
  const missing = others.find((name) => !all.includes(name))
  if (missing !== undefined) refuse(`no fragment has the column ${missing}`)
  return { by: 'columns', sets }
}

/** `rows region: Europe Africa | Asia`, `rows id: 1..99 | 100..` */
function rowsApart(tokens: readonly Token[], columns: readonly Column[]): Cut {
  const [name, colon, ...values] = tokens
  const column = columns.find((one) => name?.sign === null && one.name === name.text)
  if (column === undefined) refuse(name === undefined ? 'rows needs a column' : `there is no column ${valueText(name.text)}`)
  if (colon?.sign !== ':') refuse(`after rows ${column.name} come a colon and its values, like rows region: Europe | Asia`)
  const pieces = split(values, '|').map((piece) => pieceIn(piece, column))
  const all = pieces.flatMap(({ ranges }) => ranges)
  for (const [at, range] of all.entries()) {
    const other = all.slice(0, at).find((one) => overlap(one, range))
    if (other !== undefined) refuse(`${column.name} ${rangeText(other)} and ${rangeText(range)} have values in common`)
  }
  return { by: 'rows', column: column.name, pieces }
}

function pieceIn(tokens: readonly Token[], column: Column): Piece {
  if (tokens.length === 0) refuse(`a fragment needs a value of ${column.name}; null has a place of its own already`)
  const ranges = tokens.map((token) => rangeIn(token, column))
  return { name: ranges.map(rangeText).join(' '), ranges }
}

function rangeIn({ sign, text, isQuoted }: Token, column: Column): Range {
  if (sign !== null) refuse(`here should be a value of ${column.name}, not ${sign}`)
  if (text === 'null' && !isQuoted) refuse(`null has a place of its own already; leave it out`)
  const at = isQuoted ? -1 : text.indexOf('..')
  const range = at === -1 ? { from: text, to: text } : { from: text.slice(0, at) || null, to: text.slice(at + 2) || null }
  for (const end of [range.from, range.to]) {
    // A bound is only compared, so it need not be a day of the calendar: ..2024-02-31 ends with February.
    const why = column.kind === 'date' && DATE_BOUND.test(end ?? '') ? null : unfit(column, end)
    if (why !== null) refuse(why)
  }
  // Nothing has a value in common with itself only if it is empty.
  if (!overlap(range, range)) refuse(`${text} holds nothing: the lower end comes first`)
  return range
}

function rangeText({ from, to }: Range): string {
  return from !== null && from === to ? valueText(from) : `${from ?? ''}..${to ?? ''}`
}
