/** Lets code in a realm treat values from Splitbrain's context as its own. Each context has its own `Object`, `Array` and so on. */
import { types } from 'node:util'
import { setOwn } from '../../plain-data.ts'

export type Global = typeof globalThis

/** The classes whose instances Node's modules and `me` hand to a realm. Functions stay distinct, for the event loop. */
const CROSSING_CLASSES = ['Object', 'Array', 'ArrayBuffer', 'DataView', 'Error', 'TypeError', 'RangeError'] as const
const isInstance = Function.prototype[Symbol.hasInstance]

/** Makes `instanceof` in the realm accept the values of both contexts. */
export function acceptForeignInstances(global: Global): void {
  // Buffer extends the outer Uint8Array and TextEncoder returns it. Libraries compare constructors, so there must be only one.
  global.Uint8Array = Uint8Array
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

/** `structuredClone` with a result that belongs to the realm. It also copies `me.disk`, whose proxies the real one refuses. */
export function cloneInto<T>(global: Global, original: T): T {
  const copies = new Map<unknown, unknown>()
  const remember = <C>(value: unknown, copy: C): C => {
    copies.set(value, copy)
    return copy
  }
  const clone = (value: unknown): unknown => {
    if (Object(value) !== value) return value
    if (copies.has(value)) return copies.get(value)
    if (types.isUint8Array(value)) return remember(value, Uint8Array.prototype.slice.call(value))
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
    const copy = remember(value, structuredClone(value as object))
    return Object.setPrototypeOf(copy, (Reflect.get(global, copy.constructor.name) ?? copy.constructor).prototype)
  }
  return clone(original) as T
}

/** Returns a view of the same bytes. */
export function bufferOf(source: ArrayBuffer | ArrayBufferView): Buffer {
  return ArrayBuffer.isView(source) ? Buffer.from(source.buffer, source.byteOffset, source.byteLength) : Buffer.from(source)
}
