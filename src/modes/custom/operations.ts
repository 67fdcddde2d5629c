/** Converts between the lab's operations and those of `splitbrain/protocol`. */
import type { Operation, OperationResult } from '../../protocol/machine.ts'
import type { Id, Op, Result } from '../../protocol/public/types.ts'
import { KV_OPERATIONS } from './resolved-definition.ts'

/** Each incarnation (start) of a client gets its own range of this many operation sequence numbers. */
export const SEQS_PER_INCARNATION = 1_000_000_000

/** Formats an operation's id: `c1.4` is the fourth operation of c1, and `c1.4.2` the fourth of its second incarnation. */
function opId(client: Id, seq: number): string {
  const earlier = Math.floor(seq / SEQS_PER_INCARNATION)
  return `${client}.${seq % SEQS_PER_INCARNATION}${earlier === 0 ? '' : `.${earlier + 1}`}`
}

/** Converts a lab operation to the `Op` that a handler gets. For a user-defined operation, `value` holds the arguments as JSON. */
export function toOp({ f, key, value, via }: Operation, client: Id, seq: number): Op {
  const base = { id: opId(client, seq), client, seq, f, key, ...(via !== undefined && { via }) }
  if (typeof value === 'object' && value !== null) return { ...base, expected: value[0], value: value[1], args: {} }
  return KV_OPERATIONS.includes(f) ? { ...base, value, args: {} } : { ...base, value: null, args: JSON.parse(value ?? '{}') }
}

export function toOperationResult({ id, f }: Operation, result: Result): OperationResult {
  if (!result.ok) {
    const { ok: _, ...failure } = result
    return { id, outcome: 'fail', attempts: 1, ...failure }
  }
  if (f === 'put' || f === 'del' || f === 'cas') return { id, outcome: 'ok', attempts: 1 }
  const { value } = result
  const isText = value === null || (typeof value === 'string' && KV_OPERATIONS.includes(f))
  return { id, outcome: 'ok', attempts: 1, value: isText ? value : JSON.stringify(value) }
}
