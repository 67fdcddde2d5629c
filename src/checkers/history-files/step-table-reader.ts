/** Fills the linearizability checker's table as a history file is read, so that the events need not be kept as objects. */

import { BadHistory } from '../../history/bad-history-error.ts'
import type { HistoryEvent } from '../../history/event-types.ts'
import { isFinalRead } from '../../history/final-reads.ts'
import type { EventReader } from '../../history/formats/history-importer.ts'
import type { DraftEvent } from '../../history/formats/normalization/event-order.ts'
import { buildOperation, type HistoryOperation, OperationPairer } from '../../history/operation-pairing.ts'
import { BUILT_IN_KV, type KvSemantics } from '../linearizability/register-model.ts'
import { StepTable } from '../linearizability/step-table.ts'
import { type Counts, isUnansweredRead } from '../operation-helpers.ts'
import { SeenWrites } from './seen-writes.ts'
import { normalizedEventTest } from './value-normalization.ts'

const REGISTER_OPERATIONS: ReadonlySet<string> = new Set(['read', 'get', 'write', 'put', 'del', 'cas'])

export interface HistorySteps {
  readonly table: StepTable
  readonly counts: Counts
  readonly seenWrites: SeenWrites
}

/**
 * Gives up on a history that is malformed, has values to normalize, conventions to infer or an unanswered final read, so that
 * all errors and notes come from the code that sees the whole history.
 */
export class StepTableReader implements EventReader<HistorySteps> {
  readonly #table: StepTable
  readonly #seenWrites: SeenWrites
  readonly #isNormalized = normalizedEventTest()
  readonly #pairer = new OperationPairer((operation, row) => this.#fill(row, operation))
  /** The positions of the `info` events by row, which the table does not hold. */
  readonly #infoPositions = new Map<number, number>()
  readonly #counts = { operations: 0, open: 0 }
  readonly #eventAt: (position: number) => DraftEvent
  /** The position of the last event of an operation that counts. */
  #lastJudged: number | null = null
  #position = -1
  #hasUnansweredFinalRead = false

  constructor(semantics: KvSemantics, eventAt: (position: number) => DraftEvent) {
    this.#eventAt = eventAt
    this.#seenWrites = new SeenWrites(semantics)
    this.#table = new StepTable(semantics, (row) => {
      const begin = this.#table.begin(row)
      const end = this.#table.isOpen(row) ? this.#infoPositions.get(row) : this.#table.end(row)
      const invoke = eventAt(begin) as HistoryEvent
      if (end === undefined) return buildOperation(invoke, begin, null, Number.POSITIVE_INFINITY)
      return buildOperation(invoke, begin, { ...(eventAt(end) as HistoryEvent), key: invoke.key }, end)
    })
  }

  add(draft: DraftEvent): boolean {
    if (!this.#isPlain(draft)) return false
    this.#position += 1
    this.#seenWrites.add(draft)
    if (draft.type === 'invoke') this.#table.reserve(draft.key)
    return this.#pair(draft as HistoryEvent)
  }

  finish(): HistorySteps | null {
    if (!this.#pair(null)) return null
    const lastNs = this.#lastJudged === null ? null : this.#eventAt(this.#lastJudged).time
    const evidence = { observations: this.#counts.operations, lastNs }
    return { table: this.#table, counts: { ...this.#counts, evidence }, seenWrites: this.#seenWrites }
  }

  /** Passes an event to the pairer, or null at the end of the history. Returns false to give up. */
  #pair(event: HistoryEvent | null): boolean {
    try {
      if (event === null) this.#pairer.finish()
      else this.#pairer.add(event)
      return !this.#hasUnansweredFinalRead
    } catch (error) {
      if (error instanceof BadHistory) return false
      throw error
    }
  }

  #isPlain(draft: DraftEvent): boolean {
    const { f, type, value } = draft
    if (!REGISTER_OPERATIONS.has(f) || draft.about !== undefined || !this.#isNormalized(draft)) return false
    // A write may get its value from its completion. A read of "" may mean that the key is absent: see kv-semantics-inference.ts.
    if (type === 'invoke') return value !== null || f !== 'write'
    return value !== '' || (f !== 'read' && f !== 'get') || this.#table.semantics !== BUILT_IN_KV
  }

  #fill(row: number, operation: HistoryOperation): void {
    if (operation.completion?.type === 'info') this.#infoPositions.set(row, this.#position)
    if (!isUnansweredRead(operation)) {
      this.#counts.operations += 1
      this.#lastJudged = Math.max(this.#lastJudged ?? 0, operation.completion === null ? operation.begin : this.#position)
      if (operation.outcome === 'info') this.#counts.open += 1
    } else if (isFinalRead(operation.invoke)) this.#hasUnansweredFinalRead = true
    this.#table.fill(row, operation)
  }
}
