/**
 * The two functions of a job, and what is done around them: pairs are separated by their key, sorted, and grouped. A machine does this over a few lines,
 * and a thread over files (host/tasks), so the rules stand here once.
 */

export type Pair = readonly [key: string, value: unknown]
/** A key with all values that one map task made of it. */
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

/** Those that need no file. */
const BUILT_IN: ReadonlyMap<string, Functions> = new Map([
  ['count', { map: (line) => [...line].filter((sign) => sign.trim() !== '').map((sign) => [sign, 1]), reduce: sum }],
  ['words', { map: (line) => (line.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? []).map((word) => [word, 1]), reduce: sum }],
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

/** Pairs grouped by key, and parted for the reduce tasks once all of them are there. */
export class Pieces {
  readonly #reducers: number
  readonly #place: typeof placeOf
  readonly #values = new Map<string, unknown[]>()
  #parted: (readonly [key: string, values: readonly unknown[]])[][] | null = null
  pairs = 0

  constructor(reducers: number, place = placeOf) {
    this.#reducers = reducers
    this.#place = place
  }

  add(key: string, value: unknown): void {
    this.pairs++
    const values = this.#values.get(key)
    if (values === undefined) this.#values.set(key, [value])
    else values.push(value)
  }

  get keys(): number {
    return this.#values.size
  }

  /** What one reduce task gets, sorted by key. `combine`: the values of a key become one here, before they travel. */
  *lines(piece: number, combine: Functions['reduce'] | null): Generator<string> {
    this.#parted ??= this.#part()
    for (const [key, values] of this.#parted[piece] ?? [])
      yield writeGroup([key, combine === null ? values : [combine(key, values) ?? null]])
  }

  #part(): (readonly [string, readonly unknown[]])[][] {
    const parted: (readonly [string, readonly unknown[]])[][] = Array.from({ length: this.#reducers }, () => [])
    for (const group of [...this.#values].sort(byKey)) parted[this.#place(group[0], this.#reducers)]?.push(group)
    return parted
  }

  texts(combine: Functions['reduce'] | null): string[] {
    return Array.from({ length: this.#reducers }, (_, piece) => [...this.lines(piece, combine)].join(''))
  }
}

/** A group as one line of a piece. */
export function writeGroup(group: Group): string {
  return `${JSON.stringify(group)}\n`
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
