/**
 * Notices and undoes changes to JavaScript's built-in objects, such as `JSON.count = 1`. All instances of a protocol share these objects,
 * because a realm for each would make the state fail `instanceof Array`.
 */

const GLOBAL_NAMES: readonly string[] = `Object Function Array String Number Boolean Symbol BigInt Math JSON Reflect Date RegExp Error
  TypeError RangeError Map Set WeakMap WeakSet WeakRef Promise Proxy ArrayBuffer DataView Uint8Array Buffer Intl Atomics parseInt
  parseFloat isNaN isFinite`.split(/\s+/)

interface Watched {
  readonly name: string
  readonly owner: Record<PropertyKey, unknown>
  readonly descriptors: ReadonlyMap<PropertyKey, PropertyDescriptor>
  /** The data properties, in two arrays for a fast comparison. Accessors are left out: Node replaces some at their first use. */
  readonly keys: readonly PropertyKey[]
  readonly values: readonly unknown[]
}

export interface BuiltInChange {
  /** Such as `Array.prototype.last`. */
  readonly name: string
  readonly value: unknown
  undo(): void
}

/** The watched objects, each with its name. */
const owners = new Map<object, string>([
  [globalThis, 'globalThis'],
  [process.env, 'process.env'],
])
let latest: BuiltInSnapshot | undefined
for (const name of GLOBAL_NAMES) watchBuiltIn(name, Reflect.get(globalThis, name))

/** Watches a shared object too, with its prototype, and those of its methods that are among the `names` in a protocol's code. */
export function watchBuiltIn(name: string, owner: unknown, names: ReadonlySet<string> = new Set()): void {
  if (Object(owner) !== owner) return
  if (!owners.has(owner as object)) {
    owners.set(owner as object, name)
    latest = undefined
  }
  for (const key of ['prototype', ...names]) {
    const member: unknown = Object.getOwnPropertyDescriptor(owner, key)?.value
    if (key === 'prototype') watchBuiltIn(`${name}.${key}`, member, names)
    else if (typeof member === 'function') watchBuiltIn(`${name}.${key}`, member)
  }
}

export function isWatchedBuiltIn(value: unknown): boolean {
  return owners.has(value as object)
}

export class BuiltInSnapshot {
  readonly #watched: readonly Watched[] = [...owners].map(([owner, name]) => {
    const descriptors = new Map(keysOf(owner).map((key) => [key, Reflect.getOwnPropertyDescriptor(owner, key) ?? {}]))
    const data = [...descriptors].filter(([, descriptor]) => 'value' in descriptor)
    return { name, owner: owner as Watched['owner'], descriptors, keys: data.map(([key]) => key), values: data.map(([, one]) => one.value) }
  })

  /** Returns a snapshot of the present. Comparing costs less than copying, so the last snapshot is reused if nothing has changed. */
  static take(): BuiltInSnapshot {
    if (latest === undefined || latest.changes().length > 0) latest = new BuiltInSnapshot()
    return latest
  }

  changes(): BuiltInChange[] {
    const changes: BuiltInChange[] = []
    for (const { name, owner, descriptors, keys, values } of this.#watched) {
      const present = keysOf(owner)
      const changed = present.length === descriptors.size ? [] : present.filter((key) => !descriptors.has(key))
      for (let at = 0; at < keys.length; at++) if (!Object.is(owner[keys[at] as PropertyKey], values[at])) changed.push(keys[at] as string)
      for (const key of changed) {
        const before = descriptors.get(key)
        const undo = (): void =>
          void (before === undefined ? Reflect.deleteProperty(owner, key) : Reflect.defineProperty(owner, key, before))
        changes.push({ name: `${name}.${String(key)}`, value: Reflect.getOwnPropertyDescriptor(owner, key)?.value, undo })
      }
    }
    return changes
  }

  /** Undoes all changes since the snapshot, and returns the name of the first, or null. */
  restore(): string | null {
    const changes = this.changes()
    for (const { undo } of changes) undo()
    return changes[0]?.name ?? null
  }
}

/** Leaves out the symbols of `globalThis`, which Node adds when it loads parts of itself. */
function keysOf(owner: object): PropertyKey[] {
  return owner === globalThis ? Object.getOwnPropertyNames(owner) : Reflect.ownKeys(owner)
}
