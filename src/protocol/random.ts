/**
 * A seeded random generator (sfc32) that gives the same sequence on every machine. Each process has its own generator, so one process's
 * draws never affect another's.
 */
import { fnv1a } from '../util/fnv1a.ts'
export interface Random {
  /** A float in [0, 1). */
  next(): number
  /** An integer in [low, high], both included. */
  between(low: number, high: number): number
  /** True with this probability (0 to 1). */
  chance(probability: number): boolean
  /** Returns a random element of the list, which must not be empty. */
  pick<T>(items: readonly T[]): T
  /** A new list with the same elements in random order. */
  shuffle<T>(items: readonly T[]): T[]
}

/** Derives the seed of one incarnation of an endpoint from the cluster's seed. */
export function incarnationSeed(seed: string | number, id: string, incarnation: number): string {
  return `${seed}/${id}/${incarnation}`
}

export function seededRandom(seed: string | number): Random {
  const text = String(seed)
  let a = hash(text, 0x9e3779b9)
  let b = hash(text, 0x243f6a88)
  let c = hash(text, 0xb7e15162)
  let counter = 1
  const next = (): number => {
    const t = (((a + b) | 0) + counter) | 0
    counter = (counter + 1) | 0
    a = b ^ (b >>> 9)
    b = (c + (c << 3)) | 0
    c = ((c << 21) | (c >>> 11)) + t
    c |= 0
    return (t >>> 0) / 4294967296
  }
  for (let i = 0; i < 15; i++) next()
  return randomFrom(next)
}

/** Builds a generator on a source of floats in [0, 1). `shuffle` takes one float for each item but the first; the other methods take one. */
export function randomFrom(next: () => number): Random {
  const between = (low: number, high: number): number => low + Math.floor(next() * (high - low + 1))
  return {
    next,
    between,
    chance: (probability) => next() < probability,
    pick: (items) => {
      const item = items[between(0, items.length - 1)]
      if (item === undefined) throw new RangeError('cannot pick from an empty list')
      return item
    },
    shuffle: (items) => {
      const out = [...items]
      for (let i = out.length - 1; i > 0; i--) {
        const j = between(0, i)
        const held = out[i] as (typeof out)[number]
        out[i] = out[j] as (typeof out)[number]
        out[j] = held
      }
      return out
    },
  }
}

/** FNV-1a with a final bit-mixing (avalanche) step, so that similar seeds such as `n1` and `n2` give very different hashes. */
function hash(text: string, start: number): number {
  let h = fnv1a(start | 0, text)
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b)
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35)
  return (h ^ (h >>> 16)) | 0
}
