/** `insert users 101 Rubi Boim "Tel Aviv" Israel Normal null`: one write where rows are apart, one for each fragment where columns are. */
import { storedKey } from './copies.ts'
import { rowKey } from './keys.ts'
import { readRecord } from './record.ts'
import { columnNames, homesOf, keyOf, type Row, readStored, storedText, whyNowhere, whyUnfit } from './rows.ts'
import type { Table } from './schema.ts'
import { readValues } from './words.ts'
import { type Ask, refused, type Scene, type Work } from './work.ts'
import { writtenTo } from './written.ts'

export function* insert(scene: Scene, text: string): Work {
  const { table, bug } = scene
  const row = readRow(table, text)
  if (typeof row === 'string') return refused('malformed', row)
  const key = keyOf(table, row)
  if (key === null) return refused('no-key', `a row of ${table.name} needs its key, ${table.key.join(' and ')}`)
  const why = whyUnfit(table, row)
  if (why !== null) return refused('malformed', why)
  const homes = homesOf(table, row)
  if (homes.length === 0) return refused('no-range', whyNowhere(table, row))
  const asked = bug === 'null-nowhere' ? homes.filter(({ range }) => range !== 'null') : homes
  const texts = asked.map((fragment) => storedText(fragment, row))
  const stored = yield* storedKey(scene, asked, key)
  if (typeof stored !== 'string') return stored
  const answers = yield asked.map((fragment, i): Ask => {
    return { fragment, f: 'cas', key: rowKey(table, fragment, stored), value: [null, texts[i] ?? ''] }
  })
  // The half of a torn row that was written then is there already. Whoever inserts the row again adds the other half.
  const isThere = answers.map(({ code, was = null }, i) => {
    const { columns } = readRecord(was)
    return code === 'conflict' && columns !== null && storedText(asked[i] ?? { columns: [] }, readStored(columns)) === texts[i]
  })
  if (answers.length > 0 && answers.every(({ code }) => code === 'conflict')) {
    return refused('exists', `${table.name} has a row ${key} already; it stays as it is`)
  }
  return writtenTo(
    scene,
    asked,
    answers.map((answer, i) => (isThere[i] === true ? { outcome: 'ok' } : answer)),
  )
}

/** Values in the order of the columns, or each with its name. */
export function readRow(table: Table, text: string): Row | string {
  const names = columnNames(table)
  const words = readValues(text)
  const values = words.filter(({ name }) => name === null)
  const unknown = words.find(({ name }) => name !== null && !names.includes(name))
  if (unknown !== undefined) return `${table.name} has no column ${unknown.name}; it has ${names.join(' ')}`
  const twice = words.find(({ name }, i) => name !== null && words.findIndex((word) => word.name === name) < i)
  if (twice !== undefined) return `${twice.name} is given twice`
  if (values.length === 0) return new Map(names.map((name) => [name, words.find((word) => word.name === name)?.value ?? null]))
  if (values.length < words.length) return 'either every value has the name of its column before it, or none has'
  if (values.length !== names.length) {
    return `${table.name} has ${names.length} columns, ${names.join(' ')}, and here ${values.length === 1 ? 'is 1 value' : `are ${values.length} values`}; null is a value too`
  }
  return new Map(names.map((name, i) => [name, values[i]?.value ?? null]))
}
