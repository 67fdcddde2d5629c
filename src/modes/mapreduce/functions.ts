/**
 * The two functions of a job, and what is done around them: pairs are separated by their key, sorted, and grouped. A machine does this over a few lines,
 * and a thread over files (host/tasks), so the rules stand here once.
 */
import { decodeValues, encodeValue } from './values.ts'

export type Pair = readonly [key: string, value: unknown]
/** A key with values that one map task made of it. */
export type Group = readonly [key: string, values: readonly unknown[]]

export interface Functions {
  /** Called for each line. */
  map(line: string): Iterable<Pair>
  /** Called once for each key, with the values of all lines. */
  reduce(key: string, values: Iterable<unknown>): unknown
}

function sum(_key: string, values: Iterable<unknown>): number {
  let total = 0
  for (const value of values) total += Number(value)
  return total
}

/** A letter includes the combining marks after it: accents, and the vowel signs of Indic scripts and Thai. */
const LETTER = /\S\p{M}*/gu
/** Persian and Indic scripts also write zero-width joiners and non-joiners inside words. */
const WORD = /[\p{L}\p{N}](?:[\p{L}\p{N}\p{M}\u200c\u200d]*[\p{L}\p{N}\p{M}])?/gu
/** Longer lines are matched lazily, because a list of all their matches might not fit in memory. */
const MAX_EAGER_CHARACTERS = 65_536

/** A pair `[match, 1]` for each match. In normal form C, the two spellings of `é` are one key. */
function occurrences(pattern: RegExp, line: string): Iterable<Pair> {
  const text = line.normalize('NFC')
  if (text.length <= MAX_EAGER_CHARACTERS) return (text.match(pattern) ?? []).map((match) => [match, 1])
  return (function* (): Generator<Pair> {
    for (const [match] of text.matchAll(pattern)) yield [match, 1]
  })()
}

/** The jobs that need no file of functions. */
const BUILT_IN: ReadonlyMap<string, Functions> = new Map([
  ['count', { map: (line) => occurrences(LETTER, line), reduce: sum }],
  ['words', { map: (line) => occurrences(WORD, line.toLowerCase()), reduce: sum }],
])

export const builtIn: readonly string[] = [...BUILT_IN.keys()]

export function findBuiltIn(name: string): Functions | undefined {
  return BUILT_IN.get(name)
}

/** Which reduce task gets a key, counted from 0. With two of them, `b` and `d` go to the first, `a` and `c` to the second. */
export function placeOf(key: string, reducers: number): number {
  let hash = 0
  for (let i = 0; i < key.length; i++) hash = (Math.imul(hash, 31) + key.charCodeAt(i)) >>> 0
  return hash % reducers
}

/** By code, not by the rules of a language: every machine sorts alike. */
export function byKey([a]: readonly [string, ...unknown[]], [b]: readonly [string, ...unknown[]]): number {
  return a < b ? -1 : a > b ? 1 : 0
}

/** A key with its values, each as JSON text. */
export type EncodedGroup = readonly [key: string, values: readonly string[]]

/** Estimated heap cost of a key and of a value in `Pieces`, apart from their characters. */
const KEY_OVERHEAD_BYTES = 240
const VALUE_OVERHEAD_BYTES = 32

/** Pairs grouped by key, and partitioned for the reduce tasks once all of them are there. */
export class Pieces {
  readonly #reducers: number
  readonly #place: typeof placeOf
  readonly #values = new Map<string, string[]>()
  #partitions: EncodedGroup[][] | null = null
  pairs = 0
  /** An estimate of the memory that the pairs take. */
  bytes = 0

  constructor(reducers: number, place = placeOf) {
    this.#reducers = reducers
    this.#place = place
  }

  /** The value is encoded at once, so map may change or reuse the object afterwards. Throws BadOutput if JSON cannot hold it. */
  add(key: string, value: unknown): void {
    const json = encodeValue(value)
    this.pairs++
    this.bytes += VALUE_OVERHEAD_BYTES + 2 * json.length
    const values = this.#values.get(key)
    if (values !== undefined) {
      values.push(json)
      return
    }
    // The key is copied because V8 keeps the whole text alive from which a substring was cut.
    this.#values.set(JSON.parse(JSON.stringify(key)) as string, [json])
    this.bytes += KEY_OVERHEAD_BYTES + 2 * key.length
  }

  get keys(): number {
    return this.#values.size
  }

  /** What one reduce task gets, sorted by key. */
  groups(piece: number): readonly EncodedGroup[] {
    this.#partitions ??= this.#partition()
    return this.#partitions[piece] ?? []
  }

  #partition(): EncodedGroup[][] {
    const partitions: EncodedGroup[][] = Array.from({ length: this.#reducers }, () => [])
    for (const group of [...this.#values].sort(byKey)) partitions[this.#place(group[0], this.#reducers)]?.push(group)
    return partitions
  }

  /** The piece of each reduce task. `combine`: the values of a key become one here, before they travel. */
  texts(combine: Functions['reduce'] | null): string[] {
    const linesOf = ([key, values]: EncodedGroup): string[] => [
      ...groupLines([key, combine === null ? values : [encodeValue(combine(key, decodeValues(values)))]]),
    ]
    return Array.from({ length: this.#reducers }, (_, piece) => this.groups(piece).flatMap(linesOf).join(''))
  }
}

/** A merge holds one line of each piece in memory, so a line takes no further value once it is this long. */
const GROUP_LINE_CHARACTERS = 32_768

/** A group as lines of a piece, each the JSON of a `Group`. A key with many values takes several lines. */
export function* groupLines([key, values]: EncodedGroup): Generator<string> {
  const keyJson = JSON.stringify(key)
  for (let from = 0, to = 0; from < values.length; from = to) {
    for (let length = 0; to < values.length && length < GROUP_LINE_CHARACTERS; to++) length += (values[to] as string).length + 1
    yield `[${keyJson},[${values.slice(from, to).join(',')}]]\n`
  }
}

export function readGroups(text: string): Group[] {
  return text.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line) as Group]))
}

/** What one reduce task makes of its pieces, in the order of the map tasks. */
export function reducePieces(functions: Functions, pieces: readonly string[]): Pair[] {
  const all = new Map<string, unknown[]>()
  for (const [key, values] of pieces.flatMap(readGroups)) {
    const known = all.get(key)
    if (known === undefined) all.set(key, [...values])
    else known.push(...values)
  }
  return [...all].sort(byKey).map(([key, values]) => [key, functions.reduce(key, values)])
}

/** `a 3, b 2` */
export function writeResult(pairs: readonly Pair[]): string {
  return pairs.map(([key, value]) => `${key} ${typeof value === 'string' ? value : JSON.stringify(value)}`).join(', ')
}

/** The whole job in one place: what any number of workers have to come to. */
export function runHere(functions: Functions, lines: readonly string[]): string {
  const pieces = new Pieces(1)
  for (const line of lines) for (const [key, value] of functions.map(line)) pieces.add(key, value)
  return writeResult(reducePieces(functions, pieces.texts(null)))
}
