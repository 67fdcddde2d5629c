/**
 * A shard's deduplication table, which makes retried writes idempotent. Operation ids have the form `c1.INCARNATION.SEQUENCE`. A client has
 * one operation in flight at a time, so the table keeps only the newest operation of each client incarnation, and treats a lower sequence
 * number as stale.
 */
import type { StoreResponse } from '../../../models/state-machine.ts'

export interface CompletedOperation {
  readonly op: string
  readonly answer: StoreResponse
}

const STALE_REQUEST: StoreResponse = {
  status: 'late',
  value: null,
  why: 'this request is outdated, because its client has already sent a newer request',
}

export class DeduplicationTable {
  /** The newest completed operation of each client incarnation. */
  readonly #newest: Map<string, CompletedOperation>

  constructor(entries: Iterable<CompletedOperation> = []) {
    this.#newest = new Map()
    for (const completed of entries) this.add(completed)
  }

  get entries(): readonly CompletedOperation[] {
    return [...this.#newest.values()]
  }

  cachedResultOf(op: string): StoreResponse | null {
    const newest = this.#newest.get(incarnationOf(op))
    if (newest === undefined || sequenceOf(op) > sequenceOf(newest.op)) return null
    return newest.op === op ? newest.answer : STALE_REQUEST
  }

  add(completed: CompletedOperation): void {
    if (this.cachedResultOf(completed.op) === null) this.#newest.set(incarnationOf(completed.op), completed)
  }
}

export function incarnationOf(op: string): string {
  return op.slice(0, op.lastIndexOf('.'))
}

export function sequenceOf(op: string): number {
  return Number(op.slice(op.lastIndexOf('.') + 1))
}
