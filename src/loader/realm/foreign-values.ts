/** Lets code in a realm treat values from Splitbrain's context as its own. Each context has its own `Object`, `Array` and so on. */
import { types } from 'node:util'
import { setOwn } from '../../user-protocol/plain-data.ts'

export type Global = typeof globalThis

/** The classes whose instances Node's modules and `me` hand to a realm. */
const CROSSING_CLASSES = ['Object', 'Function', 'Array', 'ArrayBuffer', 'DataView', 'Error', 'TypeError', 'RangeError'] as const
const TYPED_ARRAYS = Object.getOwnPropertyNames(globalThis).filter((name) => /^(?:Big)?(?:Int|Uint|Float)\d+(?:Clamped)?Array$/.test(name))
const isInstance = Function.prototype[Symbol.hasInstance]

/** Makes `instanceof` in the realm accept the values of both contexts. */
export function acceptForeignInstances(global: Global): void {
  // Buffer extends the outer Uint8Array and TextEncoder returns it. Libraries compare constructors, so there must be only one.
  // The other typed arrays have the same base class.
  for (const name of TYPED_ARRAYS) Reflect.set(global, name, Reflect.get(globalThis, name))
  for (const name of CROSSING_CLASSES) {
    const inner = global[name]
    const outer = globalThis[name]
    Object.defineProperty(inner, Symbol.hasInstance, {
      configurable: true,
      value(this: unknown, value: unknown): boolean {
        // Subclasses inherit this method, and must not accept every outer instance of their base class.
        return isInstance.call(this, value) || (this === inner && value instanceof outer)
      },
    })
  }
}

interface CopyRules {
  /** Whether an object is copied, or stays as it is. Default: all are copied. */
  copies?(value: object): boolean
  /** Copies a function, a symbol, or an object of another built-in class, such as a Date. */
  other(value: unknown): unknown
}

/** Returns a deep copy of plain data that is made of the realm's objects and arrays. A Buffer stays a Buffer. */
export function cloneInto<T>(global: Global, data: T): T {
  return copyInto(global, data, { other: (value) => (types.isUint8Array(value) ? Uint8Array.prototype.slice.call(value) : value) })
}

/** Copies objects, arrays, Maps and Sets into the realm, also through proxies. */
export function copyInto<T>(global: Global, original: T, rules: CopyRules): T {
  const copies = new Map<unknown, unknown>()
  const remember = <C>(value: unknown, copy: C): C => {
    copies.set(value, copy)
    return copy
  }
  const clone = (value: unknown): unknown => {
    if (typeof value === 'symbol') return rules.other(value)
    if (Object(value) !== value || rules.copies?.(value as object) === false) return value
    if (copies.has(value)) return copies.get(value)
    const kind = Object.prototype.toString.call(value).slice('[object '.length, -1)
    if (kind === 'Object' || kind === 'Array') {
      const copy = remember(value, Array.isArray(value) ? new global.Array(value.length) : new global.Object())
      for (const [key, member] of Object.entries(value as object)) setOwn(copy as Record<string, unknown>, key, clone(member))
      return copy
    }
    if (types.isMap(value)) {
      const copy = remember(value, new global.Map())
      for (const [key, member] of value) copy.set(clone(key), clone(member))
      return copy
    }
    if (types.isSet(value)) {
      const copy = remember(value, new global.Set())
      for (const member of value) copy.add(clone(member))
      return copy
    }
    return remember(value, rules.other(value))
  }
  return clone(original) as T
}

/** Returns a view of the same bytes. */
export function bufferOf(source: ArrayBuffer | ArrayBufferView): Buffer {
  return ArrayBuffer.isView(source) ? Buffer.from(source.buffer, source.byteOffset, source.byteLength) : Buffer.from(source)
}
