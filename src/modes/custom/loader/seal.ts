/** Prepares a loaded protocol for running: its functions get a budget, and the values that all nodes share become read-only. */
import type { Definition, Role } from '../../../protocol/public/types.ts'
import { ProtocolMistake } from '../mistake.ts'
import { type Guard, KEEP_STATE_INSIDE, MAX_ITERATIONS } from './guard.ts'

/** Replaces the definition's functions in place, because rules identify a role by its object. Returns each replacement's original. */
export function guardFunctions(definition: Definition, guard: Guard): WeakMap<object, object> {
  const originals = new WeakMap<object, object>()
  const seen = new Set<unknown>()
  const visit = (owner: unknown, maxIterations: number): void => {
    if (typeof owner !== 'object' || owner === null || seen.has(owner)) return
    seen.add(owner)
    if ((owner as Role).kind === 'role') {
      visit((owner as Role).handlers, MAX_ITERATIONS.handler)
      return
    }
    for (const [key, value] of Object.entries(owner)) {
      if (typeof value !== 'function') {
        visit(value, owner === definition && key === 'history' ? MAX_ITERATIONS.history : maxIterations)
        continue
      }
      // Unlike a wrapper, a proxy keeps the function's name and arity, and shows whether it is async.
      const guarded = new Proxy(value, { apply: (target, self, args) => guard.call(target, self, args, maxIterations) })
      originals.set(guarded, value)
      // The user may have frozen the object. Its functions then get the budget of the last call.
      Reflect.set(owner, key, guarded)
    }
  }
  visit(definition, MAX_ITERATIONS.rule)
  return originals
}

/** Freezes the user's data that `roots` lead to. `foreign` values and instances of a package's classes may cache, so they stay as they are. */
export function freezeShared(roots: readonly unknown[], foreign: ReadonlySet<unknown>, isUserFunction: (value: object) => boolean): void {
  // A set's iterator also visits the values that are added on the way.
  const values = new Set(roots.filter(isObject))
  const add = (value: unknown): void => void (isObject(value) && values.add(value))
  for (const value of values) {
    if (foreign.has(value)) continue
    if (value instanceof Map || value instanceof Set || value instanceof WeakMap || value instanceof WeakSet) {
      if (value instanceof Map || value instanceof Set) for (const entry of value.entries()) entry.forEach(add)
      for (const method of ['set', 'add', 'delete', 'clear'])
        if (method in value) Reflect.defineProperty(value, method, { value: refuseChange })
    } else if (typeof value === 'function') {
      if (!isUserFunction(value)) continue
    } else if (!Array.isArray(value)) {
      const prototype = Object.getPrototypeOf(value)
      if (prototype !== null && prototype !== Object.prototype && !isUserFunction(prototype.constructor)) continue
    }
    for (const key of Object.keys(value)) add(Object.getOwnPropertyDescriptor(value, key)?.value)
    Object.freeze(value)
  }
}

function isObject(value: unknown): value is object {
  return typeof value === 'function' || (typeof value === 'object' && value !== null)
}

function refuseChange(this: object): never {
  throw new ProtocolMistake(`this changes a ${this.constructor.name} outside the node. ${KEEP_STATE_INSIDE}, as an object or an array`)
}
