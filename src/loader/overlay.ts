/** Replaces some members of a shared object, such as `process`, without changing the object. */
import { outsideVariable } from '../user-protocol/protocol-errors.ts'

/** Returns a view of `real` in which `members` take the place of its own. An assignment changes `members` if that is allowed at all. */
export function overlay(name: string, real: () => object, members: Record<PropertyKey, unknown>, isWritable = false): object {
  const get = (_: object, key: PropertyKey): unknown => (Object.hasOwn(members, key) ? members[key] : Reflect.get(real(), key))
  const set = (_: object, key: PropertyKey, value: unknown): boolean => {
    if (!isWritable) throw outsideVariable(`${name}.${String(key)}`)
    return Reflect.set(members, key, value)
  }
  // The target is no plain object, so that `freezeShared` leaves the view alone.
  return new Proxy(Object.create(overlay.prototype), {
    get,
    set,
    has: (_, key) => Object.hasOwn(members, key) || key in real(),
    defineProperty: (target, key, descriptor) => set(target, key, descriptor.value) && Reflect.defineProperty(target, key, descriptor),
    // Bundled packages copy the members of a module that they import.
    ownKeys: (target) => [...new Set([...Reflect.ownKeys(real()), ...Reflect.ownKeys(target)])],
    getOwnPropertyDescriptor(target, key) {
      const found = Reflect.getOwnPropertyDescriptor(real(), key)
      const shown = found && { get: () => get(target, key), enumerable: found.enumerable === true, configurable: true }
      return Reflect.getOwnPropertyDescriptor(target, key) ?? shown
    },
  })
}
