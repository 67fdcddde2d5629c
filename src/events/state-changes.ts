/** Compares two states of a process. */

import { isOp } from '../user-protocol/step-text.ts'
import type { Json } from '../util/exact-json.ts'
import { childPath } from '../util/field-path.ts'
import { describeBytes, isBytes } from '../util/io/bytes.ts'
import type { StateChange } from './step-types.ts'

/** Returns a copy as JSON would store it. A byte array becomes a short description. */
export function toPlainData(value: unknown): Json {
  return JSON.parse(JSON.stringify(value ?? null, replace))
}

function replace(this: Record<string, unknown>, key: string, item: unknown): unknown {
  // `item` has been through a Buffer's `toJSON`.
  const original = this[key]
  return isBytes(original) ? describeBytes(original) : typeof item === 'bigint' ? String(item) : item
}

/** Returns the innermost values that differ. A client's operation counts as one value. */
export function stateChanges(before: Json | undefined, after: Json | undefined, path = ''): StateChange[] {
  if (before === after) return []
  if (!isNested(before) || !isNested(after) || Array.isArray(before) !== Array.isArray(after)) {
    if (typeof before === 'object' && JSON.stringify(before) === JSON.stringify(after)) return []
    return [{ path, ...(before !== undefined && { before }), ...(after !== undefined && { after }) }]
  }
  const own = (value: Record<string, Json>, name: string): Json | undefined => (Object.hasOwn(value, name) ? value[name] : undefined)
  const names = new Set([...Object.keys(before), ...Object.keys(after)])
  return [...names].flatMap((name) => stateChanges(own(before, name), own(after, name), childPath(path, name)))
}

export function grows({ before, after }: StateChange): boolean {
  return typeof before === 'number' && typeof after === 'number' && after > before
}

/** Whether the change only gives a number another value, as a count of ticks or of turns does. */
export function isCount({ before = 0, after }: StateChange): boolean {
  return typeof before === 'number' && typeof after === 'number'
}

function isNested(value: unknown): value is Record<string, Json> {
  return typeof value === 'object' && value !== null && !isOp(value)
}
