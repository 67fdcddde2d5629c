/** Converts between the lab's operations and those of `splitbrain/protocol`. */

import type { Operation, OperationResult } from '../protocol/machine.ts'
import type { Data, HistoryEntry, Id, Op, Result } from '../protocol/public/types.ts'
import { isKeyValue, type Program } from './resolved-definition.ts'
import { withOptionDefaults } from './settings.ts'

/** Each incarnation (start) of a client gets its own range of this many operation sequence numbers. */
export const SEQS_PER_INCARNATION = 1_000_000_000

/** Formats an operation's id: `c1.4` is the fourth operation of c1, and `c1.4.2` the fourth of its second incarnation. */
function opId(client: Id, seq: number): string {
  const earlier = Math.floor(seq / SEQS_PER_INCARNATION)
  return `${client}.${seq % SEQS_PER_INCARNATION}${earlier === 0 ? '' : `.${earlier + 1}`}`
}

/** Converts a lab operation to the `Op` that a handler gets. For a user-defined operation, `value` holds the arguments as JSON. */
export function toOp({ f, key, value, via }: Omit<Operation, 'id' | 'timeoutUs'>, client: Id, seq: number, program: Program): Op {
  const base = { id: opId(client, seq), client, seq, f, key, ...(via !== undefined && { via }) }
  if (typeof value === 'object' && value !== null) return Object.assign(base, { expected: value[0], value: value[1], args: {} })
  if (isKeyValue(program, f)) return Object.assign(base, { value, args: {} })
  return Object.assign(base, { value: null, args: withOptionDefaults(program.operations[f], JSON.parse(value ?? '{}')) })
}

export function toOperationResult({ id, f }: Operation, result: Result, program: Pick<Program, 'operations'>): OperationResult {
  if (!result.ok) {
    const { ok: _, isUnknown, ...failure } = result
    return { id, outcome: isUnknown ? 'info' : 'fail', attempts: 1, ...failure }
  }
  const { value, note, facts } = result
  // The history records `facts`, and the prompt prints `note`.
  const success = {
    id,
    outcome: 'ok',
    attempts: 1,
    ...(note !== undefined && { note, facts: { note } }),
    ...(facts && { details: facts }),
  } as const
  if (!isKeyValue(program, f)) return { ...success, value: value === null ? null : JSON.stringify(value) }
  if (f === 'put' || f === 'del' || f === 'cas') return success
  return { ...success, value: value === null || typeof value === 'string' ? value : JSON.stringify(value) }
}

/** Returns an operation as a protocol's rules see it. `result` is null if it got no answer. */
export function toHistoryEntry(op: Op, result: Result | null, start: number, end: number): HistoryEntry {
  const { id: _id, seq: _seq, via: _via, ...request } = op
  const unknown = { outcome: 'unknown', result: null, start, end: Number.POSITIVE_INFINITY } as const
  if (result === null) return { ...request, ...unknown }
  if (!result.ok && result.isUnknown) return { ...request, ...unknown, code: result.code, abandonedAt: end }
  if (!result.ok) return { ...request, outcome: 'fail', result: null, code: result.code, start, end }
  const { value, note, facts } = result
  return { ...request, outcome: 'ok', result: value, ...(note !== undefined && { note }), ...(facts && { facts }), start, end }
}

/** Converts a recorded result back to the protocol's value: null for `put`, `del` and `cas`, and parsed JSON for an operation of its own. */
export function toResultValue(f: string, recorded: unknown, program: Program): Data {
  if (typeof recorded !== 'string') return null
  if (!isKeyValue(program, f)) return JSON.parse(recorded)
  return f === 'put' || f === 'del' || f === 'cas' ? null : recorded
}
