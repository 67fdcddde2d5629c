/**
 * Keeps tags private to one instance of a protocol. A tag is a new property with a primitive value that a package defines on a built-in
 * object, such as a type id on `Function`. By default such a property cannot be deleted, so it would reach other processes and later seeds.
 */
import { isWatchedBuiltIn } from './built-in-snapshot.ts'

interface Tag {
  readonly owner: object
  readonly key: PropertyKey
  /** Undefined if the package has deleted the tag. */
  descriptor: PropertyDescriptor | undefined
}

const { defineProperty: tryDefineProperty } = Reflect
/** The constructors that packages may tag, besides the watched objects. */
const globalFunctions = new Set<unknown>()

/** The tags of the instance whose code is running. */
let active: Tag[] | null = null

/**
 * Makes this thread notice new tags. The real functions are replaced, since a stand-in for `Object` would fail `value.constructor ===
 * Object`. `standIns` are the globals that packages see in place of the real ones.
 */
export function interceptTags(standIns: readonly unknown[]): void {
  if (globalFunctions.size > 0) return
  const globals = Object.values(Object.getOwnPropertyDescriptors(globalThis)).map(({ value }) => value)
  for (const value of [...globals, ...standIns]) if (typeof value === 'function') globalFunctions.add(value)
  interceptTagsIn(globalThis)
}

/** Makes one context notice new tags. A realm needs this for the classes that it shares, such as `Uint8Array`. */
export function interceptTagsIn(global: typeof globalThis): void {
  const { defineProperty, defineProperties } = global.Object
  global.Object.defineProperty = (owner, key, descriptor) => defineProperty(owner, key, noteTag(owner, key, descriptor))
  global.Reflect.defineProperty = (owner, key, descriptor) => tryDefineProperty(owner, key, noteTag(owner, key, descriptor))
  global.Object.defineProperties = (owner, descriptors) => {
    if (!isShared(owner)) return defineProperties(owner, descriptors)
    for (const key of Reflect.ownKeys({ ...descriptors })) global.Object.defineProperty(owner, key, Reflect.get(descriptors, key))
    return owner
  }
}

function isShared(owner: unknown): boolean {
  return globalFunctions.has(owner) || isWatchedBuiltIn(owner)
}

/** Returns the descriptor to define. For a tag, that is one which allows deletion. */
function noteTag(target: unknown, key: PropertyKey, descriptor: PropertyDescriptor): PropertyDescriptor {
  if (active === null || !isShared(target)) return descriptor
  const owner = target as object
  const isPrimitive = 'value' in descriptor && Object(descriptor.value) !== descriptor.value
  if (!isPrimitive || Object.hasOwn(owner, key)) return descriptor
  active.push({ owner, key, descriptor })
  return { ...descriptor, configurable: true }
}

function activate(tags: Tag[] | null): void {
  for (const tag of active ?? []) {
    tag.descriptor = Reflect.getOwnPropertyDescriptor(tag.owner, tag.key)
    Reflect.deleteProperty(tag.owner, tag.key)
  }
  active = tags
  for (const { owner, key, descriptor } of tags ?? []) if (descriptor !== undefined) tryDefineProperty(owner, key, descriptor)
}

export class BuiltInTags {
  readonly #tags: Tag[] = []

  /** Runs code of this instance. Its tags exist only during the call. */
  during<T>(call: () => T): T {
    const outer = active
    activate(this.#tags)
    try {
      return call()
    } finally {
      activate(outer)
    }
  }
}
