/** Without `ids`, infers the records of a page from the places at which the run's ids stand, and says what stays ambiguous. */
import { membersOf } from '../../../util/json-path.ts'
import { distinctIds, findIds, type Page } from './listed-ids.ts'
import { maskVariableWords } from './success.ts'

type Counts = Map<string, number>
/** For each list, and each field of its elements: how often each id stands there. In JSON, both are named by their paths. */
type Lists = Map<string, Map<string, Counts>>

export interface InferredRecords {
  /** Each id once for each element of one list that holds it. */
  readonly ids: readonly string[]
  /** Whether an id stands in several lists, which may be groups of records, or views of the same records. */
  readonly isInSeveralLists: boolean
  /** The value of `ids` to suggest. */
  readonly selector: string | undefined
  /** The number of values or words, which grows with each record, whoever wrote it. */
  readonly size: number
}

const EACH = '[*]'

export function inferRecords({ body, json }: Page, written: ReadonlySet<string>): InferredRecords {
  const isJson = typeof json === 'object'
  const { lists, size } = isJson ? listsOfJson(json, written) : listsOfText(body, written)
  // The field with the most ids names the records. Any other repeats it, or refers to other records.
  const fields = [...lists.values()].flatMap((list) => [...list].sort(byCoverage).slice(0, 1)).sort(byCoverage)
  const counts: Counts = new Map()
  let isInSeveralLists = false
  for (const [id, count] of fields.flatMap(([, field]) => [...field])) {
    if (counts.has(id)) isInSeveralLists = true
    else counts.set(id, count)
  }
  const ids = [...counts].flatMap(([id, count]) => Array<string>(count).fill(id))
  const ofText = isInSeveralLists ? String.raw`/<td>(\d+)/` : 'lines'
  return { ids, isInSeveralLists, selector: isJson ? fields[0]?.[0] : ofText, size }
}

function byCoverage([, a]: [string, Counts], [, b]: [string, Counts]): number {
  const total = (counts: Counts): number => [...counts.values()].reduce((sum, count) => sum + count, 0)
  return b.size - a.size || total(a) - total(b)
}

function add(lists: Lists, list: string, field: string, id: string): void {
  const fields = lists.get(list) ?? new Map<string, Counts>()
  const counts = fields.get(field) ?? new Map<string, number>()
  counts.set(id, (counts.get(id) ?? 0) + 1)
  fields.set(field, counts)
  lists.set(list, fields)
}

function listsOfJson(json: unknown, written: ReadonlySet<string>): { lists: Lists; size: number } {
  const lists: Lists = new Map()
  const outside: Lists = new Map()
  let size = 0
  let hasArray = false
  const note = (text: string, path: string): void => {
    const end = path.lastIndexOf(EACH)
    for (const { id } of findIds(text, written)) {
      if (end === -1) add(outside, path, path, id)
      else add(lists, path.slice(0, end), path, id)
    }
  }
  const visit = (value: unknown, path: string): void => {
    size++
    if (Array.isArray(value)) {
      hasArray = true
      const isRow = path.endsWith(EACH) && isRowOfOneId(value, written)
      for (const [at, element] of value.entries()) visit(element, path + (isRow ? `[${at}]` : EACH))
    } else if (typeof value === 'object') {
      const members = membersOf(value)
      const isTable = members.every(([name]) => maskVariableWords(name) !== name)
      for (const [name, member] of members) {
        visit(member, path + (isTable ? EACH : /^\w+$/.test(name) ? `.${name}` : `[${JSON.stringify(name)}]`))
        note(name, `${path}${EACH}~`)
      }
    } else note(String(value), path)
  }
  visit(json, '$')
  // A list inside the records, such as their tags, holds no further records.
  for (const name of [...lists.keys()]) {
    const outer = name.includes(EACH) ? lists.get(name.slice(0, name.lastIndexOf(EACH))) : undefined
    const inner = [...(lists.get(name)?.values() ?? [])].flatMap((counts) => [...counts.keys()])
    const isRepeated = (counts: Counts): boolean => inner.every((id) => counts.has(id))
    if (!name.endsWith(EACH) && [...(outer ?? [])].some(([field, counts]) => !field.endsWith('~') && isRepeated(counts))) lists.delete(name)
  }
  return { lists: hasArray || lists.size > 0 ? lists : outside, size }
}

/** Whether an array is a row of columns, as in `[17, "/orders/17"]`, and not a group of records. */
function isRowOfOneId(values: readonly unknown[], written: ReadonlySet<string>): boolean {
  if (values.some((value) => membersOf(value).length > 0)) return false
  const cells = values.filter((value) => findIds(String(value), written).length > 0)
  return new Set(cells).size === cells.length && distinctIds(cells.join(), written).length === 1
}

/** In text, the ids that follow the same words form a list. */
function listsOfText(text: string, written: ReadonlySet<string>): { lists: Lists; size: number } {
  const lists: Lists = new Map()
  const lines = text.split('\n').map((line) => ({ line, found: findIds(line, written) }))
  const isLinePerRecord = lines.every(({ found }) => found.every(({ id }) => id === found[0]?.id))
  for (const { line, found } of lines) {
    let from = 0
    let list: string | undefined
    for (const { id, index } of found) {
      const before = maskVariableWords(line.slice(from, index)).replace(/[\s,;]/g, '')
      if (list === undefined || !isLinePerRecord) list = before
      add(lists, list, before, id)
      from = index + id.length
    }
  }
  return { lists, size: text.match(/\w+/g)?.length ?? 0 }
}
