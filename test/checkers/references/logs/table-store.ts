/** A store for one fragmented table. Without a fault, a statement changes all fragments at once. */
import type { HistoryEvent } from '../../../../src/history/event-types.ts'
import type { Random } from '../../../../src/protocol/random.ts'
import type { Answer, Ask, Store } from '../generated-histories.ts'
import { BY_ROWS, EMPTY_ROW, formatRow, type Layout, parseWrite, QUERIES, type Row, selectLines, TABLE } from './table-rows.ts'

export const TABLE_FAULTS = [
  'drops a write',
  'skips a fragment in a write',
  'writes to the old fragments',
  'updates an old state of the row',
  'inserts over a row',
  'updates a missing row',
  'applies a refused write',
  'reads an old state',
  'skips a fragment in a select',
  'ignores the condition',
]

const VALUES = { maker: ['Fiat', 'Saab', 'Kia'], colour: ['red', 'blue'], city: ['Oslo', 'Rome', 'Oslo', 'Rome', 'null'] }

/** The rows of each fragment, by their key. */
type Fragments = readonly Readonly<Record<string, Row | undefined>>[]

export class TableStore implements Store {
  readonly first: readonly Ask[]
  readonly last: readonly Ask[]
  readonly #layout: Layout
  readonly #random: Random
  readonly #fault: string | null
  readonly #states: Fragments[]

  constructor(layout: Layout, random: Random, fault: string | null) {
    this.#layout = layout
    this.#random = random
    this.#fault = fault
    this.#states = [layout.split(EMPTY_ROW).map(() => ({}))]
    this.first = random.chance(0.7) ? [{ f: 'insert', key: TABLE, value: 'A Fiat red Oslo' }] : []
    this.last = random.chance(0.9) ? [{ f: 'table', key: TABLE, value: '' }] : []
  }

  ask(): Ask {
    const random = this.#random
    const f = random.pick(['insert', 'insert', 'update', 'update', 'update', 'update', 'select', 'select', 'select', 'table'])
    const plate = random.pick(['A', 'A', 'B'])
    const columns = Object.entries(VALUES).map(([column, values]) => [column, random.pick(values)] as const)
    if (f === 'insert') return { f, key: TABLE, value: [plate, ...columns.map(([, value]) => value)].join(' ') }
    const changes = Object.fromEntries(random.shuffle(columns).slice(random.between(0, 2)))
    if (f === 'update') return { f, key: TABLE, value: `${plate} ${formatRow(changes)}` }
    return { f, key: TABLE, value: f === 'select' ? random.pick(QUERIES) : '' }
  }

  apply(invoke: HistoryEvent): Answer {
    if (invoke.f === 'insert' || invoke.f === 'update') return this.#write(invoke)
    return this.#read(invoke, this.#strikes('reads an old state') ? this.#random.pick(this.#states) : this.#current)
  }

  spoil(completion: HistoryEvent): Answer | undefined {
    if (completion.f === 'insert' || completion.f === 'update') return completion.type === 'fail' ? { type: 'ok' } : undefined
    const mixed = this.#current.map((_, at) => this.#random.pick(this.#states)[at] ?? {})
    return this.#read(completion, mixed)
  }

  get #current(): Fragments {
    return this.#states.at(-1) ?? []
  }

  #strikes(fault: string): boolean {
    return this.#fault === fault && this.#random.chance(0.6)
  }

  #rowsOf(fragments: Fragments, plate: string): Row[] {
    const parts = fragments.map((fragment) => fragment[plate]).filter((part) => part !== undefined)
    return this.#layout === BY_ROWS || parts.length === 0 ? parts : [Object.assign({}, ...parts)]
  }

  #write({ f, value }: HistoryEvent): Answer {
    const [plate, columns] = parseWrite(f, value)
    const [old] = this.#rowsOf(this.#strikes('updates an old state of the row') ? this.#random.pick(this.#states) : this.#current, plate)
    if (f === 'insert' && old !== undefined && !this.#strikes('inserts over a row')) return { type: 'fail', error: 'exists' }
    if (f === 'update' && old === undefined && !this.#strikes('updates a missing row')) return { type: 'fail', error: 'no-row' }
    const row = { ...EMPTY_ROW, ...old, ...columns }
    const staysPut = this.#layout === BY_ROWS && old !== undefined && this.#strikes('writes to the old fragments')
    const parts = staysPut ? this.#current.map((fragment) => fragment[plate] && row) : this.#layout.split(row)
    const skipped = this.#strikes('skips a fragment in a write') ? this.#random.between(0, 1) : -1
    const next = this.#current.map((fragment, at) => (at === skipped ? fragment : { ...fragment, [plate]: parts[at] }))
    if (!this.#strikes('drops a write')) this.#states.push(next)
    return this.#strikes('applies a refused write') ? { type: 'fail', error: 'conflict' } : {}
  }

  #read({ f, value }: HistoryEvent, fragments: Fragments): Answer {
    if (f === 'table') {
      const textOf = (fragment: Fragments[number]): string =>
        Object.entries(fragment)
          .flatMap(([plate, row]) => (row === undefined ? [] : `${plate} ${formatRow(row)}`))
          .join('\n')
      const rows = fragments.map((fragment, at) => [`rows${at}`, textOf(fragment)])
      return { facts: { cut: this.#layout.definition, ...Object.fromEntries(rows) } }
    }
    const asked = this.#strikes('skips a fragment in a select') ? fragments.with(this.#random.between(0, 1), {}) : fragments
    const matchesAll = this.#strikes('ignores the condition') || undefined
    const lines = ['A', 'B'].flatMap((plate) => this.#rowsOf(asked, plate).flatMap((row) => selectLines(value, plate, row, matchesAll)))
    return { facts: { count: lines.length, rows: lines.join('\n') } }
  }
}
