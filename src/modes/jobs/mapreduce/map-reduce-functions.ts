/** The built-in map and reduce functions, and the partitioning, sorting and grouping between them. */
import { decodeValues, encodeValue } from './value-encoding.ts'

export type KeyValuePair = readonly [key: string, value: unknown]
export type KeyGroup = readonly [key: string, values: readonly unknown[]]

export interface MapReduceFunctions {
  map(line: string): Iterable<KeyValuePair>
  /** Called once for each key, with all its values. */
  reduce(key: string, values: Iterable<unknown>): unknown
}

function sum(_key: string, values: Iterable<unknown>): number {
  let total = 0
  for (const value of values) total += Number(value)
  return total
}

/** Matches one letter with the combining marks after it: accents, and the vowel signs of Indic scripts and Thai. */
const LETTER = /\S\p{M}*/gu
/** Matches one word, including the zero-width joiners and non-joiners that Persian and Indic scripts write inside words. */
const WORD = /[\p{L}\p{N}](?:[\p{L}\p{N}\p{M}\u200c\u200d]*[\p{L}\p{N}\p{M}])?/gu
/**
 * In a line up to this length, all matches are collected at once. A longer line is matched lazily, since its matches might not fit in
 * memory.
 */
const MAX_EAGER_CHARACTERS = 65_536

/** Emits `[match, 1]` for each match. The line is normalised to NFC, so that both encodings of `é` give the same key. */
function occurrences(pattern: RegExp, line: string): Iterable<KeyValuePair> {
  const text = line.normalize('NFC')
  if (text.length <= MAX_EAGER_CHARACTERS) return (text.match(pattern) ?? []).map((match) => [match, 1])
  return (function* (): Generator<KeyValuePair> {
    for (const [match] of text.matchAll(pattern)) yield [match, 1]
  })()
}

const BUILT_IN: ReadonlyMap<string, MapReduceFunctions> = new Map([
  ['count', { map: (line) => occurrences(LETTER, line), reduce: sum }],
  ['words', { map: (line) => occurrences(WORD, line.toLowerCase()), reduce: sum }],
])

export const BUILT_IN_JOB_NAMES: readonly string[] = [...BUILT_IN.keys()]

export function findBuiltInJob(name: string): MapReduceFunctions | undefined {
  return BUILT_IN.get(name)
}

/** The partitioning function, hash(key) mod R. With two reducers, `b` and `d` go to partition 0, `a` and `c` to partition 1. */
export function reducePartitionOf(key: string, reducers: number): number {
  let hash = 0
  for (let i = 0; i < key.length; i++) hash = (Math.imul(hash, 31) + key.charCodeAt(i)) >>> 0
  return hash % reducers
}

/** Compares keys by UTF-16 code unit, not by locale, so that every machine sorts alike. */
export function compareByKey([a]: readonly [string, ...unknown[]], [b]: readonly [string, ...unknown[]]): number {
  return a < b ? -1 : a > b ? 1 : 0
}

export type EncodedGroup = readonly [key: string, values: readonly string[]]

/** Estimated heap cost of a key and of a value in `MapOutputBuffer`, apart from their characters. */
const KEY_OVERHEAD_BYTES = 240
const VALUE_OVERHEAD_BYTES = 32

/** Buffers a map task's pairs by key, and partitions them for the reduce tasks on the first read. */
export class MapOutputBuffer {
  readonly #reducers: number
  readonly #partitioner: typeof reducePartitionOf
  readonly #values = new Map<string, string[]>()
  #partitions: EncodedGroup[][] | null = null
  pairCount = 0
  bytes = 0

  constructor(reducers: number, partitioner = reducePartitionOf) {
    this.#reducers = reducers
    this.#partitioner = partitioner
  }

  /** Adds a pair. The value is copied as JSON at once, so map may reuse the object. Throws BadOutput if JSON cannot hold it. */
  add(key: string, value: unknown): void {
    const json = encodeValue(value)
    this.pairCount++
    this.bytes += VALUE_OVERHEAD_BYTES + 2 * json.length
    const values = this.#values.get(key)
    if (values !== undefined) {
      values.push(json)
      return
    }
    // Copy the key, because in V8 a substring keeps its whole parent string alive.
    this.#values.set(JSON.parse(JSON.stringify(key)) as string, [json])
    this.bytes += KEY_OVERHEAD_BYTES + 2 * key.length
  }

  get keyCount(): number {
    return this.#values.size
  }

  groups(partition: number): readonly EncodedGroup[] {
    this.#partitions ??= this.#partition()
    return this.#partitions[partition] ?? []
  }

  #partition(): EncodedGroup[][] {
    const partitions: EncodedGroup[][] = Array.from({ length: this.#reducers }, () => [])
    for (const group of [...this.#values].sort(compareByKey)) partitions[this.#partitioner(group[0], this.#reducers)]?.push(group)
    return partitions
  }

  /** Returns each partition as text. `combine` reduces the values of each key to one before the shuffle. */
  encodePartitions(combine: MapReduceFunctions['reduce'] | null): string[] {
    const linesOf = ([key, values]: EncodedGroup): string[] => [
      ...groupLines([key, combine === null ? values : [encodeValue(combine(key, decodeValues(values)))]]),
    ]
    return Array.from({ length: this.#reducers }, (_, partition) => this.groups(partition).flatMap(linesOf).join(''))
  }
}

/** Soft limit on the length of a line in an intermediate file, because a merge holds one line of each file in memory. */
const GROUP_LINE_CHARACTERS = 32_768

/** Encodes a key and its values as JSON lines (`KeyGroup`). A key with many values takes several lines. */
export function* groupLines([key, values]: EncodedGroup): Generator<string> {
  const keyJson = JSON.stringify(key)
  for (let from = 0, to = 0; from < values.length; from = to) {
    for (let length = 0; to < values.length && length < GROUP_LINE_CHARACTERS; to++) length += (values[to] as string).length + 1
    yield `[${keyJson},[${values.slice(from, to).join(',')}]]\n`
  }
}

export function parseGroups(text: string): KeyGroup[] {
  return text.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line) as KeyGroup]))
}

export function parsePairs(output: string): readonly KeyValuePair[] {
  return output.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line) as KeyValuePair]))
}

/** Groups a reduce task's partitions by key. They are given in the order of the map tasks. */
export function groupPartitions(partitions: readonly string[]): KeyGroup[] {
  const valuesByKey = new Map<string, unknown[]>()
  for (const [key, values] of partitions.flatMap(parseGroups)) {
    const existing = valuesByKey.get(key)
    if (existing === undefined) valuesByKey.set(key, [...values])
    else existing.push(...values)
  }
  return [...valuesByKey].sort(compareByKey)
}

export function reducePartitions(functions: MapReduceFunctions, partitions: readonly string[]): KeyValuePair[] {
  return groupPartitions(partitions).map(([key, values]) => [key, functions.reduce(key, values)])
}

export function formatJobResult(pairs: readonly KeyValuePair[]): string {
  return pairs.map(([key, value]) => `${key} ${typeof value === 'string' ? value : JSON.stringify(value)}`).join(', ')
}

/** Runs the whole job in this process: the reference result that a distributed execution must match. */
export function runSequentially(functions: MapReduceFunctions, lines: readonly string[]): string {
  const buffer = new MapOutputBuffer(1)
  for (const line of lines) for (const [key, value] of functions.map(line)) buffer.add(key, value)
  return formatJobResult(reducePartitions(functions, buffer.encodePartitions(null)))
}
