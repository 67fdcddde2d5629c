/**
 * Provides the values of one key to reduce, always as an array. If there are too many, they go to a file, and the array is a proxy that
 * reads them back block by block. `length`, indexes, loops and array methods then work in bounded memory.
 */
import { closeSync, openSync, readSync, rmSync, writeFileSync } from 'node:fs'
import { isDeepStrictEqual } from 'node:util'
import type { KeyGroup } from '../mapreduce/map-reduce-functions.ts'
import type { GroupLine } from './external-merge.ts'

/** Maximum characters of JSON kept in memory for one key's values. Once parsed, small objects take about twenty times as much. */
const MAX_RESIDENT_CHARACTERS = 2_000_000
const MAX_CACHED_BLOCKS = 8

/** Yields each key with all its values. The values are valid only until the next key is requested. */
export function* valuesByKey(
  lines: Iterator<GroupLine>,
  overflowPath: string,
  maxResidentCharacters = MAX_RESIDENT_CHARACTERS,
): Generator<readonly [key: string, values: unknown[]]> {
  let next = lines.next()
  while (next.done !== true) {
    const { key } = next.value
    const resident: unknown[] = []
    let overflow: OverflowFile | null = null
    try {
      for (let characters = 0; next.done !== true && next.value.key === key; next = lines.next()) {
        if (characters < maxResidentCharacters) for (const value of next.value.values) resident.push(value)
        else {
          overflow ??= new OverflowFile(overflowPath, resident.length)
          overflow.append(next.value)
        }
        characters += next.value.text.length
      }
      yield [key, overflow === null ? resident : pagedArray(resident, overflow)]
    } finally {
      overflow?.remove()
    }
  }
}

interface OverflowBlock {
  /** The block holds the values with indexes [first, end). */
  readonly first: number
  readonly end: number
  readonly offset: number
  readonly bytes: number
  /**
   * Whether the user's reduce function changed an object in this block, and the change was lost when the block was evicted from the cache.
   */
  isStale: boolean
}

interface CachedBlock {
  readonly block: OverflowBlock
  readonly text: string
  readonly group: KeyGroup
}

class OverflowFile {
  readonly #path: string
  readonly #file: number
  readonly #blocks: OverflowBlock[] = []
  /** Cached blocks, most recently loaded first. */
  readonly #cache: CachedBlock[] = []
  #bytes = 0
  length: number

  constructor(path: string, residentCount: number) {
    this.#path = path
    this.#file = openSync(path, 'w+')
    this.length = residentCount
  }

  append({ text, values }: GroupLine): void {
    const bytes = Buffer.from(text)
    writeFileSync(this.#file, bytes)
    this.#blocks.push({ first: this.length, end: this.length + values.length, offset: this.#bytes, bytes: bytes.length, isStale: false })
    this.length += values.length
    this.#bytes += bytes.length
  }

  at(index: number): unknown {
    const { block, group } = this.#cache.find(({ block }) => block.first <= index && index < block.end) ?? this.#read(this.#blockOf(index))
    return group[1][index - block.first]
  }

  #blockOf(index: number): OverflowBlock {
    let [low, high] = [0, this.#blocks.length - 1]
    while (low < high) {
      const middle = (low + high) >>> 1
      if (index < (this.#blocks[middle] as OverflowBlock).end) high = middle
      else low = middle + 1
    }
    return this.#blocks[low] as OverflowBlock
  }

  #read(block: OverflowBlock): CachedBlock {
    if (block.isStale)
      throw new Error(
        'reduce modified its values and read them again, but this key has too many values to keep in memory. Modify a copy instead: [...values]',
      )
    const bytes = Buffer.allocUnsafe(block.bytes)
    readSync(this.#file, bytes, 0, block.bytes, block.offset)
    const text = bytes.toString()
    const page: CachedBlock = { block, text, group: JSON.parse(text) as KeyGroup }
    const evicted = this.#cache.unshift(page) > MAX_CACHED_BLOCKS ? this.#cache.pop() : undefined
    if (evicted !== undefined) evicted.block.isStale = isChanged(evicted)
    return page
  }

  remove(): void {
    closeSync(this.#file)
    rmSync(this.#path, { force: true })
  }
}

function isChanged({ group, text }: CachedBlock): boolean {
  return group[1].some((value) => typeof value === 'object') && !isDeepStrictEqual(group, JSON.parse(text))
}

/** An array proxy that reads from the overflow file. The first mutation, such as `sort` or `pop`, loads all values into the array. */
function pagedArray(array: unknown[], overflow: OverflowFile): unknown[] {
  let isLoaded = false
  const loaded = (): unknown[] => {
    while (!isLoaded && array.length < overflow.length) array.push(overflow.at(array.length))
    isLoaded = true
    return array
  }
  const isPaged = (name: string | symbol): boolean =>
    !isLoaded &&
    typeof name === 'string' &&
    Number.isInteger(Number(name)) &&
    Number(name) >= array.length &&
    Number(name) < overflow.length
  function* iterate(): Generator<unknown> {
    for (let i = 0; i < (isLoaded ? array : overflow).length; i++) yield i < array.length ? array[i] : overflow.at(i)
  }
  return new Proxy(array, {
    get: (_, name) => {
      if (name === Symbol.iterator) return iterate
      if (name === 'length' && !isLoaded) return overflow.length
      return isPaged(name) ? overflow.at(Number(name)) : Reflect.get(array, name)
    },
    has: (_, name) => isPaged(name) || name in array,
    set: (_, name, value) => Reflect.set(loaded(), name, value),
    deleteProperty: (_, name) => Reflect.deleteProperty(loaded(), name),
    defineProperty: (_, name, descriptor) => Reflect.defineProperty(loaded(), name, descriptor),
    getOwnPropertyDescriptor: (_, name) => Reflect.getOwnPropertyDescriptor(loaded(), name),
    ownKeys: () => Reflect.ownKeys(loaded()),
    preventExtensions: () => Reflect.preventExtensions(loaded()),
  })
}
