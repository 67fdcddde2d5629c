/** Prepares one key's operations for the linearizability search. */
import { NONE } from '../int-column.ts'
import { ComputedValues, IMPOSSIBLE } from './computed-values.ts'
import { NEVER, type Rows, type StepKind, type StepTable, sortedEnds } from './step-table.ts'
import { ValueMap } from './value-map.ts'

export class SearchAction {
  readonly row: number
  readonly kind: 'observe' | 'overwrite' | 'update'
  /** The operation's bit position in the search's bit sets, which is reused once it has returned. NONE if its outcome is unknown. */
  readonly slot: number
  readonly end: number
  /** The value that the key must hold, or NONE. */
  readonly required: number
  readonly #step: StepKind
  readonly #argument: number
  readonly #after: number
  readonly #change: ((state: number) => number) | null

  constructor({ table, computed }: SearchProblem, row: number, slot: number) {
    const step = table.kind(row)
    this.row = row
    this.kind = step === 'write' ? 'overwrite' : table.isMutation(row) ? 'update' : 'observe'
    this.slot = slot
    this.end = table.end(row)
    this.required = table.required(row)
    this.#step = step
    this.#argument = table.argument(row)
    this.#after = table.after(row)
    this.#change = step === 'change' ? computed.compile(row) : null
  }

  /** Returns the key's value after the operation, or IMPOSSIBLE. */
  apply(state: number): number {
    switch (this.#step) {
      case 'see':
      case 'swap':
        return state === this.#argument ? this.#after : IMPOSSIBLE
      case 'write':
        return this.#after
      case 'see-not':
        return state === this.#argument ? IMPOSSIBLE : state
      default:
        return this.#change?.(state) ?? IMPOSSIBLE
    }
  }
}

/** A group of operations with unknown outcome that all have the same effect. The search tracks only how many of them took effect. */
export interface IndeterminateClass {
  readonly action: SearchAction
  /** The positions of the operations' invocations, ascending. */
  readonly begins: readonly number[]
}

export class SearchProblem {
  readonly table: StepTable
  readonly rows: Rows
  readonly computed: ComputedValues
  /** The number of completed operations. */
  readonly returns: number
  /** The most completed operations that are in progress at once. */
  readonly slots: number
  readonly indeterminate: readonly IndeterminateClass[]
  /** For each value, the latest completion of a read or cas that needs it. */
  readonly #neededUntil: ValueMap
  /** The latest completion of an add, mul, append or failed cas, which can observe almost any value. */
  readonly #anyValueUntil: number

  constructor(table: StepTable, rows: Rows) {
    this.table = table
    this.rows = rows
    this.computed = new ComputedValues(table, rows)
    this.#neededUntil = new ValueMap(table, rows)
    const ends = sortedEnds(table, rows)
    const classes = new Map<string, { action: SearchAction; begins: number[] }>()
    let anyValueUntil = NONE
    let slots = 0
    let begun = 0
    let returned = 0
    for (const row of rows) {
      const kind = table.kind(row)
      // NEVER - 1 is still after every event, and fits into a ValueMap.
      const end = Math.min(table.end(row), NEVER - 1)
      const required = table.required(row)
      if (required !== NONE && end > this.#neededUntil.get(required)) this.#neededUntil.set(required, end)
      if (kind === 'change' || kind === 'see-not') anyValueUntil = Math.max(anyValueUntil, end)
      if (!table.isOpen(row)) {
        while ((ends[returned] as number) < table.begin(row)) returned += 1
        slots = Math.max(slots, ++begun - returned)
      } else if (table.begin(row) < (ends.at(-1) ?? NONE)) {
        const effect = `${kind} ${table.update(row)} ${table.argument(row)} ${table.after(row)}`
        const existing = classes.get(effect)
        if (existing !== undefined) existing.begins.push(table.begin(row))
        else classes.set(effect, { action: new SearchAction(this, row, NONE), begins: [table.begin(row)] })
      }
    }
    for (const { begins } of classes.values()) begins.sort((a, b) => a - b)
    this.returns = ends.length
    this.slots = slots
    this.indeterminate = [...classes.values()]
    this.#anyValueUntil = anyValueUntil
  }

  /** Returns the position of the last completion of an operation that could observe the value. */
  observableUntil(value: number): number {
    return Math.max(this.#neededUntil.get(value), this.#anyValueUntil)
  }
}
