/** Compares the processes of one role by a set of their fields. Only the order of two values counts, and not the values themselves. */

import { DISK } from '../../user-protocol/interned/state.ts'
import { type Composite, isComposite, type Value } from '../../user-protocol/interned/values.ts'
import { mixHash } from '../../util/mix-hash.ts'
import type { Process } from '../engine/types.ts'
import type { Field, Summaries } from './summaries.ts'

type Selection = (fields: readonly Field[]) => readonly Field[]

/** The durable fields. For a role without any, all fields stand in. */
export const durableFields: Selection = (fields) => orAll(fields, ({ part, path }) => part === DISK && path.length > 0)

/** The durable lists and tables, such as a log. */
export const dataFields: Selection = (fields) => orAll(durableFields(fields), ({ initial }) => isComposite(initial))

/** The durable fields and the numbers, such as a commit index. */
export const progressFields: Selection = (fields) => {
  const durable = durableFields(fields)
  return fields.filter((field) => durable.includes(field) || typeof field.initial === 'number')
}

function orAll(fields: readonly Field[], isWanted: (field: Field) => boolean): readonly Field[] {
  return fields.some(isWanted) ? fields.filter(isWanted) : fields
}

export class Projection {
  readonly #summaries: Summaries
  /** For each process, the positions of the compared fields. */
  readonly #positions: readonly (readonly number[])[]

  constructor(summaries: Summaries, select: Selection) {
    this.#summaries = summaries
    this.#positions = summaries.fields.map((own) => select(own).map((field) => own.indexOf(field)))
  }

  /** Returns a hash of how two states of one role relate; 0 if they are equal in these fields. */
  compare(a: Readonly<Process>, b: Readonly<Process>): number {
    const own = this.#summaries.of(a).values
    const other = this.#summaries.of(b).values
    let hash = 0
    for (const at of this.#positions[a.index] as readonly number[])
      if (own[at] !== other[at]) hash ^= mixHash(at, relationOf(own[at] as Value, other[at] as Value))
    return hash
  }
}

/** Returns a code for how two different values relate: which is larger, and for lists and tables, how the first different items do. */
function relationOf(a: Value, b: Value): number {
  return orderOf(a, b) + (isComposite(a) && isComposite(b) ? 4 * firstDifference(a, b) : 0)
}

/** Returns 0 if the items that both have are equal, as when one log is a prefix of the other. */
function firstDifference(a: Composite, b: Composite): number {
  for (let index = 0; index < a.items.length; index++) {
    const own = a.items[index] as Value
    const other = a.shape === b.shape ? b.items[index] : b.get(a.shape.keys[index] ?? '')
    if (other === undefined || other === own) continue
    return (isComposite(own) && isComposite(other) && firstDifference(own, other)) || orderOf(own, other)
  }
  return 0
}

/** Returns 1, 2 or 3 if the first value is smaller, as large, or larger. */
function orderOf(a: Value, b: Value): number {
  return 2 + Math.sign(sizeOf(a) - sizeOf(b))
}

function sizeOf(value: Value): number {
  return typeof value === 'number' ? value : isComposite(value) ? value.items.length : 0
}
