/** Helpers that build a realm's globals and modules from Node's. A realm is opened at each start of a node, so most members are lazy. */
import type { Global } from './foreign-values.ts'

function accessor(target: object, key: string, get: () => unknown): void {
  Object.defineProperty(target, key, {
    configurable: true,
    enumerable: true,
    get,
    set(this: object, value: unknown) {
      Object.defineProperty(this, key, { value, writable: true, configurable: true, enumerable: true })
    },
  })
}

/** Gives `target` a member of `source` without reading it, since Node loads many at their first use. Assignments change only `target`. */
export function forward(target: object, source: object, key: string): void {
  accessor(target, key, () => Reflect.get(source, key))
}

/** Gives `target` a member that is made when it is first read. */
export function lazily(target: object, key: string, make: () => unknown): void {
  accessor(target, key, once(make))
}

/** Returns an object with these members of `source()`, which is called only when one is read. */
export function lazyMembers(names: readonly string[], source: () => object): object {
  const members = {}
  for (const name of names) lazily(members, name, () => Reflect.get(source(), name))
  return members
}

/** Like `Object.assign`, but lazy members stay lazy. */
export function mixIn<T extends object>(target: T, ...sources: readonly (object | undefined)[]): T {
  for (const source of sources) Object.defineProperties(target, Object.getOwnPropertyDescriptors(source ?? {}))
  return target
}

export function once<T>(make: () => T): () => T {
  let made: { readonly value: T } | undefined
  return () => {
    made ??= { value: make() }
    return made.value
  }
}

export interface Constructor {
  new (...args: never[]): object
  readonly prototype: object
}

/** Returns a subclass for one realm. It is a plain function, since older code calls `Base.call(this)` or leaves out `new`. */
export function subclass(Base: Constructor, methods: object, checkArguments?: (...args: never[]) => void): Constructor {
  function Local(this: unknown, ...args: never[]): unknown {
    checkArguments?.(...args)
    if (new.target === undefined && this instanceof Base) return Reflect.apply(Base, this, args)
    return Reflect.construct(Base, args, new.target ?? Local)
  }
  function hasInstance(this: Constructor, value: unknown): boolean {
    return this === (Local as unknown) ? value instanceof Base : Function.prototype[Symbol.hasInstance].call(this, value)
  }
  Object.setPrototypeOf(Local, Base)
  Object.setPrototypeOf(Object.assign(Local.prototype, methods), Base.prototype)
  return Object.defineProperties(Local, { name: { value: Base.name }, [Symbol.hasInstance]: { value: hasInstance } }) as never
}

/** Returns the callback form of a synchronous function. As in Node, a wrong argument throws at once. */
export function withCallback({ global }: { readonly global: Global }, work: CallableFunction): (...args: unknown[]) => void {
  return (...args) => {
    const callback = args.pop()
    if (typeof callback !== 'function')
      throw Object.assign(new TypeError('The "callback" argument must be of type function'), { code: 'ERR_INVALID_ARG_TYPE' })
    let outcome: unknown[]
    try {
      outcome = [null, work(...args)]
    } catch (error) {
      if (isArgumentError(error)) throw error
      outcome = [error]
    }
    global.setImmediate(() => callback(...outcome))
  }
}

const isArgumentError = (error: unknown): boolean =>
  /^ERR_(?:INVALID_ARG|OUT_OF_RANGE|CRYPTO_INVALID)/.test(String(Reflect.get(Object(error), 'code')))
