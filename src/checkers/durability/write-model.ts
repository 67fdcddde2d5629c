/** What a correct key may do for `nothing-lost`, one operation at a time. Its writes answer nothing, so its last read is the only observation. */
import type { SequentialModel } from '../execution/replay.ts'
import { applyUpdate } from '../linearizability/computed-values.ts'
import { isMutation, type KvOperation, type RegisterValue } from '../linearizability/register-model.ts'
import { type LastWrites, numberOf, valueWrittenBy } from './last-writes.ts'

/** A value that explains no read. Only an overwrite leads on from it. */
export const UNREADABLE = Symbol('unreadable')
export type KeyValue = RegisterValue | typeof UNREADABLE

/** A write, a copy of one, or the last read. */
export interface KeyEffect {
  readonly operation: KvOperation
}

export function writeModel(last: LastWrites): SequentialModel<KeyValue, KeyEffect> {
  return {
    initial: () => initialValueOf(last),
    step(value, { operation }) {
      // A write is always possible: what it answered, and what a `cas` expected, are not judged.
      if (isMutation(operation)) return [valueAfter(value, operation)]
      return isReadAs(value, last) ? [value] : []
    },
  }
}

/** A key begins absent. If an overwrite was acknowledged before the read, nothing from before the last writes may show. */
export function initialValueOf({ mayBeInitial }: LastWrites): KeyValue {
  return mayBeInitial ? null : UNREADABLE
}

export function valueAfter(value: KeyValue, write: KvOperation): KeyValue {
  const { step } = write
  // A `put`, `del` or `cas` replaces the value.
  if (step.kind !== 'change') return valueWrittenBy(write)
  // An `add`, `mul` or `append` builds on the value. Arithmetic on a text that is no number has no result.
  if (value === UNREADABLE) return UNREADABLE
  return applyUpdate({ ...step, result: undefined }, value) ?? UNREADABLE
}

/** The read returns the value. If the key has no `append`, values are compared as numbers: `01` is `1`. */
export function isReadAs(value: KeyValue, { value: read, hasAppend }: LastWrites): boolean {
  if (value === read) return true
  if (hasAppend || typeof value !== 'string' || read === null) return false
  const [held, shown] = [numberOf(value), numberOf(read)]
  return held !== null && shown !== null && held.eq(shown)
}
