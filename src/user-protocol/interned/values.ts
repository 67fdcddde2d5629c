/** Immutable plain data, as a `ValueTable` stores it. Within one table, equal values are the same object. */
import { fromBase64 } from '../../util/io/bytes.ts'
import { setOwn } from '../plain-data.ts'

export type Value = string | number | boolean | null | Composite

/** The kind of a composite and, for an object, its keys in order. The order is state, since a handler can observe it. */
export class Shape {
  readonly id: number
  readonly kind: 'object' | 'array' | 'Buffer' | 'Uint8Array'
  /** The last key. `parent` has the keys before it. */
  readonly key: string
  readonly parent: Shape | null
  /** The shapes with one more key. Most shapes have only one, which needs no map. */
  firstChild: Shape | null = null
  children: Map<string, Shape> | null = null
  #keys: readonly string[] | null = null
  #indexes: ReadonlyMap<string, number> | null = null

  constructor(id: number, kind: Shape['kind'], parent: Shape | null = null, key = '') {
    this.id = id
    this.kind = kind
    this.parent = parent
    this.key = key
  }

  get keys(): readonly string[] {
    if (this.#keys !== null) return this.#keys
    const keys: string[] = []
    for (let shape: Shape = this; shape.parent !== null; shape = shape.parent) keys.push(shape.key)
    this.#keys = keys.reverse()
    return keys
  }

  indexOf(key: string): number | undefined {
    this.#indexes ??= new Map(this.keys.map((each, index) => [each, index]))
    return this.#indexes.get(key)
  }
}

/** An object, an array, or a byte array, whose only item is its base64 text. */
export class Composite {
  readonly id: number
  readonly shape: Shape
  readonly items: readonly Value[]
  /** The number of composites in this tree, itself included. */
  readonly weight: number
  #plain: object | null = null

  constructor(id: number, shape: Shape, items: readonly Value[]) {
    this.id = id
    this.shape = shape
    this.items = items
    let weight = 1
    for (const item of items) if (isComposite(item)) weight += item.weight
    this.weight = weight
  }

  /** The value as frozen data, which all readers share. */
  get plain(): object {
    if (this.#plain === null) {
      const plain = this.build(plainOf)
      this.#plain = ArrayBuffer.isView(plain) ? plain : Object.freeze(plain)
    }
    return this.#plain
  }

  get(key: string): Value | undefined {
    const index = this.shape.indexOf(key)
    return index === undefined ? undefined : this.items[index]
  }

  /** Returns a new object, array or byte array with the converted items. */
  build(convert: (item: Value, index: number) => unknown): object {
    const { shape, items } = this
    if (shape.kind === 'array') return items.map(convert)
    if (shape.kind !== 'object') return fromBase64(items[0] as string, shape.kind === 'Buffer')
    const { keys } = shape
    const object = {}
    for (let index = 0; index < keys.length; index++) setOwn(object, keys[index] as string, convert(items[index] as Value, index))
    return object
  }
}

export function isComposite(value: Value | undefined): value is Composite {
  return typeof value === 'object' && value !== null
}

export function plainOf(value: Value): unknown {
  return isComposite(value) ? value.plain : value
}

/** Returns the value as ordinary data that the caller may change. */
export function copyOf(value: Value): unknown {
  return isComposite(value) ? value.build(copyOf) : value
}
