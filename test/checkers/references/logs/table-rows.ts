/** The table that the store and the reference for `tables` share, and the notation of its statements and results. */
export type Row = Readonly<Record<string, string>>

export interface Layout {
  readonly name: string
  readonly definition: string
  /** Returns what each fragment stores of a row, or undefined if it stores nothing. */
  split(row: Row): (Row | undefined)[]
}

export const TABLE = 'cars'
export const EMPTY_ROW: Row = { maker: 'null', colour: 'null', city: 'null' }
const HEAD = `${TABLE}: plate maker colour city`

export const BY_ROWS: Layout = {
  name: 'split by rows',
  definition: `${HEAD}, rows city: Oslo | Rome`,
  split: (row) => ['Oslo', 'Rome', 'null'].map((city) => (row.city === city ? row : undefined)),
}

export const BY_COLUMNS: Layout = {
  name: 'split by columns',
  definition: `${HEAD}, columns maker colour | city`,
  split: (row) => [project(row, ['maker', 'colour']), project(row, ['city'])],
}

export function project(row: Row, columns: readonly string[]): Row {
  return Object.fromEntries(Object.entries(row).filter(([column]) => columns.includes(column)))
}

export function formatRow(row: Row): string {
  return Object.entries(row)
    .map(([column, value]) => `${column}=${value}`)
    .join(' ')
}

/** Returns the row's key, and the columns that an `insert` or `update` names. */
export function parseWrite(f: string, text: unknown): readonly [plate: string, columns: Row] {
  const [plate = '', ...words] = String(text).split(' ')
  if (f === 'insert') return [plate, Object.fromEntries(Object.keys(EMPTY_ROW).map((column, at) => [column, words[at] ?? 'null']))]
  return [plate, Object.fromEntries(words.map((word) => word.split('=')))]
}

const SELECTS: Readonly<Record<string, (plate: string, row: Row) => boolean>> = {
  '': () => true,
  'plate=A': (plate) => plate === 'A',
  'city=Rome': (_, { city }) => city === 'Rome',
  'city=null': (_, { city }) => city === 'null',
  'maker=Fiat show=city': (_, { maker }) => maker === 'Fiat',
  'show=maker,city': () => true,
  'city>=Oslo colour<red': (_, { city = 'null', colour }) => city !== 'null' && colour === 'blue',
}

export const QUERIES = Object.keys(SELECTS)

/** Returns the row's line in the result of a `select`, or none if the row does not match. */
export function selectLines(query: unknown, plate: string, row: Row, matches = SELECTS[String(query)]?.(plate, row)): string[] {
  const whole = { plate, ...row }
  const columns = /show=(\S+)/.exec(String(query))?.[1]?.split(',') ?? Object.keys(whole)
  return matches ? [`${plate} ${formatRow(project(whole, columns))}`] : []
}
