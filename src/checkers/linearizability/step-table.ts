/** Holds a history's operations as register steps in integer columns, which take 24 bytes for an operation where objects take hundreds. */
import { isFinalRead } from '../../history/final-reads.ts'
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import { unsequencedSendsOf } from '../explain/duplicate-writes.ts'
import { IntColumn, NONE } from '../int-column.ts'
import { CompactValueTable } from './compact-value-table.ts'
import { type KvOperation, type KvSemantics, kvOperationOf, type RegisterStep, stepOf } from './register-model.ts'

/** Row numbers of a StepTable: operations on one key, in the order of their invocations. */
export type Rows = Int32Array

export interface Explanation {
  readonly kind: string
  readonly why: string
  /** The rows that show the violation. A row may occur twice. */
  readonly witness: readonly number[]
}

/** A position after every event. It is the end of an operation with unknown outcome. */
export const NEVER = 2 ** 31 - 1

/** `none` is the kind of an operation that constrains nothing, such as a failed write. */
const KINDS = ['none', 'see', 'see-many', 'see-not', 'write', 'swap', 'change', 'absurd'] as const
const UPDATES = ['add', 'mul', 'append'] as const
export type StepKind = (typeof KINDS)[number]

/** The layout of a row's flags: three bits for an index into KINDS, two for an index into UPDATES, and then single bits. */
const KIND_MASK = 7
const UPDATE_SHIFT = 3
const UPDATE_MASK = 3
const FAILED = 1 << 5
const FINAL_READ = 1 << 6
const UNSEQUENCED = 1 << 7

/** Each row is an operation. Values are ids in `values`, and NONE stands for a value that a step does not have. */
export class StepTable {
  readonly semantics: KvSemantics
  readonly values = new CompactValueTable()
  readonly initial: number
  readonly #flags = new IntColumn()
  readonly #begin = new IntColumn()
  readonly #end = new IntColumn()
  readonly #argument = new IntColumn()
  readonly #after = new IntColumn()
  readonly #key = new IntColumn()
  readonly #keyIndices = new Map<string, number>()
  readonly #operationAt: (row: number) => HistoryOperation
  /** The rows that are not in the history, but are variants of its operations. */
  readonly #variants = new Map<number, KvOperation>()

  /** `operationAt` returns the operation of a row. It may be slow, because only explanations and variants need it. */
  constructor(semantics: KvSemantics, operationAt: (row: number) => HistoryOperation) {
    this.semantics = semantics
    this.initial = this.values.intern(semantics.initial)
    this.#operationAt = operationAt
  }

  /** Throws BadHistory. */
  static of(operations: readonly HistoryOperation[], semantics: KvSemantics): StepTable {
    const table = new StepTable(semantics, (row) => operations[row] as HistoryOperation)
    for (const operation of operations) table.fill(table.reserve(operation.key), operation)
    return table
  }

  /** The number of operations. Variants are not counted. */
  get length(): number {
    return this.#key.length
  }

  get isEmpty(): boolean {
    return this.#key.length === 0
  }

  /** Adds an empty row for an operation that was just invoked. */
  reserve(key: string | null): number {
    const name = key ?? ''
    if (!this.#keyIndices.has(name)) this.#keyIndices.set(name, this.#keyIndices.size)
    this.#key.push(this.#keyIndices.get(name) as number)
    return this.#addRow()
  }

  /** Throws BadHistory. */
  fill(row: number, operation: HistoryOperation, step: RegisterStep | null = stepOf(operation, this.semantics)): void {
    const { values } = this
    let flags = KINDS.indexOf(step?.kind ?? 'none')
    if (operation.outcome === 'fail') flags |= FAILED
    if (isFinalRead(operation.invoke)) flags |= FINAL_READ
    if (unsequencedSendsOf(operation) > 0) flags |= UNSEQUENCED
    switch (step?.kind) {
      case 'see':
      case 'see-not':
        this.#argument.set(row, values.intern(step.value))
        if (step.kind === 'see') this.#after.set(row, this.#argument.get(row))
        break
      case 'write':
        this.#after.set(row, values.intern(step.value))
        break
      case 'swap':
        this.#argument.set(row, values.intern(step.from))
        this.#after.set(row, values.intern(step.to))
        break
      case 'change':
        flags |= UPDATES.indexOf(step.by) << UPDATE_SHIFT
        this.#argument.set(row, values.intern(step.operand))
        if (step.result !== undefined) this.#after.set(row, values.intern(step.result))
    }
    this.#flags.set(row, flags)
    this.#begin.set(row, operation.begin)
    this.#end.set(row, Math.min(operation.end, NEVER))
  }

  /** Returns the rows of each key that has a step. The keys are in the order of their first steps. */
  rowsByKey(): Rows[] {
    const count = this.#key.length
    // A counting sort: `bounds[key]` starts at the end of the key's rows, and moves back to their start.
    const bounds = new Int32Array(this.#keyIndices.size + 1)
    for (let row = 0; row < count; row++) (bounds[this.#key.get(row)] as number)++
    for (let key = 1; key < bounds.length; key++) (bounds[key] as number) += bounds[key - 1] as number
    const sorted = new Int32Array(count)
    for (let row = count - 1; row >= 0; row--) sorted[--(bounds[this.#key.get(row)] as number)] = row
    const keys = new Map<number, Rows>()
    for (let row = 0; row < count; row++) {
      const key = this.#key.get(row)
      if (this.kind(row) !== 'none' && !keys.has(key)) keys.set(key, sorted.subarray(bounds[key], bounds[key + 1]))
    }
    return [...keys.values()]
  }

  /** Adds a row for the same operation with another step. */
  withStep(row: number, step: RegisterStep): number {
    return this.#addVariant(this.operation(row), step)
  }

  /** Adds a row for the same operation as if it had got no answer. */
  withoutAnswer(row: number): number {
    const operation = this.#unanswered(row)
    return this.#addVariant(operation, stepOf(operation, this.semantics))
  }

  /** Adds a row whose operation may take effect at any later time, or never. If it does, it has its recorded result. */
  asOptional(row: number): number {
    return this.#addVariant(this.#unanswered(row), this.describe(row).step)
  }

  operation(row: number): HistoryOperation {
    return this.#variants.get(row)?.operation ?? this.#operationAt(row)
  }

  /** Returns the row as an object, for an explanation. A row of the kind `none` gets the step `absurd`. */
  describe(row: number): KvOperation {
    const variant = this.#variants.get(row)
    if (variant !== undefined) return variant
    const operation = this.#operationAt(row)
    return kvOperationOf(operation, stepOf(operation, this.semantics) ?? { kind: 'absurd' })
  }

  kind(row: number): StepKind {
    return KINDS[this.#flags.get(row) & KIND_MASK] as StepKind
  }

  /** The function of a `change` step. */
  update(row: number): (typeof UPDATES)[number] {
    return UPDATES[(this.#flags.get(row) >> UPDATE_SHIFT) & UPDATE_MASK] as (typeof UPDATES)[number]
  }

  begin(row: number): number {
    return this.#begin.get(row)
  }

  end(row: number): number {
    return this.#end.get(row)
  }

  /** The value that a `see` saw, a `see-not` did not see or a `swap` expected, or the operand of a `change`. */
  argument(row: number): number {
    return this.#argument.get(row)
  }

  /** The value that the key must hold for the step to apply, or NONE if it is not a single one. */
  required(row: number): number {
    const kind = this.kind(row)
    return kind === 'see' || kind === 'swap' ? this.argument(row) : NONE
  }

  /** The key's value after the step, or NONE if it is not known. */
  after(row: number): number {
    return this.#after.get(row)
  }

  /** Whether the outcome is unknown: the operation took effect at some time after its invocation, or never. */
  isOpen(row: number): boolean {
    return this.end(row) === NEVER
  }

  isMutation(row: number): boolean {
    const kind = this.kind(row)
    return kind === 'write' || kind === 'swap' || kind === 'change'
  }

  /** Whether the operation got an answer that depends on the key's value. */
  isObservation(row: number): boolean {
    const kind = this.kind(row)
    return kind !== 'none' && kind !== 'write' && !this.isOpen(row) && (kind !== 'change' || this.after(row) !== NONE)
  }

  isFailed(row: number): boolean {
    return (this.#flags.get(row) & FAILED) !== 0
  }

  isFinalRead(row: number): boolean {
    return (this.#flags.get(row) & FINAL_READ) !== 0
  }

  /** Whether the operation is a write that was sent without a sequence number. */
  isUnsequenced(row: number): boolean {
    return (this.#flags.get(row) & UNSEQUENCED) !== 0
  }

  #unanswered(row: number): HistoryOperation {
    return { ...this.operation(row), outcome: 'info', completion: null, end: Number.POSITIVE_INFINITY }
  }

  #addRow(): number {
    this.#flags.push(0)
    this.#begin.push(NONE)
    this.#end.push(NEVER)
    this.#argument.push(NONE)
    return this.#after.push(NONE)
  }

  #addVariant(operation: HistoryOperation, step: RegisterStep | null): number {
    const row = this.#addRow()
    this.fill(row, operation, step)
    this.#variants.set(row, kvOperationOf(operation, step ?? { kind: 'absurd' }))
    return row
  }
}

/** Like `rows.filter`, which collects its result on the heap. Returns `rows` itself if all pass. */
export function selectRows(rows: Rows, isSelected: (row: number) => boolean): Rows {
  let count = rows.findIndex((row) => !isSelected(row))
  if (count === -1) return rows
  const selected = new Int32Array(rows.length - 1)
  selected.set(rows.subarray(0, count))
  for (let at = count + 1; at < rows.length; at++) if (isSelected(rows[at] as number)) selected[count++] = rows[at] as number
  return selected.subarray(0, count)
}

/** Returns the positions of the completions of the rows, ascending. Operations with unknown outcome have none. */
export function sortedEnds(table: StepTable, rows: Rows): Int32Array {
  const ends = new Int32Array(rows.length)
  let count = 0
  for (const row of rows) if (!table.isOpen(row)) ends[count++] = table.end(row)
  return ends.subarray(0, count).sort()
}
