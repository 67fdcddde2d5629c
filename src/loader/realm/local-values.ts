/** Gives the values that Node's functions return to a realm, or compare for it, the realm's prototypes. */
import { types } from 'node:util'
import { copyInto, type Global } from './foreign-values.ts'

const BUILT_IN_CLASSES = `Object Array Map Set Date RegExp Boolean Number String BigInt ArrayBuffer SharedArrayBuffer DataView Int8Array
  Uint8ClampedArray Int16Array Uint16Array Int32Array Uint32Array Float32Array Float64Array BigInt64Array BigUint64Array Error TypeError
  RangeError SyntaxError ReferenceError EvalError URIError AggregateError`.split(/\s+/)
/** The name of the class of each of the host's prototypes. */
const HOST_PROTOTYPES = new Map<object | null, string>(BUILT_IN_CLASSES.map((name) => [Reflect.get(globalThis, name)?.prototype, name]))

/** The functions of these modules return new data at each call, so it can be changed in place. */
const DATA_MODULES = /^(?:path|url|util|os|querystring|v8|crypto)(?:\/(?:posix|win32))?$/

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null
const isForeign = (value: object): boolean => HOST_PROTOTYPES.has(Object.getPrototypeOf(value))
const isChangeable = (value: object): boolean => !types.isProxy(value) && Object.isExtensible(value)

/** Lists the objects with a prototype of the host among the roots and their members. It runs no getter. */
function foreignObjects(roots: readonly unknown[], enters: (value: object) => boolean = () => true): object[] {
  const seen = new Set<object>()
  const add = (value: unknown): void => void (isObject(value) && enters(value) && seen.add(value))
  roots.forEach(add)
  for (const value of seen) {
    if (ArrayBuffer.isView(value)) continue
    for (const key of Reflect.ownKeys(value)) add(Reflect.getOwnPropertyDescriptor(value, key)?.value)
    if (types.isSet(value)) Set.prototype.forEach.call(value, add)
    if (types.isMap(value)) for (const entry of Map.prototype.entries.call(value)) entry.forEach(add)
  }
  return [...seen].filter(isForeign)
}

/** Gives an object the realm's prototype of the same name, and returns the host's. */
function localise(global: Global, value: object): object {
  const prototype = Object.getPrototypeOf(value)
  Reflect.setPrototypeOf(value, Reflect.get(global, HOST_PROTOTYPES.get(prototype) ?? '')?.prototype ?? prototype)
  return prototype
}

/** Changes a value that one of Node's functions has just made. Instances of Node's classes stay as they are. */
function localResult<T>(global: Global, result: T): T {
  if (!isObject(result)) return result
  const isData = (value: object): boolean => isChangeable(value) && (isForeign(value) || Object.getPrototypeOf(value) === null)
  for (const value of foreignObjects([result], isData)) localise(global, value)
  return result
}

/** Returns a view of one of Node's modules whose functions return the realm's objects and arrays. `name` has no `node:`. */
export function withLocalResults<Module extends object>(global: Global, name: string, module: Module): Module {
  if (!DATA_MODULES.test(name)) return module
  const views = new Map<unknown, unknown>()
  const apply = (target: CallableFunction, self: unknown, args: unknown[]): unknown => {
    const result = Reflect.apply(target, self, args)
    return args.includes(result) ? result : localResult(global, result)
  }
  const get = (target: object, key: string | symbol, receiver: unknown): unknown => {
    const value = Reflect.get(target, key, receiver)
    const isPlatform = key === 'posix' || key === 'win32'
    // A class, whose name starts with a capital, keeps its identity.
    if (!isPlatform && (typeof value !== 'function' || !/^[a-z]/.test(String(key)) || !Object.hasOwn(target, key))) return value
    if (!views.has(value)) views.set(value, new Proxy(value, isPlatform ? { get } : { apply }))
    return views.get(value)
  }
  return new Proxy<Module>(module, { get })
}

/** `structuredClone` with a result that belongs to the realm. It also copies `me.disk`, whose proxies the real one refuses. */
export function structuredCloneIn(global: Global): typeof structuredClone {
  return (value, options) => {
    if (options?.transfer !== undefined) return localResult(global, structuredClone(value, options))
    return copyInto(global, value, { other: (member) => localResult(global, structuredClone(member)) })
  }
}

/**
 * Returns a version of a function such as `deepStrictEqual` for which the host's built-in classes are the realm's. Methods of Node's classes,
 * such as `emitter.eventNames()`, return the host's arrays. Those have the realm's prototypes while they are compared.
 */
export function comparingIn<Compare extends CallableFunction>(global: Global, compare: Compare): Compare {
  const isPlain = (value: object): boolean =>
    [Object.prototype, Array.prototype, global.Object.prototype, global.Array.prototype].includes(Object.getPrototypeOf(value)) &&
    Object.getOwnPropertySymbols(value).length === 0
  return new Proxy(compare, {
    apply(target, self, args) {
      const foreign = foreignObjects(args.slice(0, 2))
      // The state that a rule or a plain role sees cannot be changed, so a copy of it is compared.
      const compared = foreign.every(isChangeable) ? args : copyInto(global, args, { copies: isPlain, other: (value) => value })
      const changed = foreign.filter(isChangeable).map((value) => [value, localise(global, value)] as const)
      try {
        return Reflect.apply(target, self, compared)
      } finally {
        for (const [value, prototype] of changed) Reflect.setPrototypeOf(value, prototype)
      }
    },
  })
}
