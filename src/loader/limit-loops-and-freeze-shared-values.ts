/** Prepares a loaded protocol for running: limits the loop iterations of its functions, and freezes the values that were made while it loaded. */
import { types } from 'node:util'
import type { Definition, Role } from '../protocol/public/types.ts'
import { isPlainObject } from '../user-protocol/plain-data.ts'
import { KEEP_STATE_INSIDE, ProtocolMistake } from '../user-protocol/protocol-errors.ts'
import { type Guard, MAX_ITERATIONS } from './loop-and-sharing-guard.ts'

/**
 * Replaces each function in the definition with one that has a limit on loop iterations. Returns a map from each replacement to its
 * original. The definition is changed in place, because rules compare roles by identity.
 */
export function guardFunctions(definition: Definition, guard: Guard): WeakMap<object, object> {
  const originals = new WeakMap<object, object>()
  const seen = new Set<unknown>()
  const scenarios: readonly unknown[] = Object.values(definition.scenarios ?? {})
  const visit = (owner: unknown, maxIterations: number): void => {
    if (typeof owner !== 'object' || owner === null || seen.has(owner)) return
    seen.add(owner)
    if ((owner as Role).kind === 'role') {
      visit((owner as Role).handlers, MAX_ITERATIONS.handler)
      return
    }
    for (const [key, value] of Object.entries(owner)) {
      if (typeof value !== 'function') {
        visit(value, owner === definition && (key === 'history' || key === 'guarantees') ? MAX_ITERATIONS.history : maxIterations)
        continue
      }
      // A directed scenario runs the whole cluster, so each handler that it causes needs a budget of its own.
      const sharesBudget = !scenarios.includes(owner)
      // The lab waits while a picture is drawn, and its clients could time out meanwhile.
      const budget = owner === definition && key === 'picture' ? MAX_ITERATIONS.handler : maxIterations
      // Use a proxy instead of a wrapper function, so that the function's name, arity and async flag stay visible.
      const guarded = new Proxy(value, { apply: (target, self, args) => guard.call(target, self, args, budget, sharesBudget) })
      originals.set(guarded, value)
      // This assignment has no effect if the user froze the object. Its functions then get no fresh iteration limit, and use what the
      // previous call left.
      Reflect.set(owner, key, guarded)
    }
  }
  visit(definition, MAX_ITERATIONS.rule)
  return originals
}

export interface SharedValues {
  readonly roots: readonly unknown[]
  /** The values that packages export. */
  readonly foreign: ReadonlySet<unknown>
  /** The original of each function that `guardFunctions` replaced. */
  readonly originals: WeakMap<object, object>
  isUserFunction(value: object): boolean
  /** Whether a function that the user did not write is known to keep no state, such as `applyOp` or `Math.max`. */
  isStateless(value: object): boolean
}

/**
 * Deep-freezes the user's data that is reachable from `roots`. Values from imported packages and instances of their classes are skipped,
 * since they may hold caches. Returns the kind of the first value that can still change, such as `a Uint8Array`, or null if there is none.
 */
export function freezeShared({ roots, foreign, originals, isUserFunction, isStateless }: SharedValues, guard: Guard): string | null {
  // The work list of values to freeze: iterating a Set also visits entries added during the loop.
  const values = new Set<object>()
  const add = (value: unknown): void => void (isObject(value) && values.add(originals.get(value) ?? value))
  const mutable: object[] = []
  roots.forEach(add)
  for (const value of values) {
    if (foreign.has(value)) continue
    const prototype = Object.getPrototypeOf(value)
    if (types.isMap(value) || types.isSet(value)) {
      for (const entry of value.entries()) entry.forEach(add)
      if (!refuseCalls(value, COLLECTION_CHANGES)) mutable.push(value)
    } else if (types.isWeakMap(value) || types.isWeakSet(value)) {
      refuseCalls(value, COLLECTION_CHANGES)
      mutable.push(value)
    } else if (typeof value === 'function') {
      if (!isUserFunction(value)) {
        if (!isStateless(value)) mutable.push(value)
        continue
      }
    } else if (!Array.isArray(value) && !isPlainObject(value) && !isUserFunction(prototype.constructor)) {
      if (Object.prototype.isPrototypeOf.call(ITERATOR_PROTOTYPE, value)) refuseCalls(value, ['next', 'return', 'throw'])
      // Only a regular expression with the flag g or y keeps a position between calls.
      if (types.isRegExp(value) && !value.global && !value.sticky) Object.freeze(value)
      else mutable.push(value)
      continue
    }
    for (const key of Reflect.ownKeys(value)) {
      const { value: member, enumerable } = Object.getOwnPropertyDescriptor(value, key) ?? {}
      if (enumerable && typeof key === 'string') add(member)
      else if (isObject(member) && member !== refuseChange && key !== 'prototype') mutable.push(member)
    }
    for (const read of guard.privateFields) read(value).forEach(add)
    guard.frozen.add(Object.freeze(value))
  }
  return mutable[0] === undefined ? null : `a ${kindOf(mutable[0])}`
}

const COLLECTION_CHANGES: readonly string[] = ['set', 'add', 'delete', 'clear']
const ITERATOR_PROTOTYPE: object = Object.getPrototypeOf(Object.getPrototypeOf([].values()))

function isObject(value: unknown): value is object {
  return typeof value === 'function' || (typeof value === 'object' && value !== null)
}

function kindOf(value: object): string {
  return Object.prototype.toString.call(value).slice('[object '.length, -1)
}

/** Makes these methods of one object throw. Returns false if that is impossible, because the user has frozen the object. */
function refuseCalls(owner: object, methods: readonly string[]): boolean {
  return methods.every((method) => !(method in owner) || Reflect.defineProperty(owner, method, { value: refuseChange }))
}

function refuseChange(this: object): never {
  throw new ProtocolMistake(`this code changes a ${kindOf(this)} outside the node. ${KEEP_STATE_INSIDE}`)
}
