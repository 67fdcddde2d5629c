/** Chooses the fields and events that show why a rule is broken. */
import type { RuleStateRow } from '../protocol/display-types.ts'
import type { EndpointId } from '../protocol/machine.ts'
import type { RuleWitness } from '../protocol/rule-witness.ts'
import { childPath } from '../util/field-path.ts'
import { isBytes } from '../util/io/bytes.ts'
import { formatValue } from './step-text.ts'

/** A rule mostly ends at what is wrong, so the last reads are kept. */
const MAX_FIELDS_OF_PROCESS = 8
const MAX_EVENTS = 8
const MAX_ROWS = 60
const MAX_TABLE_DEPTH = 4

type Field = RuleWitness['fields'][number]

/** `why` is the rule's own message. If it names an entry of a table, as by the id of a request, all entries of that name are shown. */
export function ruleStateOf(
  { fields, events }: Pick<RuleWitness, 'fields' | 'events'>,
  why: string,
  states: readonly (readonly [EndpointId, unknown])[],
): RuleStateRow[] {
  const words = new Set(why.split(/[\s"'(),:;]+/))
  // An id has a digit, unlike the field of a record.
  const named = fields.filter(({ name }) => words.has(name) && /\d/.test(name))
  const read = withoutOtherEntries(fields, named).filter(({ path }) => path !== 'id')
  const lastRead = [...Map.groupBy(read, ({ process }) => process).values()].flatMap((own) => own.slice(-MAX_FIELDS_OF_PROCESS))
  // Numbers and process ids are left out of this search, since unrelated lists and tables have such keys too.
  const ids = new Set(named.map(({ name }) => name).filter((name) => !/^[a-z]?\d+$/.test(name)))
  const related =
    ids.size === 0 ? [] : states.flatMap(([process, state]) => entriesNamed(ids, { process, path: '', name: '', value: state }))
  const isNew = ({ process, path }: Field): boolean => !lastRead.some((field) => field.process === process && field.path === path)
  return [
    ...events.slice(-MAX_EVENTS).map(rowOfEvent),
    ...[...lastRead, ...related.filter(isNew)].map(({ process, path, value }) => ({ process, what: path, value: formatValue(value) })),
  ].slice(0, MAX_ROWS)
}

function rowOfEvent({ from, type, incarnation: _, atMs: _at, ...data }: RuleWitness['events'][number]): RuleStateRow {
  return { process: from, what: `emitted ${type}`, value: formatValue(data) }
}

/** A rule over a table reads many entries before the wrong one. */
function withoutOtherEntries(fields: readonly Field[], named: readonly Field[]): Field[] {
  const parentOf = ({ path, name }: Field): string => path.slice(0, path.lastIndexOf(name))
  const tables = new Set(named.map(parentOf))
  return fields.filter((field) => named.includes(field) || !tables.has(parentOf(field)))
}

function entriesNamed(ids: ReadonlySet<string>, field: Field, depth = 0): Field[] {
  const { process, path, value } = field
  if (ids.has(field.name)) return [field]
  if (typeof value !== 'object' || value === null || isBytes(value) || depth === MAX_TABLE_DEPTH) return []
  return Object.entries(value).flatMap(([name, item]) =>
    entriesNamed(ids, { process, path: childPath(path, name), name, value: item }, depth + 1),
  )
}
