/** The names of the anomalies of transactions: Elle's, everyday ones, and the words that `expect anomaly = …` accepts. */

/** The suffix of a cycle's name tells which edges it needs besides those of the data. */
export const CYCLE_SUFFIXES = ['', '-process', '-realtime'] as const

/** The everyday name of each anomaly, in the order in which a verdict prefers them. */
const EVERYDAY_NAMES: ReadonlyMap<string, string> = new Map([
  ['garbage-read', 'a read of a value that nobody wrote'],
  ['duplicate-elements', 'a write applied twice'],
  ['G1a', 'aborted read'],
  ['dirty-update', 'a write based on a value from an aborted transaction'],
  ['incompatible-order', 'diverging lists'],
  ['future-read', 'a read from the future'],
  ['G1b', 'intermediate read'],
  ['internal', 'a transaction that contradicts itself'],
  ['lost-update', 'lost update'],
  ['OTV', 'observed transaction vanishes'],
  ['fractured-read', 'fractured read'],
  ...CYCLE_SUFFIXES.flatMap((suffix): [string, string][] => [
    [`G0${suffix}`, suffix === '' ? 'dirty write' : 'writes out of order'],
    [`G1c${suffix}`, 'circular information flow'],
    [`G-single-item${suffix}`, suffix === '' ? 'read skew' : 'stale read'],
    [`G-nonadjacent-item${suffix}`, 'long fork'],
    [`G2-item${suffix}`, 'write skew'],
  ]),
  ['cyclic-versions', 'a register that goes back to an older value'],
])

export const ANOMALIES_BY_SEVERITY: readonly string[] = [...EVERYDAY_NAMES.keys()]

export function everydayNameOf(anomaly: string): string {
  return EVERYDAY_NAMES.get(anomaly) ?? anomaly
}

const EVERYDAY_WORDS: readonly (readonly [word: string, anomaly: string])[] = [
  ['dirty-write', 'G0'],
  ['aborted-read', 'G1a'],
  ['intermediate-read', 'G1b'],
  ['read-skew', 'G-single-item'],
  ['long-fork', 'G-nonadjacent-item'],
  ['write-skew', 'G2-item'],
  ['stale-read', 'G-single-item-realtime'],
  ['causal-reverse', 'G-single-item-realtime'],
]

/** A lab looks for the anomalies of the strongest level, under which these two show as `G-single-item`. */
const ONLY_OF_WEAK_LEVELS: readonly string[] = ['OTV', 'fractured-read']

/** Elle's long names, its short ones without `-item`, and everyday names. */
const ANOMALY_BY_WORD: ReadonlyMap<string, string> = new Map([
  ...ANOMALIES_BY_SEVERITY.filter((name) => !ONLY_OF_WEAK_LEVELS.includes(name)).flatMap((name) => [
    [name, name] as const,
    [name.replace('-item', ''), name] as const,
  ]),
  ...EVERYDAY_WORDS,
])

export const ANOMALY_WORDS: readonly string[] = [...ANOMALY_BY_WORD.keys()]

/** Whether the word names one of the anomalies found. A client's own order is real-time order too, so `-realtime` covers `-process`. */
export function namesOneOf(word: string, found: readonly string[]): boolean {
  const wanted = ANOMALY_BY_WORD.get(word)
  return found.some((name) => name === wanted || name.replace(/-process$/, '-realtime') === wanted)
}
