/** The sequential model of `nothing-lost`: a key whose writes answer nothing, and whose last read is the only observation. */
import type Big from 'big.js'
import { Grouper, type Interchangeable, Spent } from '../execution/indeterminate.ts'
import { type Moment, type Move, type MoveChooser, searchExecution } from '../execution/search.ts'
import { applyUpdate } from '../linearizability/computed-values.ts'
import type { KvOperation, RegisterValue } from '../linearizability/register-model.ts'
import {
  areAll,
  type Copies,
  type Fit,
  isOverwrite,
  isRepeatable,
  type LastWrites,
  mayBeInNumber,
  numberOf,
  operandOf,
  signOf,
  valueWrittenBy,
} from './last-writes.ts'

/** A value that only an overwrite can lead on from, and any value once the read has happened. */
const [DEAD_END, READ] = [Symbol('dead end'), Symbol('read')]
type Value = RegisterValue | typeof DEAD_END | typeof READ

interface KeyState {
  readonly value: Value
  readonly spent: Spent
}

export function searchWrites(writes: LastWrites, copies: Copies): Fit {
  const answered = [...writes.overwrites, ...writes.changes].filter(({ open }) => !open)
  const outcome = searchExecution([...answered, writes.read], new WriteModel(writes, copies))
  if (outcome.found) return 'yes'
  return outcome.isExhaustive ? 'no' : 'gave-up'
}

class WriteModel implements MoveChooser<KeyState, KvOperation, null> {
  readonly initial: KeyState
  readonly #writes: LastWrites
  readonly #indeterminate: readonly Interchangeable<KvOperation>[]
  /** The second copy of each acknowledged change. */
  readonly #seconds: ReadonlyMap<KvOperation, Interchangeable<KvOperation>>
  /** Of the changes that may be repeated at will, the first with each operand. */
  readonly #repeatable: readonly KvOperation[]
  readonly #areAppends: boolean
  readonly #sign: number
  readonly #number: Big | null
  /** After this position no overwrite can take effect. */
  readonly #overwrittenUntil: number

  constructor(writes: LastWrites, copies: Copies) {
    const { overwrites, changes, mayBeInitial, value } = writes
    const grouper = new Grouper()
    const open = changes.filter(({ open }) => open)
    const indeterminate = [...overwrites.filter(({ open }) => open), ...open, ...(copies === 'once' ? [] : open)]
    const effectOf = (write: KvOperation): string =>
      JSON.stringify(isOverwrite(write) ? [valueWrittenBy(write)] : [write.operation.f, operandOf(write)])
    this.#writes = writes
    this.#indeterminate = grouper.by(
      indeterminate.sort((a, b) => a.begin - b.begin),
      effectOf,
    )
    this.#seconds = new Map(copies === 'once' ? [] : changes.map((change) => [change, grouper.one([change])]))
    this.#repeatable = grouper
      .by(
        changes.filter((change) => isRepeatable(change, copies)),
        effectOf,
      )
      .map(({ members }) => members[0] as KvOperation)
    this.#areAppends = areAll(changes, 'append')
    this.#sign = signOf(changes)
    this.#number = numberOf(value)
    this.#overwrittenUntil = overwrites.reduce((latest, { end }) => Math.max(latest, end), -1)
    this.initial = { value: mayBeInitial ? null : DEAD_END, spent: Spent.NONE }
  }

  keyOf({ value }: KeyState): string {
    if (typeof value !== 'string') return String(value)
    // Every value that appends can lead on from is a prefix of the last one.
    return `=${this.#areAppends ? value.length : value}`
  }

  *moves(state: KeyState, { pending, now }: Moment<KvOperation>): Iterable<Move<KeyState, KvOperation, null>> {
    const { value, spent } = state
    const { read } = this.#writes
    if (value === READ) return yield { step: pending[0], state }
    if (pending.includes(read) && this.#isLast(value)) return yield { step: read, state: { value: READ, spent } }
    const writes = pending.filter((step) => step !== read)
    for (const step of writes) {
      const next = this.#apply(value, step)
      if (next !== DEAD_END || now <= this.#overwrittenUntil) yield { step, state: { value: next, spent } }
    }
    const seconds = writes.flatMap((write) => this.#seconds.get(write) ?? [])
    for (const group of [...this.#indeterminate, ...seconds]) {
      const write = spent.nextOf(group, now)
      const next = write === undefined ? DEAD_END : this.#apply(value, write)
      if (next !== DEAD_END && next !== value) yield { step: null, assumed: null, state: { value: next, spent: spent.with(group) } }
    }
    for (const change of this.#repeatable) {
      const next = change.begin < now ? this.#apply(value, change) : DEAD_END
      if (next !== DEAD_END) yield { step: null, assumed: null, state: { value: next, spent } }
    }
  }

  #isLast(value: Value): boolean {
    if (value === this.#writes.value) return true
    const number = typeof value === 'string' && this.#writes.value !== null && !this.#writes.hasAppend ? numberOf(value) : null
    return number !== null && this.#number?.eq(number) === true
  }

  #apply(value: Value, write: KvOperation): Value {
    const { step } = write
    if (step.kind !== 'change') return this.#unlessDeadEnd(valueWrittenBy(write))
    if (typeof value === 'symbol') return value
    const next = applyUpdate({ ...step, result: undefined }, value)
    return next === undefined ? DEAD_END : this.#unlessDeadEnd(next)
  }

  #unlessDeadEnd(value: RegisterValue): Value {
    if (value === null || value === this.#writes.value) return value
    if (this.#writes.value === null) return DEAD_END
    // Text that cannot become a number only grows by appends, so it must be a prefix of the last value.
    if (this.#areAppends || !mayBeInNumber(value)) return this.#writes.value.startsWith(value) ? value : DEAD_END
    if (this.#sign === 0) return value
    const number = numberOf(value)
    return number === null || this.#number === null || number.cmp(this.#number) === this.#sign ? DEAD_END : value
  }
}
