/** A client's queue of operations, which it runs one at a time. */

import { MAX_QUEUED } from '../modes/shared/client/mode-parameters.ts'
import { PROBE } from '../protocol/endpoint-ids.ts'
import type { Operation, OperationResult } from '../protocol/machine.ts'
import type { Id, Op, Result } from '../protocol/public/types.ts'
import { isTooLarge } from '../protocol/size-limits.ts'
import { Fifo } from '../util/fifo-queue.ts'
import { SEQS_PER_INCARNATION, toOp, toOperationResult } from './operations.ts'
import type { Program } from './resolved-definition.ts'

export class ClientQueue {
  readonly #program: Program
  readonly #id: Id
  readonly #waiting = new Fifo<{ readonly operation: Operation; readonly op: Op }>()
  #current: { readonly operation: Operation; deadlineUs: number; attempts: number } | null = null
  #seq = 0

  constructor(program: Program, id: Id) {
    this.#program = program
    this.#id = id
  }

  /** Starts this client's sequence numbers above those of its earlier incarnations, because nodes remember each client's newest `seq`. */
  start(incarnation: number): void {
    this.#seq = (incarnation - 1) * SEQS_PER_INCARNATION
  }

  get deadlineUs(): number {
    return this.#current?.deadlineUs ?? Number.POSITIVE_INFINITY
  }

  /** Queues an operation and returns null, or returns a failure result if the operation is refused. */
  add(operation: Operation, wallMs: number): OperationResult | null {
    const { id, f, key, value } = operation
    const refuse = (code: string, why: string): OperationResult => ({ id, outcome: 'fail', code, why, attempts: 0 })
    const isProbe = this.#id === PROBE
    if (!isProbe && !Object.hasOwn(this.#program.operations, f))
      return refuse('unsupported', `${this.#program.name} has no operation ${f}. Add it to operations in define()`)
    if (isTooLarge(key, value)) return refuse('too-large', 'a key is at most 256 bytes, and a value at most 64 kB')
    if (this.#waiting.length >= MAX_QUEUED) return refuse('overloaded', 'this client has too many pending operations; try again later')
    // Health probes derive `seq` from the wall clock. A counter could repeat: all probes share one client id and the same operation ids,
    // and their incarnation restarts when a run is resumed.
    const seq = isProbe ? Math.floor(wallMs) * 1000 + (id % 1000) : ++this.#seq
    try {
      this.#waiting.push({ operation, op: toOp(operation, this.#id, seq, this.#program) })
    } catch {
      return refuse('malformed', `the arguments of ${f} must be a JSON object`)
    }
    return null
  }

  /** Starts and returns the next queued operation. Returns null while one is in flight, or if the queue is empty. */
  beginNext(nowUs: number): Op | null {
    const next = this.#current === null ? this.#waiting.shift() : undefined
    if (next === undefined) return null
    this.#current = { operation: next.operation, deadlineUs: nowUs + next.operation.timeoutUs, attempts: 0 }
    return next.op
  }

  removeDeadline(): void {
    if (this.#current !== null) this.#current.deadlineUs = Number.POSITIVE_INFINITY
  }

  countAttempt(): void {
    if (this.#current !== null) this.#current.attempts++
  }

  /** Ends the operation in flight, if there is one. A null result is an unknown outcome. */
  end(result: Result | null, node?: Id): OperationResult[] {
    if (this.#current === null) return []
    const { operation, attempts } = this.#current
    this.#current = null
    if (result === null) return [{ id: operation.id, outcome: 'info', code: 'timeout', attempts }]
    return [{ ...toOperationResult(operation, result, this.#program), attempts, ...(node !== undefined && { node }) }]
  }
}
