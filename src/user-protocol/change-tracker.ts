/**
 * Records the changes that a handler of a user's protocol makes to its state, a tree of plain data. The cost depends on the size of the
 * change, not of the state. The handler sees the tree through proxies. An assignment only marks the property, since the handler may still
 * change the assigned object; `settle` stores a copy when the handler ends. Between handlers the state therefore shares no objects with
 * other state or with messages, just as if it had been recovered from disk.
 */

import { isBytes } from '../util/io/bytes.ts'
import { perComputer } from '../util/per-computer.ts'
import { copyPlain, isScalar, type Path, setOwn } from './plain-data.ts'
import { ProtocolMistake } from './protocol-errors.ts'
import type { Containers } from './realm.ts'
import { WatchedBytes } from './watched-bytes.ts'

type Key = string | number
type Container = Record<Key, unknown>

/**
 * One change to the state, with the path of the object or array that it affects. A splice inserts only empty slots, which later `set`
 * changes fill.
 */
export type Change =
  | readonly ['set', Path, key: Key, value: unknown]
  | readonly ['delete', Path, key: Key]
  | readonly ['splice', Path, start: number, removed: number, inserted: number]

const OWN_CONTAINERS: Containers = { Object, Array }

/** The most elements by which one assignment may extend an array. */
const MAX_NEW_SLOTS = 1_000_000

/** The key of the `table[key]` that a user's file is evaluating. It holds until the next read of the state. */
const evaluating = perComputer<{ tableKey: unknown }>(() => ({ tableKey: undefined }))

/**
 * Called by a user's file with the key of each `table[key]`, and returns it. Such a key is data, so it must not find the inherited
 * `constructor` or `__proto__`, while `state.constructor` and a package's code must.
 */
export function noteTableKey<T>(key: T): T {
  if (typeof key === 'string') evaluating.tableKey = key
  return key
}

export function applyChange(root: object, change: Change): void {
  const target = change[1].reduce((container, key) => container[key] as Container, root as Container)
  if (change[0] === 'set') setOwn(target, change[2], change[3])
  else if (change[0] === 'delete') delete target[change[2]]
  else resize(target as unknown as unknown[], change[2], change[3], change[4])
}

/** Like `splice`, but inserts `inserted` undefined elements. It takes a count because there may be too many to pass as arguments. */
function resize(array: unknown[], start: number, removed: number, inserted: number): void {
  if (inserted === 0) {
    array.splice(start, removed)
    return
  }
  const tail = array.slice(start + removed)
  array.length = start
  for (let i = 0; i < inserted; i++) array.push(undefined)
  for (const item of tail) array.push(item)
}

/** The record of changes, shared by all proxies of one state tree. */
interface Journal {
  readonly branches: WeakMap<object, Branch>
  readonly touched: Set<Branch>
  readonly bytes: WatchedBytes
  /** The deletions and splices, in order. `settle` appends the assignments when the handler ends, using each object's final path. */
  changes: Change[]
  isOpen: boolean
  readonly notesTableKeys: boolean
  readonly reader: Reader | null
}

/** Code that reads the state from another context. */
interface Reader {
  readonly global: Containers | undefined
}

interface TrackerOptions {
  /** Unless the code calls `noteTableKey`, any key may be data, and objects hide their inherited members. */
  readonly notesTableKeys?: boolean
  /** See `WatchedBytes`. */
  readonly keepsReferences?: boolean
  /** The proxies have the prototypes of this reader's context, so that they equal its literals. */
  readonly reader?: Reader | null
}

export class ChangeTracker<T extends object> {
  /** The proxy of the state that a handler gets, which records its changes. */
  readonly view: T
  readonly #journal: Journal

  constructor(root: T, { notesTableKeys = false, keepsReferences = false, reader = null }: TrackerOptions = {}) {
    const bytes = new WatchedBytes(keepsReferences)
    this.#journal = { branches: new WeakMap(), touched: new Set(), bytes, changes: [], isOpen: false, notesTableKeys, reader }
    this.view = new Branch(this.#journal, root as Container, null, '').proxy as T
  }

  /** Starts recording a handler's changes. The state may be changed from now until `settle` is called. */
  open(): void {
    this.#journal.isOpen = true
  }

  /**
   * Returns the changes made since `open`. Their values are not copies, but part of the state tree. Throws ProtocolMistake for data that is
   * not plain.
   */
  settle(): readonly Change[] {
    const journal = this.#journal
    const { changes, touched, bytes } = journal
    journal.isOpen = false
    if (touched.size === 0 && bytes.isEmpty) return changes
    for (const branch of touched) branch.copyAssigned(changes)
    for (const branch of touched) branch.assigned.clear()
    touched.clear()
    journal.changes = []
    return bytes.isEmpty ? changes : [...changes, ...bytes.takeWrites()]
  }
}

/** The proxy traps for one object or array that was already in the state when the protocol's handler began. */
class Branch implements ProxyHandler<Container> {
  readonly proxy: Container
  /**
   * The keys that the running handler has assigned. Until `settle` copies them, their values are new objects or proxies of existing ones.
   */
  assigned = new Set<Key>()
  /** The trap for `key in table`, which finds only own keys. An array has none, since a trap would slow down `map` and `filter`. */
  readonly has: (raw: Container, name: string | symbol) => boolean
  readonly #journal: Journal
  readonly #raw: Container
  readonly #array: unknown[] | null
  readonly #parent: Branch | null
  #key: Key

  constructor(journal: Journal, raw: Container, parent: Branch | null, key: Key) {
    this.#journal = journal
    this.#raw = raw
    this.#array = Array.isArray(raw) ? raw : null
    this.has = (this.#array === null ? Object.hasOwn : undefined) as Branch['has']
    this.#parent = parent
    this.#key = key
    if (journal.reader !== null) Object.assign(this, Branch.#FOREIGN_TRAPS)
    this.proxy = new Proxy<Container>(raw, this)
    journal.branches.set(raw, this)
  }

  /** These traps would slow down plain roles, so a branch has them only for a reader in another context. */
  static readonly #FOREIGN_TRAPS = {
    getPrototypeOf(this: Branch): object {
      return this.#prototype()
    },
    // Node's deep comparison reads the values in descriptors.
    getOwnPropertyDescriptor(this: Branch, raw: Container, name: string | symbol): PropertyDescriptor | undefined {
      const descriptor = Reflect.getOwnPropertyDescriptor(raw, name)
      if (typeof descriptor?.value === 'object' && !isBytes(descriptor.value)) descriptor.value = this.get(raw, name)
      return descriptor
    },
  }

  #prototype(): object {
    const global = this.#journal.reader?.global ?? OWN_CONTAINERS
    return this.#array === null ? global.Object.prototype : global.Array.prototype
  }

  get(raw: Container, name: Key | symbol): unknown {
    if (name === IS_TRACKED) return IS_TRACKED
    const value =
      this.#journal.reader === null || Object.hasOwn(raw, name) ? raw[name as Key] : Reflect.get(this.#prototype(), name, this.proxy)
    const noted = evaluating.tableKey
    evaluating.tableKey = undefined
    // The proxy may hide the inherited `toString`, so provide the conversion that a template string needs.
    if (name === Symbol.toPrimitive && this.#array === null) return () => String(raw)
    if (isScalar(value) || value === undefined) return value
    if (!Object.hasOwn(raw, name)) return this.#inherited(name, value, name === noted)
    const key = this.#array === null ? (name as Key) : Number(name)
    if (this.assigned.has(key)) return value
    return this.#journal.branches.get(value as object)?.proxy ?? this.#track(value, key)
  }

  /** Returns what a handler sees of a child that has no proxy yet. */
  #track(child: unknown, key: Key): unknown {
    if (!isBytes(child)) return new Branch(this.#journal, child as Container, this, key).proxy
    this.#journal.bytes.watch(child, () => {
      const path = this.#path()
      const currentKey = this.#find(child, key)
      return path === null || currentKey === null ? null : [path, currentKey]
    })
    return child
  }

  /** Returns the key of a child, which a splice may have moved, or null if it is gone. */
  #find(child: unknown, lastKey: Key): Key | null {
    if (this.#raw[lastKey] === child) return lastKey
    const index = this.#array?.indexOf(child) ?? -1
    return index < 0 ? null : index
  }

  set(raw: Container, name: Key | symbol, value: unknown): boolean {
    const array = this.#array
    if (array !== null && name === 'length') {
      this.#setLength(array, value)
      return true
    }
    const key = this.#keyOf(name)
    if (Object.hasOwn(raw, key) && this.get(raw, key) === value) return true
    this.#touch()
    this.#check(key, value)
    if (array !== null && (key as number) >= array.length) this.#setLength(array, (key as number) + 1)
    setOwn(raw, key, value)
    this.assigned.add(key)
    return true
  }

  defineProperty(raw: Container, name: Key | symbol, descriptor: PropertyDescriptor): boolean {
    if (!('value' in descriptor))
      throw new ProtocolMistake(
        `${this.#nameOf(String(name))} is defined with a getter, a setter or no value, so it cannot be stored. Use an ordinary assignment instead`,
      )
    return this.set(raw, name, descriptor.value)
  }

  deleteProperty(raw: Container, name: Key | symbol): boolean {
    if (!Object.hasOwn(raw, name)) return true
    if (this.#array !== null) return this.set(raw, name, undefined)
    const key = this.#keyOf(name)
    this.#touch()
    delete raw[key]
    this.assigned.delete(key)
    const path = this.#path()
    if (path !== null) this.#journal.changes.push(['delete', path, key])
    return true
  }

  preventExtensions(): boolean {
    throw new ProtocolMistake('me.disk and me.memory must stay writable. Call Object.freeze on a copy instead')
  }

  setPrototypeOf(): boolean {
    throw new ProtocolMistake('cannot set a prototype, because disk and memory hold only plain data')
  }

  copyAssigned(changes: Change[]): void {
    const path = this.assigned.size === 0 ? null : this.#path()
    if (path === null) return
    for (const key of this.assigned) {
      const given = this.#raw[key]
      if (given === undefined && this.#array === null) {
        delete this.#raw[key]
        changes.push(['delete', path, key])
      } else {
        setOwn(this.#raw, key, copyPlain(given, [...path, key]))
        changes.push(['set', path, key, this.#raw[key]])
      }
    }
  }

  /**
   * Returns this object's path from the root, or null if it is no longer in its parent. A move to another place is recorded by the
   * assignment that made it.
   */
  #path(): Key[] | null {
    const parent = this.#parent
    if (parent === null) return []
    const key = parent.#find(this.#raw, this.#key)
    if (key === null) return null
    this.#key = key
    const path = parent.#path()
    path?.push(this.#key)
    return path
  }

  #nameOf(key: Key): string {
    return [...(this.#path() ?? []), key].join('.')
  }

  #keyOf(name: Key | symbol): Key {
    if (typeof name === 'string' && this.#array === null) return name
    if (typeof name !== 'symbol' && (this.#array === null || /^(?:0|[1-9]\d*)$/.test(String(name)))) return Number(name)
    const advice =
      this.#array === null ? 'Use a string as the key' : 'An array takes the indexes 0, 1, 2 …; for other keys use an object: {}'
    throw new ProtocolMistake(`${this.#nameOf(String(name))} cannot be stored. ${advice}`)
  }

  #touch(): void {
    if (!this.#journal.isOpen) throw new ProtocolMistake('disk and memory may change only while a handler of their process runs')
    this.#journal.touched.add(this)
  }

  /** Throws if an assigned value is not plain data. The check runs during the assignment, so that the stack trace shows the user's line. */
  #check(key: Key, value: unknown): void {
    if (!isScalar(value) && value !== undefined) copyPlain(value, this.#nameOf(key))
  }

  #inherited(name: Key | symbol, value: unknown, isTableKey: boolean): unknown {
    const array = this.#array
    if (array === null) {
      // Hide inherited members, so that an object used as a map does not seem to have the keys `constructor` or `__proto__`.
      return !isTableKey && (this.#journal.notesTableKeys || name === 'hasOwnProperty') ? value : undefined
    }
    // Replace shift, unshift and splice: the built-in versions would record an assignment for every element that they move.
    if (name === 'shift') return () => this.#splice(array, 0, Math.min(1, array.length), [])[0]
    if (name === 'unshift')
      return (...items: unknown[]) => {
        this.#splice(array, 0, 0, items)
        return array.length
      }
    if (name !== 'splice') return value
    return (...args: unknown[]) => {
      const from = Math.trunc(Number(args[0])) || 0
      const start = from < 0 ? Math.max(array.length + from, 0) : Math.min(from, array.length)
      const wanted = args.length === 1 ? array.length : Math.trunc(Number(args[1])) || 0
      return this.#splice(array, start, Math.min(Math.max(wanted, 0), array.length - start), args.slice(2))
    }
  }

  #splice(array: unknown[], start: number, count: number, items: readonly unknown[]): unknown[] {
    const removed = (this.#journal.reader?.global ?? OWN_CONTAINERS).Array.from({ length: count }, (_, i) => this.get(this.#raw, start + i))
    this.#resize(array, start, count, items.length)
    for (const [i, item] of items.entries()) this.set(this.#raw, start + i, item)
    return removed
  }

  #setLength(array: unknown[], given: unknown): void {
    const length = Number(given)
    if (!Number.isInteger(length) || length < 0 || length > array.length + MAX_NEW_SLOTS)
      throw new ProtocolMistake(`${this.#nameOf('length')} cannot become ${length}. For a table with gaps use an object: {}`)
    this.#resize(array, Math.min(length, array.length), Math.max(array.length - length, 0), Math.max(length - array.length, 0))
  }

  #resize(array: unknown[], start: number, removed: number, inserted: number): void {
    if (removed === 0 && inserted === 0) return
    this.#touch()
    const isAtEnd = start + removed === array.length
    if (isAtEnd && removed <= this.assigned.size) for (let i = 0; i < removed; i++) this.assigned.delete(start + i)
    else {
      const kept = ([...this.assigned] as number[]).filter((index) => index < start || index >= start + removed)
      this.assigned = new Set(kept.map((index) => (index < start ? index : index - removed + inserted)))
    }
    resize(array, start, removed, inserted)
    for (let i = 0; i < inserted; i++) this.assigned.add(start + i)
    const path = this.#path()
    if (path !== null) this.#journal.changes.push(['splice', path, start, removed, inserted])
  }
}

const IS_TRACKED = Symbol('is tracked')

/** Whether a proxy is a part of `me.disk` or `me.memory`. */
export function isTracked(proxy: object): boolean {
  return Reflect.get(proxy, IS_TRACKED) === IS_TRACKED
}
